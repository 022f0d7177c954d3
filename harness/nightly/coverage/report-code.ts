import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join, posix } from "node:path";
import { writeAtomically } from "../../../results/store/index.ts";
import { incidentsOf, symptomsOf } from "../../../checkers/verdicts/incidents/index.ts";
import {
  type ChangedMethod,
  type ClassCoverage,
  classesOfJars,
  connectEngine,
  parseReport,
  probesOfJars,
  runReports,
} from "../../../clusters/index.ts";
import { messageOf } from "../../../model/index.ts";
import {
  type CodeCoverage,
  type FailureGroup,
  type NightlySummary,
  coverageFiles,
  nightlyFiles,
} from "../../../results/nightly/index.ts";
import { flagsOfRun } from "../../run/spec-flags.ts";
import { shellQuote } from "../../../model/command-words.ts";
import { recipeOf } from "../plan/job.ts";
import { specOfJob } from "../plan/jobs-of-plan.ts";
import { jobId } from "../plan/make-job.ts";
import { replayCommand } from "../scheduler/job-files.ts";
import type { NightlyRun } from "../scheduler/nightly-file.ts";
import type { EarlierNightlyRun } from "../summary/earlier-runs.ts";
import { buildToCompare, differencesFrom } from "./baseline.ts";
import {
  type JobCoverage,
  type ReachingJob,
  methodsToTest,
  readJobCoverage,
  writeJobCoverage,
} from "./job-coverage.ts";
import {
  type MeasuredRun,
  appliedFaults,
  executionDataOf,
  jarsOf,
  loggedFrames,
  methodsReachedBy,
  runsByBuild,
} from "./measured-runs.ts";
import { keyOf, reachedIn, sharesOf } from "./shares.ts";
import type { Sources } from "./sources.ts";
import { suspectsOf } from "./suspects.ts";
import { frameOf, testedChanges } from "./tested-changes.ts";

export interface CodeOptions {
  /** The release to compare with. */
  readonly baseline: string | undefined;
  readonly sources: Sources | undefined;
  readonly earlier: readonly EarlierNightlyRun[];
  readonly note: (line: string) => void;
}

/** The runs on one build, and the folder for its reports. */
interface MeasuredBuild {
  readonly nightlyRun: NightlyRun;
  readonly runs: readonly MeasuredRun[];
  /** Relative to the nightly run's directory. */
  readonly folder: string;
}

/**
 * Adds to a summary what its jobs have executed of each build, and the suspects of its incidents. It writes
 * JaCoCo's reports into the nightly run's directory. If that fails, the summary says why.
 */
export async function withCodeCoverage(
  nightlyRun: NightlyRun,
  summary: NightlySummary,
  options: CodeOptions,
): Promise<NightlySummary> {
  const code: CodeCoverage[] = [];
  let { failures } = summary;
  const changes = new Map<readonly MeasuredRun[], readonly ChangedMethod[]>();
  try {
    // A resumed nightly run may have reported before.
    rmSync(join(nightlyRun.directory, nightlyFiles.coverage), { recursive: true, force: true });
    const remembered = readJobCoverage(options.earlier, options.note);
    for (const runs of runsByBuild(nightlyRun)) {
      const { where } = runs[0]!.job.topic;
      options.note(`summing the code coverage of ${where}`);
      // A build that is replaced during the night keeps its name.
      const namesakes = code.filter((each) => each.where === where).length;
      const name = jobId(where) + (namesakes === 0 ? "" : `~${namesakes + 1}`);
      const build = { nightlyRun, runs, folder: posix.join(nightlyFiles.coverage, name) };
      const { coverage, changed } = await reportBuild(build, options);
      code.push(coverage);
      changes.set(runs, changed);
      if (changed.length > 0) failures = await withSuspects(failures, build, changed, remembered, options);
    }
    if (code.length > 0) await remember(nightlyRun, changes, remembered, options);
  } catch (error) {
    return { ...summary, failures, code, codeError: messageOf(error) };
  }
  return code.length === 0 ? summary : { ...summary, failures, code };
}

async function reportBuild(
  { nightlyRun, runs, folder }: MeasuredBuild,
  { baseline, sources, earlier, note }: CodeOptions,
): Promise<{ readonly coverage: CodeCoverage; readonly changed: readonly ChangedMethod[] }> {
  const file = (name: string): string => join(nightlyRun.directory, folder, name);
  const build = { where: runs[0]!.job.topic.where, jars: file(coverageFiles.jars) };
  const executionData = executionDataOf(runs);
  mkdirSync(file(""), { recursive: true });
  cpSync(jarsOf(runs[0]!), build.jars, { recursive: true });
  writeAtomically(file(coverageFiles.executionData), executionData);

  const engine = await connectEngine();
  await runReports(build.jars, [{ name: "all", executionData, sources }], file(""), note);
  renameSync(file("out/all.xml"), file(coverageFiles.xml));
  if (sources !== undefined) renameSync(file("out/html"), file(coverageFiles.html));
  rmSync(file("out"), { recursive: true });
  const report = parseReport(readFileSync(file(coverageFiles.xml), "utf8"));
  writeAtomically(file(coverageFiles.reached), reachedIn(report).join("\n"));

  const differences = await differencesFrom(buildToCompare(build, baseline, earlier), build, engine, note);
  const changed = differences.kind === "compared" ? differences.changed : [];
  const stacks = runs.flatMap(({ manifest }) => appliedFaults(manifest)).map(({ stack }) => stack);
  const coverage = {
    where: build.where,
    jobs: runs.length,
    folder,
    hasHtml: sources !== undefined,
    ...sharesOf(report, await classesOfJars(engine, build.jars), earlier.flatMap(reachedBy)),
    comparison:
      differences.kind === "compared"
        ? {
            ...differences,
            changed: testedChanges(changed, report, stacks, runs.flatMap(loggedFrames)),
            removed: differences.removed.map(frameOf),
          }
        : differences,
  };
  return { coverage, changed };
}

