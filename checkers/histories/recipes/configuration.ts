import { type Event, type Json, pairOperations } from "../../../model/index.ts";
import { clientOfProgram } from "../../../model/recipes/index.ts";
import { blameOneOf, unknownBlame } from "../../verdicts/blame.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";

interface ConfigurationRead {
  /** The version of the znode; -1 if there was none. */
  readonly version: number;
  /** The number that was written; -1 if there was none. */
  readonly number: number;
  readonly event: Event;
}

/**
 * A configuration with one writer, which numbers its writes: `write n`; `read` and `catch-up` -> {version,
 * number}, both -1 if there is no configuration. Every value read was written before, and later versions come
 * from later writes. A `catch-up` happens after all writes and must see every acknowledged one. O(n log n).
 */
export function checkConfiguration(events: readonly Event[]): Verdict[] {
  const written = new Map<number, Event>();
  const acknowledgedEvents: Event[] = [];
  const reads: ConfigurationRead[] = [];
  const caughtUp: ConfigurationRead[] = [];
  for (const { f, invocation, completion } of pairOperations(events)) {
    if (f === "write" && typeof invocation.value === "number") {
      written.set(invocation.value, invocation);
      if (completion?.type === "ok") acknowledgedEvents.push(completion);
    }
    if ((f !== "read" && f !== "catch-up") || completion?.type !== "ok") continue;
    const read = parseRead(completion);
    if (read === undefined) continue;
    reads.push(read);
    if (f === "catch-up") caughtUp.push(read);
  }
  return [checkOrder(reads, written, events), checkCaughtUp(caughtUp, acknowledgedEvents)];
}

/** `written` has the invocation of each write, by its number. */
function checkOrder(
  reads: readonly ConfigurationRead[],
  written: ReadonlyMap<number, Event>,
  events: readonly Event[],
): Verdict {
  const order = beginCheck("configuration-order");
  for (const { number, version, event } of reads) {
    order.checked();
    const source = written.get(number);
    const hasConfiguration = version >= 0;
    const isUnwritten = source === undefined || source.index > event.index;
    if (hasConfiguration && isUnwritten)
      order.broken({
        kind: "unwritten-data",
        details: { case: "unwritten-configuration", number },
        at: event,
        with: [source],
      });
  }

  // The one writer counts upwards. So each version has one number, and the numbers never fall as the versions
  // rise. In sorted reads, any breach of that shows between two neighbours.
  const byVersion = reads.toSorted((a, b) => a.version - b.version || a.number - b.number);
  for (const [i, read] of byVersion.entries()) {
    const next = byVersion[i + 1];
    if (next === undefined) break;
    const isInOrder =
      read.version === next.version ? read.number === next.number : read.number <= next.number;
    if (isInOrder) continue;
    order.broken({
      kind: "configuration-out-of-order",
      details: { versions: [read.version, next.version], numbers: [read.number, next.number] },
      at: next.event,
      with: [read.event],
      blame: blameOneOf([read.event.server, next.event.server]),
    });
  }
  for (const [earlier, read] of stepsBackOfPrograms(reads, events))
    order.broken({
      kind: "configuration-out-of-order",
      details: { case: "older-configuration", read: read.number, earlier: earlier.number },
      at: read.event,
      with: [earlier.event],
      blame: unknownBlame,
    });
  order.covered(Math.max(0, new Set(reads.map(({ version }) => version)).size - 1));
  return order.verdict("every value was written, and later versions are later writes", "reads");
}

/**
 * The reads of a program that show an older value than its previous one. They have no version that could be out
 * of order. A later session may be on a server that lags, so only a program's first one is judged.
 */
function* stepsBackOfPrograms(
  reads: readonly ConfigurationRead[],
  events: readonly Event[],
): Generator<readonly [ConfigurationRead, ConfigurationRead]> {
  const granted = events.filter(
    ({ process, f }) => f === "session" && clientOfProgram(process) !== undefined,
  );
  const sessionsOf = Map.groupBy(granted, ({ process }): Event["process"] => clientOfProgram(process)!);
  const previous = new Map<Event["process"], ConfigurationRead>();
  for (const read of reads) {
    const { process, index } = read.event;
    const [first, ...later] = sessionsOf.get(process) ?? [];
    if (first === undefined || later.some((each) => each.index < index && each.value !== first.value))
      continue;
    const earlier = previous.get(process);
    if (earlier !== undefined && read.number < earlier.number) yield [earlier, read];
    previous.set(process, read);
  }
}

function checkCaughtUp(
  caughtUp: readonly ConfigurationRead[],
  acknowledgedEvents: readonly Event[],
): Verdict {
  const last = beginCheck("configuration-last");
  for (const { number, event } of caughtUp) {
    last.checked();
    // A catch-up begins after all writes, so any write that was acknowledged before its response must show.
    const missedEvent = acknowledgedEvents.find(
      ({ value, index }) => index < event.index && Number(value) > number,
    );
    if (missedEvent !== undefined)
      last.broken({
        kind: "stale-configuration",
        details: { read: number, written: Number(missedEvent.value) },
        at: event,
        with: [missedEvent],
      });
  }
  const firstAcknowledgedAt = acknowledgedEvents[0]?.index ?? Infinity;
  last.covered(caughtUp.filter(({ event }) => event.index > firstAcknowledgedAt).length);
  return last.verdict("every reader that has caught up has the last acknowledged version", "readers");
}

function parseRead(event: Event): ConfigurationRead | undefined {
  const fields = event.value as { readonly [name: string]: Json } | null;
  const version = fields?.["version"];
  const number = fields?.["number"];
  return typeof version === "number" && typeof number === "number" ? { version, number, event } : undefined;
}
