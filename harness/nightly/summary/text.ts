import { join } from "node:path";
import { plural } from "../../../model/index.ts";
import {
  causesOf,
  describeFailpoints,
  endingSentence,
  type FailureGroup,
  headline,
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
import { describeMachineLimits } from "../../../results/text/index.ts";

/** The number of causes that are spelled out without `--verbose`. The page has all of them. */
const causesMax = 3;

/** What a nightly run prints at its end. */
export function nightlyTerminalSummary(summary: NightlySummary, directory: string): TerminalSummary {
  const { failures, gone, coverage, verdict, plan } = summary;
  const [first] = failures;
  return {
    brief: () => briefLines(summary),
    full: () => [
      ...failures.flatMap((failure) => [
        `${verdictMarks[failure.verdict]}  ${titleOf(failure)}`,
        `          ${failure.summary}`,
        ...(failure.baseline === undefined ? [] : [`          ${failure.baseline}`]),
        `          reproduce: ${commandFor(failure)}`,
      ]),
      ...describeFailpoints(coverage),
      ...describeMachineLimits(summary.jobs),
      ...gone.map(({ property, where }) => `gone      ${property}, ${where}`),
      ...notCovered(coverage).map((words) => `not covered yet: ${words}`),
    ],
    outcome: verdict,
    about: `nightly ${plan}: ${headline(summary)}${endingSentence(summary)}`,
    next: [
      fileLine("report", join(directory, nightlyFiles.page)),
      ...commandLines(
        first === undefined
          ? commandOf("serve", "--open", "--results", shortPath(join(directory, "../..")))
          : commandFor(first),
      ),
    ],
  };
}

function briefLines({ failures, gone, coverage, jobs }: NightlySummary): readonly string[] {
  // A cause takes the details that it lacks from its first failure.
  const causes = causesOf(failures).map(({ groups, ...cause }) => ({ ...groups[0]!, ...cause }));
  const holding = jobs.filter(({ verdict }) => verdict === "holds").map(({ topic }) => topic.name);
  const later = causes.slice(causesMax);
  return [
    ...describeFailpoints(coverage),
    ...namesLine("holds", `${plural(holding.length, "job")}: `, distinctNames(holding)),
    ...namesLine("skipped", "not exercised by any job: ", distinctNames(unexercisedChecks(jobs))),
    ...describeMachineLimits(jobs).flatMap((sentence) => marked("skipped", sentence)),
    ...namesLine("skipped", "not covered yet: ", distinctNames(notCovered(coverage))),
    ...namesLine("gone", "", failureLabels(gone)),
    ...causes
      .slice(0, causesMax)
      .flatMap((cause) => [
        ...marked(verdictMarks[cause.verdict], titleOf(cause)),
        ...marked(noMark, cause.summary, { linesMax: 2 }),
        ...(cause.baseline === undefined ? [] : marked(noMark, cause.baseline, { linesMax: 1 })),
        ...namesLine(noMark, "the same jobs also: ", distinctNames(cause.others)),
      ]),
    ...(["violated", "unknown", "known-defect"] as const).flatMap((outcome) =>
      namesLine(
        verdictMarks[outcome],
        "also: ",
        failureLabels(later.filter(({ verdict }) => verdict === outcome)),
      ),
    ),
  ];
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

function titleOf({ property, where, jobs, isNew, since }: FailureGroup): string {
  return `${property}, ${where}: ${plural(jobs.length, "job")}, ${isNew ? "new" : `since ${since.slice(0, 10)}`}`;
}

function commandFor({ shrunk, jobs }: FailureGroup): string {
  return shrunk ?? jobs[0]?.command ?? "";
}
