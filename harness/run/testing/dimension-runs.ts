import { InputError } from "../../../model/index.ts";
import { effectOf } from "../dimensions/choose.ts";
import { dimensions } from "../dimensions/index.ts";
import { dockerFamilies } from "../../schedules/faults/index.ts";
import { parseRunSpec } from "../parse-spec.ts";

/** A run of the workload `api`, which every dimension fits. */
export interface DimensionRun {
  readonly dimensions: readonly string[];
  readonly faults: readonly string[];
}

/** More would leave each too little of a run's time, and of two processors. Light dimensions cost little. */
const perRun = { dimensions: 16, heavy: 3, faults: 5 };

/** These are not combined with timed faults here. */
const loneFaults = ["none", "failpoints", "targeted", "lost-minority", "silent-minority"];
/** A dimension that adds a family also goes through the others. */
const addedFamilies = effectOf(dimensions, 0).faults;
const timedFaults = [...new Set([...dockerFamilies.map(({ name }) => name), ...addedFamilies])];

function fits(run: DimensionRun): boolean {
  const options = {
    cluster: "docker",
    seed: 1,
    dimensions: run.dimensions.join(),
    faults: run.faults.join(),
  };
  try {
    parseRunSpec("api", options);
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

function withNeeded(names: readonly string[]): readonly string[] {
  const needed = dimensions.filter(({ name }) => names.includes(name)).flatMap(({ needs = [] }) => needs);
  return [...new Set([...names, ...needed])];
}

/** Every dimension with every family of faults that it fits. Heavy ones are hard to place, and come first. */
function fittingPairs(): readonly (readonly [dimension: string, fault: string])[] {
  const heavyFirst = dimensions.toSorted((a, b) => Number(b.isHeavy === true) - Number(a.isHeavy === true));
  return heavyFirst.flatMap(({ name, share, shareWith = {} }) =>
    (share === 0 ? Object.keys(shareWith) : [...loneFaults, ...timedFaults])
      .filter((fault) => fault !== name && fits({ dimensions: withNeeded([name]), faults: [fault] }))
      .map((fault) => [name, fault] as const),
  );
}

/** Few runs that have all of `fittingPairs` between them. Each takes the open pairs that fit it, in order. */
export function dimensionRuns(): readonly DimensionRun[] {
  const runs: DimensionRun[] = [];
  let open = fittingPairs();
  while (open.length > 0) {
    let run: DimensionRun = { dimensions: [], faults: [] };
    for (const [dimension, fault] of open) {
      const faults = [...new Set([...run.faults, fault])];
      const larger = { dimensions: withNeeded([...run.dimensions, dimension]), faults };
      const faultsMax = faults.some((each) => loneFaults.includes(each)) ? 1 : perRun.faults;
      const heavy = dimensions.filter(
        ({ name, isHeavy }) => isHeavy === true && larger.dimensions.includes(name),
      );
      const isSmall = larger.dimensions.length <= perRun.dimensions && heavy.length <= perRun.heavy;
      if (faults.length <= faultsMax && isSmall && fits(larger)) run = larger;
    }
    runs.push(run);
    open = open.filter(
      ([dimension, fault]) => !run.dimensions.includes(dimension) || !run.faults.includes(fault),
    );
  }
  return runs;
}
