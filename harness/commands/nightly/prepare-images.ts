import { OperationError } from "../../../model/index.ts";
import type { NightlyPlan } from "../../nightly/plan/plan.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { methodsOf } from "../../run/methods-of-run.ts";
import { clusterKindOf, kindsOfRun } from "../../run/spec.ts";

/**
 * Gets the images and jars of a plan's runs, so that this does not use up its time. If one cannot be had,
 * only its own jobs fail.
 */
export async function prepareImagesOf(
  { runs }: NightlyPlan,
  progress: (line: string) => void,
): Promise<void> {
  const prepared = new Set<string>();
  for (const { workload, options } of runs.flatMap(({ combinations }) => combinations)) {
    const kind = clusterKindOf(options);
    if (kind === "embedded" || kind === "connected") continue;
    const spec = parseRunSpec(workload, options);
    const { system, image, distribution, release, java, upgradeFrom, upgradeTo, coverage } = spec;
    // A seed that draws the faults may draw an upgrade.
    const drawsFaults = options.vary === true && (options.faults ?? options.schedule) === undefined;
    const upgrades = drawsFaults || kindsOfRun(spec).includes("upgrade");
    const key = JSON.stringify([
      kind,
      system,
      image,
      distribution,
      release,
      java,
      upgradeFrom,
      upgradeTo,
      coverage,
      upgrades,
    ]);
    if (prepared.has(key)) continue;
    prepared.add(key);
    try {
      await (await methodsOf(spec)).fetch(spec, upgrades, progress);
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      progress(error.message);
    }
  }
}
