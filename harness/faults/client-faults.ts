import type { JsonObject } from "../../model/index.ts";
import { Random } from "../../model/random.ts";
import { clientProcess } from "../../model/recipes/index.ts";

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

/** Each stream of faults is drawn independently for each client. A lost reply may overlap with the others. */
const streams: readonly (readonly ClientFault[])[] = [
  ["freeze-client", "kill-client", "cut-client"],
  ["lose-reply"],
];

/** A fault of a schedule that strikes programs. Its plan names one client, or none for all. */
export interface TimedClientFault {
  readonly startMs: number;
  readonly holdMs: number;
  readonly family: ClientFault;
  readonly plan: { readonly target?: string; readonly request?: "create" | "read" | "other" };
}

/** Applies such a fault for `holdMs`, and calls `begun` if and when it takes effect. */
export type StrikeClients = (
  fault: Pick<TimedClientFault, "family" | "holdMs"> & { readonly plan: JsonObject },
  begun: () => void,
) => Promise<void>;

export function isClientFault(name: string): name is ClientFault {
  return clientFaults.some((each) => each === name);
}

/** The faults of a run's clients, for a seed. */
export function drawClientFaults(
  among: readonly ClientFault[],
  {
    seed,
    clients,
    time,
    sessionTimeout,
  }: { readonly [name in "seed" | "clients" | "time" | "sessionTimeout"]: number },
): readonly TimedClientFault[] {
  const drawStream = (
    stream: readonly ClientFault[],
    target: string | undefined,
  ): readonly TimedClientFault[] => {
    const chosen = stream.filter((name) => among.includes(name));
    const random = new Random(seed).fork(`${stream[0]}/${target}`);
    const drawn = ([min, max]: readonly [number, number]): number =>
      Math.round(sessionTimeout * (min + random.fraction() * (max - min)));
    const faults: TimedClientFault[] = [];
    // Even a short run gets one.
    for (let startMs = Math.min(drawn(pauses), Math.round(time / 3)); chosen.length > 0 && startMs < time;) {
      const family = random.pick(chosen);
      const isLoss = family === "lose-reply";
      // A lost reply waits for the client's next request, until the next one is due.
      const holdMs =
        family === "kill-client"
          ? 0
          : drawn(isLoss ? pauses : family === "freeze-clients" ? allFrozen : lengths);
      // A client mostly waits for something that it holds or will hold, so its next request would rarely be a create.
      const request = isLoss ? { request: random.pick(["create", "create", "read", "other"] as const) } : {};
      faults.push({
        startMs,
        holdMs,
        family,
        plan: { ...(target === undefined ? {} : { target }), ...request },
      });
      startMs += holdMs + (isLoss ? 1 : drawn(pauses));
    }
    return faults;
  };
  const targets = Array.from({ length: clients }, (_, i) => clientProcess(i));
  return [
    ...targets.flatMap((target) => streams.flatMap((stream) => drawStream(stream, target))),
    ...drawStream(["freeze-clients"], undefined),
  ];
}
