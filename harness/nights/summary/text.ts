import { join } from "node:path";
import { endingSentence, headline, nightFiles, type NightSummary } from "../../../results/nights/index.ts";
import { verdictMarks } from "../../terminal/verdicts.ts";

/** The number of failures that are listed. The page has all of them. */
const groupsShown = 20;
const gapsShown = 3;

/** A night's summary for people. */
export function summaryLines(summary: NightSummary, directory: string): readonly string[] {
  const { failures, gone, coverage, verdict, plan } = summary;
  const more = failures.length - groupsShown;
  return [
    ...failures
      .slice(0, groupsShown)
      .flatMap(({ verdict: each, property, where, isNew, since, summary: text, jobs, baseline, shrunk }) => [
        `${verdictMarks[each]}  ${property}, ${where}: ${jobs.length} ${jobs.length === 1 ? "job" : "jobs"}, ${isNew ? "new" : `since ${since.slice(0, 10)}`}`,
        `          ${text}`,
        ...(baseline === undefined ? [] : [`          ${baseline}`]),
        `          reproduce: ${shrunk ?? jobs[0]?.command ?? ""}`,
      ]),
    ...(more > 0 ? [`          and ${more} more`] : []),
    ...gone.map(({ property, where }) => `gone      ${property}, ${where}`),
    ...(coverage.never.length > gapsShown
      ? [`not covered yet: ${coverage.never.length} combinations, which the summary lists`]
      : coverage.never.map((words) => `not covered yet: ${words}`)),
    "",
    `${verdict}: nightly ${plan}: ${headline(summary)}${endingSentence(summary)}`,
    `summary: ${join(directory, nightFiles.page)}`,
  ];
}
