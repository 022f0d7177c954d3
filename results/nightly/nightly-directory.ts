import { existsSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { z } from "zod";
import { formatVersions } from "../../model/formats/index.ts";
import { makeNew, pointTo, readStoredFile, stampOf, unwritable } from "../store/index.ts";
import type { PlannedNightlyRun } from "./journal.ts";
import { nightlySummarySchema, topicSchema } from "./summary-schema.ts";
import type { NightlySummary } from "./summary.ts";

/** The files and folders in a nightly run's directory. */
export const nightlyFiles = {
  /** The plan, its jobs and the nightly run's seed. Written before anything else. */
  nightlyRun: "nightly.json",
  /** The journal: JSON lines. */
  journal: "journal.jsonl",
  /** The runs, in one folder for each job. */
  runs: "runs",
  /** The output of each job. */
  logs: "logs",
  /** What JaCoCo has measured, in one folder for each build. */
  coverage: "coverage",
  /** The methods that each job has executed. It outlives the runs, and that folder. */
  jobCoverage: "job-coverage.json.gz",
  summary: "summary.json",
  page: "summary.html",
  markdown: "summary.md",
  junit: "junit.xml",
} as const;

/** The folder of a plan's nightly runs, next to those of workloads and models. */
function nightlyFolder(root: string, plan: string): string {
  return join(resolve(root), `nightly-${plan}`);
}

/** Makes `<root>/nightly-<plan>/<time>-<seed>/`. Throws OperationError if the folder cannot be created. */
export function makeNightlyDirectory(root: string, plan: string, startedAt: string, seed: number): string {
  const folder = nightlyFolder(root, plan);
  try {
    mkdirSync(folder, { recursive: true });
    const path = makeNew(folder, `${stampOf(startedAt)}-${seed}`);
    for (const part of [nightlyFiles.runs, nightlyFiles.logs]) mkdirSync(join(path, part));
    pointTo(join(folder, "latest"), path.slice(folder.length + 1));
    return path;
  } catch (error) {
    throw unwritable(folder, error);
  }
}

/** The nightly runs of a plan, the oldest first. Their names begin with the time. */
export function nightlyRunsOfPlan(root: string, plan: string): readonly string[] {
  const folder = nightlyFolder(root, plan);
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => /^\d{8}T\d{6}Z-/.test(name) && statSync(join(folder, name)).isDirectory())
    .toSorted()
    .map((name) => join(folder, name));
}

/** What readers of results need from `nightly.json`. */
const plannedNightlySchema: z.ZodType<PlannedNightlyRun> = z.object({
  formatVersion: z.literal(formatVersions["nightly run"]),
  zabcheck: z.string(),
  name: z.string(),
  seed: z.int().nonnegative(),
  startedAt: z.iso.datetime(),
  jobs: z.array(z.object({ id: z.string(), topic: topicSchema, expectedMs: z.number() })),
  resume: z.string().optional(),
});

const hint = "delete it, or run the plan again";

/** Reads a nightly run's plan. Throws InputError if it is not valid. */
export function readPlannedNightlyRun(directory: string): PlannedNightlyRun {
  return readStoredFile("nightly run", join(directory, nightlyFiles.nightlyRun), plannedNightlySchema, hint);
}

/** A nightly run's summary; undefined if it has none yet. Throws InputError if it is not valid. */
export function readSummary(directory: string): NightlySummary | undefined {
  const path = join(directory, nightlyFiles.summary);
  if (!existsSync(path)) return undefined;
  return readStoredFile("nightly summary", path, nightlySummarySchema, hint);
}
