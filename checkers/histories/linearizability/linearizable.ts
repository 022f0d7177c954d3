import { type Event, EventTable, type SequentialSpecification } from "../../../model/index.ts";
import type { ObjectFinding } from "./object-check.ts";
import { type KeyedObject, splitIntoObjects } from "./objects.ts";
import { type Locate, PairedHistory } from "./operations.ts";
import { buildVerdict, type LinearizabilityVerdict } from "./verdicts.ts";

export interface LinearizabilityOptions {
  /** Time for the whole check and its explanations, in ms; 5 minutes by default. */
  readonly timeMs?: number;
  /** Bytes that the search may hold, approximately; 2 GiB by default. */
  readonly memoryBytes?: number;
  /** Check every object, even after a violation. */
  readonly allKeys?: boolean;
  /** "search" skips the specialised algorithms. */
  readonly algorithm?: "auto" | "search";
  /**
   * If all values are tuples `[key value]`, treat them as Jepsen's independent keys, each a separate object.
   * Plain values can be pairs too, so `true` splits only if a read or a cas proves that there are keys.
   * "always" needs no proof, and makes it an InputError if a value is not such a tuple.
   */
  readonly independentKeys?: boolean | "always";
  /** How events are named in messages about bad input. */
  readonly locate?: Locate;
}

/**
 * Checks whether a history is linearizable (Herlihy & Wing, TOPLAS 12(3), 1990) with respect to a sequential
 * specification, which takes only a few lines to write:
 *
 * ```ts
 * import { linearizable } from "zabcheck/checkers";
 * import type { SequentialSpecification } from "zabcheck/model";
 *
 * /** `take` gives out tickets 1, 2, 3, ... *\/
 * const tickets: SequentialSpecification<number> = {
 *   name: "tickets",
 *   initial: 0,
 *   key: String,
 *   step: (given, call) => (call.result === undefined || call.result === given + 1 ? [given + 1] : []),
 * };
 *
 * const verdict = linearizable(events, tickets);
 * verdict.verdict; // "holds", "violated" or "unknown"
 * verdict.detail; // one sentence that says why
 * ```
 *
 * `info` completions and missing ones may have happened at any later time or never, `fail` never happened;
 * intervals are closed, at equal times invocations come first. Throws InputError for an invalid history,
 * and for calls that the specification refuses. `violation` and `explanation` are computed when first read.
 *
 * @example
 * import { linearizable } from "zabcheck/checkers";
 * import { HistoryBuilder, register } from "zabcheck/model";
 *
 * const { events } = new HistoryBuilder().invoke(0, "write", 1).ok(0).invoke(1, "read").ok(1, 1);
 * const { verdict } = linearizable(events, register()); // "holds"
 */
export function linearizable<State>(
  events: readonly Event[],
  specification: SequentialSpecification<State>,
  options: LinearizabilityOptions = {},
): LinearizabilityVerdict {
  return linearizableTable(EventTable.of(events), specification, options);
}

/** Like `linearizable`, for events in columns. */
export function linearizableTable<State>(
  events: EventTable,
  specification: SequentialSpecification<State>,
  options: LinearizabilityOptions,
): LinearizabilityVerdict {
  const split = splitIntoObjects(new PairedHistory(events, options.locate), specification, options);
  const startMs = performance.now();
  const deadline = startMs + (options.timeMs ?? timeMsDefault);
  return buildVerdict(split, decideAll(split.objects, deadline, options), { startMs, deadline });
}

/** The default limits of a check: its time in ms, and the bytes that it may hold. */
export const timeMsDefault: number = 300_000;
export const memoryBytesDefault: number = 2 ** 31;

/**
 * An object's first time slice, in ms. It doubles in each round, so that a hard object does not block the
 * others.
 */
const firstTurnMs = 100;

/**
 * Checks the objects in rounds of growing time slices, and returns the latest finding of each. Without
 * `allKeys`, the first violation ends the check. An object that has had no turn by then has no finding.
 */
export function decideAll<State>(
  objects: readonly KeyedObject<State>[],
  deadline: number,
  options: LinearizabilityOptions,
  roundsMax: number = Infinity,
): (ObjectFinding | undefined)[] {
  const memoryBytes = options.memoryBytes ?? memoryBytesDefault;
  const findings: (ObjectFinding | undefined)[] = objects.map(() => undefined);
  // Small objects are decided even without time, but many of them must not add up.
  const finalDeadline = Math.max(deadline, performance.now() + firstTurnMs);
  let pending = objects.map((object, index) => ({ object, index }));

  for (let round = 0; pending.length > 0 && round < roundsMax; round++) {
    const turnMs = firstTurnMs * 2 ** round;
    // An undecided search keeps its memory between its turns, so all pending objects share the limit.
    const bytesMax = memoryBytes / pending.length;
    for (const { object, index } of pending) {
      const nowMs = performance.now();
      const turn = { deadline: Math.min(deadline, nowMs + turnMs), finalDeadline, bytesMax };
      const finding = nowMs > finalDeadline ? (findings[index] ?? notBegun) : object.run(turn);
      findings[index] = finding;
      if (finding.verdict === "violated" && options.allKeys !== true) return findings;
    }

    // An object that lacked memory gets a larger share once others are decided. If all lacked memory, their
    // shares stay the same, and another round cannot help.
    const isStuck = pending.every(({ index }) => lacksMemory(findings[index]));
    if (performance.now() >= deadline || isStuck) break;
    pending = pending.filter(({ index }) => findings[index]?.verdict === "unknown");
  }
  return findings;
}

const notBegun: ObjectFinding = {
  verdict: "unknown",
  ranOut: "time",
  passed: 0,
  configurations: 0,
  algorithm: { name: "none", source: "" },
};

function lacksMemory(finding: ObjectFinding | undefined): boolean {
  return finding?.verdict === "unknown" && finding.ranOut === "memory";
}
