import type { Verdict } from "../../checkers/index.ts";
import { flagsForSteps } from "../commands/run/flags-for-steps.ts";
import { prepareRun } from "../commands/run/run-command.ts";
import { readSchedule } from "../faults/schedule.ts";
import { run } from "../run/run.ts";
import type { Progress } from "../terminal/progress.ts";
import type { DrawnRun } from "./journal.ts";
import { drawOrder, type Strategy } from "./message-orders.ts";

/** What a run on real servers has shown. */
export interface ServerFind {
  readonly name: string;
  readonly issues: readonly string[];
  readonly verdict: Verdict;
}

export interface PerformedSteps {
  readonly outcome: string;
  readonly finds: readonly ServerFind[];
  readonly directory: string;
}

/** Performs steps on three stock servers while clients write. Throws OperationError if no such servers are available. */
export async function perform(
  release: string,
  steps: readonly string[],
  { seed, results, origin }: { readonly seed: number; readonly results: string; readonly origin: string },
  progress: Progress,
  signal: AbortSignal,
): Promise<PerformedSteps> {
  const request = await prepareRun(
    "register",
    // A low rate and many keys, so that servers are synchronized by DIFF and no loss is overwritten.
    flagsForSteps({ release, seed, results, rate: 100, option: { keys: "100" } }),
    progress,
    { schedule: readSchedule(steps, origin), parameters: { hunt: origin } },
  );
  const { manifest, directory } = await run(request, progress, signal);
  const finds = manifest.verdicts
    .filter(({ verdict, sameCauseAs }) => isFind(verdict) && sameCauseAs === undefined)
    .map((verdict): ServerFind => {
      const issues = (verdict.issues ?? []).map(({ issue }) => issue);
      return { name: issues[0] ?? `unexplained-${verdict.name}`, issues, verdict };
    });
  return { outcome: manifest.outcome ?? "unknown", finds, directory };
}

/** Draws an order of messages, and makes stock servers follow it. */
export async function performDrawn(
  release: string,
  strategy: Strategy,
  seed: number,
  results: string,
  progress: Progress,
  signal: AbortSignal,
): Promise<{ readonly drawn: DrawnRun; readonly finds: readonly ServerFind[] }> {
  const began = performance.now();
  const origin = `${strategy}, seed ${seed}`;
  const steps = drawOrder(strategy, seed);
  const { outcome, finds, directory } = await perform(
    release,
    steps,
    { seed, results, origin },
    progress,
    signal,
  );
  const names = [...new Set(finds.map(({ name }) => name))];
  const seconds = Math.round((performance.now() - began) / 1000);
  return { drawn: { strategy, seed, outcome, finds: names, seconds, directory }, finds };
}

function isFind(outcome: string): boolean {
  return outcome === "violated" || outcome === "known-defect";
}
