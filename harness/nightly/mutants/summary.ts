import { join } from "node:path";
import { plural } from "../../../model/index.ts";
import { duration } from "../../terminal/progress.ts";
import { type TerminalSummary, fileLine, wrap } from "../../terminal/summary.ts";
import type { MutantScore } from "./score.ts";
import { scoresFile } from "./score-sheet.ts";

/**
 * The lines for one mutant:
 *
 *     caught  m07-follower-pings-ignored, after 48 s and 1 run
 *             it took effect, and broke PROPERTIES; blamed on DEFECTS
 */
export function linesOfScore(score: MutantScore): readonly string[] {
  const { mutant, tookEffect, caughtBy, blamedOn, excusedBy, seconds, runs } = score;
  const spent = `${duration(1000 * Math.round(seconds))} and ${plural(runs, "run")}`;
  const broken = caughtBy.length === 0 ? "no check" : caughtBy.join(", ");
  const clauses = [tookEffect ? `it took effect, and broke ${broken}` : "it never took effect"];
  if (blamedOn.length > 0) clauses.push(`blamed on ${blamedOn.join(", ")}`);
  if (excusedBy.length > 0) clauses.push(`a run attributed a violation to ${excusedBy.join(", ")}`);
  const mark = caughtBy.length > 0 ? "caught  " : "MISSED  ";
  return [...wrap(mark, `${mutant}, after ${spent}`), ...wrap(" ".repeat(mark.length), clauses.join("; "))];
}

/** How a nightly run of `total` mutants ends. The scores themselves are printed as they come. */
export function mutantsTerminalSummary(
  scores: readonly MutantScore[],
  total: number,
  directory: string,
): TerminalSummary {
  const caught = scores.filter(({ caughtBy }) => caughtBy.length > 0).length;
  const left = total - scores.length;
  const lines = (): readonly string[] =>
    left === 0 ? [] : [`skipped ${plural(left, "mutant")}; run the same command again to continue`];
  return {
    brief: lines,
    full: lines,
    outcome: caught === total ? "holds" : "unknown",
    about: `the nightly run caught ${caught} of ${plural(scores.length, "mutant")}${left === 0 ? "" : " so far"}`,
    next: [fileLine("scores", join(directory, scoresFile))],
  };
}
