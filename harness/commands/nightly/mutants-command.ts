import { capacityOf } from "../../run/capacity.ts";
import { ensemblesAtOnce } from "../../nightly/scheduler/capacity.ts";
import { fieldsOf, plural } from "../../../model/index.ts";
import { print, printNote } from "../../io/terminal/command-line.ts";
import { exitCodeOf } from "../../io/terminal/exit-codes.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { ownCommand } from "../../io/terminal/own-command.ts";
import { duration } from "../../io/terminal/progress.ts";
import { shortPath, printSummary } from "../../io/terminal/summary.ts";
import { printVerdictsAsJson } from "../../io/terminal/verdicts.ts";
import { findMutants, lackingWitness, mutantName } from "../../schedules/mutant-files.ts";
import { changesReplication } from "../../nightly/mutants/replication.ts";
import { type MutantScore, scoreMutants } from "../../nightly/mutants/score.ts";
import { openScoreSheet } from "../../nightly/mutants/score-sheet.ts";
import { linesOfScore, mutantsTerminalSummary } from "../../nightly/mutants/summary.ts";
import { trialsIn, whyUnfit } from "../../nightly/mutants/trial.ts";
import { type Job, kindOfJob } from "../../nightly/plan/job.ts";
import { isSmokeTest, jobsOf, redrawJob } from "../../nightly/plan/jobs-of-plan.ts";
import { parsePlan } from "../../nightly/plan/parse-plan.ts";
import { formatPlan } from "../../nightly/plan/plan-file.ts";
import type { WrittenPlan } from "../../nightly/plan/plan.ts";
import { shippedPlans } from "../../nightly/plan/shipped.ts";
import { withPatches } from "./choose-plan.ts";

interface MutantsFlags {
  readonly mutants?: string;
  /** For each mutant, in ms. */
  readonly time?: number;
  readonly seed?: number;
  readonly processors?: number;
  readonly fresh?: boolean;
  readonly print?: boolean;
  readonly json?: boolean;
  readonly quiet?: boolean;
  readonly results: string;
}

const defaultTimeMs = 15 * 60_000;

/**
 * `zabcheck nightly mutants`: runs the plan `docker` against the mutants, and prints which ones it caught.
 * The exit code is 0 if it caught all, and 2 otherwise. Throws InputError and OperationError.
 */
export async function mutantsCommand(flags: MutantsFlags): Promise<void> {
  const { time = defaultTimeMs } = flags;
  const uncounted = lackingWitness(flags.mutants);
  const mutants = findMutants(flags.mutants).filter((file) => !uncounted.includes(file));
  const written = await planForOneMutant(time);
  if (flags.print === true) return print(formatPlan(written));

  const { results, fresh = false } = flags;
  const sheet = await openScoreSheet({ results, name: "mutants", written, seed: flags.seed, fresh }, mutants);
  const { directory, seed } = sheet;
  const plan = await parsePlan(written, "docker");
  // Most mutants need no fault, and telling them apart takes a run for each. So the short jobs come first.
  const isEarly = (job: Job): boolean => kindOfJob(job).isQuick || isSmokeTest(job);
  const jobs = jobsOf(plan, seed).toSorted((a, b) => Number(isEarly(b)) - Number(isEarly(a)));
  printNote(`${sheet.scores.length === 0 ? "starting" : "resuming"} ${shortPath(directory)}`);
  printNote(`seed ${seed}, ${plural(mutants.length, "mutant")}, at most ${duration(time)} each`);
  for (const score of sheet.scores) showScore(score, flags);

  const scored = new Set(sheet.scores.map(({ mutant }) => mutant));
  const waiting = mutants.filter((file) => !scored.has(mutantName(file)));
  await withInterruption(async (stop) => {
    await scoreMutants(waiting, jobs, {
      timeMs: time,
      parallel: ensemblesAtOnce(await capacityOf(flags, true)),
      stop,
      tryMutants: trialsIn({ directory, command: ownCommand() }, stop),
      withPatches: (job) => (job.overrides?.patches === "none" ? redrawJob(plan, job, {}) : undefined),
      changesReplication,
      whyUnfit,
      onScore(score) {
        sheet.add(score);
        showScore(score, flags);
      },
    });
  }, printNote).finally(sheet.release);

  const { scores } = sheet;
  const withoutWitness = uncounted.map(mutantName);
  const summary = mutantsTerminalSummary(scores, mutants.length, directory, withoutWitness);
  if (flags.json === true)
    printVerdictsAsJson({ verdict: summary.outcome, checks: [], directory, scores, withoutWitness });
  else printSummary(summary, flags);
  process.exitCode = exitCodeOf(summary.outcome);
}

/**
 * The plan `docker` without explorations, because a model cannot catch a mutant. Among peers, the first failure
 * is enough.
 */
async function planForOneMutant(timeMs: number): Promise<WrittenPlan> {
  const parallelJobs = 1;
  const { explorations: _, ...written } = await shippedPlans["docker"]!(timeMs, parallelJobs);
  const runs = [written["runs"] ?? []].flat().map((run) => {
    const { continue: _, ...stopping } = fieldsOf(run);
    return stopping;
  });
  return withPatches({ ...written, runs }, []);
}

function showScore(score: MutantScore, { quiet, json }: MutantsFlags): void {
  if (quiet === true) return;
  // With `--json`, standard output has only the JSON object.
  const write = json === true ? printNote : print;
  for (const line of linesOfScore(score)) write(line);
}
