import { sumBy } from "../../../checkers/support/collections.ts";
import { redact } from "../../../model/secrets.ts";
import type { PlannedJob } from "../../../results/nightly/index.ts";
import { shellQuote } from "../../../model/command-words.ts";
import type { JobNeeds, RunKind } from "../../run/run-kind.ts";
import { runKindOf } from "../../run/kind-of-run.ts";

/** One run, exploration or reproduction of a plan. It is plain JSON, so that it can be stored and sent. */
export interface Job extends PlannedJob, JobNeeds {
  /** The arguments of `zabcheck`, without the option for the results. */
  readonly words: readonly string[];
  /** The job is ended if it takes longer than this. */
  readonly limitMs: number;
  readonly overrides?: RunOverrides;
  /** The id of the job that has left undecided what this one tries again. */
  readonly retryOf?: string;
  /** The id of the job whose symptom this one looks for. */
  readonly repeats?: string;
  /** Why the nightly run has added it. Absent for the jobs of the plan, and for their retries. */
  readonly purpose?: JobPurpose;
}

/**
 * - `reach`: it has run a changed method in an earlier nightly run.
 * - `observe build`, `observe baseline`: it records what the servers do, for the comparison of the two.
 * - `hold`: it holds a blocking call that only the build makes.
 * - `repeat`, `repeat on baseline`: it shows whether a symptom returns, and whether a stock release has it.
 */
export const jobPurposes = [
  "reach",
  "observe build",
  "observe baseline",
  "hold",
  "repeat",
  "repeat on baseline",
] as const;
export type JobPurpose = (typeof jobPurposes)[number];

/** The expected time of those of these jobs that the plan has asked for. */
export function plannedMsOf(jobs: readonly Job[]): number {
  return sumBy(jobs, ({ purpose, retryOf, expectedMs }) =>
    (purpose ?? retryOf) === undefined ? expectedMs : 0,
  );
}

/** What a later nightly run needs to find the same run in its own plan, on its own build. */
export interface JobRecipe {
  readonly workload: string;
  readonly faults: string;
  readonly dimensions: string;
  readonly schedule: string;
  readonly seed: number;
}

export function recipeOf(job: Job): JobRecipe {
  const { name: workload, faults, seed } = job.topic;
  const schedule = optionOfJob(job, "--schedule") ?? "";
  return { workload, faults, dimensions: dimensionsOfJob(job).join(","), schedule, seed: seed ?? 0 };
}

/** The options in which a job's run differs from its combination in the plan. */
export interface RunOverrides {
  readonly patches?: "none";
  readonly workload?: string;
  readonly faults?: string;
  readonly dimensions?: string;
}

/** The command that runs a job by itself. */
export function commandOfJob({ words }: Job): string {
  return ["zabcheck", ...words.map(redact)].map(shellQuote).join(" ");
}

/** The value of a flag in a job's command. */
export function optionOfJob({ words }: Job, flag: string): string | undefined {
  return words.find((_, at) => words[at - 1] === flag);
}

/** An exploration or a reproduction counts as a workload. */
export function kindOfJob(job: Job): RunKind {
  return runKindOf({ cluster: optionOfJob(job, "--cluster") });
}

/** The names of the dimensions that a job's run has. */
export function dimensionsOfJob(job: Job): readonly string[] {
  const list = optionOfJob(job, "--dimensions") ?? "none";
  return list === "none" ? [] : list.split(",");
}
