import { InputError, Random } from "../../../model/index.ts";
import { chooseFaults } from "../../schedules/choose-faults.ts";
import { lookUpByName } from "../../io/terminal/named.ts";
import type { Dimension, Effect } from "./dimension.ts";
import { dimensions } from "./index.ts";

/** What a dimension must fit. */
export interface Situation {
  readonly workload: string;
  /** In the form of `--faults`. */
  readonly faults: string;
  /** A run with a schedule has faults, whatever `faults` says. */
  readonly hasSchedule: boolean;
}

/** Reads a value of `--dimensions`. The result has the order of the table. Throws InputError. */
export function dimensionsIn(list: string = "none"): readonly Dimension[] {
  if (list === "none") return [];
  const named = list.split(",").map((name) => lookUpByName("dimension", name.trim(), dimensions));
  return dimensions.filter((dimension) => named.includes(dimension));
}

/** The inverse of `dimensionsIn`. */
export function formatDimensions(chosen: readonly Dimension[]): string {
  return chosen.map(({ name }) => name).join(",") || "none";
}

/** With more of them, a JVM needs 15 s to start on two processors, and a run takes four times its `time`. */
const heavyMax = 2;
/** These faults count as a heavy dimension, if a run has them anyway. */
const heavyFaults = ["failpoints", "upgrade"];

/** The dimensions of a seed, in the order of the table. `isOpen` says which ones the user has left to it. */
export function drawDimensions(
  seed: number,
  situation: Situation,
  isOpen: (dimension: Dimension) => boolean,
): readonly Dimension[] {
  const faults = faultNamesOf(situation);
  const random = new Random(seed);
  const isDrawn = ({ name, share, shareWith = {} }: Dimension): boolean =>
    random.fork(`has ${name}`).chance(Math.max(share, ...faults.map((word) => shareWith[word] ?? 0)));
  const isOfUse = ({ notDrawnWith = [] }: Dimension): boolean =>
    !notDrawnWith.some((name) => name === situation.workload || faults.includes(name));
  const drawn = dimensions.filter((each) => isDrawn(each) && isOfUse(each) && isOpen(each));
  // The table's order must not decide which heavy ones stay.
  const rank = ({ name }: Dimension): number => random.fork(`rank of ${name}`).fraction();
  const heavy = drawn.filter(({ isHeavy }) => isHeavy).toSorted((a, b) => rank(a) - rank(b));
  const surplus = heavy.slice(heavyMax - heavyFaults.filter((name) => faults.includes(name)).length);
  const chosen: Dimension[] = [];
  for (const dimension of drawn) {
    const fits = misfitOf(dimension, chosen, situation.workload, faults) === undefined;
    if (fits && !surplus.includes(dimension)) chosen.push(dimension);
  }
  return chosen;
}

/** Throws InputError unless the dimensions fit each other and the run. */
export function requireFit(chosen: readonly Dimension[], situation: Situation): void {
  const faults = faultNamesOf(situation);
  for (const [position, dimension] of chosen.entries()) {
    const misfit = misfitOf(dimension, chosen.slice(0, position), situation.workload, faults);
    if (misfit !== undefined)
      throw new InputError(`the dimension ${dimension.name} ${misfit}`, "see docs/reference/dimensions.md");
  }
}

/** The words of the list, and the families that they stand for. */
function faultNamesOf({ faults, hasSchedule }: Situation): readonly string[] {
  const families = chooseFaults(faults).families.map(({ name }) => name);
  return [...faults.split(","), ...families].filter((name) => name !== "none" || !hasSchedule);
}

/** Why a dimension does not fit; undefined if it does. */
function misfitOf(
  { name, workloads, needs = [], excludes = [], isQuiet }: Dimension,
  earlier: readonly Dimension[],
  workload: string,
  faults: readonly string[],
): string | undefined {
  if (workloads?.includes(workload) === false) return `needs the workload ${workloads.join(" or ")}`;
  if (isQuiet === true && !faults.includes("none")) return "is for runs without faults";
  const names = earlier.map((other) => other.name);
  const missing = needs.find((needed) => !names.includes(needed));
  if (missing !== undefined) return `needs the dimension ${missing}`;
  const excluded =
    excludes.find((other) => names.includes(other) || faults.includes(other)) ??
    earlier.find((other) => other.excludes?.includes(name))?.name;
  if (excluded === "none") return "needs faults";
  return excluded === undefined ? undefined : `does not fit ${excluded}`;
}

/** What these dimensions change together, with the values that this seed gives them. */
export function effectOf(chosen: readonly Dimension[], seed: number): Required<Effect> {
  const effects = chosen.map((dimension) => dimension.draw(new Random(seed).fork(dimension.name)));
  const merged = <Part extends object>(part: (effect: Effect) => Part | undefined): Part =>
    Object.assign({}, ...effects.map(part)) as Part;
  return {
    options: merged(({ options }) => options),
    workloadOptions: merged(({ workloadOptions }) => workloadOptions),
    faults: effects.flatMap(({ faults = [] }) => faults),
    pace: { hold: 1, gap: 1, ...merged<Partial<Effect["pace"] & object>>(({ pace }) => pace) },
    longFaultShare: Math.max(0, ...effects.map(({ longFaultShare = 0 }) => longFaultShare)),
    settings: merged(({ settings }) => settings),
    jvmFlags: [...new Set(effects.flatMap(({ jvmFlags = [] }) => jvmFlags))],
    deployment: merged(({ deployment }) => deployment),
    loads: effects.flatMap(({ loads = [] }) => loads),
    prevents: merged(({ prevents }) => prevents),
  };
}

/** True if it changes the settings or the deployment of the servers. A user's own zoo.cfg rules that out. */
export function changesServers(dimension: Dimension): boolean {
  const { settings, jvmFlags, deployment } = effectOf([dimension], 0);
  return [settings, jvmFlags, deployment].some((part) => Object.keys(part).length > 0);
}

/** What the dimensions of a run change. */
export function effectOfRun(run: {
  readonly dimensions: string | undefined;
  readonly seed: number;
}): Required<Effect> {
  return effectOf(dimensionsIn(run.dimensions), run.seed);
}
