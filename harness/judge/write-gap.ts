import type { Event } from "../../model/index.ts";
import type { WriteGap } from "../../results/index.ts";

const writes: ReadonlySet<string> = new Set(["create", "delete", "setData", "setACL", "multi"]);

/**
 * The longest time in which no write was acknowledged, between the clients' first write and `untilNs` in the
 * history's time. Undefined if there were no writes.
 */
export function longestWriteGap(events: readonly Event[], untilNs: number): WriteGap | undefined {
  let [fromNs, longestNs, longestFromNs] = [-1, -1, 0];
  const until = (time: number): void => {
    if (time - fromNs <= longestNs) return;
    longestNs = time - fromNs;
    longestFromNs = fromNs;
  };
  for (const { process, type, f, time } of events) {
    if (time > untilNs) break;
    if (typeof process !== "number" || !writes.has(f)) continue;
    if (fromNs < 0) fromNs = time;
    if (type !== "ok") continue;
    until(time);
    fromNs = time;
  }
  if (fromNs < 0) return undefined;
  until(untilNs);
  return { ms: Math.round(longestNs / 1e6), fromMs: Math.round(longestFromNs / 1e6) };
}
