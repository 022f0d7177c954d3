import type { Random } from "../../model/random.ts";

/** What can happen to clients while the servers are healthy. `freeze-clients` affects all clients at once. */
export const mishaps = ["freeze-client", "kill-client", "cut-client", "freeze-clients"] as const;

export type Mishap = (typeof mishaps)[number];

/** How long a client is frozen or cut off, in session timeouts: often too short to lose the session. */
const lengths: readonly [min: number, max: number] = [0.2, 3];
/** All sessions expire when all clients are frozen. */
const allFrozen: readonly [min: number, max: number] = [2, 4];
/** The time between two mishaps of one client, in session timeouts. */
const pauses: readonly [min: number, max: number] = [1, 5];

export interface DrawnMishap {
  readonly afterMs: number;
  readonly mishap: Mishap;
  readonly forMs: number;
}

export function drawMishap(
  random: Random,
  among: readonly Mishap[],
  sessionMs: number,
): DrawnMishap | undefined {
  const mishap = among[random.between(0, among.length - 1)];
  if (mishap === undefined) return undefined;
  const drawn = ([min, max]: readonly [number, number]): number =>
    Math.round(sessionMs * (min + random.fraction() * (max - min)));
  return { afterMs: drawn(pauses), mishap, forMs: drawn(mishap === "freeze-clients" ? allFrozen : lengths) };
}
