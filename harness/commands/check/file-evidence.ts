import {
  type Evidence,
  type OwnVerdicts,
  type Purpose,
  zookeeperPurpose,
} from "../../../checkers/evidence/index.ts";
import { textBytesOf } from "../../../checkers/histories/readers/index.ts";
import type { NamedRecipe, Observation, Verdict } from "../../../checkers/index.ts";
import { downgradeForExcerpt } from "../../../checkers/verdicts/uncertain.ts";
import { InputError } from "../../../model/errors.ts";
import type { Event, Partiality } from "../../../model/index.ts";
import type { BuiltInWorkload } from "../../workloads/workload.ts";
import { type CheckFlags, electionOptions, readingOptions, searchOptions } from "./flags.ts";
import type { HistoryFile } from "./history-file.ts";
import { type InitialValue, parseValue } from "./initial-value.ts";
import { countUnchecked, notChecked, unknownErrors } from "./not-checked.ts";
import { type ReadingSummary, summaryOfReading } from "./reading.ts";
import { type ResolvedType, isZookeeperType, resolveTypes } from "./resolve-type.ts";

/* Gathers the evidence in a history file. Each type imports its code only when it is used. */

export interface FileEvidence {
  readonly evidence: Evidence;
  readonly warnings: readonly string[];
  /** Only for histories of one object. */
  readonly initial?: InitialValue | undefined;
  /** Only for histories of an object or a recipe. */
  readonly reading?: ReadingSummary | undefined;
  /** Only for partial histories. */
  readonly observations?: readonly Observation[];
}

const wrongTypeAdvice = "check a longer history, or choose its type with --as";

/** Throws InputError for an option that does not apply, and if the history has another type. */
export async function gatherEvidence(input: HistoryFile, flags: CheckFlags): Promise<FileEvidence> {
  const { file, history, partial } = input;
  if (partial?.hasOneClock !== false) flags.given.refuse(["--clock-error"], "a history with one clock");
  if (partial !== undefined) return gatherPartial(input, partial, flags);
  flags.given.refuse(electionOptions, "a history that is not a capture");
  if (flags.logs !== undefined)
    throw new InputError(
      `--logs: ${file} has all writes`,
      "to compare it with the servers' disks, use zabcheck diagnose",
    );

  const { own, added } = await resolveTypes(input, flags.as);
  refuseObjectOptions((added ?? own)!, flags);
  // `--initial unknown` makes the history an *excerpt*: one that begins in the middle of a recording.
  const isExcerpt = flags.initial === "unknown" || input.loaded?.isExcerpt === true;
  const task = { input, flags, isExcerpt };
  const parts: TypeEvidence[] = [];
  if (own !== undefined) parts.push(await gatherType(own, { ...task, isOwn: true }));
  if (added !== undefined) parts.push(await gatherType(added, { ...task, isOwn: false }));

  // A workload knows more about its clients than the plain type does.
  const clients = (parts.find((part) => part.isWorkload) ?? parts.find((part) => part.clients))?.clients;
  const evidence = {
    ...clients,
    history,
    isExcerpt,
    own: parts.flatMap((part) => part.own),
    purposes: parts.flatMap((part) => part.purposes),
  };
  const warnings = [...parts.flatMap((part) => part.warnings ?? []), ...uncheckedWarnings(input, parts)];
  if (clients?.requests !== undefined)
    warnings.push(...unknownErrors(file, history.calls.unknownErrorCounts));
  return { evidence, warnings, initial: parts.at(-1)?.initial, reading: parts.at(-1)?.reading };
}

function refuseObjectOptions({ kind, name }: ResolvedType, { initial, given }: CheckFlags): void {
  if (kind === "object") return;
  if (initial !== undefined && initial !== "unknown")
    throw new InputError(`--initial: ${name} has no initial value`, "leave --initial out");
  const unused = searchOptions.filter((option) => option !== "--time" || kind !== "recipe");
  given.refuse(kind === "recipe" ? unused : [...unused, ...readingOptions], `a history of the type ${name}`);
}

/** What one type adds. */
interface TypeEvidence extends Pick<FileEvidence, "initial" | "reading"> {
  readonly own: readonly OwnVerdicts[];
  readonly purposes: readonly Purpose[];
  /** What it says about ZooKeeper's part in the history. */
  readonly clients?: Evidence;
  readonly isWorkload?: true;
  /** Whether it looks at operations of this name. */
  readonly covers: (f: string) => boolean;
  readonly warnings?: readonly string[];
}

interface Task {
  readonly input: HistoryFile;
  readonly flags: CheckFlags;
  readonly isExcerpt: boolean;
  /** True if the history has this type without `--as`. */
  readonly isOwn: boolean;
}

async function gatherType(type: ResolvedType, task: Task): Promise<TypeEvidence> {
  const { history } = task.input;
  switch (type.kind) {
    case "object":
      return gatherObject(type.name, task);
    case "workload":
      return gatherWorkload(type.workload, task);
    case "zookeeper": {
      const { checksRequest } = await import("../../../checkers/histories/zookeeper/index.ts");
      const purposes = [zookeeperPurpose(wrongTypeAdvice)];
      return { own: [], purposes, clients: { history, requests: {} }, covers: checksRequest };
    }
    case "recipe":
      return gatherRecipe(type.recipe, task);
  }
}

