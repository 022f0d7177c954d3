import { join } from "node:path";
import { worst, type Outcome, type Verdict } from "../../../checkers/index.ts";
import { runFiles, type RunManifest, readRunManifest } from "../../../results/index.ts";
import { scheduleOfRun } from "../../faults/schedule.ts";
import { runOutputOf } from "../../run/library.ts";
import { formatRunSpec } from "../../run/parse-spec.ts";
import { prepareRun } from "../../run/prepare.ts";
import { type RunResult, performRun } from "../../run/run.ts";
import type { RunOptions } from "../../run/spec.ts";
import { specOfRun } from "../../run/stored-spec.ts";
import { exitWith, printJson } from "../../terminal/command-line.ts";
import { withInterruption } from "../../terminal/interruption.ts";
import { type KnownDefects, exitOutcome } from "../../terminal/known-defects.ts";
import { makeProgress } from "../../terminal/progress.ts";
import { printSummary, type Verbosity } from "../../terminal/summary.ts";
import { runTerminalSummary } from "../run/text.ts";
import { compareHistories, type HistoryComparison } from "./compare-histories.ts";

/** The options of `zabcheck replay`. */
export interface ReplayFlags extends Verbosity {
  readonly results: string;
  readonly changes?: boolean;
  readonly knownDefects?: KnownDefects;
  readonly yes?: boolean;
  readonly json?: boolean;
}

/** The result of repeating a run. */
export interface Repetition {
  /** For the embedded ensemble. Null for real servers, whose histories always differ. */
  readonly history: HistoryComparison | null;
  readonly before: readonly Verdict[];
  readonly now: readonly Verdict[];
  /** The names of verdicts that have changed. */
  readonly changed: readonly string[];
}

/**
 * `zabcheck replay RUN`: repeats a run with its seed and schedule. The embedded ensemble must produce the
 * same history, byte for byte. If it does not, the outcome is `unknown` at best. For real servers, only the
 * verdicts are compared. Throws InputError for runs that cannot be repeated, and the errors of `run`.
 */
export async function replayRun(directory: string, flags: ReplayFlags, supplied: RunOptions): Promise<void> {
  const { results, knownDefects } = flags;
  const before = readRunManifest(directory);
  const spec = await specOfRun(before, directory, { ...supplied, yes: flags.yes });
  if (before.origin?.kind === "trace") {
    const { replayOnCluster } = await import("./replay-on-cluster.ts");
    const { workload: _, ...options } = formatRunSpec(spec);
    return replayOnCluster(join(directory, runFiles.trace), options, flags);
  }

  const progress = await makeProgress(flags);
  const prepared = await prepareRun(spec, progress, {
    schedule: scheduleOfRun(before, directory),
  });
  const origin = { kind: "replay", of: directory } as const;
  const result = await withInterruption(
    (signal) => performRun(prepared, { results, progress, signal, origin }),
    progress.note,
  );
  const repetition = compareRuns(directory, before, result);
  printRepetition(directory, before, result, repetition, flags);
  exitWith(
    worst([
      exitOutcome(result.manifest, knownDefects),
      ...unknownIfDiverged(repetition, before, result.manifest),
    ]),
  );
}

function printRepetition(
  directory: string,
  before: RunManifest,
  result: RunResult,
  repetition: Repetition,
  flags: ReplayFlags,
): void {
  const lines = linesOf(repetition, before, result.manifest);
  if (flags.json === true) {
    const { history, changed } = repetition;
    const sameHistory = history === null ? null : isExpected(history, before, result.manifest);
    printJson({
      ...runOutputOf(result),
      verdict: outcomeOf(repetition, before, result.manifest),
      replay: {
        of: directory,
        sameHistory,
        commonEvents: history?.events ?? null,
        changed,
        detail: lines.join("; "),
      },
    });
  } else {
    const summary = runTerminalSummary(result);
    const outcome = outcomeOf(repetition, before, result.manifest);
    printSummary(
      {
        ...summary,
        outcome,
        brief: () => [...summary.brief(), ...lines],
        full: () => [...summary.full(), ...lines],
      },
      flags,
    );
  }
}

function compareRuns(directory: string, before: RunManifest, result: RunResult): Repetition {
  const now = result.manifest.verdicts;
  // Programs run in real time.
  const embedded =
    before.cluster.kind === "embedded" && (before.spec["program"] ?? before.spec["app"]) === undefined;
  return {
    history: embedded ? compareHistories(join(directory, runFiles.history), result.history) : null,
    before: before.verdicts,
    now,
    changed: changedVerdicts(before.verdicts, now),
  };
}

/** The names of verdicts that have changed. Exported for tests. */
export function changedVerdicts(before: readonly Verdict[], now: readonly Verdict[]): readonly string[] {
  const outcomes = new Map(before.map(({ name, verdict }) => [name, verdict]));
  const names = new Set([...before, ...now].map(({ name }) => name));
  const later = new Map(now.map(({ name, verdict }) => [name, verdict]));
  return [...names].filter((name) => outcomes.get(name) !== later.get(name));
}

/** A killed run left only the beginning of its history. One that ended early differs after that point. */
function isExpected(history: HistoryComparison, before: RunManifest, now: RunManifest): boolean {
  if (history.same) return true;
  const cutOff = before.status === "running" || before.status === "checking";
  return (cutOff && history.ended === "first") || isEndedEarly(before) || isEndedEarly(now);
}

function isEndedEarly({ status }: RunManifest): boolean {
  return status === "interrupted" || status === "failed";
}

function outcomeOf(repetition: Repetition, before: RunManifest, now: RunManifest): Outcome {
  return worst([now.outcome ?? "unknown", ...unknownIfDiverged(repetition, before, now)]);
}

/** An embedded run with a different history is not a repetition. */
function unknownIfDiverged(
  { history }: Repetition,
  before: RunManifest,
  now: RunManifest,
): readonly Outcome[] {
  return history !== null && !isExpected(history, before, now) ? ["unknown"] : [];
}

function linesOf(repetition: Repetition, before: RunManifest, now: RunManifest): readonly string[] {
  const { history, changed } = repetition;
  return [
    ...(history === null ? [] : [historyLine(history, before, now)]),
    ...(before.verdicts.length === 0
      ? ["the original run was not checked"]
      : verdictLines(repetition, changed)),
  ];
}

function historyLine(history: HistoryComparison, before: RunManifest, now: RunManifest): string {
  const { events } = history;
  if (history.same) return `the same history, byte for byte: ${events} events`;
  if (before.status === "running" && history.ended === "first")
    return `the same history up to where the original run was killed, byte for byte: ${events} events`;
  if (isExpected(history, before, now))
    return `the same history up to event ${events}, about where one of them was ended early`;
  const versions = [
    ...differing("zabcheck", before.zabcheck, now.zabcheck),
    ...differing("Node", before.host.node, now.host.node),
  ];
  return `A DIFFERENT HISTORY from event ${events} on${versions.length === 0 ? "" : `: ${versions.join(", ")}`}`;
}

function differing(what: string, before: string, now: string): readonly string[] {
  return before === now ? [] : [`${what} was ${before} and is ${now}`];
}

function verdictLines({ before, now }: Repetition, changed: readonly string[]): readonly string[] {
  if (changed.length === 0) return [`the same verdicts: ${now.length}`];
  const outcomeIn = (verdicts: readonly Verdict[], name: string): string =>
    verdicts.find((verdict) => verdict.name === name)?.verdict ?? "absent";
  return changed.map((name) => `${name}: ${outcomeIn(before, name)} then, ${outcomeIn(now, name)} now`);
}
