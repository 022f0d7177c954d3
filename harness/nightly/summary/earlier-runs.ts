import { messageOf } from "../../../model/index.ts";
import { nightlyRunsOfPlan, readSummary, type NightlySummary } from "../../../results/nightly/index.ts";

/**
 * The summaries of the earlier nightly runs, the oldest first. Nightly runs without a readable summary are
 * left out.
 */
export function earlierSummaries(
  results: string,
  nightlyRun: { readonly name: string; readonly directory: string; readonly startedAt: string },
  note: (line: string) => void,
): readonly NightlySummary[] {
  return nightlyRunsOfPlan(results, nightlyRun.name)
    .filter((directory) => directory !== nightlyRun.directory)
    .flatMap((directory) => {
      try {
        const summary = readSummary(directory);
        return summary === undefined || summary.startedAt >= nightlyRun.startedAt ? [] : [summary];
      } catch (error) {
        note(`${directory} is left out of the comparison: ${messageOf(error)}`);
        return [];
      }
    });
}
