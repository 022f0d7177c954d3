import { describeGuess } from "../../checkers/verdicts/incidents/index.ts";
import { describeRecoveries } from "../../checkers/verdicts/recoveries.ts";
import { seconds } from "../../checkers/verdicts/sentences/index.ts";
import type { Outcome } from "../../checkers/verdicts/verdict.ts";
import { formatCount, inWords, plural } from "../../model/plural.ts";
import { describeSubstitution } from "../../model/releases.ts";
import { describeMachineLimits } from "../text/machine-limits.ts";
import type { NightlyState } from "./journal.ts";
import type {
  AcceptedFailure,
  FailureGroup,
  JobFailure,
  JobResult,
  JobStatus,
  JobSummary,
  NightlyCoverage,
  NightlyEnding,
  NightlySummary,
} from "./summary.ts";

/** Sentences that all forms of a summary share. */

/** "16 of 20 jobs hold, 1 violated, 1 hit a known defect, 2 unknown". */
export function countsOf({ jobs }: Pick<NightlySummary, "jobs">): string {
  const holding = jobs.filter(({ verdict }) => verdict === "holds").length;
  return [
    `${holding} of ${jobs.length} ${jobs.length === 1 ? "job holds" : "jobs hold"}`,
    ...failedCounts(jobs),
  ].join(", ");
}

/** "2 violated", "1 hit a known defect", "3 unknown": only those that occur. */
function failedCounts(jobs: readonly Pick<JobResult, "verdict" | "failed">[]): readonly string[] {
  // A known defect outranks `unknown` in a job's verdict.
  const inconclusive = jobs.filter(
    ({ verdict, failed }) => verdict === "known-defect" && failed.some((each) => each.verdict === "unknown"),
  );
  const caveat = inconclusive.length === 0 ? "" : ` (${inconclusive.length} of them not checked to the end)`;
  const words = { violated: "violated", "known-defect": `hit a known defect${caveat}`, unknown: "unknown" };
  return Object.entries(words).flatMap(([verdict, word]) => {
    const count = jobs.filter((job) => job.verdict === verdict).length;
    return count === 0 ? [] : [`${count} ${word}`];
  });
}

/** "12 of 20 jobs are done, 1 violated; 2 are running." for a nightly run without a summary. */
export function headlineSoFar(total: number, { results, underWay }: NightlyState, isAlive: boolean): string {
  const done = `${results.size} of ${total} ${total === 1 ? "job is" : "jobs are"} done`;
  const counts = [done, ...failedCounts([...results.values()])].join(", ");
  if (isAlive) return `${counts}; ${underWay.size} ${underWay.size === 1 ? "is" : "are"} running.`;
  return `The nightly run was killed: ${counts}. It can be resumed.`;
}

/** True if a job has ended, and each of its checks has decided. */
export function isChecked({
  status,
  verdict,
  failed,
}: Pick<JobResult, "status" | "verdict" | "failed">): boolean {
  return status === "done" && [{ verdict }, ...failed].every((each) => each.verdict !== "unknown");
}

/** True if a nightly run has not decided all that it planned. */
export function isInconclusive(
  summary: Pick<NightlySummary, "jobs" | "ending" | "undecided"> & { readonly verdict?: Outcome },
): boolean {
  const { jobs, ending, undecided = [], verdict } = summary;
  return verdict === "unknown" || ending === "ended early" || undecided.length > 0 || !jobs.some(isChecked);
}

/** True for a job or a failure that by itself changes the exit code. Others can stand in for an undecided one. */
export function failsNightlyRun(
  { verdict, isExpected }: Pick<JobSummary, "verdict" | "isExpected">,
  { knownDefects }: Pick<NightlySummary, "knownDefects">,
): boolean {
  return verdict === "known-defect"
    ? knownDefects !== "report" && isExpected !== true
    : verdict === "violated";
}

