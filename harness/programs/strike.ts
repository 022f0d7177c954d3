import type { ClientPacket } from "../../clusters/index.ts";
import type { StrikeClients } from "../faults/client-faults.ts";
import type { PacketAction } from "./client-network.ts";
import type { ProgramClient } from "./client.ts";

/** Applies a fault to a client, and undoes it after its time or at the end of the run. */
export async function strike(
  client: ProgramClient,
  ...[fault, begun]: Parameters<StrikeClients>
): Promise<void> {
  const { family, holdMs, plan } = fault;
  if (!client.isRunning) return;
  // Older schedules say `write`.
  if (family === "lose-reply")
    return loseReply(client, plan["request"] ?? plan["write"] ?? "create", holdMs, begun);
  begun();
  if (family === "kill-client") return client.restart();
  if (family !== "cut-client") return client.freeze(holdMs);
  client.network.cut();
  client.recordEvent("cut");
  await client.pause(holdMs);
  client.network.heal();
  client.recordEvent("mended");
}

async function loseReply(
  client: ProgramClient,
  request: unknown,
  withinMs: number,
  begun: () => void,
): Promise<void> {
  let isLost = false;
  const intercept = ({ kind, op }: ClientPacket): PacketAction => {
    if (isLost || kind !== "reply" || groupOf(op) !== request) return "pass";
    isLost = true;
    begun();
    client.recordEvent("reply-lost");
    return "lose";
  };
  client.network.interceptors.add(intercept);
  await client.pause(withinMs, () => isLost);
  client.network.interceptors.delete(intercept);
}

function groupOf(op: string): "create" | "read" | "other" {
  if (op.startsWith("create")) return "create";
  return ["setData", "delete", "multi"].includes(op) ? "other" : "read";
}
