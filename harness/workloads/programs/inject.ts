import type { ClientPacket } from "../../../clusters/index.ts";
import type { InjectIntoClients } from "../../schedules/client-faults.ts";
import type { PacketAction } from "./client-network.ts";
import type { ProgramClient } from "./client.ts";

/**
 * Applies a fault to a client, and undoes it after its time or at the end of the run. `begun` is called when
 * the fault takes effect. That never happens if no copy is running, or if the reply to lose does not come.
 */
export async function inject(
  client: ProgramClient,
  { family, holdMs, plan }: Parameters<InjectIntoClients>[0],
  begun: () => void,
): Promise<void> {
  if (!client.isRunning) return;
  switch (family) {
    case "lose-reply":
      return loseReply(client, plan["request"] ?? "create", holdMs, begun);
    case "kill-client":
      begun();
      return client.restart();
    case "freeze-client":
    case "freeze-clients":
      begun();
      client.freeze();
      break;
    case "cut-client":
      begun();
      client.silence();
  }
  await client.pause(holdMs);
  client.resume();
}

/** Loses the first reply to a request of this group (see `groupOf`), together with its connection. */
async function loseReply(
  client: ProgramClient,
  group: unknown,
  withinMs: number,
  begun: () => void,
): Promise<void> {
  let isLost = false;
  const intercept = ({ kind, op }: ClientPacket): PacketAction => {
    if (isLost || kind !== "reply" || groupOf(op) !== group) return "pass";
    isLost = true;
    begun();
    client.recordEvent("reply-lost");
    return "lose";
  };
  client.network.interceptors.add(intercept);
  await client.pause(withinMs, () => isLost);
  client.network.interceptors.delete(intercept);
}

/** The group of a ZooKeeper request. "other" has the writes except `create`. */
function groupOf(op: string): "create" | "read" | "other" {
  if (op.startsWith("create")) return "create";
  return ["setData", "delete", "multi"].includes(op) ? "other" : "read";
}