/** Stores what each job has reached, and the changes that are still untested. */
async function remember(
  { directory }: NightlyRun,
  changesByRuns: ReadonlyMap<readonly MeasuredRun[], readonly ChangedMethod[]>,
  remembered: JobCoverage,
  { note }: CodeOptions,
): Promise<void> {
  const engine = await connectEngine();
  const jobs: ReachingJob[] = [];
  const untested: string[] = [];
  for (const [runs, changed] of changesByRuns) {
    const methods = await probesOfJars(engine, jarsOf(runs[0]!), note);
    const missed = new Set(methodsToTest(methods, changed, remembered).map(keyOf));
    for (const run of runs) {
      const reached = methodsReachedBy(run, methods);
      for (const key of reached) missed.delete(key);
      jobs.push({ recipe: recipeOf(run.job), holds: run.manifest.outcome === "holds", reached });
    }
    untested.push(...missed);
  }
  writeJobCoverage(directory, jobs, untested);
}

function reachedBy({ directory, summary }: EarlierNightlyRun): readonly string[] {
  return (summary.code ?? [])
    .map(({ folder }) => join(directory, folder, coverageFiles.reached))
    .filter(existsSync)
    .flatMap((path) => readFileSync(path, "utf8").split("\n"));
}

/** Each of these jobs needs a report of its own, which takes about a second. */
const rankingJobsMax = { failing: 5, passing: 30 };

/** Gives suspects to each incident whose first job ran on this build. */
async function withSuspects(
  failures: readonly FailureGroup[],
  build: MeasuredBuild,
  changed: readonly ChangedMethod[],
  { jobs: earlier }: JobCoverage,
  { note }: CodeOptions,
): Promise<readonly FailureGroup[]> {
  const { nightlyRun, runs } = build;
  const holding = runs
    .filter(({ manifest }) => manifest.outcome === "holds")
    .slice(0, rankingJobsMax.passing);
  const report = (sums: readonly Buffer[]) => reportsOnChanges(build, changed, sums, note);
  let passing: readonly (readonly ClassCoverage[])[] | undefined;
  const result: FailureGroup[] = [];
  for (const failure of failures) {
    const failed = failure.jobs.flatMap(({ id }) => runs.filter(({ job }) => job.id === id));
    const [first] = failed;
    const candidates = (failure.isSymptom === true ? symptomsOf : incidentsOf)(
      first?.manifest.verdicts ?? [],
    );
    const incident = candidates.find(({ title }) => title === failure.title);
    if (failure.verdict !== "violated" || first?.job.id !== failure.jobs[0]?.id || !first || !incident) {
      result.push(failure);
      continue;
    }
    passing ??= await report(holding.map((run) => executionDataOf([run])));
    const [onItsServers = [], ...failing] = await report([
      executionDataOf([first], incident.servers),
      ...failed.slice(0, rankingJobsMax.failing).map((run) => executionDataOf([run])),
    ]);
    const faults = appliedFaults(first.manifest);
    const suspects = suspectsOf(changed, { incident, faults, onItsServers, failing, passing, earlier });
    // `replay --bisect` looks only for violations.
    result.push({
      ...failure,
      suspects,
      ...(failure.isSymptom !== true && bisectCommand(nightlyRun, first)),
    });
  }
  return result;
}

/** One report on the changed classes for each of these sums. */
async function reportsOnChanges(
  { nightlyRun, runs, folder }: MeasuredBuild,
  changed: readonly ChangedMethod[],
  sums: readonly Buffer[],
  note: CodeOptions["note"],
): Promise<readonly (readonly ClassCoverage[])[]> {
  const classes = [...new Set(changed.map(({ className }) => className))];
  const requests = sums.map((executionData, number) => ({ name: String(number), executionData, classes }));
  const into = join(nightlyRun.directory, folder);
  try {
    await runReports(jarsOf(runs[0]!), requests, into, note);
    return requests.map(({ name }) => parseReport(readFileSync(join(into, "out", `${name}.xml`), "utf8")));
  } finally {
    rmSync(join(into, "out"), { recursive: true, force: true });
  }
}

/** Only a user's own build has commits to search. */
function bisectCommand({ directory, plan }: NightlyRun, run: MeasuredRun): Pick<FailureGroup, "bisect"> {
  const spec = specOfJob(plan, run.job);
  const build = spec === undefined ? [] : flagsOfRun(spec, ["distribution", "image"]).map(shellQuote);
  return build.length === 0
    ? {}
    : { bisect: `${replayCommand(directory, run)} ${build.join(" ")} --bisect defect` };
}
