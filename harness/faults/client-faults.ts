import type { Random } from "../../model/random.ts";

/** What can happen to clients while the servers are healthy. `freeze-clients` affects all clients at once. */
export const clientFaults = [
  "freeze-client",
  "kill-client",
  "cut-client",
  "freeze-clients",
  "lose-reply",
] as const;

export type ClientFault = (typeof clientFaults)[number];

/** How long a client is frozen or cut off, in session timeouts: often too short to lose the session. */
const lengths: readonly [min: number, max: number] = [0.2, 3];
/** All sessions expire when all clients are frozen. */
const allFrozen: readonly [min: number, max: number] = [2, 4];
/** The time between two faults of one client, in session timeouts. */
const pauses: readonly [min: number, max: number] = [1, 5];

export interface DrawnClientFault {
  readonly afterMs: number;
  readonly fault: ClientFault;
  readonly forMs: number;
}

export function drawClientFault(
  random: Random,
  among: readonly ClientFault[],
  sessionMs: number,
): DrawnClientFault | undefined {
  const fault = among[random.between(0, among.length - 1)];
  if (fault === undefined) return undefined;
  const drawn = ([min, max]: readonly [number, number]): number =>
    Math.round(sessionMs * (min + random.fraction() * (max - min)));
  return { afterMs: drawn(pauses), fault, forMs: drawn(fault === "freeze-clients" ? allFrozen : lengths) };
}
