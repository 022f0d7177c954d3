import { existsSync, readFileSync, readdirSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { packagePath } from "../../../clusters/index.ts";
import { InputError, OperationError } from "../../../model/index.ts";
import { runFiles } from "../../../results/index.ts";
import type { Job } from "../plan/job.ts";
import { jobId } from "../plan/jobs-of-plan.ts";
import { type JobEnvironment, doJob } from "../scheduler/do-job.ts";
import { newestRun } from "../scheduler/job-result.ts";

/** How the ordinary night fared against one mutant. */
export interface MutantScore {
  readonly mutant: string;
  /** True if a server printed that the seeded defect has changed what it does. */
  readonly tookEffect: boolean;
  /** The violated properties of the run that caught it; empty if none did. */
  readonly caughtBy: readonly string[];
  /** The known defects that these violations name. */
  readonly blamedOn: readonly string[];
  /** The known defects that excused other violations in runs in which it took effect. The mutant may be their real cause. */
  readonly excusedBy: readonly string[];
  readonly seconds: number;
  readonly runs: number;
  /** The run that caught it, relative to the night's directory. */
  readonly directory: string | null;
}

/** The files of rules that a list names: files, folders, or the beginnings of built-in names. Throws InputError. */
export function findMutants(list: string | undefined): readonly string[] {
  const rulesIn = (folder: string): readonly string[] =>
    readdirSync(folder)
      .filter((name) => name.endsWith(".btm"))
      .toSorted()
      .map((name) => resolve(folder, name));
  const builtIn = rulesIn(packagePath("harness/nights/mutants/rules"));
  const files = (list?.split(",") ?? [""]).flatMap((word) => {
    const given = statSync(word, { throwIfNoEntry: false });
    const found =
      given === undefined
        ? builtIn.filter((path) => basename(path).startsWith(word))
        : given.isDirectory()
          ? rulesIn(word)
          : [resolve(word)];
    if (found.length === 0)
      throw new InputError(
        `--mutants: '${word}' names no rules`,
        "expected a .btm file, a folder of them, or a built-in one such as m07",
      );
    return found;
  });
  const unique = [...new Set(files)];
  const twice = unique.map(mutantName).find((name, at, all) => all.indexOf(name) < at);
  if (twice !== undefined)
    throw new InputError(`--mutants: two files have the name '${twice}'`, "rename one of them");
  return unique;
}

/** A mutant is named after its file. */
export function mutantName(rules: string): string {
  return basename(rules, ".btm");
}

/** Runs a night's jobs against a mutant until one has a violation or the time is up. */
export async function scoreMutant(
  rules: string,
  jobs: readonly Job[],
  timeMs: number,
  place: JobEnvironment,
  stop: AbortSignal,
): Promise<MutantScore> {
  const mutant = mutantName(rules);
  let score: MutantScore = {
    mutant,
    tookEffect: false,
    caughtBy: [],
    blamedOn: [],
    excusedBy: [],
    seconds: 0,
    runs: 0,
    directory: null,
  };
  for (const ordinary of jobs) {
    if (stop.aborted || 1000 * score.seconds + ordinary.expectedMs > timeMs) break;
    const job = {
      ...ordinary,
      id: jobId(mutant, ordinary.id),
      words: [...ordinary.words, "--mutant", rules],
    };
    // As in a night, a job ends when the time is up, and what it has done is judged.
    const timeUp = AbortSignal.timeout(Math.ceil(timeMs - 1000 * score.seconds));
    const { kind, result } = await doJob(job, place, AbortSignal.any([stop, timeUp]));
    const run = newestRun(place.directory, job);
    if (
      run === undefined &&
      (kind === "could not start" || result.status === "refused") &&
      score.runs === 0 &&
      !stop.aborted &&
      !timeUp.aborted
    )
      throw new OperationError(
        "server-died",
        `the servers did not start with ${mutant}: ${result.detail}`,
        "see docs/mutants.md",
      );
    const tookEffect = run !== undefined && hasFired(run.directory);
    const excuses = tookEffect ? run.manifest.verdicts.flatMap(({ causedBy }) => causedBy ?? []) : [];
    score = {
      ...score,
      excusedBy: [...new Set([...score.excusedBy, ...excuses])],
      tookEffect: score.tookEffect || tookEffect,
      seconds: score.seconds + result.seconds,
      runs: score.runs + 1,
    };
    const caughtBy = result.failed.filter(({ verdict }) => verdict === "violated").map(({ name }) => name);
    // A violation in a run in which the mutant did nothing has another cause.
    if (!tookEffect || caughtBy.length === 0) continue;
    const named = run.manifest.verdicts.flatMap(({ name, issues = [] }) =>
      caughtBy.includes(name) ? issues : [],
    );
    return {
      ...score,
      caughtBy,
      blamedOn: [...new Set(named.map(({ issue }) => issue))],
      directory: result.directory,
    };
  }
  return score;
}

function hasFired(run: string): boolean {
  const servers = join(run, runFiles.servers);
  const logs = existsSync(servers)
    ? readdirSync(servers).map((server) => join(servers, server, "server.log"))
    : [];
  return logs.some((log) => existsSync(log) && /MUTANT \S+ fired/.test(readFileSync(log, "latin1")));
}
