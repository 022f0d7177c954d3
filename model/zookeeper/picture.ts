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

/** Each server with its role and its epochs, the data in its memory, and the log and the snapshot on its disk. */
export function picture(now: Read, earlier: readonly Read[]): Picture {
  return serversOf(now).map((i): PicturePart => {
    const [disk, peer] = [now.disk[i], now.peer[i]];
    const { dataTree, committedLog } = now.database[i];
    const queued = [
      ...(peer.state === "FOLLOWING" ? peer.packetsNotLogged : []),
      ...("queuedRequests" in peer ? peer.queuedRequests : []),
      ...now.orphanedRequests[i],
    ];
    const dropped = earlier.flatMap((state) => state.disk[i].log).filter((zxid) => !queued.includes(zxid));
    const rows: PictureRow[] = [
      { label: "data", items: [...items(dataTree, "committed"), ...lacking(dataTree, owed(now, i))] },
      {
        label: "log",
        items: [...items(disk.log, "on disk"), ...items(queued, "proposed"), ...lacking(disk.log, dropped)],
      },
    ];
    if (disk.snapshot.transactions.length > 0)
      rows.push({ label: "snapshot", items: items(disk.snapshot.transactions, "on disk") });
    const left = items(unsent(now, i), "lost");
    if (left.length > 0)
      rows.push({ label: "DIFF cache", items: [...items(committedLog, "committed"), ...left] });
    return {
      name: nameOf(i),
      ...roleOf(now, i),
      epoch: disk.currentEpoch,
      facts: [
        ...(peer.state === "FOLLOWING" ? [`follows ${nameOf(peer.leader)}`] : []),
        ...("phase" in peer ? [peer.phase === "BROADCAST" ? "serves clients" : "synchronizes"] : []),
        ...(peer.state === "LEADING" && peer.isDeposed ? ["has lost its followers"] : []),
        ...(disk.acceptedEpoch === disk.currentEpoch ? [] : [`accepted epoch ${disk.acceptedEpoch}`]),
        ...(now.isUpgraded[i] ? ["upgraded"] : []),
        ...("exception" in peer && peer.exception !== null ? [peer.exception] : []),
      ],
      rows,
    };
  });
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

/** A leader sends only its `committedLog` with a DIFF. These are in the midst of it, but missing. */
function unsent({ database }: Read, i: Server): Transactions {
  const { dataTree, committedLog } = database[i];
  return dataTree.filter((zxid) => zxid > (committedLog[0] ?? Infinity) && !committedLog.includes(zxid));
}

/** What clients know of and a server that serves must have: all of it for a leader, and up to its last for a follower. */
function owed(now: Read, i: Server): Transactions {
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
    const skipped = unsent(after, i).filter((zxid) => !unsent(before, i).includes(zxid));
    if (skipped.length === 0) return undefined;
    return `${words(before, after, taken)}. It applies ${inWords(skipped.map(describeZxid))} without adding that to its DIFF cache`;
  }
  if (taken.action !== "Elect" && taken.action !== "FollowLeader") return undefined;
  const [leader, learner] = taken.parameters as readonly [Server, Server];
  const packets = after.msgs[leader][learner];
  const known = [...after.database[learner].dataTree, ...packets.map(({ zxid }) => zxid)];
  const left = after.database[leader].dataTree.filter((zxid) => !known.includes(zxid)).map(describeZxid);
  if (packets[0]?.type !== "DIFF" || left.length === 0) return undefined;
  return `${words(before, after, taken)}. This DIFF leaves out ${inWords(left)}, which ${nameOf(learner)} lacks`;
}

/** What is wrong at the end of a counterexample. */
export function finding({ property, parameters, now }: Breach<Read>): BreachDescription | undefined {
  if (property === "QuorumServesAgain") return { sentence: "No leader and follower can ever serve again" };
  const [i, j] = parameters as readonly [Server, Server];
  if (i === undefined) return undefined;
  const names = (parameters as readonly Server[]).map(nameOf);
  const [one, other] = names;
  const peer = now.peer[i];
  const dataOf = (server: Server): Transactions => now.database[server].dataTree;
  const absent = (expected: Transactions): number | undefined =>
    expected.find((zxid) => !dataOf(i).includes(zxid));
  const about = (
    zxid: number | undefined,
    sentence: (zxid: string) => string,
  ): BreachDescription | undefined =>
    zxid === undefined
      ? undefined
      : { sentence: sentence(describeZxid(zxid)), marked: [...names, describeZxid(zxid)] };
  switch (property) {
    case "AcknowledgedIsKept":
      return about(absent(now.acknowledged), (zxid) => `${one} leads without the acknowledged write ${zxid}`);
    case "ReadIsKept":
      return about(
        absent(now.read),
        (zxid) => `${one} leads without the write ${zxid}, which clients could read`,
      );
    case "SyncIsCurrent":
      return about(
        absent(now.acknowledged),
        (zxid) => `${one} still leads, and answers a sync without the acknowledged write ${zxid}`,
      );
    case "SameHistory":
      return (
        about(
          absent(dataOf(j)),
          (zxid) => `${other} serves the write ${zxid}, but ${one} serves without it`,
        ) ?? {
          sentence: `${one} and ${other} have applied their writes in different orders`,
          marked: names,
        }
      );
    case "ServesWhatItSynchronized":
      return about(
        peer.state === "FOLLOWING" ? peer.synchronizedZxid : undefined,
        (zxid) => `${one} serves without ${zxid}, which was committed before it synchronized`,
      );
    case "AcceptsClients":
      return about(
        now.database[i].lastProcessedZxid,
        (zxid) => `${other} has all data, but refuses clients that have seen ${zxid} at ${one}`,
      );
    case "WritesKeepOrder":
      return {
        sentence: `${one} has logged a client's writes in the order ${loggedWrites(now, i).join(", ")}`,
        marked: names,
      };
    case "CanJoin":
      return {
        sentence: `${other} has accepted epoch ${now.disk[j].acceptedEpoch}, so it cannot follow ${one} in epoch ${now.disk[i].currentEpoch}`,
        marked: names,
      };
    case "ZxidsAreUnique": {
      const last = peer.state === "LEADING" ? peer.lastProposed : 0;
      return about(
        now.disk[j].log.find((zxid) => zxid > last && epochOf(zxid) === epochOf(last)),
        (zxid) => `${other} has logged ${zxid}, and ${one} will give that zxid to another write`,
      );
    }
    case "SynchronizationSucceeds":
    case "StartsAgain": {
      const what = peer.state === "DOWN" ? "cannot start" : "ends its term with an exception";
      return "exception" in peer
        ? { sentence: `${one} ${what}: ${peer.exception}`, marked: names }
        : undefined;
    }
    default:
      return undefined;
  }
}

function serversOf({ peer }: Read): readonly Server[] {
  return Object.keys(peer) as unknown as readonly Server[];
}
