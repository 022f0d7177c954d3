import { type Outcome, worst, outcomeOf } from "../../../checkers/index.ts";
import { summarizeRecoveries } from "../../../checkers/verdicts/recoveries.ts";
import { formatVersions } from "../../../model/formats/index.ts";
import { serverDefect } from "../../../model/index.ts";
import {
  failsNightlyRun,
  failuresOf,
  goneSince,
  isBrokenOff,
  isInconclusive,
  nightlyRunBefore,
  type BehaviourComparison,
  type JobFailure,
  type JobResult,
  type JobSummary,
  type NightlySummary,
  type TriageReport,
  type Undecided,
} from "../../../results/nightly/index.ts";
import type { KnownDefects } from "../../io/terminal/known-defects.ts";
import { version } from "../../io/terminal/version.ts";
import type { Job } from "../../nightly/plan/job.ts";
import { noTimeLeft, notRun } from "../../nightly/scheduler/job-result.ts";
import type { NightlyRunOutcome } from "../../nightly/scheduler/job-scheduler.ts";
import type { NightlyRun } from "../../nightly/scheduler/nightly-file.ts";
import { coverageOf } from "../../nightly/summary/coverage.ts";
import { type SymptomOutcome, isOnBaseline, judgeSymptoms } from "../../nightly/steering/symptoms.ts";
import { Triage, type TriageFile, afterTriage, noTriage } from "../../nightly/summary/triage.ts";
import { asUndecided, openGoals, undecidedExceptions } from "../../nightly/summary/undecided.ts";

export interface SummaryOptions {
  /** The oldest first. */
  readonly earlier: readonly NightlySummary[];
  /** It resumes the nightly run. */
  readonly command: string;
  readonly knownDefects?: KnownDefects | undefined;
  readonly triage?: TriageFile;
  readonly behaviour?: BehaviourComparison | undefined;
  /** The release of `--baseline`. */
  readonly baseline?: string | undefined;
}

/** Summarises a nightly run and compares it with earlier ones. */
export function summarize(
  nightlyRun: NightlyRun,
  outcome: NightlyRunOutcome,
  options: SummaryOptions,
): NightlySummary {
  const { earlier: earlierSummaries, command, knownDefects = "fail", behaviour } = options;
  const { startedAt, name, seed, plan } = nightlyRun;
  const { starts, ending } = outcome;
  const jobs = outcome.jobs.filter((job) => countsForVerdict(job, outcome.results.get(job.id), behaviour));
  const { results, openSymptoms, triage } = judgeJobs(jobs, outcome, startedAt, options);
  const before = nightlyRunBefore(earlierSummaries);
  const failures = failuresOf(jobs, results, startedAt, earlierSummaries, ending);
  const summaries: JobSummary[] = [];
  const dropped: JobSummary[] = [];
  for (const job of jobs) {
    const result = results.get(job.id);
    const startCount = starts.get(job.id) ?? 0;
    if (result === undefined) dropped.push(summarizeJob(job, notRun(job, noTimeLeft), startCount));
    else summaries.push(summarizeJob(job, result, startCount));
  }
  const undecided = [
    ...openSymptoms,
    ...openGoals(plan, jobs, results).map(asUndecided),
    ...undecidedExceptions(behaviour),
  ];
  const deciding = decidingOutcome({ jobs: summaries, ending, undecided, knownDefects });
  return {
    format: "zabcheck-nightly-summary",
    formatVersion: formatVersions["nightly summary"],
    zabcheck: version(),
    plan: name,
    seed,
    startedAt,
    endedAt: new Date().toISOString(),
    ending,
    // A known defect that is only reported must not hide the outcome that fails the nightly run.
    verdict: deciding === "holds" ? decidingOutcome({ jobs: summaries, ending, undecided }) : deciding,
    knownDefects,
    undecided,
    failures,
    gone: goneSince(before, failures, jobs, results),
    comparedWith: before?.startedAt ?? null,
    jobs: summaries,
    dropped,
    coverage: coverageOf(jobs, results, earlierSummaries),
    ...(behaviour && { behaviour }),
    ...recoveriesOf(results, startedAt, earlierSummaries),
    triage,
    // A later nightly run with this seed may be unfinished, and must not be resumed in place of a repetition.
    command: isBrokenOff(ending) ? command : `${command} --fresh`,
  };
}

