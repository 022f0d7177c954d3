import { availableParallelism } from "node:os";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { defaultRelease } from "../../../model/index.ts";
import { writeAtomically } from "../../../results/index.ts";
import { makeNightDirectory } from "../../../results/nights/index.ts";
import { print, printJson } from "../../terminal/command-line.ts";
import { exitCodeOf } from "../../terminal/exit-codes.ts";
import { withInterruption } from "../../terminal/interruption.ts";
import { ownCommand } from "../../terminal/own-command.ts";
import { duration } from "../../terminal/progress.ts";
import { type MutantScore, findMutants, lineOfScore, scoreMutant } from "../mutants/score.ts";
import { jobsOf } from "../plan/jobs-of-plan.ts";
import { formatPlan, parsePlan } from "../plan/plan.ts";
import { shippedPlans } from "../plan/shipped.ts";

interface MutantsFlags {
  readonly mutants?: string;
  /** For each mutant, in ms. */
  readonly time?: number;
  readonly seed?: number;
  readonly processors?: number;
  readonly print?: boolean;
  readonly json?: boolean;
  readonly quiet?: boolean;
  readonly results: string;
}

const usualMs = 15 * 60_000;

/**
 * `zabcheck nightly mutants`: runs the plan `docker` against each mutant, and prints which ones it caught. The exit code is 0
 * if it caught all, and 2 otherwise. Throws InputError and OperationError.
 */
export async function mutantsCommand(flags: MutantsFlags): Promise<void> {
  const { time = usualMs, seed = randomBytes(4).readUInt32BE(), processors = availableParallelism() } = flags;
  const mutants = findMutants(flags.mutants);
  const written = await shippedPlans["docker"]!(time, 1, [defaultRelease]);
  if (flags.print === true) return print(formatPlan(written));
  const jobs = jobsOf(await parsePlan(written, "docker"), seed);
  const directory = makeNightDirectory(flags.results, "mutants", new Date().toISOString(), seed);
  const note = (line: string): void => void process.stderr.write(`${line}\n`);
  note(`night ${directory}, seed ${seed}, ${mutants.length} mutants, at most ${duration(time)} each`);
  const scores: MutantScore[] = [];
  await withInterruption(async (stop) => {
    const waiting = [...mutants];
    const work = async (): Promise<void> => {
      for (let rules = waiting.shift(); rules !== undefined; rules = waiting.shift()) {
        const score = await scoreMutant(rules, jobs, time, { directory, command: ownCommand() }, stop);
        if (stop.aborted) return;
        scores.push(score);
        writeAtomically(join(directory, "mutants.json"), `${JSON.stringify({ seed, scores }, null, 1)}\n`);
        if (flags.quiet !== true) (flags.json === true ? note : print)(lineOfScore(score));
      }
    };
    await Promise.all(Array.from({ length: Math.max(1, Math.floor(processors / 2)) }, work));
  }, note);
  const caught = scores.filter(({ caughtBy }) => caughtBy.length > 0).length;
  const verdict = caught === mutants.length ? "holds" : "unknown";
  if (flags.json === true) printJson({ verdict, checks: [], directory, scores });
  else print(`\nThe night caught ${caught} of ${mutants.length} mutants.`);
  process.exitCode = exitCodeOf(verdict);
}
