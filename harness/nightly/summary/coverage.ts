import { sumBy } from "../../../checkers/support/collections.ts";
import { checkedToEnd } from "../../../checkers/verdicts/verdict.ts";
import type { RunEvidence } from "../../../results/index.ts";
import type {
  NightlyCoverage,
  CoverageCell,
  CoverageFigures,
  NightlySummary,
  JobResult,
} from "../../../results/nightly/index.ts";
import { type Job, dimensionsOfJob, kindOfJob } from "../plan/job.ts";
import { gapsOf, isVaried } from "./coverage-gaps.ts";

/*
 * A pass means little if nothing happened, so the summary says what the runs went through. A *cell* counts
 * one family of faults on one workload. *Figures* count events, such as elections, for one workload on one
 * kind of server (`where`).
 */

/** A job that has run a workload to its end, unharmed by a known defect. */
interface DoneRun {
  readonly job: Job;
  readonly result: JobResult;
}

/** What a nightly run has exercised, and what neither it nor an earlier one has. */
export function coverageOf(
  jobs: readonly Job[],
  results: ReadonlyMap<string, JobResult>,
  earlierSummaries: readonly NightlySummary[],
): NightlyCoverage {
  const runs = jobs.flatMap((job): readonly DoneRun[] => {
    const result = results.get(job.id);
    const isDoneRun =
      job.topic.kind === "run" &&
      kindOfJob(job).onlyWorkload === undefined &&
      result?.status === "done" &&
      !result.failed.some(({ title }) => title === checkedToEnd);
    return isDoneRun ? [{ job, result }] : [];
  });
  const ofThisRun = { cells: cellsOf(runs), figures: figuresOf(runs), ...ofRealServers(runs) };
  const allCoverage = [ofThisRun, ...earlierSummaries.map(({ coverage }) => coverage)];
  return { ...ofThisRun, ...gapsOf(jobs, allCoverage) };
}

/** The coverage that only runs on real servers have. */
function ofRealServers(runs: readonly DoneRun[]): Pick<NightlyCoverage, "failpoints" | "restartedWith"> {
  const totals = runs.flatMap(({ job, result }) => {
    const build = result.evidence?.failpoints?.build;
    return build === undefined ? [] : { where: job.topic.where, ...build };
  });
  // Each run reports the totals of all runs on its build so far, so the greatest totals are the latest. A Map
  // keeps the last entry for a key, so they are sorted to the end.
  const ascendingTotals = totals.toSorted((a, b) => a.tested - b.tested);
  const latestByBuild = new Map(ascendingTotals.map((total) => [total.where, total]));

  const restarted = runs.filter(
    ({ job, result }) =>
      isVaried(job) && result.evidence?.faults.some(({ effects }) => "restarts" in effects),
  );
  return {
    failpoints: [...latestByBuild.values()],
    restartedWith: restarted.map(({ job }) => dimensionsOfJob(job)),
  };
}

/** One cell for each workload and family of faults. */
function cellsOf(runs: readonly DoneRun[]): readonly CoverageCell[] {
  const cells = new Map<string, { -readonly [K in keyof CoverageCell]: CoverageCell[K] }>();
  for (const { job, result } of runs) {
    const workload = job.topic.name;
    const faults = result.evidence?.faults ?? [];
    for (const fault of new Set(faults.map(({ family }) => family))) {
      const key = `${workload} ${fault}`;
      const cell = cells.getOrInsertComputed(key, () => ({
        workload,
        fault,
        runs: 0,
        applied: 0,
        effective: 0,
      }));
      const applied = faults.filter(({ family, outcome }) => family === fault && outcome === "applied");
      cell.runs++;
      cell.applied += applied.length;
      cell.effective += applied.filter(({ effects }) => Object.keys(effects).length > 0).length;
    }
  }
  return [...cells.values()].toSorted(
    (a, b) => a.workload.localeCompare(b.workload) || a.fault.localeCompare(b.fault),
  );
}

/** The sums for each workload and kind of server. */
function figuresOf(runs: readonly DoneRun[]): readonly CoverageFigures[] {
  const groups = Map.groupBy(runs, ({ job: { topic } }) => `${topic.name} ${topic.where}`);
  return [...groups.values()]
    .map(figuresOfGroup)
    .toSorted((a, b) => a.workload.localeCompare(b.workload) || a.where.localeCompare(b.where));
}

function figuresOfGroup(group: readonly DoneRun[]): CoverageFigures {
  const { name: workload, where } = group[0]!.job.topic;
  const evidence = group.flatMap(({ result }) => (result.evidence === null ? [] : [result.evidence]));
  const sum = (figure: (each: RunEvidence) => number | null | undefined): number =>
    sumBy(evidence, (evidence) => figure(evidence) ?? 0);
  const most = (figure: "operationsInFlight" | "watchesPending"): number =>
    Math.max(0, ...evidence.flatMap(({ faults }) => faults.map((fault) => fault[figure])));

  const exercised = new Set(
    group.flatMap(({ result }) => [
      ...result.held,
      ...result.failed.flatMap(({ title, checks }) => checks ?? title),
    ]),
  );
  const vacuous = new Set(group.flatMap(({ result }) => result.vacuous));
  return {
    workload,
    where,
    runs: group.length,
    operations: sumBy(group, ({ result }) => result.operations),
    elections: sum(({ elections }) => elections),
    deposedLeaders: sum(({ deposedLeaders }) => deposedLeaders),
    synchronizations: {
      DIFF: sum(({ synchronizations }) => synchronizations?.DIFF),
      TRUNC: sum(({ synchronizations }) => synchronizations?.TRUNC),
      SNAP: sum(({ synchronizations }) => synchronizations?.SNAP),
    },
    disconnections: sum(({ disconnections }) => disconnections),
    movedSessions: sum(({ movedSessions }) => movedSessions),
    expiredSessions: sum(({ expiredSessions }) => expiredSessions),
    unanswered: sum(({ unanswered }) => unanswered),
    staleReads: sum(({ staleReads }) => staleReads),
    operationsInFlight: most("operationsInFlight"),
    watchesPending: most("watchesPending"),
    exercised: [...exercised].toSorted(),
    // A property counts as vacuous only if no run of the group has exercised it.
    vacuous: [...vacuous].filter((name) => !exercised.has(name)).toSorted(),
  };
}
