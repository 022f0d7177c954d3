import type { Event } from "../../model/index.ts";
import type { WriteGap } from "../../results/index.ts";

const writes: ReadonlySet<string> = new Set(["create", "delete", "setData", "setACL", "multi"]);

/**
 * The longest time in which no write was acknowledged, between the clients' first write and `untilNs` in the
 * history's time. Undefined if there were no writes.
 */
export function longestWriteGap(events: readonly Event[], untilNs: number): WriteGap | undefined {
  const gaps = new WriteGaps();
  for (const event of events) if (event.time <= untilNs) gaps.add(event);
  return gaps.longest(untilNs);
}

/** The same for events that come one by one. */
export class WriteGaps {
  /** The beginning of the current gap. */
  #fromNs: number | undefined;
  #longest = { ns: -1, fromNs: 0 };

  add({ process, type, f, time }: Event): void {
    if (typeof process !== "number" || !writes.has(f)) return;
    this.#fromNs ??= time;
    if (type !== "ok") return;
    this.#extend(this.#fromNs, time);
    this.#fromNs = time;
  }

  longest(untilNs: number): WriteGap | undefined {
    if (this.#fromNs === undefined) return undefined;
    this.#extend(this.#fromNs, untilNs);
    return { ms: Math.round(this.#longest.ns / 1e6), fromMs: Math.round(this.#longest.fromNs / 1e6) };
  }

  #extend(fromNs: number, untilNs: number): void {
    if (untilNs - fromNs > this.#longest.ns) this.#longest = { ns: untilNs - fromNs, fromNs };
  }
}
