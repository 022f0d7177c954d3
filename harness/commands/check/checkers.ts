import { basename, dirname } from "node:path";
import type { FileHistory } from "../../../checkers/index.ts";
import { EventError, InputError } from "../../../model/errors.ts";
import type { Event, Partiality } from "../../../model/index.ts";
import { operationNamed, sessionsProcess } from "../../../model/sequential/znodes/index.ts";
import { isModule } from "../../io/terminal/names.ts";
import type { HistoryAnalysis } from "./check-object.ts";
import { type CheckFlags, electionOptions, searchOptions } from "./flags.ts";
import { parseInitial } from "./initial-value.ts";
import { countUnchecked, notChecked } from "./not-checked.ts";
import { type PropertyChecker, resolveType } from "./resolve-type.ts";
import { workloadOfRun } from "./run-beside.ts";
import { downgradeForExcerpt } from "./uncertain.ts";

/*
 * A history in memory is checked in one of three ways:
 *
 * - `analyzePartial`: a *partial* history, such as one made from a packet capture, may lack writes.
 * - `analyzeObject`: the history of an object, such as a register, must be linearizable.
 * - `analyzeProperties`: a workload, a recipe and ZooKeeper itself each have their own checker.
 *
 * Each way imports its code only when it is used, so that the command starts fast.
 */

/**
 * Checks a history by the type in `--as`, or else by the type that its file shows. Throws InputError for an
 * option that does not apply, and with file and line if the history has another type.
 */
export async function evaluate(history: FileHistory, flags: CheckFlags): Promise<HistoryAnalysis> {
  const hasSeveralClocks = history.partial?.hasOneClock === false;
  if (!hasSeveralClocks) flags.given.refuse(["--clock-error"], "a history with one clock");
  if (history.partial !== undefined) return analyzePartial(history, history.partial, flags);

  refusePartialOptions(history, flags);
  const name = flags.as ?? inferType(history);
  const type = await resolveType(name, history.events);
  const task = taskOf(history, name, flags);
  return type.kind === "object" ? analyzeObject(task) : analyzeProperties(task, type.checker);
}

/** Throws InputError for an option that only a partial history can use. */
function refusePartialOptions({ file }: FileHistory, { given, logs }: CheckFlags): void {
  given.refuse(electionOptions, "a history that is not a capture");
  if (logs !== undefined)
    throw new InputError(
      `--logs: ${file} has all writes`,
      "to compare it with the servers' disks, use zabcheck diagnose",
    );
}

/** A history that has all writes, and how to check it. */
interface CheckTask {
  readonly history: FileHistory;
  /** The name of its type, such as "cas-register". */
  readonly name: string;
  /** The value in `--initial`, not parsed yet. Undefined without that option, and for the word "unknown". */
  readonly initialText: string | undefined;
  readonly flags: CheckFlags;
}

/** `--initial unknown` makes the history an *excerpt*: one that begins in the middle of a recording. */
function taskOf(history: FileHistory, name: string, flags: CheckFlags): CheckTask {
  if (flags.initial !== "unknown") return { history, name, initialText: flags.initial, flags };
  return { history: { ...history, isExcerpt: true }, name, initialText: undefined, flags };
}

async function analyzeObject({ history, name, initialText, flags }: CheckTask): Promise<HistoryAnalysis> {
  const { checkObject } = await import("./check-object.ts");
  // A file may declare its own type and initial value. `--as` overrides both, and `--initial` the value.
  const declared = flags.as === undefined ? history.declared?.initial : undefined;
  const initial = initialText === undefined ? declared : await parseInitial(initialText);
  return checkObject(history, name, initial, flags);
}

async function analyzeProperties(
  { history, name, initialText, flags }: CheckTask,
  checker: PropertyChecker,
): Promise<HistoryAnalysis> {
  if (initialText !== undefined)
    throw new InputError(`--initial: ${name} has no initial value`, "leave --initial out");
  flags.given.refuse(searchOptions, `a history of the type ${name}`);

  const verdicts = await withFileLocation(history, () => checker.check(history.events, history));
  const unchecked = countUnchecked(history.events, (f) => checker.covers(f));
  return {
    verdicts: history.isExcerpt ? verdicts.map(downgradeForExcerpt) : verdicts,
    warnings: notChecked(history.file, unchecked),
  };
}

/** The type of a history without `--as`. Throws InputError if it is unknown, or names code to execute. */
function inferType({ file, format, declared, events }: FileHistory): string {
  const beside = format === "etcd-report" ? "etcd" : workloadOfRun(dirname(file));
  // A run's own history gets the checks of its manifest, whatever its header says.
  const given = basename(file) === "history.jsonl" ? (beside ?? declared?.as) : (declared?.as ?? beside);
  const name = given ?? (events.some(isOnlyOfZookeeper) ? "zookeeper" : undefined);
  if (name === undefined)
    throw new InputError(
      `${file}: the type of this history is unknown`,
      "set it with --as, for example --as cas-register",
    );
  if (isModule(name))
    throw new InputError(
      `${file}: checking it would execute the module ${name}`,
      "if you trust that code, give it with --as",
    );
  return name;
}

/** Other types share the names of operations, but have no zxids or sessions. */
function isOnlyOfZookeeper({ process, f, zxid }: Event): boolean {
  return process === sessionsProcess
    ? f === "connect"
    : zxid !== undefined && operationNamed(f) !== undefined;
}

async function analyzePartial(
  history: FileHistory,
  partial: Partiality,
  flags: CheckFlags,
): Promise<HistoryAnalysis> {
  flags.given.refuse([...searchOptions, "--initial"], "a capture or a partial history");
  if (flags.as !== undefined && flags.as !== "zookeeper" && flags.as !== "znodes")
    throw new InputError(
      `${history.file}:1: a partial history cannot be checked as ${flags.as}`,
      "use --as zookeeper",
    );
  const { readEvents } = await import("../../../checkers/index.ts");
  const { checkPartialHistory } = await import("./check-partial.ts");
  const steps = await withFileLocation(history, () => readEvents(history.events));
  return {
    ...checkPartialHistory({ ...partial, steps, events: history.events }, flags),
    warnings: notChecked(history.file, steps.otherOperationCounts),
  };
}

/** Adds file and line to the errors of checks, which know only an event's index. */
async function withFileLocation<Result>(
  history: FileHistory,
  run: () => Result | Promise<Result>,
): Promise<Result> {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const message =
      error instanceof EventError
        ? `${history.locate(error)}: ${error.problem}`
        : `${history.file}: ${error.message}`;
    throw new InputError(message, error.hint, error);
  }
}
