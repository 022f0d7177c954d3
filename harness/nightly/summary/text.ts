import { dirname, join } from "node:path";
import { plural } from "../../../model/index.ts";
import {
  coverageFiles,
  describeBehaviour,
  describeCode,
  describeFailure,
  describeSuspects,
  withNames,
  describePatches,
  describeFailpoints,
  type FailureGroup,
  headline,
  isBrokenOff,
  recoverySentences,
  remarksOn,
  triageAdvice,
  nightlyFiles,
  notCovered,
  type NightlySummary,
} from "../../../results/nightly/index.ts";
import { marked, namesLine, noMark } from "../../io/terminal/marked-lines.ts";
import {
  commandLines,
  commandOf,
  fileLine,
  shortPath,
  type TerminalSummary,
  type Verbosity,
  wrap,
} from "../../io/terminal/summary.ts";
import { verdictMarks } from "../../io/terminal/verdicts.ts";

/** The number of failures that are spelled out without `--verbose`. The page has all of them. */
const failuresMax = 3;

/** With more triage entries, only those of the first failure are offered without `--verbose`. */
const entriesMax = 6;

/** The number of methods or packages that a sentence names without `--verbose`. */
const namesMax = 5;

/** The number of differences from the baseline that are spelled out without `--verbose`. */
const differencesMax = 8;

/** Aligns a line with the text after a mark such as "VIOLATED". */
const indent = " ".repeat("VIOLATED  ".length);

/** What a nightly run prints at its end. */
export function nightlyTerminalSummary(
  summary: NightlySummary,
  directory: string,
  { verbose }: Verbosity = {},
): TerminalSummary {
  return {
    brief: () => briefLines(summary),
    full: () => fullLines(summary),
    outcome: summary.verdict,
    about: `nightly ${summary.plan}: ${headline(summary)}`,
    next: [
      ...codeLines(summary, directory, verbose === true ? Infinity : namesMax),
      ...behaviourLines(summary, verbose === true ? Infinity : differencesMax),
      fileLine("report", join(directory, nightlyFiles.page)),
      ...nextLines(summary, directory),
    ],
  };
}

/**
 * The lines under the verdict:
 *
 *     code:   4 of 17 changed methods never ran: DataTree.setWatches:1493, ...
 *             Faults at failpoints interrupted 2 of the 13 methods that ran: ...
 */
function codeLines({ code = [] }: NightlySummary, directory: string, namesShown: number): readonly string[] {
  const head = "code:   ";
  return code.flatMap((build) => {
    const sentences = describeCode(build).map((each) => withNames(each, namesShown));
    if (code.length > 1) sentences.unshift(`On ${build.where}:`);
    const html = join(directory, build.folder, coverageFiles.html, "index.html");
    return [
      ...sentences.flatMap((sentence, at) => wrap(at === 0 ? head : " ".repeat(head.length), sentence)),
      ...(build.hasHtml ? [fileLine("jacoco", html)] : []),
    ];
  });
}

/**
 *     calls:  1 difference from release 3.9.5 in blocking calls and exceptions (6 short jobs):
 *             It now sends while it holds DataTree (changed: DataTree.serialize).
 */
function behaviourLines({ behaviour }: NightlySummary, differencesShown: number): readonly string[] {
  const head = "calls:  ";
  const sentences = behaviour === undefined ? [] : describeBehaviour(behaviour, differencesShown);
  return sentences.flatMap((sentence, at) => wrap(at === 0 ? head : " ".repeat(head.length), sentence));
}

