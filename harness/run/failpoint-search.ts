import { createHash } from "node:crypto";
import { join } from "node:path";
import { cacheDirectory } from "../../clusters/index.ts";
import { Random } from "../../model/index.ts";
import type { RunDirectory } from "../../results/index.ts";
import { wholeRun } from "./analysis/run-coverage.ts";
import type { FaultContext } from "../clients/run-context.ts";
import { StrikeCounts } from "../schedules/failpoints/counts.ts";
import { FailpointSearch } from "../schedules/failpoints/search.ts";
import type { Striker } from "../schedules/failpoints/striker.ts";
import { type TimedFault, type WrittenSchedule, faultsMax, formatSchedule } from "../schedules/schedule.ts";
import type { PreparedRun } from "./prepare.ts";

/**
 * Strikes failpoints (see `failpoints.ts`) until the run ends. The run's manifest gets the strikes at the end
 * of its schedule, and how many points they have covered.
 */
export async function searchFailpoints(
  { searchActions: actions, schedule }: Pick<PreparedRun, "searchActions" | "schedule">,
  context: FaultContext,
  striker: Striker,
  directory: RunDirectory,
): Promise<StrikeCounts> {
  // The counts of earlier strikes are stored by the hash of the sites, not by the image. A nightly build has
  // a new image each day, but mostly the same sites.
  const build = createHash("sha256").update(JSON.stringify(context.cluster.failpoints?.sites)).digest("hex");
  const counts = new StrikeCounts(join(cacheDirectory(), "failpoints", `${build.slice(0, 16)}.json`));
  const struck = [...schedule.faults];
  const written = (): WrittenSchedule => formatSchedule({ faults: struck, steps: [] });
  /** Returns the strike's position in the schedule. */
  const recordStrike = (fault: TimedFault): number => {
    struck.push(fault);
    if (struck.length === strikesMax) stopEarly(context, directory);
    // Delays are too many to write the manifest for each. The history has them at once.
    if (fault.plan["action"] !== "delay") directory.update({ schedule: written() });
    return struck.length - 1;
  };
  const random = new Random(directory.manifest.seed).fork("failpoints");
  await new FailpointSearch({ context, striker, counts, random, actions, recordStrike }).run();
  directory.update({ schedule: written(), failpoints: counts.save() });
  return counts;
}

/** A longer schedule could not be read again. The margin is for threads that have already been chosen. */
const strikesMax = faultsMax - 100;

function stopEarly(context: FaultContext, directory: RunDirectory): void {
  context.stop();
  const reason = `it ended after ${strikesMax} faults, because a schedule cannot hold more`;
  const { machineLimits = [] } = directory.manifest;
  directory.update({ machineLimits: [...machineLimits, { name: wholeRun, reason }] });
}
