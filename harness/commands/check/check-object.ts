import type { FileTable } from "../../../checkers/histories/readers/index.ts";
import type { Verdict } from "../../../checkers/index.ts";
import {
  type Agreement,
  type CheckedReading,
  type LinearizabilityOptions,
  type LinearizabilityVerdict,
  PairedHistory,
  type Reading,
  agreementOf,
  linearizableAsRead,
  linearizableInParallel,
  observedValueOf,
  readingsOf,
  readingsToCheck,
} from "../../../checkers/histories/linearizability/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import type { Event, Json, SequentialSpecification } from "../../../model/index.ts";
import {
  casRegister,
  namedSpecifications,
  register,
  specificationNamed,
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

/** The verdicts on a history under one reading. */
interface ReadingAnalysis extends CheckedReading {
  readonly initial?: InitialValue;
}

/** The verdicts on a history. */
export type HistoryAnalysis = Agreement<ReadingAnalysis> & { readonly warnings: readonly string[] };

/** A history under one reading. */
interface Subject {
  readonly file: FileTable;
  readonly history: PairedHistory;
  readonly reading: Reading;
  readonly options: LinearizabilityOptions & { readonly timeMs: number };
}

function decide<State>(
  { history, reading, options }: Subject,
  specification: SequentialSpecification<State>,
): LinearizabilityVerdict {
  return linearizableAsRead(history, specification, reading, options);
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
  flags: Pick<CheckFlags, "time" | "memory" | "allKeys" | "reading" | "isUnexplained">,
): Promise<HistoryAnalysis> {
  const specification = specificationNamed(name, givenInitial);
  const isRefused = ({ f, value }: Event): boolean =>
    specification.refuse?.({ f, argument: value, result: undefined }) !== undefined;
  const { history: file, warnings } = withoutUnclear(whole, isRefused);
  const deadline = performance.now() + flags.time;
  const options = {
    // Some histories are checked several times, and `--time` is for all of those checks together.
    get timeMs(): number {
      return Math.max(0, deadline - performance.now());
    },
    memoryBytes: flags.memory,
    allKeys: flags.allKeys === true,
  };

  const history = new PairedHistory(file.table, (event) => file.locate(event));
  const checked: ReadingAnalysis[] = [];
  for (const reading of readingsToCheck(readingsOf(history, specification.forms, flags.reading), checked)) {
    const subject = { file, history, reading, options };
    const analysis =
      checkRegisterWithUnclearStart(subject, name, givenInitial) ??
      (await checkFromInitial(subject, name, givenInitial, flags.isUnexplained === true));
    checked.push({ reading, ...analysis });
  }
  return { ...agreementOf(checked), warnings };
}

type Analysis = Omit<ReadingAnalysis, "reading">;

async function checkFromInitial(
  subject: Subject,
  name: string,
  givenInitial: Json | undefined,
  isUnexplained: boolean,
): Promise<Analysis> {
  const { file, history, reading, options } = subject;
  const specification = specificationNamed(name, givenInitial);
  // The specification of zookeeper-register remembers the calls that it has seen, so another thread cannot
  // use it.
  const decided =
    name === "zookeeper-register"
      ? decide(subject, specification)
      : await linearizableInParallel(
          history,
          specification,
          reading,
          { name, initial: givenInitial },
          options,
        );
  // In a history of ZooKeeper, the explanation may lead to a known defect, and so decide the exit code.
  const isForeign = file.format !== "zabcheck" && name !== "zookeeper-register";
  const plainVerdict = isUnexplained && isForeign ? withoutExplanation(decided) : decided;
  const verdict = withFailedWrite(plainVerdict, file.table);
  const initial = initialValueOf(name, givenInitial);
  const fitting = givenInitial === undefined ? fittingInitial(plainVerdict, subject, name) : undefined;
  return {
    verdicts: [downgradeIfUncertain(verdict, file, name, givenInitial)],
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
  subject: Subject,
  name: string,
): Json | undefined {
  const makeRegister = registers[name];
  const explanation = objects.find(({ verdict }) => verdict === "violated")?.explanation;
  if (makeRegister === undefined || explanation?.minimal.length !== 1 || !explanation.isMinimal)
    return undefined;
  const value = observedValueOf(explanation.earliest);
  if (value === undefined) return undefined;
  const options = { ...subject.options, timeMs: Math.min(subject.options.timeMs, fittingMsMax) };
  const { verdict } = decide({ ...subject, options }, makeRegister(value));
  return verdict === "violated" ? undefined : value;
}

/** Checks a register whose first reads may return more than one value. Undefined for any other history. */
function checkRegisterWithUnclearStart(
  subject: Subject,
  name: string,
  givenInitial: Json | undefined,
): Analysis | undefined {
  const history = subject.file;
  // A history that creates its znodes need not begin with them.
  const mayBeAbsent = name === "versioned-register" && givenInitial === undefined && !history.isExcerpt;
  if (mayBeAbsent && history.table.functions.includes("create")) {
    const verdict = decide(subject, versionedRegisterOrAbsent());
    const initial = { isAssumed: true, value: "", mayBeAbsent };
    return { verdicts: [withFailedWrite(verdict, history.table)], initial };
  }

  const makeRegister = registers[name];
  if (makeRegister === undefined) return undefined;

  if (givenInitial !== undefined && mayReadNullAtFirst(history, givenInitial)) {
    const verdict = decide(subject, withNullAtFirst(makeRegister(givenInitial)));
    const initial = { isAssumed: false, value: givenInitial, isNullAtFirst: true };
    return { verdicts: [withFailedWrite(verdict, history.table)], initial };
  }
  if (givenInitial === undefined && history.isExcerpt) {
    const verdict = checkRegisterExcerpt(subject, makeRegister(null));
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

/** Makes a violation `unknown` if an unknown initial state could explain it. */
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
  return history.isExcerpt && dependsOnUnknownState ? downgradeForExcerpt(verdict) : verdict;
}

/** Checks a register whose initial value is unknown. `emptyRegister` begins with null. */
function checkRegisterExcerpt(subject: Subject, emptyRegister: SequentialSpecification<Json>): Verdict {
  const { table } = subject.file;
  const verdict = decideRegister(subject.history, (history) =>
    decide({ ...subject, history }, withUnknownValue(emptyRegister)),
  );
  if (verdict.verdict === "holds" && table.some((position) => table.typeAt(position) === "fail")) {
    // Suppose that write(3) fails and a read returns 3. That holds if the initial value was 3. But the file
    // of one Jepsen key only looks like an excerpt, and really begins with null. So we check from null too.
    const fromNull = decide(subject, emptyRegister);
    const explained = explainByFailedWrite(fromNull, table);
    if (explained !== undefined)
      return downgradeToUnknown(
        explained,
        "this is a violation, unless the unknown initial value explains it",
      );
  }
  return withFailedWrite(verdict, table);
}

/** In Jepsen's histories, a register may read as null until its first write, whatever its initial value. */
function mayReadNullAtFirst({ format, table }: FileTable, initial: Json): boolean {
  const isJepsen = format === "jepsen-edn" || format === "jepsen-log";
  if (!isJepsen || initial === null) return false;
  return table.some((position) => isReadOfNull(table.at(position)));
}

function isReadOfNull({ type, f, value }: Event): boolean {
  if (type !== "ok" || f !== "read") return false;
  // In a history with keys, the value is [key, value] or {key, value}.
  return value === null || (typeof value === "object" && Object.values(value).includes(null));
}
