import type { ClusterClient, SessionCredentials } from "../../../clusters/cluster.ts";
import { OperationError } from "../../../model/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { NamedNode } from "./node.ts";

/*
 * Ends or prolongs the session of a node. Whoever knows a
 * session's password can take it over, on any kind of ensemble. The node's traffic passes through our relay
 * (`node.network`), which has therefore seen the password.
 */

const attemptsMax = 50;
const pauseMs = 200;

/**
 * Ends the sessions of a node, which learns that when it connects again. Throws OperationError if no server
 * serves.
 */
export async function expireSession(node: NamedNode, context: RunContext): Promise<void> {
  const { network } = node;
  const wasDisconnected = network.isRefusing;
  const { sessions } = network;
  network.disconnect();
  try {
    for (const session of sessions) {
      node.recordEvent("session-ended", session.session);
      await withSession(session, context, async (connection) => {
        const { outcome } = await connection.request({ op: "closeSession" });
        return outcome === "answered";
      });
    }
  } finally {
    if (!wasDisconnected) network.resume();
  }
}

/**
 * Keeps the session of a disconnected node alive for this time. Throws OperationError if no server serves.
 */
export async function keepSession(node: NamedNode, context: RunContext, forMs: number): Promise<void> {
  const untilNs = context.now() + forMs * 1e6;
  await withSession(node.network.credentials, context, async (connection) => {
    while (context.now() < untilNs && !context.stopping && connection.connected) {
      await context.sleep(pauseMs);
      await connection.request({ op: "exists", path: "/" });
    }
    return connection.connected;
  });
}

/**
 * Takes over the node's session, and calls `use` with that connection. Tries one server after the other until
 * `use` returns true, or the session has expired. Does nothing if the node has no session.
 */
async function withSession(
  resume: SessionCredentials | undefined,
  context: RunContext,
  use: (connection: ClusterClient) => Promise<boolean>,
): Promise<void> {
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
