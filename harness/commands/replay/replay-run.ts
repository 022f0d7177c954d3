import { join } from "node:path";
import { clientsOf } from "../../../results/index.ts";
import { InputError, plural } from "../../../model/index.ts";
import { incidentsOf, worst, type Outcome, type Verdict } from "../../../checkers/index.ts";
import { runFiles, type RunManifest, readRunManifest } from "../../../results/index.ts";
import { type Presence, type Try, cleanRunsMin, repeat } from "../../run/experiment/index.ts";
import { runOutputOf } from "../../run/library.ts";
import { appliesTo, flagOfOption, formatRunSpec } from "../../run/parse-spec.ts";
import type { StoredRun, RunResult } from "../../run/run-kind.ts";
import { runKindOf } from "../../run/kind-of-run.ts";
import { methodsOf } from "../../run/methods-of-run.ts";
import type { RunOptions } from "../../run/spec.ts";
import { buildOptions, specOfRun } from "../../run/stored-spec.ts";
import { type SoughtChange, exitForBisect } from "../../io/terminal/bisect.ts";
import { exitWith, printJson } from "../../io/terminal/command-line.ts";
import type { GivenOptions } from "../../io/terminal/given-options.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { type KnownDefects, exitOutcome } from "../../io/terminal/known-defects.ts";
import { withLargerHeap } from "../../io/terminal/larger-heap.ts";
import { makeProgress } from "../../io/terminal/progress.ts";
import { printSummary, type Verbosity } from "../../io/terminal/summary.ts";
import { runTerminalSummary } from "../run/text.ts";
import { compareHistories, type HistoryComparison } from "./compare-histories.ts";

/** The options of `zabcheck replay`. */
export interface ReplayFlags extends Verbosity {
  readonly results: string;
  readonly variant?: string;
  readonly changes?: boolean;
  readonly runs?: number;
  readonly bisect?: SoughtChange;
  readonly knownDefects?: KnownDefects;
  readonly yes?: boolean;
  readonly junit?: string;
  readonly json?: boolean;
}

/** The result of repeating a run. */
export interface Repetition {
  /** For the embedded ensemble. Null for real servers, whose histories always differ. */
  readonly history: HistoryComparison | null;
  /** The original run. */
  readonly before: RunManifest;
  readonly now: RunManifest;
  /** The names of verdicts that have changed. */
  readonly changed: readonly string[];
  /** The first incident of the original run, if it has one. */
  readonly incident: { readonly title: string; readonly hasReturned: boolean } | undefined;
}

/**
 * `zabcheck replay RUN`: repeats a run with its seed and schedule. The embedded ensemble must produce the
 * same history, byte for byte. If it does not, the outcome is `unknown` at best. For real servers, only the
 * verdicts are compared. Real servers get several tries. If the first incident returns in none, the outcome
 * is `unknown`. Throws InputError for runs that cannot be repeated, and the errors of `run`.
 */
export async function replayRun(
  directory: string,
  flags: ReplayFlags,
  supplied: RunOptions,
  given: GivenOptions,
): Promise<void> {
  const before = readRunManifest(directory);
  refuseIgnored(before, directory, given);
  // The variant of a trace belongs to its model, and not to the run's options.
  const isOfTrace = before.origin?.kind === "trace";
  const variant = isOfTrace ? undefined : flags.variant;
  const spec = await specOfRun(before, directory, {
    ...supplied,
    variant,
    yes: flags.yes,
  });
  if (isOfTrace) {
    // This run performed the path of a model, so that path is performed again instead of a workload.
    // The import is dynamic, because other replays do not need that code.
    const { replayOnCluster } = await import("./replay-on-cluster.ts");
    const { workload: _, ...options } = formatRunSpec(spec);
    return replayOnCluster(join(directory, runFiles.trace), options, flags);
  }

  // The run may have needed a larger heap, and then its repetition does too.
  const childExitCode = await withLargerHeap(
    runKindOf(spec).heapBytes(spec),
    "repeat it on a larger machine",
  );
  if (childExitCode !== undefined) {
    process.exitCode = childExitCode;
    return;
  }

  const test = (): Promise<Presence> => repeatUntilDecided({ directory, manifest: before, spec }, flags);
  await (flags.bisect === undefined ? test() : exitForBisect(flags.bisect, test));
}