/** True if a nightly run has passed. */
export function isGreen(summary: NightlySummary): boolean {
  const hasFailed = summary.jobs.some((job) => failsNightlyRun(job, summary));
  return !hasFailed && !isInconclusive(summary) && summary.ending !== "the disk is full";
}

/** How the servers differed from stock. Undefined if they had no patches. */
export function describePatches({
  jobs,
}: Pick<NightlySummary, "jobs">): { sentence: string; names: string } | undefined {
  const loaded = new Set(jobs.flatMap(({ patches }) => patches?.loaded ?? []));
  if (loaded.size === 0) return undefined;
  return {
    sentence: `The servers had ${plural(loaded.size, "patch", "patches")} of known defects (--no-patches turns them off)`,
    names: [...loaded].join(", "),
  };
}

/** At most one note. */
function describePreventedChecks(jobs: readonly JobSummary[]): readonly string[] {
  const clauses = jobs
    .flatMap(({ notChecked = [] }) => notChecked)
    .map(({ name, reason }) => `${name}, because ${reason}`);
  const parts = [...Map.groupBy(clauses, String)].map(([clause, { length }], at) =>
    at === 0 ? `${length} of ${plural(jobs.length, "job")}: ${clause}` : `${length}: ${clause}`,
  );
  return parts.length === 0 ? [] : [`Not checked in ${parts.join("; in ")}.`];
}

function describeDifferences({ id, situations }: JobSummary): readonly string[] {
  const count = situations?.differences ?? 0;
  if (count === 0) return [];
  return [
    `The report of ${id} lists ${plural(count, "difference")} from the baseline, which the model allows.`,
  ];
}

/** At most one note. It gives each reason once for each build. */
function describeUnfitPatches(jobs: NightlySummary["jobs"]): readonly string[] {
  const all = jobs.flatMap(({ patches, topic: { where } }) =>
    (patches?.unfit ?? []).map((patch) => ({ ...patch, where })),
  );
  const namesOf = (patches: typeof all): readonly string[] => [...new Set(patches.map(({ name }) => name))];
  const sentences = [...Map.groupBy(all, ({ where }) => where)].map(([where, unfit]) => {
    const clauses = [...Map.groupBy(unfit, ({ reason }) => reason)].map(
      ([reason, patches]) => `${namesOf(patches).join(", ")} (${reason})`,
    );
    const count = namesOf(unfit).length;
    return `${count === 1 ? "1 patch does" : `${count} patches do`} not fit ${where}: ${clauses.join("; ")}.`;
  });
  return sentences.length === 0 ? [] : [sentences.join(" ")];
}

/** What a reader must know besides the failures: what did not fit these servers, and stale triage. */
export function remarksOn({
  jobs,
  triage,
  codeError,
  undecided = [],
}: Pick<NightlySummary, "jobs" | "triage" | "codeError" | "undecided">): readonly string[] {
  const remarks = [
    // The headline has room for only a few.
    ...(undecided.length > undecidedShownMax
      ? [`Undecided: ${undecided.map(({ name }) => name).join("; ")}.`]
      : []),
    ...(codeError === undefined ? [] : [`The code coverage cannot be reported: ${codeError}`]),
    ...describeUnfitPatches(jobs),
    ...jobs.flatMap(describeDifferences),
    ...jobs.flatMap(({ release = "" }) => describeSubstitution(release) ?? []),
    ...describeMachineLimits(jobs),
    ...describePreventedChecks(jobs),
    ...(triage?.notes ?? []),
    ...(triage?.expired.map(
      ({ issue, until }) => `${triage.file}: the entry for ${issue} expired after ${until}.`,
    ) ?? []),
    ...(triage?.unmatched.map(
      ({ issue }) => `${triage.file}: the entry for ${issue} matched no failure of this nightly run.`,
    ) ?? []),
  ];
  return [...new Set(remarks)];
}

