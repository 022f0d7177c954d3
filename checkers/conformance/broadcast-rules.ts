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
  // The quorum without the leader, if one voter has left.
  const followersMin = Math.floor((voters - 1) / 2);
  const links = collectLinks(events);
  const acksByEpoch = new Map<number, NewestAcks>();

  let checked = 0;
  const deviations: Deviation[] = [];
  for (const [at, event] of events.entries()) {
    const link = links.get(event.link);
    if (link?.epoch === undefined || event.action !== "pass") continue;
    // It commits a reconfiguration, by the quorums of two configurations.
    if (event.type === "COMMITANDACTIVATE") link.order.committed(parseZxid(event.zxid ?? "0"));
    const acks: NewestAcks = acksByEpoch.get(link.epoch) ?? new Map();
    acksByEpoch.set(link.epoch, acks);
    // Earlier messages are not reported, but they build the state for the later ones.
    const problem = checkMessage(event, link, acks, followersMin);
    if (at < from || !isBroadcast(event)) continue;
    checked++;
    if (problem !== undefined) deviations.push({ at, event, server: event.from, wrong: problem });
  }
  return { checked, deviations };
}

/** By follower: the newest transaction that it has acknowledged in one epoch. */
type NewestAcks = Map<number, ZabZxid>;

/** Records a message in `link` and `acks`, and returns what is wrong with it, if anything. */
function checkMessage(
  { type, zxid: hex = "0" }: MessageEvent,
  link: LearnerConnection,
  acks: NewestAcks,
  followersMin: number,
): WrongMessage | undefined {
  const zxid = parseZxid(hex);
  if (type === "PROPOSAL") link.order.proposed(zxid);
  if (type === "UPTODATE") link.upToDate = true;
  if (type === "ACK") {
    // The ACK of NEWLEADER covers the whole synchronization.
    const newest = isEpochStart(zxid) ? lastSyncedZxid(link) : zxid;
    if (isLater(newest, acks.get(link.learner) ?? zeroZxid)) acks.set(link.learner, newest);
    return isEpochStart(zxid) ? undefined : link.order.acknowledged(zxid);
  }

  if (type !== "COMMIT") return undefined;
  const wrong = link.order.committed(zxid);
  if (wrong !== undefined) return wrong;
  const followers = [...acks.values()].filter((newest) => !isLater(zxid, newest)).length;
  const lacksQuorum = link.upToDate && epochPart(zxid) === link.epoch && followers < followersMin;
  return lacksQuorum ? { kind: "commit-without-quorum", details: { zxid } } : undefined;
}

/** True for the three messages of the broadcast, which name a transaction. */
export function isBroadcast({ type }: MessageEvent): boolean {
  return type === "PROPOSAL" || type === "ACK" || type === "COMMIT";
}