function refuseIgnored(before: RunManifest, directory: string, given: GivenOptions): void {
  const tries = ["--runs", "--bisect"];
  if (!appliesTo("release", before.cluster.kind))
    given.refuse(
      [...tries, ...buildOptions.map(flagOfOption)],
      "a run that has not started ZooKeeper's servers",
    );
  if (before.origin?.kind === "trace") given.refuse(tries, "a run that has performed a trace");
  const flag = tries.find((each) => given.has(each));
  if (flag !== undefined && incidentsOf(before.verdicts).length === 0)
    throw new InputError(`${flag}: ${directory} has no incident to look for`, "name a run that has failed");
}

/** Repeats a run until it is decided whether its incident returns, prints the last try, and sets the exit code. */
async function repeatUntilDecided(run: StoredRun, flags: ReplayFlags): Promise<Presence> {
  const { directory, manifest: before, spec } = run;
  const { results, knownDefects, runs = cleanRunsMin } = flags;
  const origin = { kind: "replay", of: directory } as const;
  const { prepareReplay } = await methodsOf(spec);
  const tries: { readonly result: RunResult; readonly repetition: Repetition }[] = [];
  const tryOnce = async (): Promise<Try> => {
    const progress = await makeProgress(flags);
    if (tries.length > 0) progress.note(`the incident did not return; try ${tries.length + 1} follows`);
    const perform = await prepareReplay(run, progress);
    const result = await withInterruption(
      (signal) => perform({ results, progress, signal, origin }),
      progress.note,
    );
    tries.push({ result, repetition: compareRuns(directory, before, result) });
    return tryOf(tries.at(-1)!.repetition);
  };
  const cleanMin = appliesTo("release", before.cluster.kind) ? runs : 1;
  const presence = await repeat({ cleanMin: () => cleanMin, tryOn: tryOnce }, "build");

  const { result, repetition } = tries.at(-1)!;
  printRepetition(directory, result, repetition, tries.length, flags);
  exitWith(outcomeOfRepetition(exitOutcome(result.manifest, knownDefects), repetition));
  return presence;
}

/** Exported for tests. */
export function tryOf({ now, incident }: Pick<Repetition, "now" | "incident">): Try {
  if (incident?.hasReturned === true) return "present";
  if (incident === undefined || now.status === "interrupted") return "stopped";
  // An episode ends at a known defect too, so its later steps were not tried.
  if (now.episodes?.failures.length) return exitOutcome(now) === "violated" ? "broken" : "incomplete";
  const outcome = exitOutcome(now, "report");
  return outcome === "holds" ? "clean" : outcome === "violated" ? "broken" : "incomplete";
}

function printRepetition(
  directory: string,
  result: RunResult,
  repetition: Repetition,
  tries: number,
  flags: ReplayFlags,
): void {
  const { history, changed, now } = repetition;
  const outcome = outcomeOfRepetition(now.outcome ?? "unknown", repetition);
  const lines = [...historyLines(repetition), ...verdictLines(repetition), ...incidentLines(repetition)];
  if (tries > 1) lines.push(`this was try ${tries}; the incident did not return in the earlier ones`);
  if (flags.json === true) {
    const replay = {
      of: directory,
      sameHistory: history === null ? null : !hasDiverged(repetition),
      commonEvents: history?.events ?? null,
      changed,
      sameIncident: repetition.incident?.hasReturned ?? null,
      detail: lines.join("; "),
    };
    return printJson({ ...runOutputOf(result), verdict: outcome, replay });
  }
  const summary = runTerminalSummary(result);
  const brief = (): readonly string[] => [...summary.brief(), ...lines];
  const full = (): readonly string[] => [...summary.full(), ...lines];
  const about =
    repetition.incident?.hasReturned === false
      ? `${summary.about}; the incident did not return`
      : summary.about;
  printSummary({ ...summary, outcome, about, brief, full }, flags);
}

