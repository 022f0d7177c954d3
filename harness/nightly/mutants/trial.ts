import { createHash, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { incidentsOf, subjectOf } from "../../../checkers/verdicts/incidents/index.ts";
import { type Verdict, outcomeOfSeverity } from "../../../checkers/verdicts/verdict.ts";
import { complaintAboutRules, filesBelow } from "../../../clusters/index.ts";
import { OperationError } from "../../../model/index.ts";
import { writeAtomically } from "../../../results/index.ts";
import type { JobFailure } from "../../../results/nightly/index.ts";
import { parseSchedule } from "../../schedules/schedule.ts";
import { type Job, kindOfJob } from "../plan/job.ts";
import { jobId } from "../plan/make-job.ts";
import { type JobEnvironment, doJob } from "../scheduler/do-job.ts";
import { mutantName } from "../../schedules/mutant-files.ts";
import { type KeptRun, newestRun } from "../scheduler/job-files.ts";
import { type NewIncident, type Observe, withControls } from "./control.ts";
import type { TryMutants } from "./score.ts";

/*
 * A mutant is a file of Byteman rules that seeds a bug into real servers. A trial runs an ordinary job with
 * one or several mutants, to see whether they take effect ("fire") and whether a check catches them.
 */

/** Runs jobs with mutants, and their controls. */
export function trialsIn(environment: JobEnvironment, stop: AbortSignal): TryMutants {
  return withControls(observerIn(environment, stop), stop);
}

function observerIn(environment: JobEnvironment, stop: AbortSignal): Observe {
  return async (ordinary, mutants, timeMs) => {
    const job = withMutants(ordinary, mutants, environment.directory);
    const earlierRun = newestRun(environment.directory, job);
    // As in a nightly run, a job ends when the time is up, and what it has done is checked.
    const deadline = new AbortController();
    const timer = timeMs === undefined ? undefined : setTimeout(() => deadline.abort(), timeMs);
    const end = AbortSignal.any([stop, deadline.signal]);
    const { kind, result } = await doJob(job, environment, end).finally(() => clearTimeout(timer));
    // A job that does not start leaves no run, and must not get that of an earlier attempt.
    const newest = newestRun(environment.directory, job);
    const run = newest?.directory === earlierRun?.directory ? undefined : newest;

    const isUnstarted = !end.aborted && (run === undefined || kind === "could not start");
    const verdicts = run?.manifest.verdicts ?? [];
    const compared = run?.manifest.kind === "run" ? kindOfJob(job).comparisonIn?.(run.manifest) : undefined;
    // A rule prints its marker once, perhaps in an episode that is not stored.
    const hasShownEffect = mutants.length === 1 && compared?.hasOwnFailure === true;
    return {
      startFailure: isUnstarted ? result.detail : undefined,
      isComplete: run !== undefined && result.status === "done",
      fired: run === undefined ? [] : hasShownEffect ? mutants : firedIn(run, mutants),
      threw: run === undefined ? [] : threwIn(run, mutants),
      hidesViolation: verdicts.some(({ verdict, isUnchecked }) => verdict === "violated" && isUnchecked),
      replay: run && replayOf(ordinary, run),
      incidents: run === undefined ? [] : newIncidents(result.failed, verdicts),
      knownDefects: verdicts.flatMap(({ issues = [] }) => issues.map(({ issue }) => issue)),
      titles: titlesIn(verdicts),
      ownControl: compared && { titles: compared.titles, isComplete: true, directory: result.directory },
      excusedBy: verdicts.flatMap(({ causedBy }) => causedBy ?? []),
      seconds: result.seconds,
      directory: run === undefined ? null : result.directory,
      imageIds: (run?.manifest.kind === "run" ? run.manifest.build?.imageIds : undefined) ?? [],
    };
  };
}

/** The job gets a folder of its own. Runs without rules may be parallel, so each of them gets a new one. */
function withMutants(job: Job, mutants: readonly string[], directory: string): Job {
  if (mutants.length === 0) return { ...job, id: jobId("control", randomBytes(4).toString("hex"), job.id) };
  const rules = mutants.length === 1 ? mutants[0]! : writeGroup(mutants, directory);
  return { ...job, id: jobId(mutantName(rules), job.id), words: [...job.words, "--mutant", rules] };
}

function newIncidents(failures: readonly JobFailure[], verdicts: readonly Verdict[]): readonly NewIncident[] {
  return failures
    .filter(({ verdict }) => verdict === "violated")
    .map(({ title, checks = [title], mayFollow }) => {
      const issues = verdicts
        .filter(({ name }) => checks.includes(name))
        .flatMap(({ issues = [] }) => issues);
      return { title, checks, mayFollow, blamedOn: issues.map(({ issue }) => issue) };
    });
}

/**
 * The titles of a run's incidents, and those that each of its violations could have in another run. A known
 * defect gives its own name to what it explains, and hides what comes after it. But the next run may lack the
 * evidence for that, or group its findings in another way.
 */
export function titlesIn(verdicts: readonly Verdict[]): readonly string[] {
  const subjects = verdicts.flatMap(({ name, findings = [] }) =>
    findings
      .filter(({ severity }) => outcomeOfSeverity[severity] === "violated")
      .map((finding) => subjectOf({ ...finding, causes: [] }, name).title),
  );
  return [...new Set([...incidentsOf(verdicts).map(({ title }) => title), ...subjects])];
}

/** The mutants that took effect in a run, according to what its servers printed. */
export function firedIn(run: KeptRun, mutants: readonly string[]): readonly string[] {
  const printed = new Set(logsOf(run).flatMap(markersIn));
  return mutants.filter((file) => markersIn(file).some((marker) => printed.has(marker)));
}

/**
 * The mutants with a rule that failed while it ran, for example by a division by zero. Byteman prints the
 * rule's name, and throws the exception into the server's code. A rule's own `throw` prints nothing.
 */
export function threwIn(run: Pick<KeptRun, "directory">, mutants: readonly string[]): readonly string[] {
  const failure = /^(.+?) : (?:\w+\.)+\w+(?:Exception|Error)\b/gm;
  const failed = new Set(logsOf(run).flatMap((path) => capturesIn(path, failure)));
  return mutants.filter((file, index) => {
    const prefix = mutants.length === 1 ? "" : `${index} `;
    return capturesIn(file, /^\s*RULE +(.*\S)/gm).some((name) => failed.has(prefix + name));
  });
}

/** A defect of recovery may take effect only where the snapshots are restored, so that output counts too. */
function logsOf({ directory }: Pick<KeptRun, "directory">): readonly string[] {
  return filesBelow(directory).filter((path) => path.endsWith(".log") || path.endsWith("output.txt"));
}

function capturesIn(path: string, pattern: RegExp): readonly string[] {
  return Array.from(readFileSync(path, "latin1").matchAll(pattern), (match) => match[1]!);
}

/** Byteman's complaint about a mutant's rules; undefined if they fit one of the images. */
export async function whyUnfit(mutant: string, imageIds: readonly string[]): Promise<string | undefined> {
  try {
    return await complaintAboutRules(readFileSync(mutant, "utf8"), imageIds);
  } catch (error) {
    // This only explains a score, so it must not cost one.
    if (!(error instanceof OperationError)) throw error;
    return undefined;
  }
}

/**
 * The job that repeats the injections of a run with failpoints. The same seed is not enough, because a new
 * search avoids the points that were tested before. A search with only delays needs no replay, because a new
 * one also injects a delay over a hundred times.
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
    .map((file, index) => readFileSync(file, "utf8").replaceAll(/^\s*RULE +/gm, `$&${index} `))
    .join("\n");
  const hash = createHash("sha256").update(text).digest("hex").slice(0, 8);
  const path = join(directory, `${mutants.length}-mutants-${hash}.btm`);
  writeAtomically(path, text);
  return path;
}

/** A mutant's rules print "MUTANT name fired" when they take effect, so rules and logs have the same text. */
function markersIn(path: string): readonly string[] {
  return capturesIn(path, /MUTANT (\S+) fired/g);
}
