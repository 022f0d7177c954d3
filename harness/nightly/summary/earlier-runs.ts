import { messageOf } from "../../../model/index.ts";
import { nightlyRunsOfPlan, readSummary, type NightlySummary } from "../../../results/nightly/index.ts";

export interface EarlierNightlyRun {
  readonly directory: string;
  readonly summary: NightlySummary;
}

/** The earlier nightly runs of a plan, the oldest first. Those without a readable summary are left out. */
export function earlierNightlyRuns(
  results: string,
  nightlyRun: { readonly name: string; readonly directory: string; readonly startedAt: string },
  note: (line: string) => void,
): readonly EarlierNightlyRun[] {
  return nightlyRunsOfPlan(results, nightlyRun.name)
    .filter((directory) => directory !== nightlyRun.directory)
    .flatMap((directory) => {
      try {
        const summary = readSummary(directory);
        return summary === undefined || summary.startedAt >= nightlyRun.startedAt
          ? []
          : [{ directory, summary }];
      } catch (error) {
        note(`${directory} is left out of the comparison: ${messageOf(error)}`);
        return [];
      }
    });
}
