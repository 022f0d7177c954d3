import { Random } from "../../model/random.ts";
import { drawSchedule, type ScheduleBounds } from "./choose-faults.ts";
import type { Family } from "./faults/fault-family.ts";
import { kill } from "./faults/kill.ts";
import { reset } from "./faults/reset.ts";
import type { Schedule } from "./schedule.ts";

type Pace = Pick<ScheduleBounds, "holdMs" | "gapMs">;

/** Another name would change what every recorded seed draws. */
const streamName = "aimed";

/** Between targeted faults, the ensemble gets time to synchronize all servers. */
const targetedPace: Pace = { holdMs: [0, 500], gapMs: [1000, 4000] };

/**
 * Streams of kills that wait neither for the targeted faults nor for each other. With three servers, defects
 * need several overlapping kills: a long one, and short ones during it.
 */
const backgroundStreams: readonly (Pace & { readonly families: readonly Family[] })[] = [
  { families: [kill], holdMs: [100, 800], gapMs: [2000, 10_000] },
  { families: [kill, reset], holdMs: [2000, 10_000], gapMs: [5000, 15_000] },
];

/** The share of runs that have each of these streams. In the others, nothing disturbs the targeted faults. */
const backgroundShare = 0.3;

/**
 * The schedule of `--faults targeted` for a seed: one to three streams of faults, each drawn independently.
 */
export async function drawTargetedSchedule(
  seed: number,
  chosenFamilies: readonly Family[],
  bounds: Omit<ScheduleBounds, keyof Pace>,
): Promise<Schedule> {
  const random = new Random(seed).fork(streamName);
  const streams = backgroundStreams.filter(() => random.chance(backgroundShare));
  const drawn = await Array.fromAsync(
    [{ families: chosenFamilies, ...targetedPace }, ...streams],
    ({ families, holdMs, gapMs }) =>
      drawSchedule(random.below(2 ** 31), families, { ...bounds, holdMs, gapMs }),
  );
  const faults = drawn
    .flatMap((schedule) => schedule.faults)
    .toSorted((one, other) => one.startMs - other.startMs);
  return { faults, steps: [] };
}

/** The other random settings of a run with targeted faults, unless the user sets them. */
export interface TargetedPace {
  /**
   * Operations per second. The rate is low enough that a server that was briefly away is synchronized by
   * DIFF.
   */
  readonly rate: number;
  /** For workloads with `hasManyKeys`. */
  readonly keys: number;
}

export function drawTargetedPace(seed: number): TargetedPace {
  const random = new Random(seed).fork(`${streamName} pace`);
  const rate = random.pick([40, 80, 150, 300]);
  const keys = random.pick([5, 20, 100]);
  return { rate, keys };
}
