import { probePartitions } from "../../../clusters/index.ts";
import { OperationError } from "../../../model/index.ts";
import { chooseFaults } from "../../faults/choose-faults.ts";
import { type RunOptions, clusterKindOf } from "../../run/spec.ts";
import type { NightlyPlan } from "../plan/plan.ts";

/**
 * Throws OperationError if a plan cuts the links between real servers, and this machine cannot. It would test little all night.
 * This also builds the tools image, where the user sees the progress.
 */
export async function requirePartitions(
  { runs, reproductions }: NightlyPlan,
  progress: (line: string) => void,
): Promise<void> {
  const options = runs.flatMap(({ combinations }) => combinations).map((each) => each.options);
  if (reproductions.length === 0 && !options.some(cutsRealLinks)) return;
  const reason = await probePartitions(progress);
  if (reason === undefined) return;
  throw new OperationError(
    "packet-filter",
    `the nightly run does not start, because this machine cannot partition servers: ${reason}`,
    "use an Engine that grants NET_ADMIN, or a plan that names other faults; see zabcheck docker faults",
  );
}

function cutsRealLinks(options: RunOptions): boolean {
  const { families } = chooseFaults(options.faults ?? "none");
  return (
    ["docker", "system"].includes(clusterKindOf(options)) &&
    families.some(({ needs }) => needs === "partition" || needs === "hold")
  );
}
