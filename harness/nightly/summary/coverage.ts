import { milestones } from "../../../checkers/index.ts";
import type {
  NightlyCoverage,
  CoverageCell,
  CoverageFigures,
  JobTopic,
  NightlySummary,
  JobResult,
} from "../../../results/nightly/index.ts";
import { chooseFaults } from "../../faults/choose-faults.ts";
import { allFamilies } from "../../faults/families/index.ts";
import { settingNames, settingsOf } from "../../run/drawn-settings.ts";
import { pairsOf } from "../plan/pairwise.ts";
import { workloadNames } from "../../workloads/index.ts";
import type { Job } from "../plan/job.ts";

/*
 * A pass means little if nothing happened, so the summary says what the runs went through. A *cell* counts
 * one family of faults on one workload. *Figures* count events, such as elections, for one workload on one
 * kind of server (`where`). The gaps are in two lists: `never` has what was planned but has not happened in
 * any nightly run, and `unplanned` has what the plan leaves out.
 */

/** A job that has run a workload to its end. */
interface DoneRun {
  readonly job: Job;
  readonly result: JobResult;
}

/** What a nightly run has exercised, and what neither it nor an earlier one has. */
export function coverageOf(
  jobs: readonly Job[],
  results: ReadonlyMap<string, JobResult>,
  earlier: readonly NightlySummary[],
): NightlyCoverage {
  const runs = jobs.flatMap((job): readonly DoneRun[] => {
    const result = results.get(job.id);
    return job.topic.kind === "run" && result !== undefined && result.status === "done"
      ? [{ job, result }]
      : [];
  });
  const cells = cellsOf(runs);
  const figures = figuresOf(runs);
  const planned = jobs.filter(({ topic }) => topic.kind === "run").map(plannedBy);
  const ofThisRun = { cells, figures, ...ofRealServers(runs) };
  const seen = [ofThisRun, ...earlier.map(({ coverage }) => coverage)];
  const never = [...(jobs.some(isVaried) ? neverVaried(seen) : []), ...neverSeen(planned, seen)];
  return { ...ofThisRun, never, unplanned: unplanned(planned) };
}

function isVaried({ words }: Job): boolean {
  return words.includes("--vary");
}

function ofRealServers(
  runs: readonly DoneRun[],
): Pick<NightlyCoverage, "failpoints" | "milestones" | "restartedWith"> {
  const totals = runs.flatMap(({ job, result }) => {
    const build = result.evidence?.failpoints?.build;
    return build === undefined ? [] : { where: job.topic.where, ...build };
  });
  const restarted = runs.filter(
    ({ job, result }) =>
      isVaried(job) && result.evidence?.faults.some(({ effects }) => "restarts" in effects),
  );
  return {
    // The counts of a build only grow, so this keeps its latest.
    failpoints: lastOfEach(
      totals.toSorted((a, b) => a.struck - b.struck),
      ({ where }) => where,
    ),
    milestones: [...new Set(runs.flatMap(({ result }) => result.evidence?.milestones ?? []))],
    restartedWith: restarted.map(({ job }) => settingsOf(job.topic.seed ?? 0)),
  };
}

/** The milestones and the pairs of settings that runs with `--vary` have not reached yet. */
function neverVaried(seen: readonly RecordedCoverage[]): readonly string[] {
  const reached = new Set(seen.flatMap((each) => each.milestones ?? []));
  const covered = new Set(seen.flatMap(({ restartedWith = [] }) => restartedWith.flatMap(pairsOf)));
  const pairs = pairsOf(settingNames);
  const uncovered = pairs.filter((pair) => !covered.has(pair));
  const gaps = [...milestones.keys()].filter((name) => !reached.has(name));
  if (uncovered.length > 0)
    gaps.push(
      `a restart with ${uncovered.length} of ${pairs.length} pairs of settings, such as ${uncovered[0]}`,
    );
  return gaps;
}

/** The share of a job's faults that had an effect on its workload in these nightly runs. */
export function exercisedIn(nightlyRuns: readonly NightlySummary[]): (topic: JobTopic) => number {
  const covered = new Set(
    nightlyRuns.flatMap(({ coverage }) =>
      coverage.cells
        .filter(({ effective }) => effective > 0)
        .map(({ workload, fault }) => `${workload} ${fault}`),
    ),
  );
  return ({ name, faults }) => {
    const all = faultsOf(faults);
    return all.filter((fault) => covered.has(`${name} ${fault}`)).length / Math.max(1, all.length);
  };
}

interface Planned {
  readonly workload: string;
  readonly where: string;
  readonly faults: readonly string[];
}

function plannedBy({ topic }: Job): Planned {
  return { workload: topic.name, where: topic.where, faults: faultsOf(topic.faults) };
}

function faultsOf(list: string): readonly string[] {
  return list === "schedule" ? [] : chooseFaults(list).families.map(({ name }) => name);
}