/** The recovery times of this nightly run, and of earlier ones, as a table. Undefined if it has none. */
export function recoveryTable({ recoveries }: NightlySummary): readonly (readonly string[])[] | undefined {
  if (recoveries === undefined) return undefined;
  const rows = recoveries.map(({ startedAt, count, medianMs, longestMs, boundMs }, at) => [
    at === 0 ? "this one" : startedAt.slice(0, "YYYY-MM-DDThh:mm".length).replace("T", " "),
    formatCount(count),
    ...[medianMs, longestMs, boundMs].map(seconds),
  ]);
  return [["nightly run", "recoveries", "median", "longest", "its bound"], ...rows];
}

/** The same in one or two sentences. */
export function recoverySentences({ recoveries = [] }: NightlySummary): readonly string[] {
  const [own, ...earlier] = recoveries;
  if (own === undefined) return [];
  const list = (time: "medianMs" | "longestMs"): string =>
    earlier.map((each) => seconds(each[time])).join(", ");
  const now = `The servers made ${describeRecoveries(own)}.`;
  if (earlier.length === 0) return [now];
  return [now, `Before, the latest first: median ${list("medianMs")}; longest ${list("longestMs")}.`];
}

/** When and where an incident began, and what it may follow from. Undefined for any other failure. */
export function describeFailure(failure: JobFailure): string | undefined {
  const clauses = [failure.seen, describeGuess(failure)].filter((clause) => clause !== undefined);
  return clauses.length === 0 ? undefined : clauses.join("; ");
}

/** How to accept these failures: a sentence, and their entries as JSON. Undefined if none can be accepted. */
export function triageAdvice(
  { triage }: NightlySummary,
  ...failures: readonly FailureGroup[]
): { sentence: string; entries: string } | undefined {
  const offered = failures.filter(({ verdict }) => verdict !== "known-defect");
  const isFor = (entry: AcceptedFailure, { title, places }: FailureGroup): boolean =>
    entry.incident === title &&
    places.some(({ name, where }) => entry.on === where && isSameName(entry.in ?? name, name));
  const entries = (triage?.suggested ?? []).filter((entry) => offered.some((each) => isFor(entry, each)));
  if (triage === undefined || entries.length === 0) return undefined;
  const lines = entries.map((entry) => JSON.stringify(entry)).join(",\n");
  const what = new Set(entries.map(({ incident }) => incident)).size === 1 ? "only this" : "these";
  return {
    sentence: `To accept ${what} for a while, name your issue, and add to ${triage.file}:`,
    entries: entries.length === 1 ? lines : `[${lines}]`,
  };
}

/** An entry names a user's files relative to the triage file, and a job by their absolute paths. */
function isSameName(inEntry: string, ofJob: string): boolean {
  return (
    inEntry.split("./").every((part) => ofJob.includes(part)) && (inEntry.includes("./") || inEntry === ofJob)
  );
}

/**
 * The counts of the jobs, the first incident, what has changed since the previous nightly run, and which jobs
 * did not run.
 */
export function headline(summary: NightlySummary): string {
  const { failures, comparedWith, gone } = summary;
  // A failure that leaves the exit code at 0 does not count as a new one.
  const counts = (failure: FailureGroup): boolean =>
    failure.verdict === "unknown"
      ? isInconclusive(summary)
      : failsNightlyRun(failure, summary) && !isGreen(summary);
  const fresh = failures.filter((failure) => failure.isNew && counts(failure)).length;
  const news =
    comparedWith === null || fresh + gone.length === 0
      ? ""
      : `; ${fresh} ${fresh === 1 ? "failure is" : "failures are"} new, ${gone.length} gone since the previous nightly run`;
  return `${countsOf(summary)}${news}.${patchedSentence(summary)}${situationsSentence(summary)}${firstIncident(failures)}${undecidedSentence(summary)}${endingSentence(summary)}`;
}

/** True if a nightly run can be resumed. It has not looked for most failures. */
export function isBrokenOff(ending: NightlyEnding): boolean {
  return ending === "ended early" || ending === "the disk is full";
}

