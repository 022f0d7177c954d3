import { eventNames } from "../../../checkers/event-names.ts";
import type { FileHistory, Verdict, Observation, LinearizabilityVerdict } from "../../../checkers/index.ts";
import {
  type LinearizabilityOptions,
  linearizable,
  linearizableInParallel,
} from "../../../checkers/linearizability/index.ts";
import type { Event, Json, RecordedCall, SequentialSpecification } from "../../../model/index.ts";
import {
  casRegister,
  mayNameLocks,
  namedSpecifications,
  register,
  specificationNamed,
  unclearValues,
  withNullAtFirst,
  withUnknownValue,
  type PerhapsKnown,
} from "../../../model/sequential/data-types/index.ts";
import { decideRegister, withoutUnclear } from "./excerpts.ts";
import type { CheckFlags } from "./flags.ts";
import { type InitialValue, parseInitial } from "./initial-value.ts";
import { downgradeForExcerpt, downgradeToUnknown } from "./uncertain.ts";

/** The verdicts on a history. */
export interface HistoryAnalysis {
  readonly verdicts: readonly Verdict[];
  /** Only for histories of one object. */
  readonly initial?: InitialValue;
  readonly warnings?: readonly string[];
  /** Only for partial histories. */
  readonly observations?: readonly Observation[] | undefined;
}

const registers: { readonly [name: string]: (initial: Json) => SequentialSpecification<Json> } = {
  register,
  "cas-register": casRegister,
};

/** Checks whether a history of one object, or of several with keys, is linearizable. */
export async function checkObject(
  whole: FileHistory,
  name: string,
  flags: CheckFlags,
): Promise<HistoryAnalysis> {
  const given = flags.initial === undefined ? undefined : await parseInitial(flags.initial);
  const specification = specificationNamed(name, given);
  const { history, warnings } = withoutUnclear(
    whole,
    ({ f, value }) => specification.refuse?.({ f, argument: value, result: undefined }) !== undefined,
  );
  const assumed = namedSpecifications.find((each) => each.name === name)?.initial?.assumed;
  const options = {
    timeMs: flags.time,
    memoryBytes: flags.memory,
    allKeys: flags.allKeys === true,
    independentKeys: flags.independentKeys === true ? ("always" as const) : true,
    locate: (event: Event): string => history.locate(event),
  };

  const lenient = lenientRegister(history, name, given);
  if (lenient !== undefined && given !== undefined) {
    const verdict = withFailedWrite(linearizable(history.events, lenient, options), history.events);
    return {
      verdicts: [verdict],
      initial: { isAssumed: false, value: given, isNullAtFirst: true },
      warnings,
    };
  }
  if (lenient !== undefined) {
    const verdict = decideRegister(history, lenient, options);
    const doubt = verdict.verdict === "holds" ? readOfFailedWrite(history.events, name, options) : undefined;
    return {
      verdicts: [doubt ?? withFailedWrite(verdict, history.events)],
      initial: { isAssumed: false },
      warnings,
    };
  }

  // The specification of zookeeper-register remembers the calls that it has seen, so another thread cannot
  // use it.
  const found =
    name === "zookeeper-register"
      ? linearizable(history.events, specification, options)
      : await linearizableInParallel(history.events, specification, { name, initial: given }, options);
  const verdict = withFailedWrite(found, history.events);
  const value = given ?? assumed;
  return {
    verdicts: [downgradeIfUncertain(verdict, history, name, given)],
    warnings,
    ...(value === undefined ? {} : { initial: { value, isAssumed: given === undefined } }),
  };
}

/**
 * Makes a violation `unknown` if an unknown initial state, or another reading of the values, could explain
 * it.
 */
function downgradeIfUncertain(
  verdict: Verdict,
  history: FileHistory,
  name: string,
  initial: Json | undefined,
): Verdict {
  if (verdict.verdict !== "violated") return verdict;
  // For a semaphore, the given value is the number of permits, not who holds them.
  const isStateKnown = initial !== undefined && name !== "semaphore";
  // An id that is issued twice is wrong regardless of what was issued earlier.
  if (history.isExcerpt && !isStateKnown && name !== "unique-ids") return downgradeForExcerpt(verdict);
  return mayNameLocks(invocationsOf(history.events)) ? downgradeToUnknown(verdict, unclearValues) : verdict;
}

/**
 * The file of one Jepsen key looks like an excerpt. A guessed initial value must not hide that a failed write
 * was read.
 */
function readOfFailedWrite(
  events: readonly Event[],
  name: string,
  options: LinearizabilityOptions,
): Verdict | undefined {
  if (!events.some(({ type }) => type === "fail")) return undefined;
  const fromNull = linearizable(events, registers[name]!(null), options);
  const explained = withFailedWrite(fromNull, events);
  return explained === fromNull
    ? undefined
    : downgradeToUnknown(explained, "only an initial value that is not known can explain it");
}

function invocationsOf(events: readonly Event[]): readonly RecordedCall[] {
  return events
    .filter(({ type }) => type === "invoke")
    .map(({ process, f, value }) => ({ process, f, argument: value, result: undefined }));
}

/**
 * The specification of a register whose initial value is unknown, or that may read as null until its first
 * write, as in Jepsen. Undefined for any other object.
 */
function lenientRegister(
  { isExcerpt, format, events }: FileHistory,
  name: string,
  initial: Json | undefined,
): SequentialSpecification<PerhapsKnown> | undefined {
  const make = registers[name];
  if (make === undefined) return undefined;
  if (initial === undefined) return isExcerpt ? withUnknownValue(make(null)) : undefined;
  const isJepsen = format === "jepsen-edn" || format === "jepsen-log";
  const readsNull = events.some(
    ({ type, f, value }) =>
      type === "ok" && f === "read" && (value === null || (Array.isArray(value) && value[1] === null)),
  );
  return isJepsen && initial !== null && readsNull ? withNullAtFirst(make(initial)) : undefined;
}

/**
 * If the unexplained response shows what a failed operation would have written, that operation belongs to the
 * evidence.
 */
function withFailedWrite(verdict: Verdict, events: readonly Event[]): Verdict {
  const { violation } = verdict;
  const response = violation?.earliest;
  if (violation === undefined || response === undefined || response.value === null) return verdict;

  const elements =
    Array.isArray(response.value) && response.f !== "cas" && !isKeyed(verdict) ? response.value : [];
  const observedValues = new Set([response.value, ...elements].map((value) => JSON.stringify(value)));
  const written = ({ f, value }: Event): Json => {
    if (f !== "cas" || !Array.isArray(value)) return value;
    return isKeyed(verdict) ? [value[0], value[1]?.[1]] : value[1];
  };
  const failure = events.findLast(
    (event) =>
      event.type === "fail" &&
      event.index < response.index &&
      event.f !== response.f &&
      observedValues.has(JSON.stringify(written(event))),
  );
  const invocation =
    failure && events.findLast(({ index, process }) => index < failure.index && process === failure.process);
  if (failure === undefined || invocation === undefined) return verdict;

  const summary = `${violation.summary}; the ${failure.f} of that value (process ${failure.process}, ${eventNames(invocation, failure)}) has failed, so it must not take effect`;
  return {
    ...verdict,
    violation: {
      ...violation,
      summary,
      events: [invocation, failure, ...violation.events].sort((a, b) => a.index - b.index),
    },
  };
}

function isKeyed(verdict: Verdict): boolean {
  return (verdict as Partial<LinearizabilityVerdict>).objects?.[0]?.isIndependent === true;
}
