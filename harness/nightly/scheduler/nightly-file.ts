import { existsSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { formatVersions } from "../../../model/formats/index.ts";
import { InputError, redactData } from "../../../model/index.ts";
import { readStoredFile, writeAtomically } from "../../../results/index.ts";
import { nightlyFiles, topicSchema } from "../../../results/nightly/index.ts";
import { type Job, jobPurposes } from "../plan/job.ts";
import type { NightlyPlan, WrittenPlan } from "../plan/plan.ts";

export interface NamedImage {
  readonly name: string;
  readonly id: string;
}

/** A nightly run on disk: one execution of a plan. */
export interface NightlyRun {
  readonly directory: string;
  readonly name: string;
  readonly written: WrittenPlan;
  readonly plan: NightlyPlan;
  readonly seed: number;
  readonly startedAt: string;
  readonly jobs: readonly Job[];
  /** The images that the jobs name, as they were at the start. */
  readonly images?: readonly NamedImage[] | undefined;
  readonly zabcheck: string;
  /** The command that resumes it, for the page of one that was killed. */
  readonly resume?: string;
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
  overrides: z
    .object({
      patches: z.literal("none").exactOptional(),
      workload: z.string().exactOptional(),
      faults: z.string().exactOptional(),
      dimensions: z.string().exactOptional(),
    })
    .exactOptional(),
  retryOf: z.string().exactOptional(),
  repeats: z.string().exactOptional(),
  purpose: z.enum(jobPurposes).exactOptional(),
});

const nightlySchema = z.object({
  format: z.literal("zabcheck-nightly"),
  formatVersion: z.literal(formatVersions["nightly run"]),
  zabcheck: z.string(),
  name: z.string(),
  seed: z.int().nonnegative(),
  startedAt: z.iso.datetime(),
  plan: z.record(z.string(), z.json()),
  jobs: z.array(jobSchema),
  images: z.array(z.object({ name: z.string(), id: z.string() })).optional(),
});

/** Throws OperationError. */
export function writeNightlyRun({
  directory,
  zabcheck,
  name,
  seed,
  startedAt,
  written,
  jobs,
  images,
  resume,
}: NightlyRun): void {
  const content = {
    format: "zabcheck-nightly",
    formatVersion: formatVersions["nightly run"],
    zabcheck,
    name,
    seed,
    startedAt,
    plan: written,
    jobs,
    images,
    resume,
  };
  writeAtomically(
    join(directory, nightlyFiles.nightlyRun),
    `${JSON.stringify(redactData(content), null, 1)}\n`,
  );
}

/**
 * Reads a nightly run. Undefined if it was killed before it was stored, or cannot be read. Then a new one
 * begins, because an error here would stop every later night as well.
 */
export function readNightlyRun(
  directory: string,
  note?: (line: string) => void,
): Omit<NightlyRun, "plan"> | undefined {
  const path = join(directory, nightlyFiles.nightlyRun);
  if (!existsSync(path)) return undefined;
  try {
    const { name, seed, startedAt, jobs, images, zabcheck, plan } = readStoredFile(
      "nightly run",
      path,
      nightlySchema,
      "",
    );
    return { directory, name, written: plan as WrittenPlan, seed, startedAt, jobs, images, zabcheck };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    note?.(`the last nightly run is not resumed: ${error.message}`);
    return undefined;
  }
}
