import { inWords } from "../plural.ts";
import {
  nameOf,
  type Breach,
  type BreachDescription,
  type Server,
  type Taken,
} from "../specification/index.ts";
import { missingFromCommittedLog } from "./picture.ts";
import { loggedWrites } from "./properties.ts";
import type { Read } from "./state.ts";
import { describeStep } from "./words.ts";
import { describeZxid, epochOf, type Transactions } from "./zxid.ts";

/*
 * Sentences for the counterexamples of the ZooKeeper model. A write is its zxid, and a server's `dataTree`
 * lists the writes that it has applied.
 *
 * A leader updates a learner with a DIFF, which it builds from a cache of recent writes (`committedLog`). If
 * a server applies a write without caching it, and later leads, its DIFFs lack that write. Both steps look
 * harmless, so `explanation` points them out.
 */

/** The sentence for a step that keeps writes out of a DIFF, with those writes; undefined for other steps. */
export function explanation(before: Read, after: Read, taken: Taken): string | undefined {
  const [i, j] = taken.parameters as readonly [Server, Server];
  let omission: string | undefined;
  if (taken.action === "SyncWithLeader") omission = describeUncachedWrites(before, after, i);
  if (taken.action === "Elect" || taken.action === "FollowLeader")
    omission = describeIncompleteDiff(after, i, j);
  return omission === undefined ? undefined : `${describeStep(before, after, taken)}. ${omission}`;
}

function describeUncachedWrites(before: Read, after: Read, learner: Server): string | undefined {
  const missingBefore = missingFromCommittedLog(before, learner);
  const skipped = missingFromCommittedLog(after, learner).filter((zxid) => !missingBefore.includes(zxid));
  if (skipped.length === 0) return undefined;
  return `It applies ${inWords(skipped.map(describeZxid))} without adding that to its DIFF cache`;
}

function describeIncompleteDiff(after: Read, leader: Server, learner: Server): string | undefined {
  const packets = after.msgs[leader][learner];
  // The learner will have what it has applied already, and what the packets bring.
  const known = [...after.database[learner].dataTree, ...packets.map(({ zxid }) => zxid)];
  const omitted = after.database[leader].dataTree.filter((zxid) => !known.includes(zxid)).map(describeZxid);
  if (packets[0]?.type !== "DIFF" || omitted.length === 0) return undefined;
  return `This DIFF leaves out ${inWords(omitted)}, which ${nameOf(learner)} lacks`;
}

/** What is wrong at the end of a counterexample. */
export function finding({ property, parameters, now }: Breach<Read>): BreachDescription | undefined {
  if (property === "QuorumServesAgain") return { sentence: "No leader and follower can ever serve again" };
  // The parameters are those for which the invariant has failed: one server, or a pair.
  const [i, j] = parameters as readonly Server[];
  if (i === undefined) return undefined;
  return j === undefined ? describeServer(property, now, i) : describePair(property, now, i, j);
}

function describeServer(property: string, now: Read, i: Server): BreachDescription | undefined {
  const name = nameOf(i);
  const marked = [name];
  const peer = now.peer[i];
  const lost = firstMissing(now, i, now.acknowledged);
  switch (property) {
    case "AcknowledgedIsKept":
      return aboutZxid(marked, lost, (zxid) => `${name} leads without the acknowledged write ${zxid}`);
    case "ReadIsKept":
      return aboutZxid(
        marked,
        firstMissing(now, i, now.read),
        (zxid) => `${name} leads without the write ${zxid}, which clients could read`,
      );
    case "SyncIsCurrent":
      return aboutZxid(
        marked,
        lost,
        (zxid) => `${name} still leads, and answers a sync without the acknowledged write ${zxid}`,
      );
    case "ServesWhatItSynchronized":
      return aboutZxid(
        marked,
        peer.state === "FOLLOWING" ? peer.synchronizedZxid : undefined,
        (zxid) => `${name} serves without ${zxid}, which was committed before it synchronized`,
      );
    case "WritesKeepOrder":
      return {
        sentence: `${name} has logged a client's writes in the order ${loggedWrites(now, i).join(", ")}`,
        marked,
      };
    case "SynchronizationSucceeds":
    case "StartsAgain": {
      const what = peer.state === "DOWN" ? "cannot start" : "ends its term with an exception";
      return "exception" in peer ? { sentence: `${name} ${what}: ${peer.exception}`, marked } : undefined;
    }
    default:
      return undefined;
  }
}

function describePair(property: string, now: Read, i: Server, j: Server): BreachDescription | undefined {
  const name = nameOf(i);
  const otherName = nameOf(j);
  const marked = [name, otherName];
  switch (property) {
    case "SameHistory": {
      // The invariant fails only for the pair in which the history of i is not longer than that of j.
      const missing = firstMissing(now, i, now.database[j].dataTree);
      if (missing === undefined)
        return { sentence: `${name} and ${otherName} have applied their writes in different orders`, marked };
      return aboutZxid(
        marked,
        missing,
        (zxid) => `${otherName} serves the write ${zxid}, but ${name} serves without it`,
      );
    }
    case "AcceptsClients":
      return aboutZxid(
        marked,
        now.database[i].lastProcessedZxid,
        (zxid) => `${otherName} has all data, but refuses clients that have seen ${zxid} at ${name}`,
      );
    case "CanJoin":
      return {
        sentence: `${otherName} has accepted epoch ${now.disk[j].acceptedEpoch}, so it cannot follow ${name} in epoch ${now.disk[i].currentEpoch}`,
        marked,
      };
    case "ZxidsAreUnique": {
      const peer = now.peer[i];
      if (peer.state !== "LEADING") return undefined;
      const last = peer.lastProposed;
      return aboutZxid(
        marked,
        now.disk[j].log.find((zxid) => zxid > last && epochOf(zxid) === epochOf(last)),
        (zxid) => `${otherName} has logged ${zxid}, and ${name} will give that zxid to another write`,
      );
    }
    default:
      return undefined;
  }
}

function firstMissing(now: Read, i: Server, expected: Transactions): number | undefined {
  return expected.find((zxid) => !now.database[i].dataTree.includes(zxid));
}

/** A description that marks these servers and a transaction; undefined without a transaction. */
function aboutZxid(
  servers: readonly string[],
  zxid: number | undefined,
  sentence: (zxid: string) => string,
): BreachDescription | undefined {
  if (zxid === undefined) return undefined;
  return { sentence: sentence(describeZxid(zxid)), marked: [...servers, describeZxid(zxid)] };
}