async function gatherRecipe(recipe: NamedRecipe, task: Task): Promise<TypeEvidence> {
  const { checkRecorded } = await import("../../../checkers/histories/recipes/index.ts");
  const { input, flags } = task;
  const locate = input.loaded && { locate: (event: Event): string => input.loaded!.locate(event) };
  const checked = checkRecorded(recipe, input.history.events, {
    timeMs: flags.time,
    reading: flags.reading,
    ...locate,
  });
  const verdicts = withCertainty(checked.verdicts, task);
  return {
    own: [{ verdicts }],
    purposes: [anyOf(verdicts)],
    covers: (f) => recipe.covers(f),
    reading: summaryOfReading(checked, flags.reading),
  };
}

function anyOf(verdicts: readonly Verdict[]): Purpose {
  return { checks: verdicts.map(({ name }) => name), advice: wrongTypeAdvice };
}

function withCertainty(verdicts: readonly Verdict[], { isExcerpt }: Task): readonly Verdict[] {
  return isExcerpt ? verdicts.map(downgradeForExcerpt) : verdicts;
}

async function gatherObject(name: string, { input, flags, isExcerpt }: Task): Promise<TypeEvidence> {
  const { checkObject } = await import("./check-object.ts");
  const history = { ...input.loaded!, table: input.history.table, isExcerpt };
  // A file may declare its own type and initial value. `--as` overrides both, and `--initial` the value.
  const declared = flags.as === undefined ? history.declared?.initial : undefined;
  const isGiven = flags.initial !== undefined && flags.initial !== "unknown";
  const initialValue = isGiven ? await parseValue("--initial", flags.initial) : declared;
  const checked = await checkObject(history, name, initialValue, flags);
  const { verdicts, initial, warnings } = checked;
  const reading = summaryOfReading(checked, flags.reading);
  return { own: [{ verdicts }], purposes: [anyOf(verdicts)], covers: () => true, initial, reading, warnings };
}

/** With `--as zookeeper`, a larger file is not loaded only to confirm by search what its zxids show. */
const crossCheckedBytesMax = 32 * 2 ** 20;

async function gatherWorkload(workload: BuiltInWorkload, task: Task): Promise<TypeEvidence> {
  const { evidenceOfClients, findCheckers, runOwnChecks } = await import("../../workloads/checks.ts");
  const { checksRequest } = await import("../../../checkers/histories/zookeeper/index.ts");
  const { file, history } = task.input;
  const { functions, checks } = findCheckers(workload, history.reports);
  const isTooLarge = isZookeeperType(task.flags.as) && textBytesOf(file) > crossCheckedBytesMax;
  const omitted = checks.filter(({ isCrossCheck }) => isTooLarge && isCrossCheck).map(({ name }) => name);

  const ran = await runOwnChecks(workload, history, { select: ({ name }) => !omitted.includes(name) });
  const own = ran.own.map((check) => ({ ...check, verdicts: withCertainty(check.verdicts, task) }));
  // Only the whole history of its own run can be asked to exercise all that a workload checks.
  const isWholeRun = task.isOwn && !task.isExcerpt;
  const specific = own.flatMap(({ verdicts, isCrossCheck }) => (isCrossCheck ? [] : verdicts));
  const isAboutZookeeper = workload.testsResponses === true || specific.length === 0;
  return {
    own,
    purposes: isWholeRun
      ? ran.purposes
      : [isAboutZookeeper ? zookeeperPurpose(wrongTypeAdvice) : anyOf(specific)],
    clients: evidenceOfClients(history, workload),
    isWorkload: true,
    covers: (f) => checksRequest(f) || functions.includes(f),
    warnings: omitted.map((name) => `${name} was left out for the size of ${file}; it runs without --as`),
  };
}

function uncheckedWarnings(
  { file, history }: HistoryFile,
  parts: readonly TypeEvidence[],
): readonly string[] {
  const isChecked = (f: string): boolean => parts.some(({ covers }) => covers(f));
  return notChecked(file, countUnchecked(history.table, isChecked));
}

/** A partial history, such as one made from a packet capture, may lack writes. */
async function gatherPartial(
  { file, history }: HistoryFile,
  partial: Partiality,
  flags: CheckFlags,
): Promise<FileEvidence> {
  flags.given.refuse([...searchOptions, ...readingOptions, "--initial"], "a capture or a partial history");
  if (flags.as !== undefined && !isZookeeperType(flags.as))
    throw new InputError(
      `${file}:1: a partial history cannot be checked as ${flags.as}`,
      "use --as zookeeper",
    );
  const { logsForFile, partialEvidence } = await import("./partial-evidence.ts");
  const { observe } = await import("../../../checkers/histories/applications/index.ts");
  const logs = flags.logs && logsForFile(flags.logs, history.events);
  return {
    evidence: partialEvidence(history, partial, flags, logs),
    warnings: notChecked(file, history.calls.otherOperationCounts),
    observations: observe(history.calls, flags.election),
  };
}
