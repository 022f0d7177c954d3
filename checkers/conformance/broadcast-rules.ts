import type { MessageEvent } from "../../model/quorum/index.ts";
import { isLater, type ZabZxid } from "../../model/zab/index.ts";
import type { Deviation, WrongMessage } from "./deviation.ts";
import { type LearnerConnection, lastSyncedZxid, collectLinks } from "./links.ts";
import { isEpochStart, parseZxid } from "./zxids.ts";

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
  /** By epoch and follower: the newest transaction that it has acknowledged. */
  const logged = new Map<number, Map<number, ZabZxid>>();

  const checkMessage = (
    { type, zxid: hex = "0" }: MessageEvent,
    link: LearnerConnection,
    epoch: number,
  ): WrongMessage | undefined => {
    const zxid = parseZxid(hex);
    const acknowledged = logged.get(epoch) ?? new Map<number, ZabZxid>();
    logged.set(epoch, acknowledged);
    if (type === "PROPOSAL") link.order.proposed(zxid);
    if (type === "UPTODATE") link.upToDate = true;
    if (type === "ACK") {
      const newest = isEpochStart(zxid) ? lastSyncedZxid(link) : zxid;
      if (isLater(newest, acknowledged.get(link.learner) ?? [0, 0])) acknowledged.set(link.learner, newest);
      return isEpochStart(zxid) ? undefined : link.order.acknowledged(zxid);
    }

    if (type !== "COMMIT") return undefined;
    const wrong = link.order.committed(zxid);
    if (wrong !== undefined) return wrong;
    const followers = [...acknowledged.values()].filter((newest) => !isLater(zxid, newest)).length;
    const lacksQuorum = link.upToDate && zxid[0] === epoch && followers < followersMin;
    return lacksQuorum ? { kind: "commit-without-quorum", details: { zxid } } : undefined;
  };

  let checked = 0;
  const deviations: Deviation[] = [];
  for (const [at, event] of events.entries()) {
    const link = links.get(event.link);
    if (link?.epoch === undefined || event.action !== "pass") continue;
    // It commits a reconfiguration, by the quorums of two configurations.
    if (event.type === "COMMITANDACTIVATE") link.order.committed(parseZxid(event.zxid ?? "0"));
    const problem = checkMessage(event, link, link.epoch);
    if (at < from || !isBroadcast(event)) continue;
    checked++;
    if (problem !== undefined) deviations.push({ at, event, server: event.from, wrong: problem });
  }
  return { checked, deviations };
}

/** True for the three messages of the broadcast, which name a transaction. */
export function isBroadcast({ type }: MessageEvent): boolean {
  return type === "PROPOSAL" || type === "ACK" || type === "COMMIT";
}
