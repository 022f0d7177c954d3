import type {
  NightlyCoverage,
  CoverageFigures,
  JobTopic,
  NightlySummary,
} from "../../../results/nightly/index.ts";
import { dimensions } from "../../run/dimensions/index.ts";
import { chooseFaults } from "../../schedules/choose-faults.ts";
import { allFamilies } from "../../schedules/faults/index.ts";
import { workloadNames } from "../../workloads/index.ts";
import type { Job } from "../plan/job.ts";

/** What one nightly run has exercised. */
type RecordedCoverage = Pick<NightlyCoverage, "cells" | "figures" | "restartedWith">;

interface PlannedCoverage {
  readonly workload: string;
  readonly where: string;
  readonly faults: readonly string[];
}

/** `never` has what the jobs ask for and no nightly run has shown. `unplanned` has what they leave out. */
export function gapsOf(
  jobs: readonly Job[],
  seen: readonly RecordedCoverage[],
): Pick<NightlyCoverage, "never" | "unplanned"> {
  const plannedCoverages = jobs.filter(({ topic }) => topic.kind === "run").map(plannedBy);
  const figures = seen.flatMap((coverage) => coverage.figures);
  const variedGaps = jobs.some(isVaried) ? neverVaried(seen) : [];
  const never = [...variedGaps, ...neverEffective(plannedCoverages, seen), ...neverExercised(figures)];
  return { never, unplanned: unplanned(plannedCoverages) };
}

/** The share of a job's faults that had an effect on its workload in these nightly runs. */
export function exercisedIn(nightlyRuns: readonly NightlySummary[]): (topic: JobTopic) => number {
  const covered = effectivePairs(nightlyRuns.map(({ coverage }) => coverage));
  return ({ name, faults }) => {
    const all = faultsOf(faults);
    return all.filter((fault) => covered.has(`${name} ${fault}`)).length / Math.max(1, all.length);
  };
}

/** True if the job's seed also draws its dimensions. */
export function isVaried({ words }: Job): boolean {
  return words.includes("--vary");
}

function plannedBy({ topic }: Job): PlannedCoverage {
  return { workload: topic.name, where: topic.where, faults: faultsOf(topic.faults) };
}

/** The families in a value of `--faults`. A job with a fixed schedule has the word "schedule" instead. */
function faultsOf(list: string): readonly string[] {
  return list === "schedule" ? [] : chooseFaults(list).families.map(({ name }) => name);
}

/** The dimensions with which no server has restarted yet. */
function neverVaried(seen: readonly RecordedCoverage[]): readonly string[] {
  const covered = new Set(seen.flatMap(({ restartedWith = [] }) => restartedWith.flat()));
  const uncovered = dimensions.filter(({ name, isQuiet }) => isQuiet !== true && !covered.has(name));
  return uncovered.length === 0
    ? []
    : [`restarts under the dimensions ${uncovered.map(({ name }) => name).join(", ")}`];
}

/** The faults that have had no effect on a workload yet: "kill with an effect: in register, lock". */
function neverEffective(
  plannedCoverages: readonly PlannedCoverage[],
  seen: readonly RecordedCoverage[],
): readonly string[] {
  const covered = effectivePairs(seen);
  const workloadsByFault = new Map<string, Set<string>>();
  for (const { workload, faults } of plannedCoverages) {
    for (const fault of faults) {
      if (!covered.has(`${workload} ${fault}`))
        workloadsByFault.getOrInsertComputed(fault, () => new Set()).add(workload);
    }
  }
  return [...workloadsByFault].map(
    ([fault, workloads]) => `${fault} with an effect: in ${[...workloads].join(", ")}`,
  );
}

/** Each workload with each fault that has had an effect on it, as "lock kill". */
function effectivePairs(seen: readonly RecordedCoverage[]): ReadonlySet<string> {
  const cells = seen.flatMap((coverage) => coverage.cells).filter(({ effective }) => effective > 0);
  return new Set(cells.map(({ workload, fault }) => `${workload} ${fault}`));
}

/** Properties that were checked, but that no workload has exercised. */
function neverExercised(figures: readonly CoverageFigures[]): readonly string[] {
  const exercised = new Set(figures.flatMap((figures) => figures.exercised));
  const idle = new Set(figures.flatMap(({ vacuous }) => vacuous));
  const names = [...idle].filter((name) => !exercised.has(name)).toSorted();
  return names.map((name) => `the property ${name}`);
}

/** The workloads and faults that the plan leaves out. */
function unplanned(plannedCoverages: readonly PlannedCoverage[]): readonly string[] {
  const usedWorkloads = new Set(plannedCoverages.map(({ workload }) => workload));
  const usedFaults = new Set(plannedCoverages.flatMap(({ faults }) => faults));
  // A plan without any runs would otherwise list everything.
  if (plannedCoverages.length === 0) return [];
  return [
    ...workloadNames.filter((name) => !usedWorkloads.has(name)).map((name) => `the workload ${name}`),
    ...allFamilies.filter(({ name }) => !usedFaults.has(name)).map(({ name }) => `the fault ${name}`),
  ];
}
