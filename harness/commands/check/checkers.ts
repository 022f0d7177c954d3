import { dirname } from "node:path";
import type { FileHistory, NamedCheck, Verdict } from "../../../checkers/index.ts";
import { EventError, InputError } from "../../../model/errors.ts";
import type { Event, Partiality } from "../../../model/index.ts";
import { hintOfNames, isModule } from "../../terminal/names.ts";
import { loadWorkload, workloadNames } from "../../workloads/index.ts";
import { type CheckFlags, electionOptions, searchOptions } from "./flags.ts";
import { historyTypes } from "./history-types.ts";
import type { HistoryAnalysis } from "./check-object.ts";
import { countUnchecked, notChecked } from "./not-checked.ts";
import { workloadOfRun } from "./run-beside.ts";
import { downgradeForExcerpt } from "./uncertain.ts";

/**
 * Checks a history by the type in `--as`: a workload of a run, an object, or one of the checks of recipes and
 * ZooKeeper. Throws InputError with file and line if the history has another type.
 */
export async function evaluate(history: FileHistory, flags: CheckFlags): Promise<HistoryAnalysis> {
  if (flags.initial === "unknown") {
    // That is the same as an excerpt: a history that begins in the middle of a recording.
    const { initial: _, ...others } = flags;
    return evaluate({ ...history, isExcerpt: true }, others);
  }

  const hasSeveralClocks = history.partial?.hasOneClock === false;
  if (!hasSeveralClocks) flags.given.refuse(["--clock-error"], "a history with one clock");
  if (history.partial !== undefined) {
    flags.given.refuse([...searchOptions, "--initial"], "a capture or a partial history");
    return analyzePartial(history, history.partial, flags);
  }
  flags.given.refuse(electionOptions, "a history that is not a capture");
  if (flags.logs !== undefined)
    throw new InputError(
      `--logs: ${history.file} has all writes`,
      "to compare it with the servers' disks, use zabcheck diagnose",
    );

  // A file may declare its own type and initial value. `--as` overrides both, and `--initial` the value.
  const declared = flags.as === undefined ? history.declared : undefined;
  const name = flags.as ?? inferType(history);
  const check = await findChecks(name, history.events);
  if (check === undefined) {
    const { checkObject } = await import("./check-object.ts");
    if (declared?.initial === undefined) return checkObject(history, name, flags);
    return checkObject(history, name, {
      ...flags,
      initial: flags.initial ?? JSON.stringify(declared.initial),
    });
  }

  if (flags.initial !== undefined)
    throw new InputError(`--initial: ${name} has no initial value`, "leave --initial out");
  flags.given.refuse(searchOptions, `a history of the type ${name}`);
  const verdicts = await withFileLocation(history, () => check.check(history.events, history));
  return {
    verdicts: history.isExcerpt ? verdicts.map(downgradeForExcerpt) : verdicts,
    warnings: notChecked(
      history.file,
      countUnchecked(history.events, (f) => check.covers(f)),
    ),
  };
}

/** The type of a history without `--as`. Throws InputError if it is unknown, or names code to execute. */
function inferType({ file, format, declared }: FileHistory): string {
  const name = declared?.as ?? (format === "etcd-report" ? "etcd" : workloadOfRun(dirname(file)));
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

async function analyzePartial(
  history: FileHistory,
  partial: Partiality,
  flags: CheckFlags,
): Promise<HistoryAnalysis> {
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

interface Checks extends Pick<NamedCheck, "covers"> {
  check(
    events: readonly Event[],
    history: Pick<FileHistory, "isExcerpt">,
  ): readonly Verdict[] | Promise<readonly Verdict[]>;
}

/**
 * The checks of a workload, or of a recipe; undefined for an object, which is checked by its specification.
 *
 * The order of the lookups matters, because a name such as "register" is both a workload and an object. The
 * workload comes first if the history looks like that of a run, and last otherwise.
 */
async function findChecks(name: string, events: readonly Event[]): Promise<Checks | undefined> {
  if (name === "election") return workloadChecks("leader-election", events);
  const isFromRun = events.some(({ f }) => zookeeperOperations.has(f) || f === "program");
  if (workloadNames.includes(name) && isFromRun) return workloadChecks(name, events);
  const { namedSpecifications } = await import("../../../model/sequential/data-types/index.ts");
  const isObject = namedSpecifications.some((specification) => specification.name === name);
  if (isObject) return undefined;
  const { namedChecks } = await import("../../../checkers/index.ts");
  const check = namedChecks.find((check) => check.name === (name === "znodes" ? "zookeeper" : name));
  if (check !== undefined) return check;
  if (workloadNames.includes(name) || isModule(name)) return workloadChecks(name, events);
  const names = [...new Set([...historyTypes.map((type) => type.name), ...workloadNames])];
  throw new InputError(`unknown type '${name}' for --as`, hintOfNames(name, names));
}

/**
 * Operations of ZooKeeper's clients. Some workloads have the names of objects, and these operations
 * distinguish their histories.
 */
const zookeeperOperations: ReadonlySet<string> = new Set([
  "create",
  "delete",
  "setData",
  "multi",
  "getData",
  "exists",
  "getChildren",
  "connect",
  "sync+getData",
  "sync+exists",
  "sync+getChildren",
]);

async function workloadChecks(name: string, allEvents: readonly Event[]): Promise<Checks> {
  const { findCheckers } = await import("../../workloads/checks.ts");
  const { checksFor } = await import("../../analysis/check-table.ts");
  const { evidenceInHistory } = await import("../../analysis/evidence.ts");
  const { checksRequest } = await import("../../../checkers/index.ts");
  const workload = await loadWorkload(name);
  const { functions } = findCheckers(workload, allEvents);
  const check = async (events: readonly Event[]): Promise<readonly Verdict[]> => {
    const verdicts: Verdict[] = [];
    for (const chosen of checksFor(evidenceInHistory(events, workload)))
      verdicts.push(...[await chosen.run(events)].flat());
    return verdicts;
  };
  return { check, covers: (f) => checksRequest(f) || functions.includes(f) };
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
