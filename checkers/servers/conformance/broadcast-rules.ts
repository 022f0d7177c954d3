import type { MessageEvent } from "../../../model/quorum/index.ts";
import { isLater, type ZabZxid } from "../../../model/zab/index.ts";
import type { ToleranceTally } from "../../verdicts/tolerances/index.ts";
import type { Deviation, WrongMessage } from "./deviation.ts";
import { type LearnerConnection, lastSyncedZxid, collectLinks } from "./links.ts";
import { epochPart, isEpochStart, parseZxid, zeroZxid } from "./zxids.ts";

const reconfigOp = "16";

/**
 * Checks messages from position `from` on by the rules of the broadcast alone. They need no history of the
 * servers, so they still apply after the members have changed or a disk was replaced. Each learner
 * acknowledges and commits in order, and a leader commits only what enough followers have acknowledged. O(n).
 */
export function checkBroadcast(
  events: readonly MessageEvent[],
  from: number,
  voters: number,
  tolerated: ToleranceTally,
): { readonly checked: number; readonly deviations: readonly Deviation[] } {
  const links = collectLinks(events);
  const acksByEpoch = new Map<number, NewestAcks>();
  const lossyLinks = new Set<string>();
  let votersMin = voters;

  let checked = 0;
  const deviations: Deviation[] = [];
  for (const [at, event] of events.entries()) {
    if (event.action === "drop") lossyLinks.add(event.link);
    // A reconfiguration may have removed one voter.
    if (event.type === "PROPOSAL" && event.details?.["op"] === reconfigOp) votersMin = voters - 1;
    const link = links.get(event.link);
    if (link?.epoch === undefined || event.action !== "pass") continue;
    const acks = acksByEpoch.getOrInsertComputed(link.epoch, (): NewestAcks => new Map());
    // Earlier messages, and those behind a dropped one, are not reported. Their ACKs still count.
    const disorder = trackMessage(event, link, acks);
    if (at < from || !isBroadcast(event) || lossyLinks.has(event.link)) continue;
    checked++;
    const wrong = disorder ?? checkQuorum(event, link, acks, votersMin);
    if (wrong !== undefined) deviations.push({ at, event, server: event.from, wrong });
    else if (checkQuorum(event, link, acks, voters) !== undefined)
      tolerated.add("commits by a smaller quorum");
  }
  return { checked, deviations };
}

/** By follower: the newest transaction that it has acknowledged in one epoch. */
type NewestAcks = Map<number, ZabZxid>;

/**
 * Updates `link`, one follower's connection to its leader, and `acks` with the next message. Returns what is
 * wrong with that message, if anything.
 */
function trackMessage(
  { type, zxid: hex = "0" }: MessageEvent,
  link: LearnerConnection,
  acks: NewestAcks,
): WrongMessage | undefined {
  const zxid = parseZxid(hex);
  switch (type) {
    case "PROPOSAL":
      link.order.trackProposal(zxid, link.seen.upToDate);
      return undefined;
    case "UPTODATE":
      link.seen.upToDate = true;
      return undefined;
    case "ACK":
      return trackAck(zxid, link, acks);
    case "COMMIT":
      return link.order.trackCommit(zxid);
    case "COMMITANDACTIVATE":
      // This commits a reconfiguration, by the quorums of two configurations, and is not checked. It is only
      // tracked, so that the next COMMIT does not seem to skip a transaction.
      link.order.trackCommit(zxid);
      return undefined;
    default:
      return undefined;
  }
}

function trackAck(zxid: ZabZxid, link: LearnerConnection, acks: NewestAcks): WrongMessage | undefined {
  // The ACK of NEWLEADER names only the epoch, and covers the whole synchronization.
  const isOfHandshake = isEpochStart(zxid);
  const newestZxid = isOfHandshake ? lastSyncedZxid(link) : zxid;
  if (isLater(newestZxid, acks.get(link.learner) ?? zeroZxid)) acks.set(link.learner, newestZxid);
  return isOfHandshake ? undefined : link.order.trackAck(zxid);
}

/** Returns what is wrong if too few followers have acknowledged the zxid of a COMMIT. */
function checkQuorum(
  { type, zxid: hex = "0" }: MessageEvent,
  link: LearnerConnection,
  acks: NewestAcks,
  voters: number,
): WrongMessage | undefined {
  const zxid = parseZxid(hex);
  // A new leader commits the transactions of earlier epochs without an ACK for each.
  if (type !== "COMMIT" || epochPart(zxid) !== link.epoch) return undefined;
  // The leader's own ACK completes the quorum, but is not a message.
  const followersMin = Math.floor(voters / 2);
  // A follower acknowledges in order, so its newest ACK covers all earlier transactions.
  const followers = [...acks.values()].filter((newestZxid) => !isLater(zxid, newestZxid)).length;
  return followers < followersMin ? { kind: "commit-without-quorum", details: { zxid } } : undefined;
}

export function isBroadcast({ type }: MessageEvent): boolean {
  return type === "PROPOSAL" || type === "ACK" || type === "COMMIT";
}
