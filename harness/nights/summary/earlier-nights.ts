import { messageOf } from "../../../model/index.ts";
import { nightsOf, readSummary, type NightSummary } from "../../../results/nights/index.ts";

/** The summaries of the earlier nights, the oldest first. Nights without a readable summary are left out. */
export function earlierSummaries(
  results: string,
  night: { readonly name: string; readonly directory: string; readonly startedAt: string },
  note: (line: string) => void,
): readonly NightSummary[] {
  return nightsOf(results, night.name)
    .filter((directory) => directory !== night.directory)
    .flatMap((directory) => {
      try {
        const summary = readSummary(directory);
        return summary === undefined || summary.startedAt >= night.startedAt ? [] : [summary];
      } catch (error) {
        note(`${directory} is left out of the comparison: ${messageOf(error)}`);
        return [];
      }
    });
}
