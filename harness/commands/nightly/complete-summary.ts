import type { NightlySummary } from "../../../results/nightly/index.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { type CodeOptions, withCodeCoverage } from "../../nightly/coverage/report-code.ts";
import type { NightlyRun } from "../../nightly/scheduler/nightly-file.ts";
import { writeSummary } from "../../nightly/summary/write-summary.ts";
import { followUp } from "./follow-up.ts";

/**
 * Adds the code coverage and the suspects to a summary, and follows up on its failures until `deadlineMs`. The
 * summary is written before each step, because those take long and may be killed.
 */
export async function completeSummary(
  nightlyRun: NightlyRun,
  first: NightlySummary,
  options: CodeOptions,
  deadlineMs: number,
): Promise<NightlySummary> {
  const { baseline, note } = options;
  const written = (summary: NightlySummary): NightlySummary => {
    writeSummary(nightlyRun.directory, summary);
    return summary;
  };
  written(first);
  if (first.ending === "the disk is full") return first;
  const complete = async (stop: AbortSignal): Promise<NightlySummary> => {
    // An interrupt does not stop this, because the reader of a red night needs the suspects first.
    const summary = written(await withCodeCoverage(nightlyRun, first, options));
    if (summary.ending === "ended early") return summary;
    const leftMs = deadlineMs - performance.now();
    return written({
      ...summary,
      failures: await followUp(nightlyRun, summary.failures, { baseline, leftMs, note, stop }),
    });
  };
  return withInterruption(complete, note, "completing the summary");
}
