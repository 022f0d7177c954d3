import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { worst } from "../../checkers/verdicts/verdict.ts";
import type { Json } from "../../model/index.ts";
import {
  headline,
  headlineSoFar,
  isBrokenOff,
  journalLines,
  nightlyFiles,
  readPlannedNightlyRun,
  readSummary,
  stateOfNightlyRun,
  type JournalLine,
  type NightlyState,
  type PlannedNightlyRun,
} from "../nightly/index.ts";
import type { Entry } from "../page/common/data.ts";

/**
 * Whether the process that a manifest or a journal names is still running; undefined if this machine cannot
 * tell.
 */
export type IsAlive = (writer: Json) => boolean | undefined;

/** Describes a nightly run. Throws an error with a readable message if it cannot be read. */
export function describeNightlyRun(directory: string, id: string, isAlive: IsAlive): Entry {
  const nightlyRun = readPlannedNightlyRun(directory);
  const state = stateOfNightlyRun(journalOf(directory));
  const common = {
    id,
    kind: "nightly",
    title: `nightly run of the plan "${nightlyRun.name}"`,
    startedAt: nightlyRun.startedAt,
  } as const;
  const isRunning =
    !state.finished &&
    state.owner !== undefined &&
    (isAlive(state.owner) ?? wasWrittenRecently(join(directory, nightlyFiles.journal)));
  const { resume } = nightlyRun;
  const resuming = resume === undefined ? undefined : { purpose: "To resume it", command: resume };
  const summary = isRunning ? undefined : readSummary(directory);
  // A nightly run that was resumed and then killed has an old summary.
  if (summary !== undefined && summary.endedAt >= state.lastAt) {
    const { verdict, ending, endedAt } = summary;
    return {
      ...common,
      state: ending === "finished" || ending === "out of time" ? "ended" : "interrupted",
      headline: headline(summary),
      next: isBrokenOff(ending) ? resuming : undefined,
      outcome: verdict,
      endedAt,
    };
  }
  return {
    ...common,
    state: isRunning ? "going on" : "killed",
    headline: headlineSoFar(nightlyRun.jobs.length, state, isRunning),
    next: isRunning || state.finished ? undefined : resuming,
    outcome: outcomeSoFar(nightlyRun, state),
    endedAt: null,
  };
}

/** A nightly run with no failure is undecided while jobs remain. */
function outcomeSoFar({ jobs }: PlannedNightlyRun, { results }: NightlyState): Entry["outcome"] {
  const outcomes = [...results.values()].map(({ verdict }) => verdict);
  return worst(results.size < jobs.length ? [...outcomes, "unknown"] : outcomes);
}

function journalOf(directory: string): readonly JournalLine[] {
  try {
    return journalLines(readFileSync(join(directory, nightlyFiles.journal), "utf8"));
  } catch {
    return [];
  }
}

/** A journal gets a line at least when a job ends. */
const quietMsMax = 15 * 60_000;

function wasWrittenRecently(journal: string): boolean {
  return Date.now() - (statSync(journal, { throwIfNoEntry: false })?.mtimeMs ?? 0) < quietMsMax;
}
