import { join } from "node:path";
import { plural } from "../../../model/index.ts";
import { duration } from "../../io/terminal/progress.ts";
import { type TerminalSummary, fileLine, wrap } from "../../io/terminal/summary.ts";
import type { MutantScore } from "./score.ts";
import { scoresFile } from "./score-sheet.ts";

/**
 * The lines for one mutant:
 *
 *     caught  m07-follower-pings-ignored, after 48 s and 1 run
 *             it took effect, and broke PROPERTIES; blamed on DEFECTS
 */
export function linesOfScore(score: MutantScore): readonly string[] {
  const { mutant, tookEffect, caughtBy, blamedOn, excusedBy, discounts, unfit, skippedJobs, seconds, runs } =
    score;
  const spent = `${duration(1000 * Math.round(seconds))} and ${plural(runs, "run")}`;
  const clauses = [unfit ?? (tookEffect ? describeEffect(score) : "it never took effect")];
  if (blamedOn.length > 0) clauses.push(`blamed on ${blamedOn.join(", ")}`);
  if (excusedBy.length > 0) clauses.push(`a run attributed a violation to ${excusedBy.join(", ")}`);
  clauses.push(
    ...new Set(discounts.map(({ incident, reason }) => `'${incident}' does not count, because ${reason}`)),
  );
  if (skippedJobs > 0) clauses.push(`${plural(skippedJobs, "job")} did not start, even without rules`);
  const markIfAtLarge = unfit === null ? "MISSED  " : "UNFIT   ";
  const mark = caughtBy.length > 0 ? "caught  " : markIfAtLarge;
  return [...wrap(mark, `${mutant}, after ${spent}`), ...wrap(" ".repeat(mark.length), clauses.join("; "))];
}

function describeEffect({ caughtBy, discounts }: MutantScore): string {
  if (caughtBy.length > 0) return `it took effect, and broke ${caughtBy.join(", ")}`;
  return discounts.length === 0 ? "it took effect, and broke no check" : "it took effect";
}

/**
 * How a nightly run of `total` mutants ends. The scores themselves are printed as they come. `withoutWitness`
 * names further mutants, which were left out.
 */
export function mutantsTerminalSummary(
  scores: readonly MutantScore[],
  total: number,
  directory: string,
  withoutWitness: readonly string[] = [],
): TerminalSummary {
  const caught = scores.filter(({ caughtBy }) => caughtBy.length > 0).length;
  const left = total - scores.length;
  const lines = withoutWitness.flatMap((name) =>
    wrap("skipped ", `${name} has no witness, so it does not count`),
  );
  if (left > 0)
    lines.push(`skipped ${plural(left, "mutant")}; run the same command, without --fresh, to continue`);
  return {
    brief: () => lines,
    full: () => lines,
    outcome: caught === total && total > 0 ? "holds" : "unknown",
    about: `the nightly run caught ${caught} of ${plural(scores.length, "mutant")}${left === 0 ? "" : " so far"}`,
    next: [fileLine("scores", join(directory, scoresFile))],
  };
}
