import type { LoadedPatches } from "../../../model/index.ts";
import { readSchedule } from "../../run/option-files.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { type RunSpec, hasFailpoints } from "../../run/spec.ts";
import { onStockRelease } from "../../run/stock-control.ts";
import type { Job } from "../plan/job.ts";
import { specOfJob, unlessRefused } from "../plan/jobs-of-plan.ts";
import { runJob } from "../plan/make-job.ts";
import { newestRun } from "../scheduler/job-files.ts";
import type { NightlyRun } from "../scheduler/nightly-file.ts";
import type { Repetition } from "./symptoms.ts";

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

/** The same run on a stock release. That cannot be upgraded from itself, so it takes the release before. */
export function onBaseline(spec: RunSpec, release: string, ofBuild: LoadedPatches | undefined): RunSpec {
  return {
    ...onStockRelease(spec, release, ofBuild),
    upgradeFrom: undefined,
    fixed: undefined,
    mutant: undefined,
  };
}
