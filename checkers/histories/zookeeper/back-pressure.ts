import type { Verdict } from "../../verdicts/verdict.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import type { Event } from "../../../model/history/index.ts";
import { formatCount } from "../../../model/plural.ts";
import { parseBacklog } from "../../../model/sequential/znodes/index.ts";

/**
 * The most requests of one connection that a server can have read and not answered.
 *
 * NIO and Netty both ask ZooKeeperServer.shouldThrottle after each single request. What else they have
 * received stays in a buffer, and does not count. They read on while neither the queue of RequestThrottler
 * nor the processors hold more than the limit, so the limit counts twice. After that, a connection gets one
 * request in for each response.
 *
 * Four requests can be in neither count: two in the hands of the threads that pass them on, and the last two
 * that were read. The rest of the margin is for pings, which Netty counts as open before 3.6. Leaders and
 * followers take only a share of the limit, but that changes with the members, so the whole limit counts.
 */
function heldMax(limit: number): number {
  return 2 * limit + 10;
}

/**
 * Checks that a server stops reading from a client that floods it. One that reads on runs out of memory in
 * the end, and lets all other clients wait behind the flood. There is a verdict only if a run had a flood.
 */
export function checkBackPressure(events: readonly Event[]): readonly Verdict[] {
  const check = beginCheck("back-pressure");
  const floods = events.flatMap((event) => {
    const backlog = parseBacklog(event);
    return backlog === undefined ? [] : { ...backlog, event };
  });
  if (floods.length === 0) return [];

  const peaks: number[] = [];
  for (const { server, session, sent, held, limit, event } of floods) {
    const bound = heldMax(limit);
    if (typeof held !== "number" || sent <= bound) continue;
    check.checked();
    peaks.push(held);
    const details = { server, held, limit, bound };
    if (held > bound) check.broken({ kind: "no-back-pressure", details, at: event, session });
  }

  // Faults can cut any flood short, so such a flood is no case that was left unjudged.
  check.count("too short or not measured", floods.length - peaks.length);
  // A server that answers each request before it reads the next has no reason to stop reading.
  check.covered(peaks.filter((held) => held > 1).length);
  const extent = `; at most ${formatCount(Math.max(0, ...peaks))} requests of one connection were held`;
  return [check.verdict("servers stop reading from a flood", "floods", undefined, extent)];
}
