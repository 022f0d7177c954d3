import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { filesBelow } from "../../../clusters/index.ts";
import { OperationError } from "../../../model/index.ts";
import { writeAtomically } from "../../../results/index.ts";
import { parseSchedule } from "../../faults/schedule.ts";
import type { Job } from "../plan/job.ts";
import { jobId } from "../plan/make-job.ts";
import { type JobEnvironment, doJob } from "../scheduler/do-job.ts";
import { mutantName } from "../../faults/mutant-files.ts";
import { type KeptRun, newestRun } from "../scheduler/job-files.ts";
import type { TryMutants } from "./score.ts";

/*
 * A mutant is a file of Byteman rules that seeds a bug into real servers. A trial runs an ordinary job with
 * one or several mutants, to see whether they take effect ("fire") and whether a check catches them.
 */

/** Runs jobs with mutants. A trial throws OperationError if the servers do not start with a single mutant. */
export function trialsIn(environment: JobEnvironment, stop: AbortSignal): TryMutants {
  return async (ordinary, mutants, timeMs) => {
    const rules = mutants.length === 1 ? mutants[0]! : writeGroup(mutants, environment.directory);
    const name = mutantName(rules);
    const job = { ...ordinary, id: jobId(name, ordinary.id), words: [...ordinary.words, "--mutant", rules] };
    // As in a nightly run, a job ends when the time is up, and what it has done is checked.
    // `AbortSignal.timeout` would not do: Node 20 collects it if only `AbortSignal.any` refers to it.
    const deadline = new AbortController();
    const timer = setTimeout(() => deadline.abort(), timeMs);
    const end = AbortSignal.any([stop, deadline.signal]);
    const { kind, result } = await doJob(job, environment, end).finally(() => clearTimeout(timer));
    const run = newestRun(environment.directory, job);

    const isRefused = run === undefined && (kind === "could not start" || result.status === "refused");
    // In a group, we cannot tell which mutant keeps the servers from starting. The trial then only counts as
    // failed, and the group is split until one is left.
    const isMutantToBlame = mutants.length === 1 && !end.aborted;
    if (isRefused && isMutantToBlame)
      throw new OperationError(
        "server-died",
        `the servers did not start with ${name}: ${result.detail}`,
        "see docs/mutants.md",
      );

    const verdicts = run?.manifest.verdicts ?? [];
    const incidents = result.failed.filter(({ verdict }) => verdict === "violated");
    const caughtBy = [...new Set(incidents.flatMap(({ title, checks }) => checks ?? title))];
    const blamedIssues = verdicts
      .filter((verdict) => caughtBy.includes(verdict.name))
      .flatMap(({ issues = [] }) => issues);
    const fired = run === undefined ? [] : firedIn(run, mutants);
    // A violation without any fired mutant has another cause, so it is no reason to split the group.
    const isCaught = caughtBy.length > 0 && fired.length > 0;
    return {
      fired,
      hasFailed: isCaught || run === undefined,
      replay: run && replayOf(ordinary, run),
      caughtBy,
      blamedOn: [...new Set(blamedIssues.map(({ issue }) => issue))],
      excusedBy: verdicts.flatMap(({ causedBy }) => causedBy ?? []),
      seconds: result.seconds,
      directory: result.directory,
    };
  };
}

/** The mutants that took effect in a run, according to what its servers printed. */
function firedIn(run: KeptRun, mutants: readonly string[]): readonly string[] {
  // A defect of recovery may take effect only where the snapshots are restored.
  const logs = filesBelow(run.directory).filter(
    (path) => path.endsWith(".log") || path.endsWith("output.txt"),
  );
  const printed = new Set(logs.flatMap(markersIn));
  return mutants.filter((file) => markersIn(file).some((marker) => printed.has(marker)));
}

/**
 * The job that repeats the strikes of a run with failpoints. The same seed is not enough, because a new
 * search avoids the points that were struck before. A search with only delays needs no replay, because a new
 * one also strikes over a hundred times.
 */
function replayOf(job: Job, { manifest, directory }: KeptRun): Job | undefined {
  if (manifest.kind !== "run" || manifest.failpoints === undefined) return undefined;
  const { faults } = parseSchedule(manifest.schedule, directory);
  if (faults.every(({ plan }) => plan["action"] === "delay")) return undefined;
  return { ...job, words: [...job.words, "--schedule", directory] };
}

/**
 * Writes the rules of all mutants into one file, and returns its path. Byteman refuses two rules with the
 * same name, so each gets its mutant's position: "RULE skip" becomes "RULE 2 skip".
 */
function writeGroup(mutants: readonly string[], directory: string): string {
  const text = mutants
    .map((file, index) => readFileSync(file, "utf8").replaceAll(/^\s*RULE /gm, `$&${index} `))
    .join("\n");
  const hash = createHash("sha256").update(text).digest("hex").slice(0, 8);
  const path = join(directory, `${mutants.length}-mutants-${hash}.btm`);
  writeAtomically(path, text);
  return path;
}

/** A mutant's rules print "MUTANT name fired" when they take effect, so rules and logs have the same text. */
function markersIn(path: string): readonly string[] {
  return readFileSync(path, "latin1").match(/MUTANT \S+ fired/g) ?? [];
}
