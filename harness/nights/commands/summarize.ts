import { type Outcome, worst } from "../../../checkers/index.ts";
import {
  failuresOf,
  goneSince,
  nightBefore,
  type JobSummary,
  type NightSummary,
} from "../../../results/nights/index.ts";
import { quoted } from "../../terminal/command-line.ts";
import { counted, type KnownDefects } from "../../terminal/known-defects.ts";
import { version } from "../../terminal/version.ts";
import type { NightOutcome } from "../scheduler/job-scheduler.ts";
import type { Night } from "../scheduler/night.ts";
import { coverageOf } from "../summary/coverage.ts";

/** Summarises a night and compares it with earlier nights. */
export function summarize(
  night: Night,
  outcome: NightOutcome,
  earlier: readonly NightSummary[],
  planWord: string,
  knownDefects: KnownDefects = "fail",
): NightSummary {
  const { jobs, startedAt, name, seed } = night;
  const { results, starts, ending } = outcome;
  const before = nightBefore(earlier);
  const failures = failuresOf(jobs, results, startedAt, before, ending);
  const summaries = jobs.flatMap(({ id, topic }): readonly JobSummary[] => {
    const result = results.get(id);
    if (result === undefined) return [];
    const { evidence: _, ...rest } = result;
    return [{ id, topic, ...rest, starts: starts.get(id) ?? 0 }];
  });
  const deciding = decidingOutcome({ jobs: summaries, knownDefects });
  return {
    format: "zabcheck-night-summary",
    formatVersion: 2,
    zabcheck: version(),
    plan: name,
    seed,
    startedAt,
    endedAt: new Date().toISOString(),
    ending,
    // A known defect that passes must not stand before what fails the night.
    verdict: deciding === "holds" ? worst(summaries.map(({ verdict }) => verdict)) : deciding,
    knownDefects,
    failures,
    gone: goneSince(before, failures, jobs, results),
    comparedWith: before?.startedAt ?? null,
    jobs: summaries,
    coverage: coverageOf(jobs, results, earlier),
    command: `zabcheck nightly ${quoted(planWord)} --fresh --seed ${seed}`,
  };
}

/** The outcome that decides a night's exit code. */
export function decidingOutcome({
  jobs,
  knownDefects,
}: Pick<NightSummary, "jobs" | "knownDefects">): Outcome {
  const outcomes = jobs.flatMap(({ verdict, failed, status }) => [
    ...[verdict, ...failed.map((each) => each.verdict)],
    ...(status === "done" ? [] : ["unknown" as const]),
  ]);
  return worst(counted(outcomes, knownDefects));
}
