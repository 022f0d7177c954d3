import { omitUndefined } from "../../checkers/support/collections.ts";
import { describeStatus, isBrokenOff, isChecked } from "./summary-words.ts";
import type { PlannedJob } from "./journal.ts";
import type {
  FailureGroup,
  GoneFailure,
  JobFailure,
  JobResult,
  NightlyEnding,
  NightlySummary,
} from "./summary.ts";

/** One failure of one job. A job that did not finish has its status as the title. */
interface Occurrence {
  readonly failure: JobFailure;
  /** The number of failures that come before it in its job. */
  readonly position: number;
  readonly job: PlannedJob;
  readonly result: JobResult;
}

/**
 * The most urgent first. Differs from `byWeight` of checkers/verdicts/verdict.ts: a known defect comes last,
 * because by default it does not fail a nightly run.
 */
const verdictsByUrgency = ["violated", "unknown", "known-defect"] as const;

/**
 * The failures of a nightly run, one for each title. The worst come first, then new ones, and then those that
 * began first in their jobs. If a nightly run ended before its plan did, jobs that did not run or were ended
 * with it are not failures.
 */
export function failuresOf(
  jobs: readonly PlannedJob[],
  results: ReadonlyMap<string, JobResult>,
  startedAt: string,
  earlier: readonly NightlySummary[],
  ending: NightlyEnding,
): readonly FailureGroup[] {
  const occurrences = jobs
    .flatMap((job) => {
      const result = results.get(job.id);
      if (result === undefined) return [];
      return failuresOfJob(result, ending).map((failure, position) => ({ failure, position, job, result }));
    })
    .toSorted((a, b) => a.position - b.position);
  const urgency = ({ verdict }: FailureGroup): number => verdictsByUrgency.indexOf(verdict);
  // The sort is stable, so the groups otherwise keep the order of their first occurrences.
  return [...Map.groupBy(occurrences, (each) => `${each.failure.verdict} ${keyOf(each)}`).values()]
    .map((group) => groupOf(group, startedAt, earlier))
    .toSorted((a, b) => urgency(a) - urgency(b) || Number(b.isNew) - Number(a.isNew));
}

function failuresOfJob(result: JobResult, ending: NightlyEnding): readonly JobFailure[] {
  const { status, failed } = result;
  if (status === "done") return failed;
  // The summary reports the early end once, and not for each job. What a job has seen still counts.
  const endedWithNightlyRun = ending !== "finished" && (status === "not run" || status === "ended early");
  if (endedWithNightlyRun)
    return failed.filter(({ verdict, isSymptom }) => verdict !== "unknown" || isSymptom);
  return [...failed, { title: status, verdict: "unknown", summary: describeStatus(result) }];
}

/** One bug of the servers shows in many workloads. Two models share only names. */
function keyOf({ failure, job: { topic } }: Occurrence): string {
  // An incident that the user has accepted is neither gone nor another one.
  const title = failure.accepts ?? failure.title;
  return topic.kind === "run" ? title : `${title} | ${topic.name}`;
}

function groupOf(
  occurrences: readonly Occurrence[],
  startedAt: string,
  earlier: readonly NightlySummary[],
): FailureGroup {
  const first = occurrences[0]!;
  const key = keyOf(first);
  const topics = Map.groupBy(occurrences, ({ job: { topic } }) => `${topic.name} ${topic.where}`);
  const places = [...topics.values()].map(([each]) => ({
    name: each!.job.topic.name,
    where: each!.job.topic.where,
  }));
  const before = earlier
    .flatMap(({ failures }) => failures)
    .filter((group) => verdictBeforeTriage(group) === verdictBeforeTriage(first.failure))
    .filter((group) =>
      occurrences.some(({ failure, job }) => isSameFailure(group, { ...failure, key, places: [job.topic] })),
    );
  const knownServers = new Set(before.flatMap((group) => group.places).map(({ where }) => where));
  const isAlwaysLater = occurrences.every(({ failure }) => failure.mayFollow !== undefined);
  return omitUndefined({
    key,
    ...first.failure,
    mayFollow: isAlwaysLater ? first.failure.mayFollow : undefined,
    where: describePlaces(first.job, places),
    places,
    since: before[0]?.since ?? startedAt,
    isNew: places.some(({ where }) => !knownServers.has(where)),
    jobs: occurrences.map(({ job, result }) => ({
      id: job.id,
      faults: job.topic.faults,
      seed: job.topic.seed,
      directory: result.directory,
      command: result.command,
    })),
  });
}

function verdictBeforeTriage({ verdict, accepts }: JobFailure): JobFailure["verdict"] {
  return accepts === undefined ? verdict : "violated";
}

type KeyedFailure = JobFailure & Pick<FailureGroup, "key" | "places">;

/**
 * The key decides. But a failure that was not grouped into incidents also stands for each in the same place
 * that shares its title, a check or a kind of finding.
 */
function isSameFailure(earlier: KeyedFailure, later: KeyedFailure): boolean {
  if (earlier.key === later.key) return true;
  if (earlier.isUngrouped !== true && later.isUngrouped !== true) return false;
  const shares = (list: "checks" | "findings"): boolean =>
    earlier[list]?.some((name) => later[list]?.includes(name)) === true;
  const isInSamePlace = earlier.places.some((one) =>
    later.places.some(({ name, where }) => name === one.name && where === one.where),
  );
  return isInSamePlace && (earlier.title === later.title || shares("checks") || shares("findings"));
}

/** Without seeds and faults, because the same defect shows with several of them. */
function describePlaces({ topic }: PlannedJob, places: FailureGroup["places"]): string {
  if (topic.kind === "exploration") return `the model ${topic.name}`;
  if (topic.kind === "reproduction") return `reproducing ${topic.name}`;
  return [...Map.groupBy(places, ({ where }) => where)]
    .map(([where, here]) => `${here.map(({ name }) => name).join(", ")} on ${where}`)
    .join("; ");
}

/**
 * Failures of the previous nightly run that this nightly run looked for in all their places, with all planned
 * jobs, and did not find.
 */
export function goneSince(
  before: NightlySummary | undefined,
  failures: readonly FailureGroup[],
  jobs: readonly PlannedJob[],
  results: ReadonlyMap<string, JobResult>,
): readonly GoneFailure[] {
  const wasSearched = ({ name, where }: FailureGroup["places"][number]): boolean => {
    const here = jobs.filter(({ topic }) => topic.name === name && topic.where === where);
    // If one job of a place has not finished, the failure may only have been missed there.
    return here.length > 0 && here.every(({ id }) => results.has(id) && isChecked(results.get(id)!));
  };
  return (before?.failures ?? [])
    .filter((old) => old.places.every(wasSearched) && !failures.some((group) => isSameFailure(old, group)))
    .map(({ key, title, where, since }) => ({ key, title, where, since }));
}

/**
 * The nightly run to compare with, chosen from the earlier nightly runs, which are in order. An interrupted
 * nightly run has not looked for most failures, so it does not show which are gone.
 */
export function nightlyRunBefore(earlierSummaries: readonly NightlySummary[]): NightlySummary | undefined {
  return earlierSummaries.findLast(({ ending }) => !isBrokenOff(ending)) ?? earlierSummaries.at(-1);
}
