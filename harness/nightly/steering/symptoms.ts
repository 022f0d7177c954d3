import { omitUndefined } from "../../../checkers/support/collections.ts";
import { plural } from "../../../model/index.ts";
import type { JobFailure, JobResult } from "../../../results/nightly/index.ts";
import { type Try, blameOf, cleanRunsMin, presenceAfter } from "../../run/experiment/index.ts";
import { type Job, kindOfJob } from "../plan/job.ts";
import { type BaselineOfJob, type Repetition, baselineOfJob } from "./repetitions.ts";

/*
 * A *symptom* is something that a job has seen, and that nothing explains, such as a new exception. No other job
 * can stand in for it. So its job is repeated, on the build and on a stock release:
 *
 *     it returns on the build, and the release never shows it       a regression, which is an incident
 *     it is only a line in a log, and the release logs it too       harmless
 *     otherwise                                                     open, so the nightly run is unknown
 */

export interface SymptomOutcome {
  readonly title: string;
  /** The servers, as `JobTopic.where` names them. */
  readonly where: string;
  /** The ids of the jobs that have seen it. */
  readonly jobs: readonly string[];
  readonly conclusion: "regression" | "harmless" | "open";
  /** What the repetitions have shown. Absent if there is nothing to compare with. */
  readonly sentence?: string;
  /** The runs that it needs next. They may have begun already. */
  readonly needed: readonly Repetition[];
}

/** Only this many jobs are repeated, because each takes up to eight further runs. */
const repeatedJobsMax = 3;

/** What is known about each symptom. `baseline` is the release of `--baseline`. */
export function judgeSymptoms(
  jobs: readonly Job[],
  results: ReadonlyMap<string, JobResult>,
  baseline: string | undefined,
): readonly SymptomOutcome[] {
  // In the order in which the jobs ended, so that a later result does not change which job is repeated.
  const byId = new Map(jobs.map((job) => [job.id, job]));
  const sightings = [...results].flatMap(([id, result]): readonly Sighting[] => {
    const job = byId.get(id);
    if (job === undefined || isOnBaseline(job)) return [];
    return result.failed.filter(isOpenSymptom).map((failure) => ({ job, result, failure }));
  });
  const groups = Map.groupBy(sightings, ({ job, failure }) => `${failure.title} ${job.topic.where}`);
  const repeated = new Set<Job>();
  return [...groups.values()].map((group) => {
    const { job, result, failure } = group[0]!;
    const origin = byId.get(job.repeats ?? job.id) ?? job;
    const stock = kindOfJob(origin).repeatsBySeed ? baselineOfJob(origin, result, baseline) : undefined;
    const { needed, ...judged } = judge(group, origin, stock, results);
    if (repeated.size < repeatedJobsMax) repeated.add(origin);
    const ids = group.map((each) => each.job.id);
    const common = { title: failure.title, where: job.topic.where, jobs: ids };
    return { ...common, ...judged, needed: repeated.has(origin) ? needed : [] };
  });
}

/** Such a job says nothing about the build. */
export function isOnBaseline({ purpose }: Job): boolean {
  return purpose === "observe baseline" || purpose === "repeat on baseline";
}

interface Sighting {
  readonly job: Job;
  readonly result: JobResult;
  readonly failure: JobFailure;
}

/** One that the triage file accepts is not. */
function isOpenSymptom({ isSymptom, verdict }: JobFailure): boolean {
  return isSymptom === true && verdict === "unknown";
}

function judge(
  sightings: readonly Sighting[],
  origin: Job,
  baseline: BaselineOfJob | undefined,
  results: ReadonlyMap<string, JobResult>,
): Pick<SymptomOutcome, "conclusion" | "sentence" | "needed"> {
  if (baseline === undefined) return { conclusion: "open", needed: [] };
  const { release, isSame } = baseline;
  const { title, checks = [] } = sightings[0]!.failure;
  const tryOf = ({ failed, status, held }: JobResult): Try => {
    if (failed.some((each) => each.title === title)) return "present";
    // A run whose check did not hold for another reason may have hidden the symptom.
    return status === "done" && checks.every((check) => held.includes(check)) ? "clean" : "incomplete";
  };
  const [ofBuild, ofStock] = [runsOf(origin, undefined, results), runsOf(origin, release, results)];
  const [buildTries, stockTries] = [ofBuild.ended.map(tryOf), ofStock.ended.map(tryOf)];
  const onBaseline = isSame ? "present" : presenceAfter(stockTries, cleanRunsMin);
  // The repetition in which it was first seen does not count as its return.
  const repeats = buildTries.map((each) => (each === "present" && sightings.length > 1 ? each : "clean"));
  const onBuild = presenceAfter(repeats, onBaseline === "present" ? 1 : cleanRunsMin);
  const needed = [...(onBuild ? [] : [ofBuild.next]), ...(onBaseline ? [] : [ofStock.next])];

  if (onBaseline === "present") {
    const who = isSame ? `These servers are the stock release ${release}` : `Stock ${release} shows it too`;
    return sightings.every(isOnlyLogged)
      ? { conclusion: "harmless", sentence: `${who}, and no check has found harm in those jobs.`, needed }
      : { conclusion: "open", sentence: `${who}. Nothing shows that it is harmless.`, needed };
  }
  const count = (tries: readonly Try[], wanted: Try): number =>
    tries.filter((each) => each === wanted).length;
  const build = `${count(buildTries, "present")} of ${plural(buildTries.length, "repetition")}`;
  const counts = `It returned in ${build}, and was absent from ${plural(count(stockTries, "clean"), "run")} of stock ${release}.`;
  return blameOf({ onBaseline: onBaseline ?? "undecided", onBuild }) === "yours"
    ? { conclusion: "regression", sentence: `Only this build shows it. ${counts}`, needed }
    : { conclusion: "open", sentence: counts, needed };
}

/** These kinds do not suspect the data, and are not the user's own patterns. */
const plainErrors: ReadonlySet<string> = new Set(["unknown-error", "repeated-error"]);

function isOnlyLogged({ failure: { findings = [] }, result }: Sighting): boolean {
  return (
    result.verdict !== "violated" && findings.length > 0 && findings.every((kind) => plainErrors.has(kind))
  );
}

/** The results of a job's repetitions so far, and the next one. */
function runsOf(
  of: Job,
  release: string | undefined,
  results: ReadonlyMap<string, JobResult>,
): { readonly ended: readonly JobResult[]; readonly next: Repetition } {
  const ended: JobResult[] = [];
  for (;;) {
    const id = `${of.id}~${release === undefined ? "repeat" : "baseline"}-${ended.length + 1}`;
    const result = results.get(id);
    if (result === undefined || result.status === "not run")
      return { ended, next: omitUndefined({ id, of, release }) };
    ended.push(result);
  }
}
