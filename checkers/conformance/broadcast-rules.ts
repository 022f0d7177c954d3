import type { MessageEvent } from "../../model/quorum/index.ts";
import { isLater, type ZabZxid } from "../../model/zab/index.ts";
import type { Deviation, WrongMessage } from "./deviation.ts";
import { type LearnerConnection, lastSyncedZxid, collectLinks } from "./links.ts";
import { epochPart, isEpochStart, parseZxid, zeroZxid } from "./zxids.ts";

/**
 * Checks messages from position `from` on by the rules of the broadcast alone. They need no history of the
 * servers, so they still apply after the members have changed or a disk was replaced. Each learner
 * acknowledges and commits in order, and a leader commits only what enough followers have acknowledged. O(n).
 */
export function checkBroadcast(
  events: readonly MessageEvent[],
  from: number,
  voters: number,
): { readonly checked: number; readonly deviations: readonly Deviation[] } {
  // A reconfiguration may have removed a voter, so this is the quorum of `voters - 1`, less the leader, whose
  // own ACK is not a message. With 4 voters, 3 may be left, and one follower suffices.
  const followersMin = Math.floor((voters - 1) / 2);
  const links = collectLinks(events);
  const acksByEpoch = new Map<number, NewestAcks>();

  let checked = 0;
  const deviations: Deviation[] = [];
  for (const [at, event] of events.entries()) {
    const link = links.get(event.link);
    if (link?.epoch === undefined || event.action !== "pass") continue;
    // This commits a reconfiguration, by the quorums of two configurations. We do not check it, and ignore
    // the result. The call only records the commit, so that the next one does not seem to skip a transaction.
    if (event.type === "COMMITANDACTIVATE") link.order.trackCommit(parseZxid(event.zxid ?? "0"));
    const acks: NewestAcks = acksByEpoch.get(link.epoch) ?? new Map();
    acksByEpoch.set(link.epoch, acks);
    // Earlier messages are not reported, but they build the state for the later ones.
    const problem = recordMessage(event, link, acks, followersMin);
    if (at < from || !isBroadcast(event)) continue;
    checked++;
    if (problem !== undefined) deviations.push({ at, event, server: event.from, wrong: problem });
  }
  return { checked, deviations };
}

/** By follower: the newest transaction that it has acknowledged in one epoch. */
type NewestAcks = Map<number, ZabZxid>;

/** Records a message in `link` and `acks`, and returns what is wrong with it, if anything. */
function recordMessage(
  { type, zxid: hex = "0" }: MessageEvent,
  link: LearnerConnection,
  acks: NewestAcks,
  followersMin: number,
): WrongMessage | undefined {
  const zxid = parseZxid(hex);
  switch (type) {
    case "PROPOSAL":
      link.order.trackProposal(zxid);
      return undefined;
    case "UPTODATE":
      link.seen.upToDate = true;
      return undefined;
    case "ACK":
      return recordAck(zxid, link, acks);
    case "COMMIT":
      return link.order.trackCommit(zxid) ?? checkQuorum(zxid, link, acks, followersMin);
    default:
      return undefined;
  }
}

function recordAck(zxid: ZabZxid, link: LearnerConnection, acks: NewestAcks): WrongMessage | undefined {
  // The ACK of NEWLEADER names only the epoch, and covers the whole synchronization.
  const isOfHandshake = isEpochStart(zxid);
  const newestZxid = isOfHandshake ? lastSyncedZxid(link) : zxid;
  if (isLater(newestZxid, acks.get(link.learner) ?? zeroZxid)) acks.set(link.learner, newestZxid);
  return isOfHandshake ? undefined : link.order.trackAck(zxid);
}

function checkQuorum(
  zxid: ZabZxid,
  link: LearnerConnection,
  acks: NewestAcks,
  followersMin: number,
): WrongMessage | undefined {
  // A synchronization repeats old commits, whose ACKs need not be among those of this epoch.
  const mayBeOfSync = !link.seen.upToDate || epochPart(zxid) !== link.epoch;
  if (mayBeOfSync) return undefined;
  // A follower acknowledges in order, so its newest ACK covers all earlier transactions.
  const followers = [...acks.values()].filter((newestZxid) => !isLater(zxid, newestZxid)).length;
  return followers < followersMin ? { kind: "commit-without-quorum", details: { zxid } } : undefined;
}

/** True for the three messages of the broadcast, which name a transaction. */
export function isBroadcast({ type }: MessageEvent): boolean {
  return type === "PROPOSAL" || type === "ACK" || type === "COMMIT";
}
