import { relative } from "node:path";
import type { EpisodesRecord } from "../../../checkers/index.ts";
import {
  type Incident,
  describeSighting,
  incidentsOf,
  isBareVerdict,
  isSymptom,
  symptomsOf,
} from "../../../checkers/verdicts/incidents/index.ts";
import { worst, type Outcome, type Verdict } from "../../../checkers/verdicts/verdict.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import type { Manifest, RunManifest } from "../../../results/index.ts";
import type { JobFailure, JobResult } from "../../../results/nightly/index.ts";
import { exitCodeOf, exitCodes } from "../../io/terminal/exit-codes.ts";
import { collapseKnownDefects, exitOutcome } from "../../io/terminal/known-defects.ts";
import { duration } from "../../io/terminal/progress.ts";
import { releaseOfRun } from "../../run/experiment/index.ts";
import { scheduleOfRun } from "../../schedules/schedule.ts";
import { type Job, commandOfJob, kindOfJob } from "../plan/job.ts";
import type { ChildEnd } from "./child.ts";
import { faultsOfIncident } from "./incident-faults.ts";
import { type KeptRun, hasBegun, lastLine, logOf, newestRun, replayCommand } from "./job-files.ts";

/*
 * In a nightly run, a *supervisor* starts each *job* as a child process, and the job stores its own run with
 * a manifest. This file combines the process's exit and that manifest into a result with two parts: the
 * *status* says how the process ended, and the *verdict* what it found. Only a job that is "done" can hold.
 */

/** What to do with a job whose process has ended. */
export type JobOutcome =
  | { readonly kind: "ended"; readonly result: JobResult }
  /** It has done nothing yet and may be started again. */
  | { readonly kind: "could not start"; readonly result: JobResult };

/**
 * The outcome of a job whose process has ended, according to its files. `nightlyRun` is the nightly run's
 * directory.
 */
export function outcomeOfJob(job: Job, end: ChildEnd, nightlyRun: string): JobOutcome {
  const run = newestRun(nightlyRun, job);
  const lastOutput = lastLine(logOf(nightlyRun, job.id)).slice(0, summaryCharactersMax);
  const { status, detail } = classifyExit(job, end, run, lastOutput);
  const result = buildResult(job, nightlyRun, run, { status, detail, ms: end.ms });
  return { kind: status === "could not start" ? "could not start" : "ended", result };
}

/** The result of a job whose supervisor died; undefined if its run has no verdicts yet. */
export function resultOfOrphan(job: Job, nightlyRun: string): JobResult | undefined {
  const run = newestRun(nightlyRun, job);
  if (run === undefined) return undefined;
  const { manifest } = run;
  const ms = Date.parse(manifest.endedAt ?? manifest.startedAt) - Date.parse(manifest.startedAt);
  if (manifest.status === "complete")
    return buildResult(job, nightlyRun, run, { status: "done", detail: "", ms });
  // The job ended early, together with its supervisor. A violation still counts, but half a pass does not.
  if (manifest.outcome !== "violated") return undefined;
  return buildResult(job, nightlyRun, run, { status: "ended early", detail: "its supervisor died", ms });
}

/** The reason why a job did not start before the end of the plan's time. */
export const noTimeLeft = "there was no time left";

/** The result of a job that never started. */
export function notRun(job: Job, reason: string): JobResult {
  return {
    held: [],
    vacuous: [],
    operations: 0,
    evidence: null,
    status: "not run",
    verdict: "unknown",
    detail: reason,
    directory: null,
    command: commandOfJob(job),
    failed: [],
    seconds: 0,
  };
}

type JobEnding = Pick<JobResult, "status" | "detail">;

/**
 * `ending` says why we ended the process, if we did. That comes first, because the exit code then only shows
 * our signal. An unexpected exit is a crash if the job had recorded something; otherwise it may be retried.
 */
