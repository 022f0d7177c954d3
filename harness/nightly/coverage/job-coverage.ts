import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { z } from "zod";
import type { MethodId } from "../../../clusters/index.ts";
import { formatVersions, readStored } from "../../../model/formats/index.ts";
import { messageOf } from "../../../model/index.ts";
import { nightlyFiles } from "../../../results/nightly/index.ts";
import { writeAtomically } from "../../../results/store/index.ts";
import type { JobRecipe } from "../plan/job.ts";
import type { EarlierNightlyRun } from "../summary/earlier-runs.ts";
import { keyOf } from "./shares.ts";

/* Which job has run which method. Methods are named by `keyOf`, so this also fits later builds. */

/** A job of this nightly run. */
export interface ReachingJob {
  readonly recipe: JobRecipe;
  readonly holds: boolean;
  readonly reached: readonly string[];
}

/** A job of an earlier nightly run. */
export interface KnownJob extends Omit<ReachingJob, "reached"> {
  reaches(method: string): boolean;
}

/** What earlier nightly runs have left. */
export interface JobCoverage {
  /** Those of the latest nightly run first. */
  readonly jobs: readonly KnownJob[];
  /** The changed methods that had not run when the latest one ended. */
  readonly untested: ReadonlySet<string>;
}

const nightlyRunsMax = 30;
const fileBytesMax = 2 ** 28;

const fileSchema = z.object({
  format: z.literal("zabcheck-job-coverage"),
  formatVersion: z.literal(formatVersions["job coverage"]),
  methods: z.array(z.string()),
  untested: z.array(z.string()),
  jobs: z.array(
    z.object({
      recipe: z.object({
        workload: z.string(),
        faults: z.string(),
        dimensions: z.string(),
        schedule: z.string(),
        seed: z.int().nonnegative(),
      }),
      holds: z.boolean(),
      /** In Base64: one bit for each of `methods`, the lowest first. */
      reached: z.string(),
    }),
  ),
});

export function writeJobCoverage(
  directory: string,
  jobs: readonly ReachingJob[],
  untested: readonly string[],
): void {
  const positions = new Map<string, number>();
  for (const { reached } of jobs)
    for (const key of reached) positions.set(key, positions.get(key) ?? positions.size);
  const bitsOf = (reached: readonly string[]): string => {
    const bits = Buffer.alloc(Math.ceil(positions.size / 8));
    for (const at of reached.map((key) => positions.get(key)!)) bits[at >> 3]! |= 1 << (at % 8);
    return bits.toString("base64");
  };
  const content: z.infer<typeof fileSchema> = {
    format: "zabcheck-job-coverage",
    formatVersion: formatVersions["job coverage"],
    methods: [...positions.keys()],
    untested: [...new Set(untested)],
    jobs: jobs.map((job) => ({ ...job, reached: bitsOf(job.reached) })),
  };
  writeAtomically(join(directory, nightlyFiles.jobCoverage), gzipSync(JSON.stringify(content)));
}

/** Leaves out a file that cannot be read, and says so. */
export function readJobCoverage(
  earlier: readonly Pick<EarlierNightlyRun, "directory">[],
  note: (line: string) => void,
): JobCoverage {
  const paths = earlier.map(({ directory }) => join(directory, nightlyFiles.jobCoverage)).filter(existsSync);
  const files = paths
    .slice(-nightlyRunsMax)
    .toReversed()
    .flatMap((where) => {
      try {
        const content: unknown = JSON.parse(
          String(gunzipSync(readFileSync(where), { maxOutputLength: fileBytesMax })),
        );
        return readStored("job coverage", content, { where, schema: fileSchema });
      } catch (error) {
        note(`${where} is left out: ${messageOf(error)}`);
        return [];
      }
    });
  return { jobs: files.flatMap(knownJobsIn), untested: new Set(files[0]?.untested) };
}

function knownJobsIn({ methods, jobs }: z.infer<typeof fileSchema>): readonly KnownJob[] {
  const positions = new Map(methods.map((key, at) => [key, at]));
  return jobs.map(({ recipe, holds, reached }) => {
    const bits = Buffer.from(reached, "base64");
    const reaches = (method: string): boolean => {
      const at = positions.get(method);
      return at !== undefined && ((bits[at >> 3] ?? 0) & (1 << (at % 8))) !== 0;
    };
    return { recipe, holds, reaches };
  });
}

/**
 * Those of a build's methods that have changed since some job ran them. A green nightly run becomes the next
 * one's baseline, so what it has left untested would otherwise be forgotten.
 */
export function methodsToTest<Method extends MethodId>(
  methods: readonly Method[],
  changed: readonly MethodId[],
  { untested }: JobCoverage,
): readonly Method[] {
  const keys = new Set([...changed.map(keyOf), ...untested]);
  return methods.filter((method) => keys.has(keyOf(method)));
}
