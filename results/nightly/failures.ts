import { defects } from "../../model/defects/index.ts";
import { describeStatus } from "./summary-words.ts";
import type { JobResult, PlannedJob } from "./journal.ts";
import type { FailureGroup, GoneFailure, NightlyEnding, NightlySummary } from "./summary.ts";

interface Failure {
  readonly property: string;
  readonly verdict: FailureGroup["verdict"];
  readonly summary: string;
  readonly meaning?: string | undefined;
  readonly job: PlannedJob;
  readonly result: JobResult;
}

/** News comes first. By default, a known defect does not fail a nightly run. */
const byWeight = ["violated", "unknown", "known-defect"] as const;

/**
 * The failures of a nightly run, grouped by property and place, the worst and newest first. If a nightly run
 * ended before its plan did, jobs that did not run or were ended with it are not failures.
 */
export function failuresOf(
  jobs: readonly PlannedJob[],
  results: ReadonlyMap<string, JobResult>,
  startedAt: string,
  before: NightlySummary | undefined,
  ending: NightlyEnding,
): readonly FailureGroup[] {
  const groups = new Map<string, Failure[]>();
  for (const job of jobs) {
    const result = results.get(job.id);
    for (const failure of result === undefined ? [] : failuresOfJob(job, result, ending !== "finished")) {
      const key = keyOf(failure.property, placeOf(failure));
      groups.set(key, [...(groups.get(key) ?? []), failure]);
    }
  }
  const order = (group: FailureGroup): number => 2 * byWeight.indexOf(group.verdict) + (group.isNew ? 0 : 1);
  return [...groups]
    .map(([key, failures]) => groupOf(key, failures, startedAt, before))
    .toSorted((a, b) => order(a) - order(b) || b.jobs.length - a.jobs.length);
}

function failuresOfJob(job: PlannedJob, result: JobResult, isCutShort: boolean): readonly Failure[] {
  const properties = result.failed.map(({ name, verdict, summary, meaning }) => ({
    property: name,
    verdict,
    summary,
    meaning,
    job,
    result,
  }));
  if (result.status === "done") return properties;
  // A violation always counts. What the job left undecided counts as left undecided by the nightly run.
  if (isCutShort && (result.status === "not run" || result.status === "ended early"))
    return properties.filter(({ verdict }) => verdict !== "unknown");
  return [
    ...properties,
    { property: result.status, verdict: "unknown", summary: describeStatus(result), job, result },
  ];
}

/** Without seeds and faults, because the same defect shows with several of them. */
function whereOf({ topic }: PlannedJob): string {
  switch (topic.kind) {
    case "run":
      return `${topic.name} on ${topic.where}`;
    case "exploration":
      return `the model ${topic.name}`;
    case "reproduction":
      return `reproducing ${topic.name}`;
  }
}

/** A known defect is one entry, whichever workloads have met it. */
function placeOf({ job, verdict }: Failure): string {
  return verdict === "known-defect" && job.topic.kind === "run" ? job.topic.where : whereOf(job);
}

function keyOf(property: string, where: string): string {
  return `${property} | ${where}`;
}

function groupOf(
  key: string,
  failures: readonly Failure[],
  startedAt: string,
  before: NightlySummary | undefined,
): FailureGroup {
  const [worst = failures[0]!] = failures.toSorted(
    (a, b) => byWeight.indexOf(a.verdict) - byWeight.indexOf(b.verdict),
  );
  const known = before?.failures.find((group) => group.key === key);
  const { kind, name: workload, where: ensemble } = worst.job.topic;
  return {
    key,
    property: worst.property,
    where: placeOf(worst),
    ...(kind === "run" && worst.verdict !== "known-defect" ? { run: { workload, ensemble } } : {}),
    verdict: worst.verdict,
    summary: worst.summary,
    ...(worst.meaning === undefined ? {} : { meaning: worst.meaning }),
    since: known?.since ?? startedAt,
    isNew: known === undefined,
    jobs: failures.map(({ job, result }) => ({
      id: job.id,
      faults: job.topic.faults,
      seed: job.topic.seed,
      directory: result.directory,
      command: result.command,
    })),
  };
}

