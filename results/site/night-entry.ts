import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { worst } from "../../checkers/verdict.ts";
import type { Json } from "../../model/index.ts";
import {
  endingSentence,
  headline,
  headlineSoFar,
  journalLines,
  nightFiles,
  readPlannedNight,
  readSummary,
  stateOfNight,
  type JournalLine,
  type NightState,
  type PlannedNight,
} from "../nights/index.ts";
import type { Entry } from "../page/common/data.ts";

/** Whether the process that a manifest or a journal names is still running; undefined if this machine cannot tell. */
export type IsAlive = (writer: Json) => boolean | undefined;

/** Describes a night. Throws an error with a readable message if it cannot be read. */
export function describeNight(directory: string, id: string, isAlive: IsAlive): Entry {
  const night = readPlannedNight(directory);
  const state = stateOfNight(journalOf(directory));
  const common = {
    id,
    kind: "night",
    title: `night of the plan "${night.name}"`,
    startedAt: night.startedAt,
  } as const;
  const isGoingOn =
    !state.finished &&
    state.owner !== undefined &&
    (isAlive(state.owner) ?? wroteLately(join(directory, nightFiles.journal)));
  const summary = isGoingOn ? undefined : readSummary(directory);
  // A night that was resumed and then killed has an old summary.
  if (summary !== undefined && summary.endedAt >= state.lastAt) {
    const { verdict, ending, endedAt } = summary;
    return {
      ...common,
      state: ending === "finished" || ending === "out of time" ? "ended" : "interrupted",
      headline: headline(summary) + endingSentence(summary),
      outcome: verdict,
      endedAt,
    };
  }
  return {
    ...common,
    state: isGoingOn ? "going on" : "killed",
    headline: headlineSoFar(night.jobs.length, state, isGoingOn),
    outcome: outcomeSoFar(night, state),
    endedAt: null,
  };
}

/** A night with no failure is undecided while jobs remain. */
function outcomeSoFar({ jobs }: PlannedNight, { results }: NightState): Entry["outcome"] {
  const outcomes = [...results.values()].map(({ verdict }) => verdict);
  return worst(results.size < jobs.length ? [...outcomes, "unknown"] : outcomes);
}

function journalOf(directory: string): readonly JournalLine[] {
  try {
    return journalLines(readFileSync(join(directory, nightFiles.journal), "utf8"));
  } catch {
    return [];
  }
}

/** A journal gets a line at least when a job ends. */
const quietMsMax = 15 * 60_000;

function wroteLately(journal: string): boolean {
  return Date.now() - (statSync(journal, { throwIfNoEntry: false })?.mtimeMs ?? 0) < quietMsMax;
}