function adviceLines(summary: NightlySummary, ...failures: readonly FailureGroup[]): readonly string[] {
  const advice = triageAdvice(summary, ...failures);
  if (advice === undefined) return [];
  // An entry breaks only between its values, so that it can be pasted.
  const pieces = advice.entries.match(/.{1,86}(?:(?<!\\)",|}[,\]]?$)|.+/gm)!;
  return [...marked(noMark, advice.sentence), ...pieces.map((line) => `${indent}  ${line}`)];
}

function nextLines(summary: NightlySummary, directory: string): readonly string[] {
  if (!isBrokenOff(summary.ending)) return commandLines(nextCommand(summary, directory));
  if (summary.verdict !== "violated") return commandLines(summary.command);
  return [...commandLines(summary.command, "resume: "), ...commandLines(nextCommand(summary, directory))];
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
 *     VIOLATED  lost write, register on embedded: 1 job, new
 *               first seen at 3.4 s, in the responses of s1
 *               32 acknowledged writes were lost: ...
 *               reproduce: zabcheck run register ...
 *     gone      synced-reads, lock on embedded
 *     not covered yet: the fault power-cut
 */
function fullLines(summary: NightlySummary): readonly string[] {
  const { failures, gone, coverage } = summary;
  const lines: string[] = [];
  for (const failure of failures) {
    const suspects = describeSuspects(failure.suspects);
    const sentences = [
      describeFailure(failure),
      failure.summary,
      failure.baseline,
      suspects && withNames(suspects),
    ].filter((each) => each !== undefined);
    lines.push(`${verdictMarks[failure.verdict]}  ${headingOf(failure)}`);
    lines.push(...sentences.map((sentence) => indent + sentence));
    lines.push(`${indent}reproduce: ${commandFor(failure)}`);
    if (failure.bisect !== undefined) lines.push(`${indent}bisect: ${failure.bisect}`);
    lines.push(...adviceLines(summary, failure));
  }
  lines.push(...describeFailpoints(coverage), ...recoverySentences(summary), ...remarksOn(summary));
  const patches = describePatches(summary);
  if (patches !== undefined) lines.push(`${patches.sentence}: ${patches.names}.`);
  for (const { title, where } of gone) lines.push(`gone      ${title}, ${where}`);
  for (const gap of notCovered(coverage)) lines.push(`not covered yet: ${gap}`);
  return lines;
}

/**
 * The lines without `--verbose`. The failures come last, where a terminal shows them:
 *
 *     holds     2 jobs: register, lock
 *     skipped   not exercised by any job: multi
 *     skipped   not covered yet: the fault power-cut and 41 more
 *     VIOLATED  lost write, register on embedded: 1 job, new
 *               first seen at 3.4 s, in the responses of s1
 *               32 acknowledged writes were lost: ...
 */
function briefLines(summary: NightlySummary): readonly string[] {
  const { failures, gone, coverage, jobs } = summary;
  const holding = jobs.filter(({ verdict }) => verdict === "holds").map(({ topic }) => topic.name);
  const lines = [...describeFailpoints(coverage), ...recoverySentences(summary)];
  lines.push(...namesLine("holds", `${plural(holding.length, "job")}: `, distinctNames(holding)));
  lines.push(...namesLine("skipped", "not exercised by any job: ", distinctNames(unexercisedChecks(jobs))));
  for (const sentence of remarksOn(summary)) lines.push(...marked("note", sentence));
  const patches = describePatches(summary);
  if (patches !== undefined) lines.push(...marked("note", `${patches.sentence}.`));
  lines.push(...namesLine("skipped", "not covered yet: ", distinctNames(notCovered(coverage))));
  lines.push(...namesLine("gone", "", failureLabels(gone)));

  for (const [position, failure] of failures.slice(0, failuresMax).entries())
    lines.push(...linesOfFailure(failure, position === 0));
  // The remaining failures are only named, on one line for each outcome.
  for (const outcome of ["violated", "unknown", "known-defect"] as const) {
    const remaining = failures.slice(failuresMax).filter(({ verdict }) => verdict === outcome);
    lines.push(...namesLine(verdictMarks[outcome], "also: ", failureLabels(remaining)));
  }
  const isFew = (summary.triage?.suggested.length ?? 0) <= entriesMax;
  return [...lines, ...adviceLines(summary, ...(isFew ? failures : failures.slice(0, 1)))];
}

/** A later incident names fewer suspects. One that may follow from another has only one line of evidence. */
function linesOfFailure(failure: FailureGroup, isFirst: boolean): readonly string[] {
  const { verdict, summary, baseline, bisect, mayFollow } = failure;
  const suspects = describeSuspects(failure.suspects);
  const seen = describeFailure(failure);
  // The name of a rule that does not fit comes late in its sentence.
  const linesMax = verdict === "unknown" ? 3 : 2;
  return [
    ...marked(verdictMarks[verdict], headingOf(failure)),
    ...(seen === undefined ? [] : marked(noMark, seen, { linesMax: 2 })),
    ...marked(noMark, summary, { linesMax: mayFollow === undefined ? linesMax : 1 }),
    ...(baseline === undefined ? [] : marked(noMark, baseline, { linesMax: 2 })),
    ...(suspects === undefined
      ? []
      : marked(noMark, withNames(suspects, isFirst ? namesMax : 1), { linesMax: 5 })),
    ...(isFirst && bisect !== undefined ? commandLines(bisect, `${indent}bisect: `) : []),
  ];
}

/** The checks that were vacuous in every job that ran them. */
function unexercisedChecks(jobs: NightlySummary["jobs"]): readonly string[] {
  const exercised = new Set(
    jobs.flatMap(({ held, failed }) => [...held, ...failed.flatMap(({ title, checks }) => checks ?? title)]),
  );
  return jobs.flatMap(({ vacuous }) => vacuous).filter((name) => !exercised.has(name));
}

function distinctNames(all: Iterable<string>): readonly { name: string }[] {
  return [...new Set(all)].map((name) => ({ name }));
}

function failureLabels(
  failures: readonly Pick<FailureGroup, "title" | "where">[],
): readonly { name: string }[] {
  return failures.map(({ title, where }) => ({ name: `${title} (${where})` }));
}

/** "lost write, lock on embedded: 2 jobs, since 2026-12-29". */
function headingOf({ title, where, jobs, isNew, since }: FailureGroup): string {
  const age = isNew ? "new" : `since ${since.slice(0, "YYYY-MM-DD".length)}`;
  return `${title}, ${where}: ${plural(jobs.length, "job")}, ${age}`;
}

/** The command of the shrunk run if there is one, or else that of the first job that failed. */
function commandFor({ shrunk, jobs }: FailureGroup): string {
  return shrunk ?? jobs[0]!.command;
}