function compareRuns(directory: string, before: RunManifest, result: RunResult): Repetition {
  const now = result.manifest;
  const isDeterministic = before.cluster.kind === "embedded" && !clientsOf(before.spec).has("realTime");
  const [first] = incidentsOf(before.verdicts);
  return {
    history: isDeterministic ? compareHistories(join(directory, runFiles.history), result.history) : null,
    before,
    now,
    changed: changedVerdicts(before.verdicts, now.verdicts),
    incident: first && { title: first.title, hasReturned: titlesOf(now).includes(first.title) },
  };
}

function titlesOf({ verdicts }: RunManifest): readonly string[] {
  return incidentsOf(verdicts).map(({ title }) => title);
}

function incidentLines({ incident, now }: Repetition): readonly string[] {
  if (incident === undefined) return [];
  if (incident.hasReturned) return [`the same incident: ${incident.title}`];
  const others = titlesOf(now);
  const instead = others.length === 0 ? "" : `; this run has instead: ${others.join(", ")}`;
  return [`the incident '${incident.title}' did not return${instead}`];
}

/** The names of verdicts that have changed. Exported for tests. */
export function changedVerdicts(before: readonly Verdict[], now: readonly Verdict[]): readonly string[] {
  const oldOutcomes = new Map(before.map(({ name, verdict }) => [name, verdict]));
  const newOutcomes = new Map(now.map(({ name, verdict }) => [name, verdict]));
  const names = new Set([...oldOutcomes.keys(), ...newOutcomes.keys()]);
  return [...names].filter((name) => oldOutcomes.get(name) !== newOutcomes.get(name));
}

/**
 * True if the histories differ without a reason. A killed run left only the beginning of its history, and one
 * that ended early differs after that point.
 */
function hasDiverged({ history, before, now }: Repetition): boolean {
  if (history === null || history.same) return false;
  // A killed run had no chance to store a final status.
  const wasKilled = before.status === "running" || before.status === "checking";
  const isOriginalAPrefix = history.ended === "first";
  if (wasKilled && isOriginalAPrefix) return false;
  return ![before, now].some((run) => hadEndedEarly(run, history.differsAtNs));
}

/** True if the run ended early, and had done so at this time. An earlier difference has another cause. */
function hadEndedEarly({ status, stoppedNs = Infinity }: RunManifest, timeNs: number): boolean {
  return (status === "interrupted" || status === "failed") && timeNs >= stoppedNs;
}

/** A run without the original incident is not a repetition. Nor is an embedded one with another history. */
function outcomeOfRepetition(outcome: Outcome, repetition: Repetition): Outcome {
  if (repetition.incident?.hasReturned === false) return "unknown";
  return hasDiverged(repetition) ? worst([outcome, "unknown"]) : outcome;
}

function historyLines(repetition: Repetition): readonly string[] {
  const { history, before, now } = repetition;
  if (history === null) return [];
  const { events } = history;
  if (history.same) return [`the same history, byte for byte: ${plural(events, "event")}`];
  // A run that was killed while "checking" gets the next, more general sentence.
  if (before.status === "running" && history.ended === "first")
    return [
      `the same history up to where the original run was killed, byte for byte: ${plural(events, "event")}`,
    ];
  if (!hasDiverged(repetition))
    return [`the same history up to event ${events}, about where one of them was ended early`];
  const versions = [
    ...differing("zabcheck", before.zabcheck, now.zabcheck),
    ...differing("Node", before.host.node, now.host.node),
  ];
  return [
    `A DIFFERENT HISTORY from event ${events} on${versions.length === 0 ? "" : `: ${versions.join(", ")}`}`,
  ];
}

function differing(what: string, before: string, now: string): readonly string[] {
  return before === now ? [] : [`${what} was ${before} and is ${now}`];
}

/** "the same verdicts: 7", or a line such as "recovery: holds then, violated now" for each change. */
function verdictLines({ before, now, changed }: Repetition): readonly string[] {
  if (before.verdicts.length === 0) return ["the original run was not checked"];
  if (changed.length === 0) return [`the same verdicts: ${now.verdicts.length}`];
  const outcomeIn = ({ verdicts }: RunManifest, name: string): string =>
    verdicts.find((verdict) => verdict.name === name)?.verdict ?? "absent";
  return changed.map((name) => `${name}: ${outcomeIn(before, name)} then, ${outcomeIn(now, name)} now`);
}
