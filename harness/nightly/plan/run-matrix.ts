import { type FaultKind, InputError } from "../../../model/index.ts";
import type { WrittenLogPattern } from "../../run/analysis/log-patterns.ts";
import { chooseFaults } from "../../schedules/choose-faults.ts";
import { runKindOf } from "../../run/kind-of-run.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { clientsOf } from "../../../results/index.ts";
import { prepareClients, withVariantOf } from "../../run/prepare-clients.ts";
import { type RunOptions, type RunSpec, clusterKindOf, kindsOfRun } from "../../run/spec.ts";
import { loadWorkload, workloadNames } from "../../workloads/index.ts";
import type { WrittenMatrix } from "./plan-schema.ts";
import type { Combination, RunMatrix } from "./plan.ts";

/** A run without a workload or a list of faults gets the default of `zabcheck run`. */
const notGiven = undefined;
/** The real seeds are drawn later. Any seed will do to validate the other options. */
const placeholderSeed = 0;

/**
 * Expands an entry of `runs` into releases × workloads × faults. All its other options are shared by these
 * combinations. Throws InputError unless each of the runs could begin.
 */
export async function parseMatrix(
  matrix: WrittenMatrix,
  logPatterns: readonly WrittenLogPattern[] | undefined,
): Promise<RunMatrix> {
  refuseSingularAndPlural(matrix);
  const { workload, workloads, release, releases, faults, seed, seeds, limit, runsMax, ...shared } = matrix;
  // A workload's source is a built-in name, or the path of a module.
  const sources = expandWorkloads(
    workloads ?? workload,
    shared.vary === true || runKindOf(shared).onlyWorkload !== undefined,
  );
  requireUpgradeFault(matrix);
  // `logPatterns` belongs to the whole plan, but only runs in Docker accept that option.
  const patterns = clusterKindOf(shared) === "docker" ? { logPatterns } : {};

  const combinations: Combination[] = [];
  for (const oneRelease of releases ?? [release]) {
    for (const source of sources) {
      for (const faultList of faults ?? [notGiven]) {
        const options = {
          ...patterns,
          ...shared,
          release: oneRelease,
          faults: faultList,
          // `zabcheck run` refuses these options without their fault, so only the runs with it get them.
          upgradeTo: mayHaveFault("upgrade", faultList, shared) ? shared.upgradeTo : undefined,
          faultCommand:
            clientsOf(shared).has("faultCommand") || mayHaveFault("command", faultList, shared)
              ? shared.faultCommand
              : undefined,
        };
        // This only validates the run. Its errors name options by their keys, not by their flags.
        const spec = parseRunSpec(source, { ...options, seed: seed ?? placeholderSeed }, (key) => key);
        const name = await checkWorkload(spec);
        // `--baseline` gives `upgradeFrom` to all runs, also to those with a schedule or a path.
        const isDrawn = spec.vary && (faultList ?? spec.schedule) === undefined;
        const upgradeFrom = isDrawn || kindsOfRun(spec).includes("upgrade") ? shared.upgradeFrom : undefined;
        combinations.push({
          workload: source,
          name: source && name,
          options: { ...options, upgradeFrom },
        });
      }
    }
  }

  // A number is a count of seeds to draw each night, and a list has the seeds themselves.
  const defaultSeeds = seed === undefined ? 1 : [seed];
  return { combinations, seeds: seeds ?? defaultSeeds, limit, runsMax };
}

/** The name of a run's workload. Throws InputError if that does not fit the run. */
async function checkWorkload(spec: RunSpec): Promise<string> {
  if (runKindOf(spec).onlyWorkload !== undefined) return spec.workload;
  const workload = await loadWorkload(spec.workload);
  prepareClients(spec, await withVariantOf(spec, workload));
  return workload.name;
}

function refuseSingularAndPlural(matrix: WrittenMatrix): void {
  for (const key of ["workload", "release", "seed"] as const) {
    if (matrix[key] !== undefined && matrix[`${key}s`] !== undefined)
      throw new InputError(`${key} and ${key}s exclude each other`, "give one of them");
  }
}

function expandWorkloads(
  workloads: readonly string[] | undefined,
  isOptional: boolean,
): readonly (string | undefined)[] {
  if (workloads === undefined && isOptional) return [notGiven];
  if (workloads === undefined)
    throw new InputError("workloads: expected a list of workloads", 'such as ["register"], or "all"');
  return workloads.flatMap((name) => (name === "all" ? workloadNames : [name]));
}

function requireUpgradeFault({ upgradeTo, schedule, faults = [] }: WrittenMatrix): void {
  if (upgradeTo === undefined || schedule !== undefined) return;
  const hasUpgrade = faults.some((list) => mayHaveFault("upgrade", list, {}));
  if (!hasUpgrade) throw new InputError('upgradeTo: needs the fault "upgrade"', "add it to faults");
}

/** `list` is a value of `--faults`. The default faults and a schedule may include any kind. */
function mayHaveFault(
  kind: FaultKind,
  list: string | undefined,
  { schedule }: Pick<RunOptions, "schedule">,
): boolean {
  if (list === undefined || schedule !== undefined) return true;
  return chooseFaults(list).families.some(({ needs }) => needs === kind);
}
