import type { ClusterClient } from "../../../../clusters/cluster.ts";
import { OperationError } from "../../../../model/index.ts";
import type { RunContext } from "../../../clients/run-context.ts";
import type { ProgramClient } from "../client.ts";

/*
 * Ends or prolongs the session of a *copy*, which is one process of the program under test. Whoever knows a
 * session's password can take it over, on any kind of ensemble. The copy's traffic passes through our relay
 * (`client.network`), which has therefore seen the password.
 */

const attemptsMax = 50;
const pauseMs = 200;

/**
 * Ends the session of a copy, which learns that when it connects again. Throws OperationError if no server
 * serves.
 */
export async function expireSession(client: ProgramClient, context: RunContext): Promise<void> {
  const { network } = client;
  const wasDisconnected = network.isRefusing;
  network.disconnect();
  if (network.credentials !== undefined) client.recordEvent("session-ended", network.credentials.session);
  await withSession(client, context, async (connection) => {
    const { outcome } = await connection.request({ op: "closeSession" });
    return outcome === "answered";
  });
  if (!wasDisconnected) network.resume();
}

/**
 * Keeps the session of a disconnected copy alive for this time. Throws OperationError if no server serves.
 */
export async function keepSession(client: ProgramClient, context: RunContext, forMs: number): Promise<void> {
  const untilNs = context.now() + forMs * 1e6;
  await withSession(client, context, async (connection) => {
    while (context.now() < untilNs && !context.stopping && connection.connected) {
      await context.sleep(pauseMs);
      await connection.request({ op: "exists", path: "/" });
    }
    return connection.connected;
  });
}

/**
 * Takes over the copy's session, and calls `use` with that connection. Tries one server after the other until
 * `use` returns true, or the session has expired. Does nothing if the copy has no session.
 */
async function withSession(
  client: ProgramClient,
  context: RunContext,
  use: (connection: ClusterClient) => Promise<boolean>,
): Promise<void> {
  const resume = client.network.credentials;
  if (resume === undefined) return;
  const { cluster } = context;
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const server = cluster.servers[attempt % cluster.servers.length]!;
    const result = await cluster.connect({ server, resume, sessionTimeoutMs: resume.timeoutMs });
    if (result.connected) {
      const isDone = await use(result.client).finally(() => result.client.disconnect());
      if (isDone) return;
    } else if (result.failure === "expired") return;
    await context.sleep(pauseMs);
  }
  throw new OperationError(
    "no-quorum",
    `no server accepts the session ${resume.session}`,
    "heal the faults first",
  );
}
