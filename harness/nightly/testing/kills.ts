import { spawn, type ChildProcess } from "node:child_process";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { readHistory } from "../../../checkers/index.ts";
import { livenessOf, type Owner } from "../../../clusters/index.ts";
import type { Random } from "../../../model/random.ts";
import { readManifest } from "../../../results/index.ts";
import { nightlyFiles, nightlyRunsOfPlan } from "../../../results/nightly/index.ts";

/** Kills a plan or one of its runs repeatedly, and checks the files each time. */

export interface KillOptions {
  readonly command: readonly string[];
  /** The plan's file. `name` is the plan's name, `small` by default. */
  readonly plan: string;
  readonly name?: string;
  readonly results: string;
  readonly kills: number;
  readonly random: Random;
  /** The longest time before a kill. */
  readonly withinMs: number;
  /** Called after each kill, when the processes of the plan have ended. */
  readonly afterEach?: () => Promise<void>;
}

export interface KillReport {
  readonly kills: number;
  readonly ofThePlan: number;
  readonly ofARun: number;
  /** The number of histories that were read. */
  readonly histories: number;
}

/** Throws if a history cannot be read, if a process does not end, or if a job ran twice. */
export async function killRepeatedly(options: KillOptions): Promise<KillReport> {
  const { command, plan, name = "small", results, random, withinMs } = options;
  const report = { kills: 0, ofThePlan: 0, ofARun: 0, histories: 0 };
  while (report.kills < options.kills) {
    const [program, ...words] = [...command, "nightly", plan, "--results", results];
    const child = spawn(program, words, { stdio: "ignore" });
    const ended = new Promise<void>((resolve) => child.once("exit", () => resolve()));
    await Promise.race([sleep(random.between(0, withinMs)), ended]);
    // When a nightly run ends, another one follows.
    if (child.exitCode !== null) continue;
    report.kills++;
    const run = lastRun(results, name);
    if (run !== undefined && random.chance(0.5)) {
      report.ofARun++;
      kill(run.pid);
      await sleep(random.between(0, 500));
    } else report.ofThePlan++;
    child.kill("SIGKILL");
    await ended;
    await allEnded(results, name, child);
    for (const nightlyRun of nightlyRunsOfPlan(results, name))
      report.histories += await checkNightlyRun(nightlyRun);
    await options.afterEach?.();
  }
  return report;
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // It has just ended.
  }
}

/** The process that was started last, if the journal does not say that it has ended. */
function lastRun(results: string, name: string): Owner | undefined {
  const nightlyRun = nightlyRunsOfPlan(results, name).at(-1);
  return nightlyRun === undefined
    ? undefined
    : ownersIn(nightlyRun).findLast((owner) => livenessOf(owner) === "alive");
}

function linesOf(nightlyRun: string): readonly { readonly [field: string]: unknown }[] {
  const journal = join(nightlyRun, nightlyFiles.journal);
  if (!existsSync(journal)) return [];
  return readFileSync(journal, "utf8")
    .split("\n")
    .flatMap((line) => {
      try {
        return [JSON.parse(line) as { readonly [field: string]: unknown }];
      } catch {
        return [];
      }
    });
}

function ownersIn(nightlyRun: string): readonly Owner[] {
  return linesOf(nightlyRun).flatMap(({ event, owner }) => (event === "running" ? [owner as Owner] : []));
}

const endMsMax = 150_000;

/** Runs end themselves when their supervisor is gone. */
async function allEnded(results: string, name: string, plan: ChildProcess): Promise<void> {
  const deadline = performance.now() + endMsMax;
  for (;;) {
    const alive = nightlyRunsOfPlan(results, name)
      .flatMap(ownersIn)
      .filter((owner) => livenessOf(owner) === "alive");
    if (alive.length === 0) return;
    if (performance.now() > deadline) {
      const pids = alive.map(({ pid }) => pid).join(", ");
      throw new Error(`processes ${pids} go on after the plan's (${plan.pid ?? 0}) was killed`);
    }
    await sleep(100);
  }
}

/**
 * Checks that every history of a nightly run can be read and that no finished job was started again. Returns
 * the number of histories.
 */
export async function checkNightlyRun(nightlyRun: string): Promise<number> {
  const ended = new Set<unknown>();
  for (const { event, job } of linesOf(nightlyRun)) {
    if (event === "started" && ended.has(job)) throw new Error(`${String(job)} was done and is done again`);
    if (event === "ended" && ended.has(job)) throw new Error(`${String(job)} ended twice`);
    if (event === "ended") ended.add(job);
  }
  let histories = 0;
  for (const directory of runsOf(nightlyRun)) {
    readManifest(directory);
    const history = join(directory, "history.jsonl");
    if (!existsSync(history) || readFileSync(history).length === 0) continue;
    await readHistory(history);
    histories++;
  }
  return histories;
}

function runsOf(nightlyRun: string): readonly string[] {
  const below = (folder: string): readonly string[] =>
    existsSync(folder)
      ? readdirSync(folder, { withFileTypes: true })
          .filter((entry) => entry.isDirectory())
          .map(({ name }) => join(folder, name))
      : [];
  return below(join(nightlyRun, nightlyFiles.runs))
    .flatMap(below)
    .flatMap(below)
    .filter((directory) => existsSync(join(directory, "manifest.json")));
}