function classifyExit(job: Job, end: ChildEnd, run: KeptRun | undefined, lastOutput: string): JobEnding {
  const manifest = run?.manifest;
  const { code, signal, ending, killed } = end;
  if (ending === "its limit") {
    const how = killed ? " and had to be killed" : "";
    return { status: "hung", detail: `it did not end within ${duration(job.limitMs)}${how}` };
  }
  if (ending === "its memory")
    return {
      status: "out of memory",
      detail: `it used more than ${Math.round(job.processBytes / 2 ** 20)} MiB`,
    };
  if (ending === "the supervisor") return { status: "ended early", detail: "the plan was ended" };
  if (manifest?.status === "interrupted") return { status: "ended early", detail: "it was interrupted" };

  if (manifest !== undefined && hasEndedNormally(manifest, code)) return { status: "done", detail: "" };
  if (code === exitCodes.usage) return { status: "refused", detail: lastOutput };
  const how = signal === null ? `exit code ${code ?? "unknown"}` : `killed by ${signal}`;
  const detail = lastOutput === "" ? how : `${how}: ${lastOutput}`;
  return { status: run !== undefined && hasBegun(run) ? "crashed" : "could not start", detail };
}

/** True if the stored result is complete, and the exit code agrees with it. */
function hasEndedNormally(manifest: Manifest, code: number | null): boolean {
  if (manifest.status !== "complete" || manifest.outcome === null) return false;
  return code === exitCodeOf(manifest.kind === "run" ? exitOutcome(manifest) : manifest.outcome);
}

function buildResult(
  job: Job,
  nightlyRun: string,
  run: KeptRun | undefined,
  { status, detail, ms }: JobEnding & { readonly ms: number },
): JobResult {
  const manifest = run?.manifest.kind === "run" ? run.manifest : undefined;
  const dimensions = manifest?.spec["dimensions"];
  const verdicts = interpretVerdicts(job, status, run?.manifest.verdicts ?? []);
  const holding = verdicts.filter(({ verdict }) => verdict === "holds");
  const held = holding.filter(({ vacuous }) => vacuous !== true).map(({ name }) => name);
  const outcomes: Outcome[] = verdicts.map(({ verdict }) => verdict);
  // Only a job that is done, and has exercised a check, can hold. The extra `unknown` leaves a violation as it is.
  if (status !== "done" || held.length === 0 || manifest?.outcome === "unknown") outcomes.push("unknown");

  return omitUndefined({
    status,
    verdict: worst(outcomes),
    detail,
    directory: run === undefined ? null : relative(nightlyRun, run.directory),
    command: commandToRepeat(job, nightlyRun, run),
    failed: run === undefined ? [] : failuresIn(run, verdicts),
    held,
    vacuous: holding.filter(({ vacuous }) => vacuous === true).map(({ name }) => name),
    machineLimits: manifest?.machineLimits,
    notChecked: manifest?.notChecked,
    situations: manifest?.episodes && situationsOf(manifest.episodes),
    ...(manifest && buildOfRun(manifest)),
    dimensions:
      typeof dimensions === "string" ? dimensions.split(",").filter((name) => name !== "none") : undefined,
    operations: manifest?.operations ?? 0,
    seconds: Math.max(0, ms / 1000),
    evidence: manifest?.evidence ?? null,
  });
}

/** The version of a run's servers, if they are ZooKeeper's, and their patches. */
export function buildOfRun(manifest: RunManifest): Pick<JobResult, "release" | "patches"> {
  return omitUndefined({ release: releaseOfRun(manifest), patches: manifest.build?.patches });
}

function situationsOf({ situations, differences }: EpisodesRecord): JobResult["situations"] {
  return situations && { met: situations.met, of: situations.of, differences: differences.length };
}

