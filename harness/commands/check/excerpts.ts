import type { FileTable } from "../../../checkers/histories/readers/index.ts";
import type { Verdict } from "../../../checkers/index.ts";
import { PairedHistory } from "../../../checkers/histories/linearizability/index.ts";
import { type Event, EventTable, type Json } from "../../../model/index.ts";
import { downgradeToUnknown } from "../../../checkers/verdicts/uncertain.ts";

/*
 * An excerpt begins in the middle of a recording. The earlier state is unknown, and so are earlier operations
 * without a response, which may take effect at any time within the excerpt.
 */

/**
 * Drops the operations that began before the excerpt and that the specification `refuses`. Their invocations
 * were rebuilt from their responses, and a response need not repeat the request's arguments.
 */
export function withoutUnclear(
  history: FileTable,
  refuses: (invocation: Event) => boolean,
): { readonly history: FileTable; readonly warnings: readonly string[] } {
  // The rebuilt invocations are the first `begunBefore` events.
  const { table, begunBefore = 0 } = history;
  const unclear = new Set(
    Array.from({ length: begunBefore }, (_, at) => at).filter((at) => refuses(table.at(at))),
  );
  if (unclear.size === 0) return { history, warnings: [] };
  // Each unclear invocation is dropped with the next event of its process, which is its response.
  const openProcesses = new Set([...unclear].map((position) => table.processAt(position)));
  const events = table.select((position) => {
    if (unclear.has(position)) return false;
    // `delete` returns true only once for each process, so its later operations are kept.
    const isUnclearResponse = openProcesses.delete(table.processAt(position));
    return !isUnclearResponse;
  });
  const what = `the responses of ${unclear.size} operations that began earlier do not show what was requested`;
  return {
    history: { ...history, table: EventTable.of(events) },
    warnings: [`${history.file}: ${what}; they were left out`],
  };
}

/**
 * An excerpt with at most this many operations counts as hand-picked to show something, with nothing relevant
 * left out.
 */
const pickedMax = 5;
/** How often a value may still be written by operations that had begun before the excerpt. */
const lateWritesMax = 3;

/**
 * Checks a register in an excerpt. After a violation it checks again, with pending writes from before the
 * excerpt for each value that was seen. If these writes explain the responses, the verdict is `unknown`.
 */
export function decideRegister(history: PairedHistory, decide: (history: PairedHistory) => Verdict): Verdict {
  const verdict = decide(history);
  // Reading `violation` computes the explanation, before the second check can use up the time.
  if (verdict.violation === undefined) return verdict;
  const events = history.events.select();
  if (isHandPicked(events)) return verdict;
  const withLate = decide(new PairedHistory(EventTable.of([...lateWrites(events), ...events])));
  // Report the first verdict, because the second one may mention the invented writes.
  if (withLate.verdict === "violated") return verdict;
  return downgradeToUnknown(
    verdict,
    "a write that began before the excerpt, and was never answered, may explain it",
  );
}

function isHandPicked(events: readonly Event[]): boolean {
  const invoked = events.filter(({ type }) => type === "invoke");
  const answeredEvents = events.filter(({ type }) => type === "ok" || type === "fail");
  return invoked.length === answeredEvents.length && invoked.length <= pickedMax;
}

/** Invents writes of each observed value that begin before the first event and never end. */
function lateWrites(events: readonly Event[]): readonly Event[] {
  const seen = new Map<string, Json>();
  for (const { type, f, value } of events) {
    let observed: Json | undefined;
    if (f === "read" && type === "ok") observed = value;
    else if (f === "cas") observed = oldValue(value);
    if (observed !== undefined) seen.set(JSON.stringify(observed), observed);
  }
  const time = events[0]?.time ?? 0;
  return [...seen.values()].flatMap((value, index) =>
    Array.from({ length: lateWritesMax }, (_, i): Event => {
      const process = `before the excerpt ${index} ${i}`;
      return { index: 0, time, process, type: "invoke", f: "write", value };
    }),
  );
}

/**
 * The write that a `cas` expects to find: `[old new]` gives `old`, and `[key [old new]]` gives `[key old]`.
 */
function oldValue(value: Json): Json | undefined {
  // A response may be true or false.
  if (!Array.isArray(value)) return undefined;
  const [first, second] = value as readonly Json[];
  return Array.isArray(second) ? [first as Json, (second as readonly Json[])[0] as Json] : first;
}
