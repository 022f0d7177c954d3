import type { Endpoint } from "../cluster-parts.ts";
import { askServer } from "./four-letter-words.ts";
import { JuteWriter } from "./jute-writer.ts";
import { opCode } from "./codes.ts";
import { writeConnectRequest } from "./records.ts";

/**
 * Opens a session, sends a `check` of "/" outside a multi, and hangs up. The protocol has that request, but
 * Apache's client never sends it. No release answers it properly, so only its effect on the servers counts.
 * Never throws.
 */
export async function sendLoneCheck(endpoint: Endpoint): Promise<void> {
  const bytes = new JuteWriter();
  const session = { session: "0x0", password: "00".repeat(16), timeoutMs: 2000, readOnly: false };
  bytes.frame((writer) => writeConnectRequest(writer, { protocolVersion: 0, lastZxidSeen: 0, ...session }));
  bytes.frame((writer) => {
    writer.i32(1);
    writer.i32(opCode.check);
    writer.string("/");
    writer.i32(-1);
  });
  await askServer(bytes.take(), endpoint);
}
