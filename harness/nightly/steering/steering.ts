import { type ProbedMethod, connectEngine, probesOfJars } from "../../../clusters/index.ts";
import { messageOf, plural } from "../../../model/index.ts";
import type { JobResult } from "../../../results/nightly/index.ts";
import { chooseBaseline, differencesFrom } from "../coverage/baseline.ts";
import { type JobCoverage, methodsToTest, readJobCoverage } from "../coverage/job-coverage.ts";
import { type MeasuredRun, jarsOf, measuredRunOf, methodsReachedBy } from "../coverage/measured-runs.ts";
import type { CodeOptions } from "../coverage/report-code.ts";
import { keyOf } from "../coverage/shares.ts";
import type { Job } from "../plan/job.ts";
import type { NightlyRun } from "../scheduler/nightly-file.ts";
import { nextReachingJob } from "./reaching-jobs.ts";

type SteeringOptions = Omit<CodeOptions, "sources">;

/**
 * Adds jobs to a nightly run while it runs, by what its build has changed. It keeps nothing that the stored runs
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
  #hasFailed = false;

  constructor(nightlyRun: NightlyRun, options: SteeringOptions) {
    this.#nightlyRun = nightlyRun;
    this.#options = options;
  }

  /** Never throws: after an error, the plan runs as it is. */
  async furtherJobs(jobs: readonly Job[], results: ReadonlyMap<string, JobResult>): Promise<readonly Job[]> {
    // Any other plan needs its time for its own jobs.
    if (this.#nightlyRun.plan.fillsTime !== true || this.#hasFailed) return [];
    try {
      return await this.#reachingJobs(jobs, new Set(results.keys()));
    } catch (error) {
      this.#hasFailed = true;
      this.#options.note(`no more jobs are chosen by the changes of the build: ${messageOf(error)}`);
      return [];
    }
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
    const differences = await differencesFrom(chooseBaseline(build, baseline, earlier), build, engine, note);
    const changed = differences.kind === "compared" ? differences.changed : [];
    if (changed.length + remembered.untested.size === 0) return [];
    return methodsToTest(await probesOfJars(engine, build.jars, note), changed, remembered);
  }
}
