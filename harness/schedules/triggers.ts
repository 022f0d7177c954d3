import type { Cluster } from "../../clusters/index.ts";
import { type FaultOf, serversOf, traitsOf } from "../../model/fault.ts";
import { type Fault, OperationError, type ServerName, placeOf } from "../../model/index.ts";
import { isSentOn } from "./links.ts";
import type { SeenMessages } from "./seen-messages.ts";
import { isSelected } from "./step.ts";

/** What a fault waits for before it does anything: a thread, a message, or a write to the log. */
export interface Trigger {
  readonly fault: Fault;
  /**
   * Stops watching. Resolves to the reason why the fault has not fired; undefined if it has. Call it before
   * the undo.
   */
  conclude(): Promise<string | undefined>;
}

/** Begins to watch a fault that is about to be applied; undefined for one that acts at once. */
export function watchTrigger(
  fault: Fault,
  cluster: Cluster,
  seenMessages?: SeenMessages,
): Trigger | undefined {
  if (fault.kind === "hold" && seenMessages !== undefined) return watchMessages(fault, cluster, seenMessages);
  if (traitsOf(fault.kind).awaitsLogWrite === true) return watchLogs(fault, cluster);
  if (fault.kind === "breakpoint")
    return askServers(
      fault,
      (server) => cluster.hasReached?.(server, fault),
      `no thread reached ${placeOf(fault)}`,
    );
  if (fault.kind === "hold-thread")
    return askServers(
      fault,
      (server) => cluster.hasHeld?.(server, fault.thread),
      `there was no thread ${fault.thread}`,
    );
  return undefined;
}

/** True if a fault may never fire unless clients write. */
export function awaitsWrites({ kind }: Fault): boolean {
  return kind === "hold" || traitsOf(kind).awaitsLogWrite === true;
}

function watchLogs(fault: Fault, cluster: Cluster): Trigger {
  const hits = async (server: ServerName): Promise<number> => (await cluster.diskFaultHits?.(server)) ?? 0;
  // Without the first count, no later one proves anything.
  const before = new Map(serversOf(fault).map((server) => [server, hits(server).catch(() => Infinity)]));
  const hasFired = async (server: ServerName): Promise<boolean> =>
    (await hits(server)) > (await before.get(server)!);
  return askServers(fault, hasFired, "nothing was logged");
}

function askServers(
  fault: Fault,
  hasFired: (server: ServerName) => Promise<boolean> | undefined,
  otherwise: string,
): Trigger {
  return {
    fault,
    async conclude() {
      try {
        for (const server of serversOf(fault)) if (await hasFired(server)) return undefined;
        return `${otherwise} on ${serversOf(fault).join(", ")}`;
      } catch (error) {
        if (!(error instanceof OperationError)) throw error;
        return `nothing shows that it fired: ${error.message}`;
      }
    },
  };
}

function watchMessages(fault: FaultOf<"hold">, cluster: Cluster, seenMessages: SeenMessages): Trigger {
  let hasFired = false;
  const stop = seenMessages.listen((event) => {
    hasFired ||=
      event.action === (fault.instead ?? "hold") &&
      isSentOn(fault.links, event) &&
      // One embedded message can stand for several real ones, and its event names only the last.
      (cluster.has("simulation") || isSelected(fault, event));
  });
  return {
    fault,
    conclude() {
      stop();
      return Promise.resolve(hasFired ? undefined : "no such message came");
    },
  };
}
