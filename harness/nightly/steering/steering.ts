import { type ProbedMethod, connectEngine, probesOfJars } from "../../../clusters/index.ts";
import { messageOf, plural } from "../../../model/index.ts";
import type { BehaviourComparison, JobResult } from "../../../results/nightly/index.ts";
import { type Baseline, type Build, buildToCompare, differencesFrom } from "../coverage/baseline.ts";
import { type JobCoverage, methodsToTest, readJobCoverage } from "../coverage/job-coverage.ts";
import { type MeasuredRun, jarsOf, measuredRunOf, methodsReachedBy } from "../coverage/measured-runs.ts";
import type { CodeOptions } from "../coverage/report-code.ts";
import { keyOf } from "../coverage/shares.ts";
import { frameOf } from "../coverage/tested-changes.ts";
import { type Job, optionOfJob, plannedMsOf } from "../plan/job.ts";
import { plannedOptionsOf } from "../plan/jobs-of-plan.ts";
import type { NightlyRun } from "../scheduler/nightly-file.ts";
import { type ComparedBuilds, type ObservedRun, compareBuilds, readObservation } from "./comparison.ts";
import { nextReachingJob } from "./reaching-jobs.ts";
import { jobOfRepetition } from "./repetitions.ts";
import { judgeSymptoms } from "./symptoms.ts";

type SteeringOptions = Omit<CodeOptions, "sources">;

/**
 * Adds jobs to a nightly run while it runs, by its symptoms and by what its build has changed. It keeps nothing that the stored runs
 * do not show, so a resumed nightly run continues where it was.
 */
export class Steering {
  readonly #nightlyRun: NightlyRun;
  readonly #options: SteeringOptions;
  /** The ids of the jobs whose coverage has been read. */
  readonly #seen = new Set<string>();
  /** For each build, as `JobTopic.where` names it: its changed methods that have not run yet. */
  readonly #untested = new Map<string, readonly ProbedMethod[]>();
  #remembered: JobCoverage | undefined;
  /** The ids of the jobs that have named no build to compare. */
  readonly #ruledOut = new Set<string>();
  #builds: ComparedBuilds | undefined;
  readonly #observations = new Map<string, Promise<ObservedRun | undefined>>();
  #hasFailed = false;

  constructor(nightlyRun: NightlyRun, options: SteeringOptions) {
    this.#nightlyRun = nightlyRun;
    this.#options = options;
  }