/** The results of these jobs, after their symptoms' repetitions and after triage. */
function judgeJobs(
  jobs: readonly Job[],
  outcome: NightlyRunOutcome,
  startedAt: string,
  { triage: file = noTriage, baseline }: SummaryOptions,
): { results: ReadonlyMap<string, JobResult>; openSymptoms: readonly Undecided[]; triage: TriageReport } {
  const symptoms = judgeSymptoms(
    outcome.jobs,
    afterTriage(file, startedAt, outcome.jobs, outcome.results),
    baseline,
  );
  const triage = new Triage(file, startedAt);
  const results = new Map<string, JobResult>();
  for (const { id, topic } of jobs) {
    const result = outcome.results.get(id);
    const own = symptoms.filter((symptom) => symptom.jobs.includes(id));
    const isHarmless = (title: string): boolean =>
      own.some((symptom) => symptom.title === title && symptom.conclusion === "harmless");
    if (result !== undefined) results.set(id, triage.apply(topic, withConclusions(result, own), isHarmless));
  }
  const openSymptoms = symptoms
    .filter(({ conclusion }) => conclusion === "open")
    .map(({ title, where, jobs: ids }) => ({ name: `why ${where} shows ${title}`, jobs: ids }));
  return { results, openSymptoms, triage: triage.report() };
}

/** The jobs of the comparison only observe. One on the build counts if it has seen something. */
function countsForVerdict(
  job: Job,
  result: JobResult | undefined,
  behaviour: BehaviourComparison | undefined,
): boolean {
  if (job.purpose !== "observe build") return !isOnBaseline(job);
  const hasSeen = result?.failed.some(({ verdict, isSymptom }) => verdict === "violated" || isSymptom);
  return hasSeen === true || behaviour?.exceptions.some(({ jobs }) => jobs.includes(job.id)) === true;
}

/** A symptom that only the build shows is an incident. */
function withConclusions(result: JobResult, symptoms: readonly SymptomOutcome[]): JobResult {
  const failed = result.failed.map((failure): JobFailure => {
    const { conclusion, sentence } = symptoms.find(({ title }) => title === failure.title) ?? {};
    if (failure.isSymptom !== true || sentence === undefined) return failure;
    return { ...failure, baseline: sentence, ...(conclusion === "regression" && { verdict: "violated" }) };
  });
  return { ...result, failed, verdict: outcomeOf([{ verdict: result.verdict }, ...failed]) };
}

/** So many fit into one line of a terminal. */
const earlierRecoveriesMax = 4;

function recoveriesOf(
  results: ReadonlyMap<string, JobResult>,
  startedAt: string,
  earlierSummaries: readonly NightlySummary[],
): Pick<NightlySummary, "recoveries"> {
  const times = summarizeRecoveries(
    [...results.values()].flatMap(({ evidence }) => evidence?.recoveries ?? []),
  );
  if (times === undefined) return {};
  const earlier = earlierSummaries.flatMap(({ recoveries }) => recoveries?.[0] ?? []).toReversed();
  return { recoveries: [{ startedAt, ...times }, ...earlier.slice(0, earlierRecoveriesMax)] };
}

function summarizeJob(job: Job, result: JobResult, starts: number): JobSummary {
  // The evidence goes into the coverage instead.
  const { evidence: _, ...rest } = result;
  return {
    id: job.id,
    topic: job.topic,
    ...rest,
    starts,
    ...(lacksOnlyPatches(job, result) && { isExpected: true }),
  };
}

/** True if a job has met only known defects whose patches the nightly run has kept from it. */
function lacksOnlyPatches({ overrides }: Job, { verdict, failed }: JobResult): boolean {
  if (overrides?.patches !== "none" || verdict !== "known-defect") return false;
  return failed.every((each) => each.verdict === "unknown" || serverDefect(each.title)?.patch !== undefined);
}

/** The outcome that decides a nightly run's exit code. */
export function decidingOutcome(
  summary: Pick<NightlySummary, "jobs" | "ending" | "undecided" | "knownDefects">,
): Outcome {
  const failing = summary.jobs.filter((job) => failsNightlyRun(job, summary)).map(({ verdict }) => verdict);
  return worst([...failing, isInconclusive(summary) ? "unknown" : "holds"]);
}