/** One cell for each workload and family of faults. */
function cellsOf(runs: readonly DoneRun[]): readonly CoverageCell[] {
  const cells = new Map<string, { -readonly [K in keyof CoverageCell]: CoverageCell[K] }>();
  for (const { job, result } of runs) {
    const workload = job.topic.name;
    const faults = result.evidence?.faults ?? [];
    for (const fault of new Set(faults.map(({ family }) => family))) {
      const key = `${workload} ${fault}`;
      const cell = cells.get(key) ?? { workload, fault, runs: 0, applied: 0, effective: 0 };
      cells.set(key, cell);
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
  const groups = new Map<string, DoneRun[]>();
  for (const run of runs) {
    const { name, where } = run.job.topic;
    const key = `${name} ${where}`;
    groups.set(key, [...(groups.get(key) ?? []), run]);
  }
  return [...groups.values()]
    .map(figuresOfGroup)
    .toSorted((a, b) => a.workload.localeCompare(b.workload) || a.where.localeCompare(b.where));
}

function figuresOfGroup(group: readonly DoneRun[]): CoverageFigures {
  const { name: workload, where } = group[0]!.job.topic;
  const evidence = group.flatMap(({ result }) => (result.evidence === null ? [] : [result.evidence]));
  const sum = (figure: (each: (typeof evidence)[number]) => number | null | undefined): number =>
    evidence.reduce((total, each) => total + (figure(each) ?? 0), 0);
  const most = (figure: "operationsInFlight" | "watchesPending"): number =>
    Math.max(0, ...evidence.flatMap(({ faults }) => faults.map((fault) => fault[figure])));
  const exercised = new Set(
    group.flatMap(({ result }) => [...result.held, ...result.failed.map(({ name }) => name)]),
  );
  const vacuous = new Set(group.flatMap(({ result }) => result.vacuous));
  return {
    workload,
    where,
    runs: group.length,
    operations: group.reduce((total, { result }) => total + result.operations, 0),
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
    vacuous: [...vacuous].filter((name) => !exercised.has(name)).toSorted(),
  };
}

/** What each kind of server should go through at least once, in the words of the summary. */
const coverageGoals: readonly {
  readonly words: string;
  readonly seen: (figures: CoverageFigures) => boolean;
}[] = [
  { words: "an election after the first", seen: ({ elections, runs }) => elections > runs },
  { words: "a deposed leader", seen: ({ deposedLeaders }) => deposedLeaders > 0 },
  { words: "a synchronization by DIFF", seen: ({ synchronizations }) => synchronizations.DIFF > 0 },
  { words: "a synchronization by TRUNC", seen: ({ synchronizations }) => synchronizations.TRUNC > 0 },
  { words: "a synchronization by SNAP", seen: ({ synchronizations }) => synchronizations.SNAP > 0 },
  { words: "a lost connection", seen: ({ disconnections }) => disconnections > 0 },
  { words: "a moved session", seen: ({ movedSessions }) => movedSessions > 0 },
  { words: "an unanswered operation", seen: ({ unanswered }) => unanswered > 0 },
  { words: "a stale read", seen: ({ staleReads }) => staleReads > 0 },
  { words: "a watch pending at a fault", seen: ({ watchesPending }) => watchesPending > 0 },
];

type RecordedCoverage = Pick<NightlyCoverage, "cells" | "figures" | "milestones" | "restartedWith">;

/**
 * What the plan asks for and no nightly run has shown: faults that had no effect yet on a workload, and
 * events that a kind of server has not gone through.
 */
function neverSeen(planned: readonly Planned[], seen: readonly RecordedCoverage[]): readonly string[] {
  const cells = seen.flatMap((each) => each.cells);
  const figures = seen.flatMap((each) => each.figures);
  const pairs = lastOfEach(
    planned.flatMap(({ workload, faults }) => faults.map((fault) => ({ workload, fault }))),
    ({ workload, fault }) => `${workload} ${fault}`,
  );
  const isCovered = (workload: string, fault: string): boolean =>
    cells.some((cell) => cell.workload === workload && cell.fault === fault && cell.effective > 0);
  const uncovered = pairs.filter(({ workload, fault }) => !isCovered(workload, fault));
  const places = [...new Set(planned.map(({ where }) => where))];
  const missedGoals = places.flatMap((where) => goalsMissedOn(where, figures));
  return [...byFault(uncovered), ...missedGoals, ...neverExercised(figures)];
}

function goalsMissedOn(where: string, figures: readonly CoverageFigures[]): readonly string[] {
  const figuresThere = figures.filter((each) => each.where === where);
  return coverageGoals
    .filter(({ seen }) => !figuresThere.some(seen))
    .map(({ words }) => `${where}: ${words}`);
}

/** "kill with an effect: in register, lock". */
function byFault(pairs: readonly { readonly workload: string; readonly fault: string }[]): readonly string[] {
  const faults = [...new Set(pairs.map(({ fault }) => fault))];
  return faults.map((fault) => {
    const names = pairs.filter((pair) => pair.fault === fault).map(({ workload }) => workload);
    return `${fault} with an effect: in ${names.join(", ")}`;
  });
}

/** Properties that were checked, but that no workload has exercised. */
function neverExercised(figures: readonly CoverageFigures[]): readonly string[] {
  const exercised = new Set(figures.flatMap((each) => each.exercised));
  const idle = new Set(figures.flatMap(({ vacuous }) => vacuous));
  const names = [...idle].filter((name) => !exercised.has(name)).toSorted();
  return names.map((name) => `the property ${name}`);
}

/** The workloads and faults that the plan leaves out. */
function unplanned(planned: readonly Planned[]): readonly string[] {
  const usedWorkloads = new Set(planned.map(({ workload }) => workload));
  const usedFaults = new Set(planned.flatMap(({ faults }) => faults));
  if (planned.length === 0) return [];
  return [
    ...workloadNames.filter((name) => !usedWorkloads.has(name)).map((name) => `the workload ${name}`),
    ...allFamilies.filter(({ name }) => !usedFaults.has(name)).map(({ name }) => `the fault ${name}`),
  ];
}

function lastOfEach<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  return [...new Map(items.map((item) => [keyOf(item), item])).values()];
}