/** The new incidents in their order, the symptoms, and then the known defects and the undecided properties. */
export function failuresIn(run: KeptRun, interpreted: readonly Verdict[]): readonly JobFailure[] {
  const violated = interpreted.filter(({ verdict }) => verdict === "violated").map(({ name }) => name);
  const incidents = incidentsOf(run.manifest.verdicts);
  const unexplained = incidents.filter(
    ({ verdict, checks }) => verdict === "violated" && checks.some((check) => violated.includes(check)),
  );
  // A check with a violation has only that to report: its other findings may be the consequences.
  const undecided = interpreted.filter(({ verdict }) => verdict === "unknown").map(({ name }) => name);
  const withSymptoms = run.manifest.verdicts.filter(
    ({ name, findings = [] }) => undecided.includes(name) && findings.some(isSymptom),
  );
  const symptoms = symptomsOf(withSymptoms).map((symptom): JobFailure => ({
    ...asFailure(symptom, run),
    verdict: "unknown",
    isSymptom: true,
  }));
  const others = interpreted.flatMap(({ name, verdict, detail }): readonly JobFailure[] => {
    if (verdict === "holds" || verdict === "violated") return [];
    if (withSymptoms.some((each) => each.name === name)) return [];
    const checks = incidents.find(({ title }) => title === name && verdict === "known-defect")?.checks;
    return [omitUndefined({ title: name, verdict, summary: shortened(detail), checks })];
  });
  return [...unexplained.map((incident) => asFailure(incident, run)), ...symptoms, ...others];
}

function asFailure(incident: Incident, { manifest, directory }: KeptRun): JobFailure {
  const { title, summary, meaning, checks, mayFollow } = incident;
  const kinds = new Set(incident.evidence.map(({ kind }) => kind).filter((kind) => kind !== "other"));
  const seen = isBareVerdict(incident) ? undefined : describeSighting(incident);
  return omitUndefined({
    title,
    verdict: "violated",
    summary: shortened(summary),
    meaning,
    seen,
    checks,
    findings: kinds.size === 0 ? undefined : [...kinds],
    faults:
      manifest.kind === "run" && manifest.evidence !== undefined
        ? faultsOfIncident(incident, manifest.evidence.faults, scheduleOfRun(manifest, directory))
        : undefined,
    mayFollow,
  });
}

/** A command with a whole schedule in it is too long to read, so such a run offers to replay itself. */
function commandToRepeat(job: Job, nightlyRun: string, run: KeptRun | undefined): string {
  const hasFailed =
    run?.manifest.verdicts.some(({ findings = [] }) =>
      findings.some(({ severity }) => severity !== "warning"),
    ) === true;
  if (hasFailed && !kindOfJob(job).repeatsBySeed) return replayCommand(nightlyRun, run);
  if (run?.manifest.command?.startsWith("zabcheck replay") !== true) return commandOfJob(job);
  const patches = run.manifest.kind === "run" ? run.manifest.spec["patches"] : undefined;
  return `${replayCommand(nightlyRun, run)}${typeof patches === "string" ? ` --patches ${patches}` : ""}`;
}

/** What the stored verdicts mean for a nightly run depends on the kind of job. */
function interpretVerdicts(
  job: Job,
  status: JobEnding["status"],
  storedVerdicts: readonly Verdict[],
): readonly Verdict[] {
  if (job.topic.kind === "run") return collapseKnownDefects(storedVerdicts);
  if (job.topic.kind === "reproduction") return storedVerdicts.map(asKnownDefect);
  return withPassedWalks(job, status, storedVerdicts);
}

/** If a reproduction blames a violation on a known defect, the summary lists it under that defect's name. */
function asKnownDefect(verdict: Verdict): Verdict {
  const { causedBy, detail } = verdict;
  return causedBy === undefined ? verdict : { name: causedBy, verdict: "known-defect", detail };
}

/**
 * Random walks decide no property. But they are a test, like a run, and pass if they end without a violation.
 */
function withPassedWalks(
  { words }: Job,
  status: JobEnding["status"],
  verdicts: readonly Verdict[],
): readonly Verdict[] {
  if (!words.includes("--simulate") || status !== "done") return verdicts;
  const violated = verdicts.filter(({ verdict }) => verdict === "violated");
  if (verdicts.length === 0 || (violated.length > 0 && !words.includes("--continue"))) return verdicts;
  return [...violated, { name: "random-walks", verdict: "holds", detail: "no walk broke another property" }];
}

/** The length of a verdict's text in the summary. The run's report has all of it. */
const summaryCharactersMax = 400;

function shortened(text: string): string {
  return text.length <= summaryCharactersMax ? text : `${text.slice(0, summaryCharactersMax)}…`;
}
