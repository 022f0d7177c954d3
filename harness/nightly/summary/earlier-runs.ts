import { statSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../../model/index.ts";
import {
  nightlyFiles,
  nightlyRunsOfPlan,
  readSummary,
  type NightlySummary,
} from "../../../results/nightly/index.ts";

export interface EarlierNightlyRun {
  readonly directory: string;
  readonly summary: NightlySummary;
}

/** By directory. Planning, the summary and retention each ask for all of them. */
const known = new Map<string, { readonly stamp: string; readonly summary: NightlySummary | undefined }>();

function readOnce(directory: string): NightlySummary | undefined {
  const file = statSync(join(directory, nightlyFiles.summary), { throwIfNoEntry: false, bigint: true });
  const stamp = `${file?.ino} ${file?.size} ${file?.ctimeNs}`;
  if (known.get(directory)?.stamp !== stamp) known.set(directory, { stamp, summary: readSummary(directory) });
  return known.get(directory)!.summary;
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
        const summary = readOnce(directory);
        return summary === undefined || summary.startedAt >= nightlyRun.startedAt
          ? []
          : [{ directory, summary }];
      } catch (error) {
        note(`${directory} is left out of the comparison: ${messageOf(error)}`);
        return [];
      }
    });
}
