import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { fieldsOf, redactData, redactionMark } from "../../../model/index.ts";
import { makeNightlyDirectory, nightlyFiles, nightlyRunsOfPlan } from "../../../results/nightly/index.ts";
import { wordsOfRun } from "../../run/spec-flags.ts";
import { version } from "../../io/terminal/version.ts";
import type { Job } from "../plan/job.ts";
import { jobsOf, specOfJob } from "../plan/jobs-of-plan.ts";
import { parsePlan } from "../plan/parse-plan.ts";
import type { NightlyPlan, WrittenPlan } from "../plan/plan.ts";
import { exercisedIn } from "../summary/coverage-gaps.ts";
import { earlierNightlyRuns } from "../summary/earlier-runs.ts";
import { changedInput, imagesOf } from "./changed-input.ts";
import { readJournal, type OwnedNightlyState } from "./journal.ts";
import { type NightlyRun, readNightlyRun, writeNightlyRun } from "./nightly-file.ts";
import { type Locked, lockDirectory, resumeLocked } from "./lock-directory.ts";

export interface NightlyRequest {
  readonly results: string;
  readonly name: string;
  readonly written: WrittenPlan;
  /** The nightly run's seed. By default a new one, or that of the nightly run that is resumed. */
  readonly seed: number | undefined;
  /** Start a new nightly run even if the last one was not finished. */
  readonly fresh: boolean;
  /** True if zabcheck has made the plan, from the options of the command. */
  readonly isBuiltIn?: boolean;
  /** Is told why an unfinished nightly run is not resumed. */
  readonly note?: (line: string) => void;
}

export interface OpenNightlyRun extends Locked {
  readonly nightlyRun: NightlyRun;
  /** Exists if an unfinished nightly run is resumed. */
  readonly state: OwnedNightlyState | undefined;
}

/**
 * Opens the nightly run to work on: the last one of this plan if it was not finished, otherwise a new one.
 * The jobs are stored before any of them runs, so that a later version of zabcheck continues with the same
 * ones. Throws OperationError if another process works on the nightly run.
 */
export async function openNightlyRun(request: NightlyRequest): Promise<OpenNightlyRun> {
  const { results, name, written, fresh } = request;
  const last = nightlyRunsOfPlan(results, name).at(-1);
  const plan = await parsePlan(written, "the plan");
  const begun = last === undefined || fresh ? undefined : readNightlyRun(last, request.note);
  const changed = begun && (await changedInput(begun));
  const resumable = (): Omit<OpenNightlyRun, "release"> | undefined => {
    if (begun === undefined || !isSamePlan(begun.written, request)) return undefined;
    const state = readJournal(join(begun.directory, nightlyFiles.journal));
    if (state.finished || (request.seed ?? begun.seed) !== begun.seed) return undefined;
    if (changed !== undefined) {
      request.note?.(`the last nightly run is not resumed: ${changed} has changed since it began`);
      return undefined;
    }
    return { nightlyRun: { ...begun, plan, jobs: begun.jobs.map((job) => withSecrets(job, plan)) }, state };
  };
  return (await resumeLocked(last, name, resumable)) ?? makeNightlyRun(request, plan);
}

function isSamePlan(stored: WrittenPlan, { written, isBuiltIn }: NightlyRequest): boolean {
  // The stored plan has no secrets.
  const wanted = redactData(written);
  if (isDeepStrictEqual(stored, wanted)) return true;
  // Another version of zabcheck may fill a built-in plan with other runs. The first has the user's options.
  const headOf = (plan: WrittenPlan): object => {
    const { baseline: _, ...first } = fieldsOf([plan["runs"]].flat()[0]);
    return { ...plan, runs: first };
  };
  return isBuiltIn === true && isDeepStrictEqual(headOf(stored), headOf(wanted));
}

/**
 * Puts the plan's secrets back into a stored job. If the plan no longer has them, the job stays redacted and
 * refuses to run.
 */
function withSecrets(job: Job, plan: NightlyPlan): Job {
  const spec = job.words.some((word) => word.includes(redactionMark)) ? specOfJob(plan, job) : undefined;
  return spec === undefined ? job : { ...job, words: wordsOfRun(spec) };
}

async function makeNightlyRun(
  { results, name, written, seed: given }: NightlyRequest,
  plan: NightlyPlan,
): Promise<OpenNightlyRun> {
  const seed = given ?? randomBytes(4).readUInt32BE();
  const startedAt = new Date().toISOString();
  const directory = makeNightlyDirectory(results, name, startedAt, seed);
  const { release } = await lockDirectory(directory, name);
  // Warnings about unreadable summaries are dropped here, because the summaries are read again later.
  const earlier = earlierNightlyRuns(results, { name, directory, startedAt }, () => undefined).map(
    ({ summary }) => summary,
  );
  // What earlier nightly runs have covered decides the order and choice of jobs. A repeated seed must give
  // the same jobs, so it sees only the summaries that existed when it was first used.
  const firstUse = earlier.findIndex((summary) => summary.seed === seed);
  const jobs = jobsOf(plan, seed, exercisedIn(firstUse === -1 ? earlier : earlier.slice(0, firstUse)));
  const images = (await imagesOf(jobs)).map((image) => ({ name: image.name, id: image.id }));
  const nightlyRun = { directory, name, written, plan, seed, startedAt, jobs, images, zabcheck: version() };
  writeNightlyRun(nightlyRun);
  return { nightlyRun, state: undefined, release };
}