  /** `results` are those after triage. */
  async furtherJobs(jobs: readonly Job[], results: ReadonlyMap<string, JobResult>): Promise<readonly Job[]> {
    return [...this.#repetitions(jobs, results), ...(await this.#jobsForChanges(jobs, results))];
  }

  #repetitions(jobs: readonly Job[], results: ReadonlyMap<string, JobResult>): readonly Job[] {
    const { baseline, note } = this.#options;
    const added: Job[] = [];
    for (const { title, needed } of judgeSymptoms(jobs, results, baseline)) {
      for (const repetition of needed.filter(({ id }) => ![...jobs, ...added].some((job) => job.id === id))) {
        const job = jobOfRepetition(this.#nightlyRun, repetition, results.get(repetition.of.id)?.patches);
        if (job === undefined) continue;
        note(`nothing explains ${title}: adding ${job.id}`);
        added.push(job);
      }
    }
    return added;
  }

  /** Never throws: after an error, the plan runs as it is. */
  async #jobsForChanges(
    jobs: readonly Job[],
    results: ReadonlyMap<string, JobResult>,
  ): Promise<readonly Job[]> {
    // Any other plan needs its time for its own jobs.
    if (this.#nightlyRun.plan.fillsTime !== true || this.#hasFailed) return [];
    try {
      const needed = await this.#compare(jobs, results);
      const comparing = needed.filter(({ id }) => !jobs.some((job) => job.id === id));
      return [...comparing, ...(await this.#reachingJobs(jobs, new Set(results.keys())))];
    } catch (error) {
      this.#hasFailed = true;
      this.#options.note(`no more jobs are chosen by the changes of the build: ${messageOf(error)}`);
      return [];
    }
  }

  /** What the build does differently from its baseline. Undefined if the two are not compared. Never throws. */
  async comparison(results: ReadonlyMap<string, JobResult>): Promise<BehaviourComparison | undefined> {
    if (this.#builds === undefined) return undefined;
    const { where, baseline } = this.#builds;
    try {
      return (await compareBuilds(this.#builds, results)).comparison;
    } catch (error) {
      const nothing = { jobs: [], seconds: 0, calls: [], exceptions: [] };
      return { where, with: `release ${baseline}`, problem: messageOf(error), ...nothing };
    }
  }

  async #compare(jobs: readonly Job[], results: ReadonlyMap<string, JobResult>): Promise<readonly Job[]> {
    this.#builds ??= await this.#buildsToCompare(
      jobs.filter(({ id }) => results.has(id) && !this.#ruledOut.has(id)),
      jobs,
    );
    return this.#builds === undefined ? [] : (await compareBuilds(this.#builds, results)).needed;
  }

  /**
   * The first of these jobs' builds that is the user's own, or has a given baseline. That is always a release,
   * because a nightly run keeps too few of a build's jars to run it again.
   */
  async #buildsToCompare(ended: readonly Job[], all: readonly Job[]): Promise<ComparedBuilds | undefined> {
    const { directory, plan } = this.#nightlyRun;
    const { baseline: given, note } = this.#options;
    for (const job of ended) {
      this.#ruledOut.add(job.id);
      const isOwn = ["--distribution", "--image"].some((flag) => optionOfJob(job, flag) !== undefined);
      const run = isOwn || given !== undefined ? measuredRunOf(directory, job) : undefined;
      const planned = run && plannedOptionsOf(plan, job);
      if (run === undefined || planned === undefined) continue;
      const build = { where: job.topic.where, jars: jarsOf(run) };
      const baseline = buildToCompare(build, given, []);
      if (baseline === undefined || !("release" in baseline)) continue;
      let changed: ReturnType<ComparedBuilds["changed"]> | undefined;
      return {
        where: build.where,
        planned,
        baseline: baseline.release,
        changed: () => (changed ??= changedMethods(baseline, build, note)),
        plannedMs: plannedMsOf(all),
        observe: (each) =>
          this.#observations.getOrInsertComputed(each.id, () => readObservation(directory, each)),
      };
    }
    return undefined;
  }

  async #reachingJobs(jobs: readonly Job[], ended: ReadonlySet<string>): Promise<readonly Job[]> {
    const { directory, plan } = this.#nightlyRun;
    const { earlier, note } = this.#options;
    const remembered = (this.#remembered ??= readJobCoverage(earlier, () => undefined));
    if (remembered.jobs.length === 0) return [];
    for (const job of jobs.filter(({ id }) => ended.has(id) && !this.#seen.has(id))) {
      this.#seen.add(job.id);
      const run = measuredRunOf(directory, job);
      if (run === undefined) continue;
      const before = this.#untested.get(job.topic.where) ?? (await this.#changesOf(run, remembered));
      const reached = new Set(methodsReachedBy(run, before));
      this.#untested.set(
        job.topic.where,
        before.filter((method) => !reached.has(keyOf(method))),
      );
    }
    const hasEnded = ({ id }: Job): boolean => ended.has(id);
    for (const [where, methods] of this.#untested) {
      const untested = methods.map(keyOf);
      const job = nextReachingJob({ plan, where, untested, known: remembered.jobs, jobs, hasEnded });
      if (job === undefined) continue;
      note(`${plural(untested.length, "changed method")} did not run yet: adding ${job.id}`);
      return [job];
    }
    return [];
  }

  async #changesOf(run: MeasuredRun, remembered: JobCoverage): Promise<readonly ProbedMethod[]> {
    const { baseline, earlier, note } = this.#options;
    const engine = await connectEngine();
    const build = { where: run.job.topic.where, jars: jarsOf(run) };
    const differences = await differencesFrom(buildToCompare(build, baseline, earlier), build, engine, note);
    const changed = differences.kind === "compared" ? differences.changed : [];
    if (changed.length + remembered.untested.size === 0) return [];
    return methodsToTest(await probesOfJars(engine, build.jars, note), changed, remembered);
  }
}

async function changedMethods(
  baseline: Baseline,
  build: Build,
  note: CodeOptions["note"],
): ReturnType<ComparedBuilds["changed"]> {
  const differences = await differencesFrom(baseline, build, await connectEngine(), note);
  return differences.kind === "compared"
    ? new Set([...differences.changed, ...differences.removed].map(frameOf))
    : undefined;
}
