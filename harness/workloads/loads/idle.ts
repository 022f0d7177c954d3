import type { RunContext } from "../../clients/run-context.ts";
import { awaitsWrites } from "../../schedules/triggers.ts";
import { rest } from "./turns.ts";

/** The lengths of the phases, as shares of the run's time. Clients work for most of it, and they begin. */
const activeShare = [0.2, 0.5] as const;
const idleShare = [0.1, 0.4] as const;
/** A longer run has more phases, and not longer ones. An idle phase still has room for several faults. */
const timeMsMax = 40_000;

/** Lets all clients work and rest in turn, for `timeMs`. Faults continue. */
export async function idleInPhases(context: RunContext, timeMs: number): Promise<void> {
  const random = context.random("idle");
  const drawMs = ([min, max]: readonly [number, number]): number =>
    Math.min(timeMs, timeMsMax) * (min + (max - min) * random.fraction());
  // A run gets overtime only because its clients must still work.
  const endNs = context.now() + timeMs * 1e6;
  const leftMs = (): number => (endNs - context.now()) / 1e6;
  // A run is inconclusive if a fault that it was asked for never fires.
  const needsWrites = (): boolean => [...context.tally.activeFaults.values()].some(awaitsWrites);
  while ((await rest(context, drawMs(activeShare))) && leftMs() > 0) {
    if (needsWrites()) continue;
    context.setIdle(true);
    await rest(context, Math.min(drawMs(idleShare), leftMs()), needsWrites);
    context.setIdle(false);
  }
}
