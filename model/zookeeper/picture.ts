import {
  nameOf,
  type Picture,
  type PictureItem,
  type PicturePart,
  type PictureRow,
  type Server,
} from "../specification/index.ts";
import type { Read } from "./state.ts";
import { describeZxid, type Transactions } from "./zxid.ts";

/**
 * Each server with its role and its epochs, the data in its memory, and the log and the snapshot on its disk.
 */
export function picture(now: Read, earlier: readonly Read[]): Picture {
  return serversOf(now).map((i): PicturePart => ({
    name: nameOf(i),
    ...roleOf(now, i),
    epoch: now.disk[i].currentEpoch,
    facts: factsAbout(now, i),
    rows: [dataRow(now, i), logRow(now, earlier, i), ...snapshotRows(now, i), ...diffCacheRows(now, i)],
  }));
}

/** What server i has applied, and what it should have but lacks. */
function dataRow(now: Read, i: Server): PictureRow {
  const { dataTree } = now.database[i];
  return {
    label: "data",
    items: [...items(dataTree, "committed"), ...lostItems(dataTree, requiredWrites(now, i))],
  };
}

/** What it has logged, what waits to be logged, and what has disappeared from its log. */
function logRow(now: Read, earlier: readonly Read[], i: Server): PictureRow {
  const { log } = now.disk[i];
  const peer = now.peer[i];
  // A proposal can wait in three places: in the synchronization, in the log thread's queue, and in the queue
  // of a log thread that has outlived an earlier term.
  const queued = [
    ...(peer.state === "FOLLOWING" ? peer.packetsNotLogged : []),
    ...("queuedRequests" in peer ? peer.queuedRequests : []),
    ...now.orphanedRequests[i],
  ];
  const loggedEarlier = earlier.flatMap((state) => state.disk[i].log);
  const lost = lostItems([...log, ...queued], loggedEarlier);
  return { label: "log", items: [...items(log, "on disk"), ...items(queued, "proposed"), ...lost] };
}

function snapshotRows(now: Read, i: Server): readonly PictureRow[] {
  const { transactions } = now.disk[i].snapshot;
  return transactions.length === 0 ? [] : [{ label: "snapshot", items: items(transactions, "on disk") }];
}

/** A leader builds each DIFF from its `committedLog`. That is shown only if it has holes. */
function diffCacheRows(now: Read, i: Server): readonly PictureRow[] {
  const missing = items(missingFromCommittedLog(now, i), "lost");
  if (missing.length === 0) return [];
  return [{ label: "DIFF cache", items: [...items(now.database[i].committedLog, "committed"), ...missing] }];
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
export function missingFromCommittedLog({ database }: Read, i: Server): Transactions {
  const { dataTree, committedLog } = database[i];
  // The cache has only recent transactions, so those before its first are no holes. An empty cache has none.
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
  // A follower or a deposed leader may lag. It has lost a write only if it has already passed that zxid.
  return peer.state === "LEADING" && !peer.isDeposed ? known : known.filter((zxid) => zxid < last);
}

function items(zxids: Transactions, state: NonNullable<PictureItem["state"]>): readonly PictureItem[] {
  return zxids.map((zxid) => ({ text: describeZxid(zxid), state }));
}

/** The expected transactions that are not present, marked as lost. */
function lostItems(present: Transactions, expected: Transactions): readonly PictureItem[] {
  return items([...new Set(expected.filter((zxid) => !present.includes(zxid)))], "lost");
}

function serversOf({ peer }: Read): readonly Server[] {
  return Object.keys(peer) as unknown as readonly Server[];
}
