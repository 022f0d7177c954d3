import { type Event, type Json, pairOperations } from "../../model/index.ts";
import { blameOneOf } from "../blame.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";

interface Seen {
  readonly version: number;
  /** The number that was written; -1 if there was none. */
  readonly number: number;
  readonly event: Event;
}

/**
 * A configuration with one writer, which numbers its writes: `write n`; `read` and `catch-up` -> {version, number}, both -1
 * if there is no configuration. Every value read was written before, and later versions come from later writes. A `catch-up`
 * happens after all writes and must see every acknowledged one. O(n log n).
 */
export function checkConfiguration(events: readonly Event[]): Verdict[] {
  const order = new GuaranteeCheck(
    "configuration-order",
    "Nobody reads an older configuration after a newer one.",
  );
  const last = new GuaranteeCheck(
    "configuration-last",
    "Every client eventually has the latest configuration.",
  );
  const written = new Map<number, Event>();
  const acknowledged: Event[] = [];
  const seen: Seen[] = [];
  const caughtUp: Seen[] = [];
  for (const { f, invocation, completion } of pairOperations(events)) {
    if (f === "write" && typeof invocation.value === "number") {
      written.set(invocation.value, invocation);
      if (completion?.type === "ok") acknowledged.push(completion);
    }
    if ((f !== "read" && f !== "catch-up") || completion?.type !== "ok") continue;
    const one = seenIn(completion);
    if (one === undefined) continue;
    seen.push(one);
    if (f === "catch-up") caughtUp.push(one);
  }
  for (const { number, version, event } of seen) {
    order.checked();
    const source = written.get(number);
    if (version >= 0 && (source === undefined || source.index > event.index))
      order.broken({
        kind: "unwritten-data",
        details: { case: "unwritten-configuration", number },
        at: event,
        with: [source],
      });
  }
  const byVersion = seen.toSorted((a, b) => a.version - b.version || a.number - b.number);
  for (const [i, one] of byVersion.entries()) {
    const next = byVersion[i + 1];
    if (
      next === undefined ||
      (one.version === next.version ? one.number === next.number : one.number <= next.number)
    )
      continue;
    order.broken({
      kind: "configuration-out-of-order",
      details: { versions: [one.version, next.version], numbers: [one.number, next.number] },
      at: next.event,
      with: [one.event],
      blame: blameOneOf([one.event.server, next.event.server]),
    });
  }
  for (const { number, event } of caughtUp) {
    last.checked();
    const missed = acknowledged.find(({ value, index }) => index < event.index && Number(value) > number);
    if (missed !== undefined)
      last.broken({
        kind: "stale-configuration",
        details: { read: number, written: Number(missed.value) },
        at: event,
        with: [missed],
      });
  }
  return [
    order.verdict("every value was written, and later versions are later writes", "reads"),
    last.verdict("every reader that has caught up has the last acknowledged version", "readers"),
  ];
}

function seenIn(event: Event): Seen | undefined {
  const fields = event.value as { readonly [name: string]: Json } | null;
  const [version, number] = [fields?.["version"], fields?.["number"]];
  return typeof version === "number" && typeof number === "number" ? { version, number, event } : undefined;
}
