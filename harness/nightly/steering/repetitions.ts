import type { LoadedPatches } from "../../../model/index.ts";
import type { JobResult } from "../../../results/nightly/index.ts";
import { chooseBaseline, onBaseline } from "../../run/experiment/index.ts";
import { readSchedule } from "../../run/option-files.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { type RunSpec, hasFailpoints } from "../../run/spec.ts";
import { type Job, optionOfJob } from "../plan/job.ts";
import { specOfJob, unlessRefused } from "../plan/jobs-of-plan.ts";
import { runJob } from "../plan/make-job.ts";
import { newestRun } from "../scheduler/job-files.ts";
import type { NightlyRun } from "../scheduler/nightly-file.ts";

/** A further run of a job. */
export interface Repetition {
  readonly id: string;
  readonly of: Job;
  /** The stock release to run it on. Absent for its own build. */
  readonly release?: string;
}

export interface BaselineOfJob {
  readonly release: string;
  /** True if the job has run on that very release. */
  readonly isSame: boolean;
}

/** These make a job's servers differ from a stock release. */
const ownCodeFlags = ["--distribution", "--image", "--mutant", "--own-patch"];

/** Undefined unless the job has started real servers of ZooKeeper. `given` is the release of `--baseline`. */
export function baselineOfJob(
  job: Job,
  { release: version }: Pick<JobResult, "release">,
  given: string | undefined,
): BaselineOfJob | undefined {
  const release = chooseBaseline(optionOfJob(job, "--baseline") ?? given, version);
  if (version === undefined || release === undefined || optionOfJob(job, "--connect") !== undefined)
    return undefined;
  const isOwn = ownCodeFlags.some((flag) => job.words.includes(flag));
  return { release, isSame: !isOwn && release === chooseBaseline(undefined, version) };
}

/** The job that runs another one again. Undefined if the options of that one are not known. */
export function jobOfRepetition(
  nightlyRun: NightlyRun,
  { id, of, release }: Repetition,
  patches: LoadedPatches | undefined,
): Job | undefined {
  const spec = specToRepeat(nightlyRun, of);
  if (spec === undefined) return undefined;
  if (release === undefined) {
    const { overrides } = of;
    return {
      ...runJob(of.topic.name, spec),
      ...(overrides && { overrides }),
      id,
      purpose: "repeat",
      repeats: of.id,
    };
  }
  // A patch of the user's may be the cause. And the summary would report the coverage of a second build.
  const stock = { ...onBaseline(spec, release, patches), ownPatch: undefined, coverage: false };
  return { ...runJob(of.topic.name, stock), id, purpose: "repeat on baseline", repeats: of.id };
}

/** The options that repeat a job. A seed does not repeat what a search for failpoints has injected. */
export function specToRepeat({ directory, plan }: NightlyRun, job: Job): RunSpec | undefined {
  const run = newestRun(directory, job);
  const stored = run?.manifest.kind === "run" ? run.manifest.spec : undefined;
  // A job that the nightly run has added is not in the plan.
  const fromManifest = (): RunSpec | undefined => {
    const { workload, ...options } = stored!;
    return parseRunSpec(workload, options);
  };
  const spec = specOfJob(plan, job) ?? (stored && unlessRefused(fromManifest));
  if (spec === undefined || run === undefined || !hasFailpoints(spec)) return spec;
  return { ...spec, schedule: readSchedule(run.directory) };
}
