import { type Event, EventTable, type SequentialSpecification } from "../../../model/index.ts";
import { type SplitHistory, splitIntoObjects } from "./objects.ts";
import { type Locate, PairedHistory } from "./operations.ts";
import { type Reading, type StatedReading, checkReadings, readingsOf } from "./readings/index.ts";
import { type CheckLimits, decideAll } from "./turns.ts";
import { buildVerdict, type LinearizabilityVerdict } from "./verdicts.ts";

export interface LinearizabilityOptions {
  /** Time for the whole check and its explanations, in ms; 5 minutes by default. It also ends a running `step`. */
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
   * "always" needs no proof, and makes it an InputError if a value is not such a tuple. The default is `true` for
   * the built-in specifications, and `false` for your own.
   */
  readonly independentKeys?: boolean | "always";
  /** What names the object, the owner and the value, and what a refusal looks like. By default, the history shows it. */
  readonly reading?: StatedReading;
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
 * for calls that the specification refuses, and if the verdict depends on what `reading` does not state.
 * A pass is `vacuous` unless two processes use one object. `violation` and `explanation` are computed when first read.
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
  const history = new PairedHistory(EventTable.of(events), options.locate);
  const limits = limitsOf(options, { isOwnCode: false });
  const { verdicts } = checkReadings(readingsFor(history, specification, options), (reading) => ({
    reading,
    verdicts: [linearizableAsRead(history, specification, reading, options, limits)],
  }));
  return verdicts[0]!;
}

/**
 * Like `linearizable`, for what our own clients and models have recorded, and one of our own specifications. Only the
 * likeliest reading counts. A pass needs no contention, because the caller has a cover condition of its own.
 */
export function linearizableTable<State>(
  events: EventTable,
  specification: SequentialSpecification<State>,
  options: LinearizabilityOptions,
): LinearizabilityVerdict {
  const history = new PairedHistory(events, options.locate);
  const split = splitIntoObjects(
    history,
    specification,
    readingsFor(history, specification, options)[0]!,
    options,
  );
  return decide({ ...split, covered: split.answered }, limitsOf(options, { isOwnCode: true }));
}

/** Like `linearizable`, under one reading. */
export function linearizableAsRead<State>(
  history: PairedHistory,
  specification: SequentialSpecification<State>,
  reading: Reading,
  options: LinearizabilityOptions,
  limits: CheckLimits = limitsOf(options, { isOwnCode: true }),
): LinearizabilityVerdict {
  return decide(splitIntoObjects(history, specification, reading, options), limits);
}

function decide<State>(split: SplitHistory<State>, limits: CheckLimits): LinearizabilityVerdict {
  const startMs = performance.now();
  return buildVerdict(split, decideAll(split.objects, limits), startMs, limits);
}

function readingsFor(
  history: PairedHistory,
  { forms }: Pick<SequentialSpecification<unknown>, "forms">,
  { independentKeys = forms !== undefined, reading: stated = {} }: LinearizabilityOptions,
): readonly Reading[] {
  const key = stated.key ?? (independentKeys === "always" ? "pair" : undefined);
  return readingsOf(history, forms, { ...stated, key }, independentKeys !== false);
}

/** The limits of a check that begins now. */
export function limitsOf(
  { timeMs = 300_000, memoryBytes = 2 ** 31, allKeys = false }: LinearizabilityOptions,
  { isOwnCode }: Pick<CheckLimits, "isOwnCode">,
): CheckLimits {
  return { deadline: performance.now() + timeMs, bytesMax: memoryBytes, allKeys, isOwnCode };
}
