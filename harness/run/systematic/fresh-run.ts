import { readHistory } from "../../../checkers/index.ts";
import { RunDirectory, type SearchRecord } from "../../../results/index.ts";
import { noProgress } from "../../io/terminal/progress.ts";
import { type ProgramStep, copiesIn } from "../../schedules/program-steps.ts";
import { type PreparedRun, prepareRun } from "../prepare.ts";
import { performRun } from "../run.ts";
import type { RunEnvironment, RunResult } from "../run-kind.ts";
import { wasDisturbed } from "./search-disturbance.ts";
import { planOf } from "./search-lane.ts";

/** A bound for the run of one trial, which ends with its last step. */
const trialMsMax = 600_000;
/** How often a trial is played if the packet for its fault does not come, or if the machine disturbs it. */
export const attemptsMax = 3;

/**
 * Takes the steps in an ordinary run, with new servers and copies. Its manifest describes the search. A run
 * that the machine disturbed, and that does not hold, is repeated.
 */
export async function runAfresh(
  searched: PreparedRun,
  environment: RunEnvironment,
  steps: readonly ProgramStep[],
  search: SearchRecord,
): Promise<RunResult> {
  const { spec, workload } = searched;
  const schedule = { faults: [], steps: [...steps, { do: "end" } as const] };
  // The warm-up names no copy, and uses all of them. Other steps need only the copies that they name.
  const clients = steps[0] === planOf(searched).lastStep ? spec.clients : copiesIn(steps);
  const fixed = { faults: "none", pairs: undefined, continue: false, schedule, clients, time: trialMsMax };
  for (let attempt = 1; ; attempt++) {
    const run = await prepareRun({ ...spec, ...fixed }, noProgress, { workload });
    const result = await performRun(run, {
      ...environment,
      progress: noProgress,
      report: false,
      search,
    });
    if (result.manifest.outcome === "holds" || attempt === attemptsMax || environment.signal.aborted)
      return result;
    const { events } = await readHistory(result.history, "zabcheck");
    if (!wasDisturbed(events, steps, { sessionMs: spec.sessionTimeout })) return result;
    RunDirectory.open(result.directory).discard();
  }
}
