import { inWords } from "../plural.ts";
import {
  nameOf,
  type Breach,
  type BreachDescription,
  type Picture,
  type PictureItem,
  type PicturePart,
  type PictureRow,
  type Server,
  type Taken,
} from "../specification/index.ts";
import { loggedWrites } from "./properties.ts";
import type { Read } from "./state.ts";
import { words } from "./words.ts";
import { describeZxid, epochOf, type Transactions } from "./zxid.ts";

/**
 * Each server with its role and its epochs, the data in its memory, and the log and the snapshot on its disk.
 */
export function picture(now: Read, earlier: readonly Read[]): Picture {
  return serversOf(now).map((i): PicturePart => {
    const disk = now.disk[i];
    const peer = now.peer[i];
    const { dataTree, committedLog } = now.database[i];
    const queued = [
      ...(peer.state === "FOLLOWING" ? peer.packetsNotLogged : []),
      ...("queuedRequests" in peer ? peer.queuedRequests : []),
      ...now.orphanedRequests[i],
    ];
    const dropped = earlier.flatMap((state) => state.disk[i].log).filter((zxid) => !queued.includes(zxid));
    const rows: PictureRow[] = [
      {
        label: "data",
        items: [...items(dataTree, "committed"), ...lacking(dataTree, requiredWrites(now, i))],
      },
      {
        label: "log",
        items: [...items(disk.log, "on disk"), ...items(queued, "proposed"), ...lacking(disk.log, dropped)],
      },
    ];
    if (disk.snapshot.transactions.length > 0)
      rows.push({ label: "snapshot", items: items(disk.snapshot.transactions, "on disk") });
    const omitted = items(missingFromCommittedLog(now, i), "lost");
    if (omitted.length > 0)
      rows.push({ label: "DIFF cache", items: [...items(committedLog, "committed"), ...omitted] });
    return {
      name: nameOf(i),
      ...roleOf(now, i),
      epoch: disk.currentEpoch,
      facts: factsAbout(now, i),
      rows,
    };
  });
}

function factsAbout(now: Read, i: Server): readonly string[] {
  const peer = now.peer[i];
  const { acceptedEpoch, currentEpoch } = now.disk[i];
  const facts: string[] = [];
  if (peer.state === "FOLLOWING") facts.push(`follows ${nameOf(peer.leader)}`);
  if ("phase" in peer) facts.push(peer.phase === "BROADCAST" ? "serves clients" : "synchronizes");
  if (peer.state === "LEADING" && peer.isDeposed) facts.push("has lost its followers");
  if (acceptedEpoch !== currentEpoch) facts.push(`accepted epoch ${acceptedEpoch}`);
  if (now.isUpgraded[i]) facts.push("upgraded");
  if ("exception" in peer && peer.exception !== null) facts.push(peer.exception);
  return facts;
}

function roleOf(now: Read, i: Server): Pick<PicturePart, "role" | "tone"> {
  switch (now.peer[i].state) {
    case "LEADING":
      return { role: "leader", tone: "leads" };
    case "FOLLOWING":
      return { role: now.isObserver[i] ? "observer" : "follower", tone: "follows" };
    case "LOOKING":
      return { role: "looking", tone: "looks" };
    case "DOWN":
      return { role: "down", tone: "down" };
  }
}

/**
 * The applied transactions that fall into holes of a server's `committedLog`. A DIFF would leave them out.
 */
function missingFromCommittedLog({ database }: Read, i: Server): Transactions {
  const { dataTree, committedLog } = database[i];
  return dataTree.filter((zxid) => zxid > (committedLog[0] ?? Infinity) && !committedLog.includes(zxid));
}

/**
 * The writes that clients have seen and that a serving server must have: all for a leader, and for a follower
 * those before its last zxid.
 */
function requiredWrites(now: Read, i: Server): Transactions {
  const peer = now.peer[i];
  if (!("phase" in peer) || peer.phase !== "BROADCAST") return [];
  const known = [...now.acknowledged, ...now.read];
  const last = now.database[i].lastProcessedZxid;
  return peer.state === "LEADING" && !peer.isDeposed ? known : known.filter((zxid) => zxid < last);
}

function items(zxids: Transactions, state: NonNullable<PictureItem["state"]>): readonly PictureItem[] {
  return zxids.map((zxid) => ({ text: describeZxid(zxid), state }));
}

function lacking(has: Transactions, expected: Transactions): readonly PictureItem[] {
  return items([...new Set(expected.filter((zxid) => !has.includes(zxid)))], "lost");
}

/** The words of a step, with the writes that it keeps from a DIFF; undefined if there are none. */
export function explanation(before: Read, after: Read, taken: Taken): string | undefined {
  if (taken.action === "SyncWithLeader") {
    const i = taken.parameters[0] as Server;
    const skipped = missingFromCommittedLog(after, i).filter(
      (zxid) => !missingFromCommittedLog(before, i).includes(zxid),
    );
    if (skipped.length === 0) return undefined;
    return `${words(before, after, taken)}. It applies ${inWords(skipped.map(describeZxid))} without adding that to its DIFF cache`;
  }
  if (taken.action !== "Elect" && taken.action !== "FollowLeader") return undefined;
  const [leader, learner] = taken.parameters as readonly [Server, Server];
  const packets = after.msgs[leader][learner];
  const known = [...after.database[learner].dataTree, ...packets.map(({ zxid }) => zxid)];
  const omitted = after.database[leader].dataTree.filter((zxid) => !known.includes(zxid)).map(describeZxid);
  if (packets[0]?.type !== "DIFF" || omitted.length === 0) return undefined;
  return `${words(before, after, taken)}. This DIFF leaves out ${inWords(omitted)}, which ${nameOf(learner)} lacks`;
}

/** What is wrong at the end of a counterexample. */
export function finding({ property, parameters, now }: Breach<Read>): BreachDescription | undefined {
  if (property === "QuorumServesAgain") return { sentence: "No leader and follower can ever serve again" };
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
      const last = peer.state === "LEADING" ? peer.lastProposed : 0;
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

function serversOf({ peer }: Read): readonly Server[] {
  return Object.keys(peer) as unknown as readonly Server[];
}
