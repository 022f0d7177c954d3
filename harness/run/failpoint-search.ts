import { createHash } from "node:crypto";
import { join } from "node:path";
import { cacheDirectory } from "../../clusters/index.ts";
import { Random } from "../../model/index.ts";
import type { RunDirectory } from "../../results/index.ts";
import { wholeRun } from "./analysis/run-coverage.ts";
import type { FaultContext } from "../clients/run-context.ts";
import { InjectionCounts } from "../schedules/failpoints/counts.ts";
import { FailpointSearch } from "../schedules/failpoints/search.ts";
import type { FailpointInjector } from "../schedules/failpoints/failpoint-injector.ts";
import { type TimedFault, type WrittenSchedule, faultsMax, formatSchedule } from "../schedules/schedule.ts";
import type { PreparedRun } from "./prepare.ts";

/**
 * Injects faults at failpoints (see `failpoints.ts`) until the run ends. The run's manifest gets the
 * injections at the end of its schedule, and how many points they have covered.
 */
export async function searchFailpoints(
  { searchActions: actions, schedule }: Pick<PreparedRun, "searchActions" | "schedule">,
  context: FaultContext,
  failpointInjector: FailpointInjector,
  directory: RunDirectory,
): Promise<InjectionCounts> {
  // The counts of earlier injections are stored by the hash of the sites, not by the image. A nightly build
  // has a new image each day, but mostly the same sites.
  const build = createHash("sha256").update(JSON.stringify(context.cluster.failpoints?.sites)).digest("hex");
  const counts = new InjectionCounts(join(cacheDirectory(), "failpoints", `${build.slice(0, 16)}.json`));
  const injected = [...schedule.faults];
  const written = (): WrittenSchedule => formatSchedule({ faults: injected, steps: [] });
  /** Returns the injection's position in the schedule. */
  const recordInjection = (fault: TimedFault): number => {
    injected.push(fault);
    if (injected.length === injectionsMax) stopEarly(context, directory);
    // Delays are too many to write the manifest for each. The history has them at once.
    if (fault.plan["action"] !== "delay") directory.update({ schedule: written() });
    return injected.length - 1;
  };
  const random = new Random(directory.manifest.seed).fork("failpoints");
  await new FailpointSearch({ context, failpointInjector, counts, random, actions, recordInjection }).run();
  directory.update({ schedule: written(), failpoints: counts.save() });
  return counts;
}

/** A longer schedule could not be read again. The margin is for threads that have already been chosen. */
const injectionsMax = faultsMax - 100;

function stopEarly(context: FaultContext, directory: RunDirectory): void {
  context.stop();
  const reason = `it ended after ${injectionsMax} faults, because a schedule cannot hold more`;
  const { machineLimits = [] } = directory.manifest;
  directory.update({ machineLimits: [...machineLimits, { name: wholeRun, reason }] });
}
