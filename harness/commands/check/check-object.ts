import type { FileTable } from "../../../checkers/histories/readers/index.ts";
import type { Verdict } from "../../../checkers/index.ts";
import {
  type LinearizabilityOptions,
  type LinearizabilityVerdict,
  linearizableTable,
  linearizableInParallel,
  observedValueOf,
} from "../../../checkers/histories/linearizability/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import type { Event, EventTable, Json, RecordedCall, SequentialSpecification } from "../../../model/index.ts";
import {
  casRegister,
  lockFunction,
  mayNameLocks,
  namedSpecifications,
  register,
  specificationNamed,
  unclearValues,
  versionedRegisterOrAbsent,
  withNullAtFirst,
  withUnknownValue,
} from "../../../model/sequential/data-types/index.ts";
import { decideRegister, withoutUnclear } from "./excerpts.ts";
import { explainByFailedWrite, withFailedWrite } from "./failed-write.ts";
import type { CheckFlags } from "./flags.ts";
import type { InitialValue } from "./initial-value.ts";
import { downgradeForExcerpt, downgradeToUnknown } from "../../../checkers/verdicts/uncertain.ts";
import { violatedWith } from "../../../checkers/verdicts/verdict.ts";

/*
 * A violation is only as certain as the object's initial state. An *excerpt* is a history that begins in the
 * middle of a recording, so that state is unknown. A register is then checked against any initial value. For
 * most other objects, a violation becomes `unknown`.
 */

/** The verdicts on a history. */
export interface HistoryAnalysis {
  readonly verdicts: readonly Verdict[];
  readonly initial?: InitialValue;
  readonly warnings?: readonly string[];
}

const registers: { readonly [name: string]: (initial: Json) => SequentialSpecification<Json> } = {
  register,
  "cas-register": casRegister,
};

/**
 * Checks whether a history of one object, or of several with keys, is linearizable. `name` is the object's
 * type. `givenInitial` is the initial value that the user or the file has given, if any.
 */
export async function checkObject(
  whole: FileTable,
  name: string,
  givenInitial: Json | undefined,
  flags: Pick<CheckFlags, "time" | "memory" | "allKeys" | "independentKeys" | "isUnexplained">,
): Promise<HistoryAnalysis> {
  const specification = specificationNamed(name, givenInitial);
  const isRefused = ({ f, value }: Event): boolean =>
    specification.refuse?.({ f, argument: value, result: undefined }) !== undefined;
  const { history, warnings } = withoutUnclear(whole, isRefused);
  const deadline = performance.now() + flags.time;
  const options = {
    // Some histories are checked several times, and `--time` is for all of those checks together.
    get timeMs(): number {
      return Math.max(0, deadline - performance.now());
    },
    memoryBytes: flags.memory,
    allKeys: flags.allKeys === true,
    // With `true`, the checker splits the history by keys only if its values look like [key value].
    independentKeys: flags.independentKeys === true ? ("always" as const) : true,
    locate: (event: Event): string => history.locate(event),
  };

  const registerAnalysis = checkRegisterWithUnclearStart(history, name, givenInitial, options);
  if (registerAnalysis !== undefined) return { ...registerAnalysis, warnings };

  // The specification of zookeeper-register remembers the calls that it has seen, so another thread cannot
  // use it.
  const decided =
    name === "zookeeper-register"
      ? linearizableTable(history.table, specification, options)
      : await linearizableInParallel(history.table, specification, { name, initial: givenInitial }, options);
  // In a history of ZooKeeper, the explanation may lead to a known defect, and so decide the exit code.
  const isForeign = history.format !== "zabcheck" && name !== "zookeeper-register";
  const plainVerdict = flags.isUnexplained === true && isForeign ? withoutExplanation(decided) : decided;
  const verdict = withFailedWrite(plainVerdict, history.table);
  const initial = initialValueOf(name, givenInitial);
  const fitting =
    givenInitial === undefined ? fittingInitial(plainVerdict, history, name, options) : undefined;
  return {
    verdicts: [downgradeIfUncertain(verdict, history, name, givenInitial)],
    warnings,
    ...omitUndefined({ initial: initial && { ...initial, ...omitUndefined({ fitting }) } }),
  };
}

/** It leaves the fields alone whose first reading searches for the explanation. */
function withoutExplanation(decided: LinearizabilityVerdict): LinearizabilityVerdict {
  if (decided.verdict !== "violated") return decided;
  const detail = `${decided.detail}; --verbose explains why`;
  return { name: decided.name, ...violatedWith(detail), findings: [], objects: [] };
}

/** The second check only leads to a suggestion, so it must not delay the verdict for long. */
const fittingMsMax = 2000;

/**
 * The value that a register's first wrong response has seen, if no violation is found from that initial
 * value. The verdict stays, because the value may just as well have come from nowhere.
 */
