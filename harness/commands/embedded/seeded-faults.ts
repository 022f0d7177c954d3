import { ServedCluster } from "../../../clusters/index.ts";
import {
  InputError,
  linksOf,
  type Fault,
  type FaultEvent,
  parseFaultEvent,
  Random,
} from "../../../model/index.ts";
import type { FaultContext } from "../../clients/run-context.ts";
import { drawSchedule, tryFamilies } from "../../schedules/choose-faults.ts";
import { families } from "../../schedules/faults/index.ts";
import { FaultRunner } from "../../schedules/fault-runner.ts";
import { lookUpByName } from "../../io/terminal/named.ts";

/** A new schedule is drawn after this time, from the next seed. */
const roundMs = 600_000;

/** Most clients notice a fault of half a second. The ensemble needs about a second to recover. */
const pace = { holdMs: [500, 4_000], gapMs: [2_000, 8_000] } as const;

export interface SeededFaults {
  /** Comma-separated names of families. */
  readonly list: string;
  readonly seed: number;
  readonly cluster: ServedCluster;
  readonly isStopping: () => boolean;
  readonly log: (line: string) => void;
}

/**
 * Returns a function that applies random faults until the ensemble ends. The same seed gives the same ones at
 * the same times. Throws InputError for a fault that does not exist, or that this ensemble does not support.
 */
export async function seededFaults(options: SeededFaults): Promise<() => Promise<void>> {
  const { cluster, seed, log } = options;
  const names = options.list.split(",").map((name) => name.trim());
  // `lose-reply` acts on clients, so it is not a family of a schedule.
  const chosenFamilies = names
    .filter((name) => name !== "lose-reply")
    .map((name) => lookUpByName("fault", name, families));
  for (const { family, support } of await tryFamilies(cluster, chosenFamilies)) {
    if (!support.supported)
      throw new InputError(
        `the fault ${family.name} cannot be injected: ${support.reason}`,
        "see: zabcheck faults --cluster embedded",
      );
  }

  const startNs = cluster.clock.now();
  const now = (): number => cluster.clock.now() - startNs;
  const logWithTime = (text: string): void => log(`${(now() / 1e9).toFixed(1)} s: ${text}`);
  // `FaultRunner` expects a run. This stand-in prints the fault events instead of writing a history.
  const context: FaultContext = {
    cluster,
    startNs,
    get stopping() {
      return options.isStopping();
    },
    stop: () => undefined,
    sleep: (ms) => cluster.clock.sleep(ms),
    now,
    record: (event) => {
      const text = describeEvent(parseFaultEvent(event));
      if (text !== undefined) logWithTime(text);
    },
  };
  const voters = cluster.voters.length;
  const bounds = {
    durationMs: roundMs,
    servers: voters,
    observers: cluster.servers.length - voters,
    ...pace,
  };

  const injectServerFaults = async (): Promise<void> => {
    for (let round = 0; !context.stopping; round++) {
      await new FaultRunner(context, await drawSchedule(seed + round, chosenFamilies, bounds)).run();
      // A schedule ends with its last fault. Waiting out the round makes every round begin at a fixed time.
      const restMs = (round + 1) * roundMs - now() / 1e6;
      if (!context.stopping) await context.sleep(Math.max(1, restMs));
    }
  };
  return async () => {
    const tasks = [injectServerFaults()];
    if (names.includes("lose-reply")) tasks.push(loseReplies({ ...options, log: logWithTime }));
    await Promise.all(tasks);
  };
}

async function loseReplies({ cluster, seed, isStopping, log }: SeededFaults): Promise<void> {
  const random = new Random(seed).fork("lose-reply");
  while (!isStopping()) {
    await cluster.clock.sleep(random.between(...pace.gapMs));
    // A client has no session until its handshake is complete.
    const clients = cluster.clients().filter(({ session }) => session !== "");
    if (clients.length === 0) continue;
    const client = random.pick(clients);
    client.loseNextReply();
    log(`session ${client.session} will lose the reply to its next write`);
  }
}

/** Describes a fault event; undefined for events that need not be shown. */
function describeEvent(event: FaultEvent | undefined): string | undefined {
  const { id, action, fault } = event ?? {};
  if (fault !== undefined) return `fault ${id}: ${describe(fault)}`;
  return action === "undone" || action === "skipped" || action === "failed"
    ? `fault ${id} is ${action}`
    : undefined;
}

function describe(fault: Fault): string {
  const where = "servers" in fault ? fault.servers : linksOf(fault).map(([from, to]) => `${from} to ${to}`);
  return `${fault.kind} ${where.join(", ")}`;
}
