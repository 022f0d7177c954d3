import { closeSync, existsSync, fstatSync, openSync, readdirSync, readSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { worst, type Outcome, type Verdict } from "../../../checkers/index.ts";
import { encodeHeader } from "../../../model/index.ts";
import { readManifest, runFiles, type Manifest } from "../../../results/index.ts";
import { nightlyFiles, type FailedProperty, type JobResult } from "../../../results/nightly/index.ts";
import { quoted } from "../../terminal/command-line.ts";
import { exitCodeOf, exitCodes } from "../../terminal/exit-codes.ts";
import { collapseKnownDefects, exitOutcome } from "../../terminal/known-defects.ts";
import { duration } from "../../terminal/progress.ts";
import { commandOfJob, type Job } from "../plan/job.ts";
import type { ChildEnd } from "./child.ts";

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
  const { status, detail } = classifyExit(job, end, run, lastLine(logOf(nightlyRun, job.id)));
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
  // It ended early, together with its supervisor. Only violations count.
  if (manifest.outcome !== "violated") return undefined;
  return buildResult(job, nightlyRun, run, { status: "ended early", detail: "its supervisor died", ms });
}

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

/** A run that a job has stored. */
export interface KeptRun {
  readonly directory: string;
  readonly manifest: Manifest;
}

type Ended = Pick<JobResult, "status" | "detail">;

/**
 * `ending` says why we ended the process, if we did. That comes first, because the exit code then only shows
 * our signal. An unexpected exit is a crash if the job had recorded something; otherwise it may be retried.
 */
function classifyExit(job: Job, end: ChildEnd, run: KeptRun | undefined, lastOutput: string): Ended {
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

/** True if anything was recorded. The manifest counts operations only after their end. */
function hasBegun({ directory, manifest }: KeptRun): boolean {
  const history = join(directory, runFiles.history);
  const isRecorded = existsSync(history) && statSync(history).size > encodeHeader().length;
  return isRecorded || manifest.outcome !== null;
}

function buildResult(
  job: Job,
  nightlyRun: string,
  run: KeptRun | undefined,
  { status, detail, ms }: Ended & { readonly ms: number },
): JobResult {
  const manifest = run?.manifest.kind === "run" ? run.manifest : undefined;
  const machineLimits = manifest?.machineLimits;
  const verdicts = interpretVerdicts(job, status, run?.manifest.verdicts ?? []);
  const holding = verdicts.filter(({ verdict }) => verdict === "holds");
  const isConsequence = ({ sameCauseAs }: Verdict): boolean =>
    verdicts.some(({ name, verdict }) => name === sameCauseAs && verdict === "violated");
  const outcomes: Outcome[] = verdicts.map(({ verdict }) => verdict);
  if (status !== "done" || verdicts.length === 0) outcomes.push("unknown");

  return {
    status,
    verdict: worst(outcomes),
    detail,
    directory: run === undefined ? null : relative(nightlyRun, run.directory),
    command: commandToRepeat(job, run),
    // One cause is one entry. The run's report has its consequences.
    failed: verdicts.filter((verdict) => !isConsequence(verdict)).flatMap(failedProperty),
    held: holding.filter(({ vacuous }) => vacuous !== true).map(({ name }) => name),
    vacuous: holding.filter(({ vacuous }) => vacuous === true).map(({ name }) => name),
    ...(machineLimits && { machineLimits }),
    operations: manifest?.operations ?? 0,
    seconds: Math.max(0, ms / 1000),
    evidence: manifest?.evidence ?? null,
  };
}

/** A command with a whole schedule in it is too long to read, so such a run offers to replay itself. */
function commandToRepeat(job: Job, run: KeptRun | undefined): string {
  if (run?.manifest.command?.startsWith("zabcheck replay") !== true) return commandOfJob(job);
  return `zabcheck replay ${quoted(run.directory)}`;
}

/** What the stored verdicts mean for a nightly run depends on the kind of job. */
function interpretVerdicts(
  job: Job,
  status: Ended["status"],
  stored: readonly Verdict[],
): readonly Verdict[] {
  if (job.topic.kind === "run") return collapseKnownDefects(stored);
  if (job.topic.kind === "reproduction") return stored.map(asKnownDefect);
  return withPassedWalks(job, status, stored);
}

/** A defect that a build shares with its release is not news. */
function asKnownDefect(verdict: Verdict): Verdict {
  const { causedBy, detail } = verdict;
  return causedBy === undefined ? verdict : { name: causedBy, verdict: "known-defect", detail };
}

/**
 * Random walks decide no property. But they are a test, like a run, and pass if they end without a violation.
 */
function withPassedWalks(
  { words }: Job,
  status: Ended["status"],
  found: readonly Verdict[],
): readonly Verdict[] {
  const hasPassed =
    words.includes("--simulate") && status === "done" && found.every(({ verdict }) => verdict !== "violated");
  return hasPassed ? [{ name: "random-walks", verdict: "holds", detail: "no walk broke a property" }] : found;
}

/** The length of a verdict's text in the summary. The run's report has all of it. */
const summaryCharactersMax = 400;

export function failedProperty({
  name,
  verdict,
  detail,
  violation,
  meaning,
}: Verdict): readonly FailedProperty[] {
  if (verdict === "holds") return [];
  const text = violation?.summary ?? detail;
  const summary = text.length <= summaryCharactersMax ? text : `${text.slice(0, summaryCharactersMax)}…`;
  return [
    { name, verdict, summary, ...(verdict === "violated" && meaning !== undefined ? { meaning } : {}) },
  ];
}

/** The newest run of a job. A job that could not start at first may have left several. */
export function newestRun(nightlyRun: string, { id, topic }: Job): KeptRun | undefined {
  const folder = join(nightlyRun, nightlyFiles.runs, id);
  if (!existsSync(folder)) return undefined;
  const found: KeptRun[] = [];
  for (const scenario of readdirSync(folder, { withFileTypes: true })) {
    // A reproduction's runs show what the servers did. Its record says what that means for the harness.
    const isWanted = topic.kind !== "reproduction" || scenario.name === "reproduce";
    if (!scenario.isDirectory() || !isWanted) continue;
    for (const entry of readdirSync(join(folder, scenario.name), { withFileTypes: true })) {
      const directory = join(folder, scenario.name, entry.name);
      if (!entry.isDirectory() || !existsSync(join(directory, runFiles.manifest))) continue;
      found.push({ directory, manifest: readManifest(directory) });
    }
  }
  return found.toSorted((a, b) => Date.parse(a.manifest.startedAt) - Date.parse(b.manifest.startedAt)).at(-1);
}

/** The file for a job's output. */
export function logOf(nightlyRun: string, job: string): string {
  return join(nightlyRun, nightlyFiles.logs, `${job}.log`);
}

const tailBytes = 4096;

/** The last line that a process wrote, without the program's name; "" if there is none. */
function lastLine(path: string): string {
  if (!existsSync(path)) return "";
  const descriptor = openSync(path, "r");
  try {
    const { size } = fstatSync(descriptor);
    const tail = Buffer.alloc(Math.min(tailBytes, size));
    readSync(descriptor, tail, 0, tail.length, size - tail.length);
    const line = tail.toString("utf8").trimEnd().split("\n").at(-1) ?? "";
    return line.replace(/^zabcheck: /, "").slice(0, summaryCharactersMax);
  } finally {
    closeSync(descriptor);
  }
}
