import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { livenessOf } from "../../../clusters/index.ts";
import { OperationError, redactData, redactionMark } from "../../../model/index.ts";
import { writeAtomically } from "../../../results/index.ts";
import { makeNightDirectory, nightFiles, nightsOf, topicSchema } from "../../../results/nights/index.ts";
import { wordsOfRun } from "../../run/parse-spec.ts";
import { version } from "../../terminal/version.ts";
import type { Job } from "../plan/job.ts";
import { jobsOf, specOfJob } from "../plan/jobs-of-plan.ts";
import { parsePlan, type NightlyPlan, type WrittenPlan } from "../plan/plan.ts";
import { exercisedIn } from "../summary/coverage.ts";
import { earlierSummaries } from "../summary/earlier-nights.ts";
import { readJournal, type OwnedNightState } from "./journal.ts";

/** A night on disk: one execution of a plan. */
export interface Night {
  readonly directory: string;
  readonly name: string;
  readonly written: WrittenPlan;
  readonly plan: NightlyPlan;
  readonly seed: number;
  readonly startedAt: string;
  readonly jobs: readonly Job[];
  readonly zabcheck: string;
}

export const jobSchema: z.ZodType<Job> = z.object({
  id: z.string().regex(/^[\w.+~-]+$/),
  topic: topicSchema,
  words: z.array(z.string()),
  expectedMs: z.number(),
  limitMs: z.number(),
  graceMs: z.number(),
  memoryBytes: z.number(),
  processBytes: z.number(),
  processors: z.number(),
  usesDocker: z.boolean(),
});

const nightSchema = z.object({
  format: z.literal("zabcheck-night"),
  formatVersion: z.literal(2),
  zabcheck: z.string(),
  name: z.string(),
  seed: z.int().nonnegative(),
  startedAt: z.iso.datetime(),
  plan: z.record(z.string(), z.json()),
  jobs: z.array(jobSchema),
});

export interface NightRequest {
  readonly results: string;
  readonly name: string;
  readonly written: WrittenPlan;
  /** The night's seed. By default a new one, or that of the night that is resumed. */
  readonly seed: number | undefined;
  /** Start a new night even if the last one was not finished. */
  readonly fresh: boolean;
}

/**
 * Opens the night to work on: the last one of this plan if it was not finished, otherwise a new one. The jobs are
 * stored before any of them runs, so that a later version of zabcheck continues with the same ones. Throws
 * OperationError if another process works on the night.
 */
export async function openNight(
  request: NightRequest,
): Promise<{ readonly night: Night; readonly state: OwnedNightState | undefined }> {
  const { results, name, written, fresh } = request;
  const last = nightsOf(results, name).at(-1);
  const plan = await parsePlan(written, "the plan");
  const begun = last === undefined || fresh ? undefined : readNight(last);
  if (begun !== undefined && isDeepStrictEqual(begun.written, redactData(written))) {
    const night = { ...begun, plan, jobs: begun.jobs.map((job) => withSecrets(job, plan)) };
    const state = readJournal(join(night.directory, nightFiles.journal));
    const sameSeed = request.seed === undefined || request.seed === night.seed;
    if (!state.finished && sameSeed) {
      refuseIfAlive(night, state);
      return { night, state };
    }
  }
  return { night: makeNight(request, plan), state: undefined };
}

/** A job whose secrets the plan does not have any more keeps its marks, and refuses to run. */
function withSecrets(job: Job, plan: NightlyPlan): Job {
  const spec = job.words.some((word) => word.includes(redactionMark)) ? specOfJob(plan, job) : undefined;
  return spec === undefined ? job : { ...job, words: wordsOfRun(spec) };
}

function makeNight({ results, name, written, seed: given }: NightRequest, plan: NightlyPlan): Night {
  const seed = given ?? randomBytes(4).readUInt32BE();
  const startedAt = new Date().toISOString();
  const directory = makeNightDirectory(results, name, startedAt, seed);
  // A summary that cannot be read is mentioned when the nights are compared.
  const earlier = earlierSummaries(results, { name, directory, startedAt }, () => undefined);
  const jobs = jobsOf(plan, seed, exercisedIn(earlier));
  const night = { directory, name, written, plan, seed, startedAt, jobs, zabcheck: version() };
  writeNight(night);
  return night;
}

/** Throws OperationError. */
function writeNight({ directory, zabcheck, name, seed, startedAt, written, jobs }: Night): void {
  const content = {
    format: "zabcheck-night",
    formatVersion: 2,
    zabcheck,
    name,
    seed,
    startedAt,
    plan: written,
    jobs,
  };
  writeAtomically(join(directory, nightFiles.night), `${JSON.stringify(redactData(content), null, 1)}\n`);
}

/** Reads a night; undefined if it was killed before it was stored. */
function readNight(directory: string): Omit<Night, "plan"> | undefined {
  const path = join(directory, nightFiles.night);
  if (!existsSync(path)) return undefined;
  let data: unknown;
  try {
    data = JSON.parse(readFileSync(path, "utf8"));
  } catch {
    return undefined;
  }
  const parsed = nightSchema.safeParse(data);
  if (!parsed.success) return undefined;
  const { name, seed, startedAt, jobs, zabcheck, plan } = parsed.data;
  return { directory, name, written: plan as WrittenPlan, seed, startedAt, jobs, zabcheck };
}

/** Throws OperationError if another process still works on the night. */
export function refuseIfAlive(
  { directory, name }: Pick<Night, "directory" | "name">,
  { owner }: Pick<OwnedNightState, "owner">,
): void {
  if (owner === undefined || owner.pid === process.pid || livenessOf(owner) !== "alive") return;
  throw new OperationError(
    "night-in-use",
    `process ${owner.pid} is running the plan '${name}' (${directory})`,
    "wait for it, end it, or start another night with --fresh",
  );
}