/**
 * Failures of the previous nightly run that this nightly run looked for, with all planned jobs, and did not
 * find.
 */
export function goneSince(
  before: NightlySummary | undefined,
  failures: readonly FailureGroup[],
  jobs: readonly PlannedJob[],
  results: ReadonlyMap<string, JobResult>,
): readonly GoneFailure[] {
  const placesOf = (job: PlannedJob): readonly string[] => [whereOf(job), job.topic.where];
  const planned = new Set(jobs.flatMap(placesOf));
  const leftOpen = new Set(jobs.filter(({ id }) => results.get(id)?.status !== "done").flatMap(placesOf));
  return (before?.failures ?? [])
    .filter(({ where }) => planned.has(where) && !leftOpen.has(where))
    .filter(({ key }) => !failures.some((group) => group.key === key))
    .map(({ key, property, where, since }) => ({ key, property, where, since }));
}

/**
 * The nightly run to compare with, chosen from the earlier nightly runs, which are in order. An interrupted
 * nightly run has not looked for most failures, so old failures would seem new next to it.
 */
export function nightlyRunBefore(earlier: readonly NightlySummary[]): NightlySummary | undefined {
  const isBrokenOff = ({ ending }: NightlySummary): boolean =>
    ending === "ended early" || ending === "the disk is full";
  return earlier.findLast((each) => !isBrokenOff(each)) ?? earlier.at(-1);
}

/** Failures that probably have one cause. */
export interface FailureCause {
  /** One property, in each place where it failed. */
  readonly groups: readonly FailureGroup[];
  readonly jobs: FailureGroup["jobs"];
  readonly isNew: boolean;
  /** "register, lock on zookeeper 3.9.5". */
  readonly where: string;
  /** Other properties that failed only in these jobs. */
  readonly others: readonly string[];
}

/**
 * One entry for each cause, the worst first. A property joins another one with the same outcome that failed
 * in all of its jobs. A known defect is its own cause, and a new failure never joins an old one.
 */
export function causesOf(failures: readonly FailureGroup[]): readonly FailureCause[] {
  const keys = failures.map(({ verdict, property }) => keyOf(verdict, property));
  const properties = [...new Set(keys)].map((key) => {
    const groups = failures.filter((_, index) => keys[index] === key);
    const jobs = groups.flatMap((group) => group.jobs);
    const isNew = groups.some((group) => group.isNew);
    return { groups, jobs, isNew, where: placesOf(groups), others: [] as string[] };
  });
  const rank = ({ groups, isNew }: FailureCause): number =>
    2 * byWeight.indexOf(groups[0]!.verdict) + (isNew ? 0 : 1);
  const causes: typeof properties = [];
  for (const each of properties.toSorted((a, b) => rank(a) - rank(b) || b.jobs.length - a.jobs.length)) {
    const { verdict, property } = each.groups[0]!;
    const cause = causes.find(
      ({ groups, jobs }) =>
        groups[0]!.verdict === verdict && each.jobs.every(({ id }) => jobs.some((job) => job.id === id)),
    );
    if (cause === undefined || defects.some(({ id }) => id === property)) causes.push(each);
    else cause.others.push(property);
  }
  return causes;
}

/** Names each workload once if all of them failed on the same ensembles. */
function placesOf(groups: readonly FailureGroup[]): string {
  const names = [...new Set(groups.map(({ run }) => run?.workload))];
  const ensembles = [...new Set(groups.map(({ run }) => run?.ensemble))];
  const isProduct = !ensembles.includes(undefined) && names.length * ensembles.length === groups.length;
  return isProduct
    ? `${names.join(", ")} on ${ensembles.join(", ")}`
    : groups.map(({ where }) => where).join(", ");
}