const undecidedShownMax = 3;

/** " No job decided the fault kill on embedded."; "" unless that is why the nightly run is `unknown`. */
function undecidedSentence({ verdict, ending, undecided = [] }: NightlySummary): string {
  if (verdict !== "unknown" || isBrokenOff(ending) || undecided.length === 0) return "";
  const names = undecided.slice(0, undecidedShownMax).map(({ name }) => name);
  const more = undecided.length - names.length;
  return ` No job decided ${inWords(more === 0 ? names : [...names, `${more} more`])}.`;
}

/** " 9 jobs had patches."; "" if none had. */
function patchedSentence({ jobs }: NightlySummary): string {
  const count = jobs.filter(({ patches }) => (patches?.loaded.length ?? 0) > 0).length;
  return count === 0 ? "" : ` ${plural(count, "job")} had patches.`;
}

/** " Among modelled peers, zookeeper 3.9.5 met 812 of 1,303 situations."; "" without such a job. */
function situationsSentence({ jobs }: NightlySummary): string {
  const counts = jobs.flatMap(({ topic: { where }, situations }) =>
    situations === undefined ? [] : { where, ...situations },
  );
  // The jobs of one build do not say which situations they share, so the best one counts.
  const best = new Map(counts.toSorted((a, b) => a.met - b.met).map((each) => [each.where, each]));
  const clauses = [...best.values()].map(
    ({ where, met, of }) => `${where} met ${formatCount(met)} of ${plural(of, "situation")}`,
  );
  return clauses.length === 0 ? "" : ` Among modelled peers, ${inWords(clauses)}.`;
}

/** " The first of 3 incidents: wrong cversion."; "" if there is none. */
function firstIncident(failures: readonly FailureGroup[]): string {
  const incidents = failures.filter(({ verdict }) => verdict === "violated");
  if (incidents.length === 0) return "";
  const which = incidents.length === 1 ? "The incident" : `The first of ${incidents.length} incidents`;
  return ` ${which}: ${incidents[0]!.title}.`;
}

/** Why a nightly run did not run all of its jobs, with a space before it for appending; "" if it ran all. */
function endingSentence({ ending, jobs, dropped = [] }: NightlySummary): string {
  const left = jobs.filter(({ status }) => status === "not run").length;
  const jobsLeft = `${left} ${left === 1 ? "job was" : "jobs were"} not run`;
  switch (ending) {
    case "finished":
      return dropped.length === 0 ? "" : ` There was no time for ${plural(dropped.length, "more job")}.`;
    case "out of time":
      return ` The plan's time was up: ${jobsLeft}.`;
    case "ended early":
      return ` It was ended early: ${jobsLeft}. It can be resumed.`;
    case "the disk is full":
      return ` The disk is full: ${jobsLeft}. Free some space, and resume it.`;
  }
}

/** What the plan has but no nightly run has exercised yet, and then what the plan does not contain. */
export function notCovered({ never, unplanned }: NightlyCoverage): readonly string[] {
  return [...never, ...unplanned];
}

const adviceByStatus: Record<JobStatus, string> = {
  done: "See its report.",
  hung: "Raise its `limit` in the plan, or lower --processors.",
  "out of memory": "Give it less `time`, a lower `rate` or smaller bounds in the plan.",
  crashed: "See its file in the folder logs, and repeat its command.",
  "ended early": "Run the plan again, with more --time if that was up.",
  "could not start": "Remove that cause, and run the plan again.",
  refused: "Correct its options in the plan.",
  "not run": "Run the plan with more --time or --memory.",
};

/** Why a job has no verdict, and what to change. */
export function describeStatus({ status, detail }: Pick<JobSummary, "status" | "detail">): string {
  const reason = detail === "" ? status : `${status}: ${detail}`;
  return `${reason}. ${adviceByStatus[status]}`;
}
