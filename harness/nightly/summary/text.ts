import { dirname, join } from "node:path";
import { plural } from "../../../model/index.ts";
import {
  causesOf,
  describeFailpoints,
  type FailureCause,
  type FailureGroup,
  headline,
  remarksOn,
  triageAdvice,
  nightlyFiles,
  notCovered,
  type NightlySummary,
} from "../../../results/nightly/index.ts";
import { marked, namesLine, noMark } from "../../terminal/marked-lines.ts";
import {
  commandLines,
  commandOf,
  fileLine,
  shortPath,
  type TerminalSummary,
} from "../../terminal/summary.ts";
import { verdictMarks } from "../../terminal/verdicts.ts";

/** The number of causes that are spelled out without `--verbose`. The page has all of them. */
const causesMax = 3;

/** Aligns a line with the text after a mark such as "VIOLATED". */
const indent = " ".repeat("VIOLATED  ".length);

/** What a nightly run prints at its end. */
export function nightlyTerminalSummary(summary: NightlySummary, directory: string): TerminalSummary {
  const advice = triageAdvice(summary);
  // An entry breaks only between its values, so that it can be pasted.
  const adviceLines =
    advice === undefined
      ? []
      : [advice.sentence, ...advice.entries.match(/.{1,95}(?:",|\],|},?$)|.+/gm)!.map((line) => `  ${line}`)];
  return {
    brief: () => [...briefLines(summary), ...adviceLines],
    full: () => [...fullLines(summary), ...adviceLines],
    outcome: summary.verdict,
    about: `nightly ${summary.plan}: ${headline(summary)}`,
    next: [
      fileLine("report", join(directory, nightlyFiles.page)),
      ...commandLines(nextCommand(summary, directory)),
    ],
  };
}

/** The command that repeats the first failure. Without a failure, the one that shows all results. */
function nextCommand({ failures }: NightlySummary, directory: string): string {
  const [first] = failures;
  if (first !== undefined) return commandFor(first);
  // `makeNightlyDirectory` puts a nightly run at RESULTS/nightly-PLAN/TIME-SEED.
  const planFolder = dirname(directory);
  const results = dirname(planFolder);
  return commandOf("serve", "--open", "--results", shortPath(results));
}

/**
 * The lines for `--verbose`, with every failure:
 *
 *     VIOLATED  acknowledged-writes, register on embedded: 1 job, new
 *               32 acknowledged writes were lost: ...
 *               reproduce: zabcheck run register ...
 *     gone      synced-reads, lock on embedded
 *     not covered yet: embedded: a deposed leader
 */
function fullLines(summary: NightlySummary): readonly string[] {
  const { failures, gone, coverage } = summary;
  const lines: string[] = [];
  for (const failure of failures) {
    lines.push(`${verdictMarks[failure.verdict]}  ${titleOf(failure, failure.since)}`);
    lines.push(`${indent}${failure.summary}`);
    if (failure.baseline !== undefined) lines.push(`${indent}${failure.baseline}`);
    lines.push(`${indent}reproduce: ${commandFor(failure)}`);
  }
  lines.push(...describeFailpoints(coverage), ...remarksOn(summary));
  for (const { property, where } of gone) lines.push(`gone      ${property}, ${where}`);
  for (const gap of notCovered(coverage)) lines.push(`not covered yet: ${gap}`);
  return lines;
}

/**
 * The lines without `--verbose`. Failures that probably have the same *cause* share an entry:
 *
 *     holds     2 jobs: register, lock
 *     skipped   not exercised by any job: multi
 *     skipped   not covered yet: embedded: a deposed leader and 41 more
 *     VIOLATED  acknowledged-writes, register on embedded: 1 job, new
 *               32 acknowledged writes were lost: ...
 *               the same jobs also: synced-reads, acknowledged-on-disk
 */
function briefLines(summary: NightlySummary): readonly string[] {
  const { failures, gone, coverage, jobs } = summary;
  const holding = jobs.filter(({ verdict }) => verdict === "holds").map(({ topic }) => topic.name);
  const lines = [...describeFailpoints(coverage)];
  lines.push(...namesLine("holds", `${plural(holding.length, "job")}: `, distinctNames(holding)));
  lines.push(...namesLine("skipped", "not exercised by any job: ", distinctNames(unexercisedChecks(jobs))));
  for (const sentence of remarksOn(summary)) lines.push(...marked("note", sentence));
  lines.push(...namesLine("skipped", "not covered yet: ", distinctNames(notCovered(coverage))));
  lines.push(...namesLine("gone", "", failureLabels(gone)));

  const causes = causesOf(failures);
  for (const cause of causes.slice(0, causesMax)) lines.push(...linesOfCause(cause));
  // The remaining causes are only named, on one line for each outcome.
  for (const outcome of ["violated", "unknown", "known-defect"] as const) {
    const remaining = causes.slice(causesMax).filter(({ verdict }) => verdict === outcome);
    lines.push(...namesLine(verdictMarks[outcome], "also: ", failureLabels(remaining)));
  }
  return lines;
}

function linesOfCause(cause: FailureCause): readonly string[] {
  // A cause has at least one group of failures. The first one serves as its example.
  const { since, summary, baseline } = cause.groups[0]!;
  const lines = [...marked(verdictMarks[cause.verdict], titleOf(cause, since))];
  lines.push(...marked(noMark, summary, { linesMax: 2 }));
  if (baseline !== undefined) lines.push(...marked(noMark, baseline, { linesMax: 1 }));
  lines.push(...namesLine(noMark, "the same jobs also: ", distinctNames(cause.others)));
  return lines;
}

/** The checks that were vacuous in every job that ran them. */
function unexercisedChecks(jobs: NightlySummary["jobs"]): readonly string[] {
  const exercised = new Set(jobs.flatMap(({ held, failed }) => [...held, ...failed.map(({ name }) => name)]));
  return jobs.flatMap(({ vacuous }) => vacuous).filter((name) => !exercised.has(name));
}

function distinctNames(all: Iterable<string>): readonly { name: string }[] {
  return [...new Set(all)].map((name) => ({ name }));
}

function failureLabels(
  failures: readonly Pick<FailureGroup, "property" | "where">[],
): readonly { name: string }[] {
  return failures.map(({ property, where }) => ({ name: `${property} (${where})` }));
}

/** "synced-reads, lock on embedded: 2 jobs, since 2026-12-29". */
function titleOf({ property, where, jobs, isNew }: FailureGroup | FailureCause, since: string): string {
  const age = isNew ? "new" : `since ${since.slice(0, "YYYY-MM-DD".length)}`;
  return `${property}, ${where}: ${plural(jobs.length, "job")}, ${age}`;
}

/** The command of the shrunk run if there is one, or else that of the first job that failed. */
function commandFor({ shrunk, jobs }: FailureGroup): string {
  return shrunk ?? jobs[0]!.command;
}