function fittingInitial(
  { objects }: LinearizabilityVerdict,
  { table }: FileTable,
  name: string,
  options: LinearizabilityOptions & { readonly timeMs: number },
): Json | undefined {
  const makeRegister = registers[name];
  const explanation = objects.find(({ verdict }) => verdict === "violated")?.explanation;
  if (makeRegister === undefined || explanation?.minimal.length !== 1 || !explanation.isMinimal)
    return undefined;
  const value = observedValueOf(explanation.earliest);
  if (value === undefined) return undefined;
  const timeMs = Math.min(options.timeMs, fittingMsMax);
  const { verdict } = linearizableTable(table, makeRegister(value), { ...options, timeMs });
  return verdict === "violated" ? undefined : value;
}

/** Checks a register whose first reads may return more than one value. Undefined for any other history. */
function checkRegisterWithUnclearStart(
  history: FileTable,
  name: string,
  givenInitial: Json | undefined,
  options: LinearizabilityOptions,
): HistoryAnalysis | undefined {
  // A history that creates its znodes need not begin with them.
  const mayBeAbsent = name === "versioned-register" && givenInitial === undefined && !history.isExcerpt;
  if (mayBeAbsent && history.table.functions.includes("create")) {
    const verdict = linearizableTable(history.table, versionedRegisterOrAbsent(), options);
    const initial = { isAssumed: true, value: "", mayBeAbsent };
    return { verdicts: [withFailedWrite(verdict, history.table)], initial };
  }

  const makeRegister = registers[name];
  if (makeRegister === undefined) return undefined;

  if (givenInitial !== undefined && mayReadNullAtFirst(history, givenInitial)) {
    const verdict = linearizableTable(history.table, withNullAtFirst(makeRegister(givenInitial)), options);
    const initial = { isAssumed: false, value: givenInitial, isNullAtFirst: true };
    return { verdicts: [withFailedWrite(verdict, history.table)], initial };
  }
  if (givenInitial === undefined && history.isExcerpt) {
    const verdict = checkRegisterExcerpt(history, makeRegister(null), options);
    return { verdicts: [verdict], initial: { isAssumed: false } };
  }
  return undefined;
}

/** The initial value that the check has used: the user's, or else the one that the specification assumes. */
function initialValueOf(name: string, givenInitial: Json | undefined): InitialValue | undefined {
  const assumed = namedSpecifications.find((specification) => specification.name === name)?.initial?.assumed;
  const value = givenInitial ?? assumed;
  return value === undefined ? undefined : { value, isAssumed: givenInitial === undefined };
}

/**
 * Makes a violation `unknown` if an unknown initial state, or another reading of the values, could explain
 * it.
 */
function downgradeIfUncertain(
  verdict: Verdict,
  history: FileTable,
  name: string,
  initial: Json | undefined,
): Verdict {
  if (verdict.verdict !== "violated") return verdict;
  // For a semaphore, the given value is the number of permits, not who holds them.
  const isStateKnown = initial !== undefined && name !== "semaphore";
  // An id that is issued twice is wrong regardless of what was issued earlier.
  const dependsOnUnknownState = !isStateKnown && name !== "unique-ids";
  if (history.isExcerpt && dependsOnUnknownState) return downgradeForExcerpt(verdict);

  // If the values may be the names of different locks, two holders at once need not be a violation.
  const hasLocks = history.table.functions.some((f) => lockFunction(f) !== undefined);
  return hasLocks && mayNameLocks(invocationsOf(history.table))
    ? downgradeToUnknown(verdict, unclearValues)
    : verdict;
}

/** Checks a register whose initial value is unknown. `emptyRegister` begins with null. */
function checkRegisterExcerpt(
  history: FileTable,
  emptyRegister: SequentialSpecification<Json>,
  options: LinearizabilityOptions,
): Verdict {
  const { table } = history;
  const verdict = decideRegister(history, withUnknownValue(emptyRegister), options);
  if (verdict.verdict === "holds" && table.some((position) => table.typeAt(position) === "fail")) {
    // Suppose that write(3) fails and a read returns 3. That holds if the initial value was 3. But the file
    // of one Jepsen key only looks like an excerpt, and really begins with null. So we check from null too.
    const fromNull = linearizableTable(table, emptyRegister, options);
    const explained = explainByFailedWrite(fromNull, table);
    if (explained !== undefined)
      return downgradeToUnknown(
        explained,
        "this is a violation, unless the unknown initial value explains it",
      );
  }
  return withFailedWrite(verdict, table);
}

function invocationsOf(table: EventTable): readonly RecordedCall[] {
  return table
    .select((position) => table.typeAt(position) === "invoke")
    .map(({ process, f, value }) => ({ process, f, argument: value, result: undefined }));
}

/** In Jepsen's histories, a register may read as null until its first write, whatever its initial value. */
function mayReadNullAtFirst({ format, table }: FileTable, initial: Json): boolean {
  const isJepsen = format === "jepsen-edn" || format === "jepsen-log";
  if (!isJepsen || initial === null) return false;
  return table.some((position) => isReadOfNull(table.at(position)));
}

function isReadOfNull({ type, f, value }: Event): boolean {
  if (type !== "ok" || f !== "read") return false;
  // In a history with keys, the value is [key, value].
  return (Array.isArray(value) ? value[1] : value) === null;
}
