import { probePartitions } from "../../../clusters/index.ts";
import { OperationError, traitsOf } from "../../../model/index.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { clusterKindOf, kindsOfRun } from "../../run/spec.ts";
import type { Combination, NightlyPlan } from "../../nightly/plan/plan.ts";

/**
 * Throws OperationError if a plan hits the links between real servers, and this machine cannot. It would test
 * little all night. This also builds the tools image, where the user sees the progress.
 */
export async function requirePartitions(
  { runs, reproductions }: NightlyPlan,
  progress: (line: string) => void,
): Promise<void> {
  const combinations = runs.flatMap((matrix) => matrix.combinations);
  if (reproductions.length === 0 && !combinations.some(hitsRealLinks)) return;
  const reason = await probePartitions(progress);
  if (reason === undefined) return;
  throw new OperationError(
    "packet-filter",
    `the nightly run does not start, because this machine cannot partition servers: ${reason}`,
    "use an Engine that grants NET_ADMIN, or a plan that names other faults; see zabcheck faults",
  );
}

function hitsRealLinks({ workload, options }: Combination): boolean {
  // A seed that draws the faults may draw a partition.
  if (options.vary === true && (options.faults ?? options.schedule) === undefined) return true;
  const kinds = kindsOfRun(parseRunSpec(workload, options));
  const isReal = ["docker", "system"].includes(clusterKindOf(options));
  return isReal && kinds.some((kind) => ["cuts", "links"].includes(traitsOf(kind).hits));
}
