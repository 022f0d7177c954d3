import { connect } from "node:net";
import { expect, onTestFinished } from "vitest";
import { diagnose, readServerLines } from "../../../checkers/index.ts";
import {
  type ClusterClient,
  type ConnectResult,
  type SessionCredentials,
  connectToServer,
} from "../../../clusters/index.ts";
import { type ClientRequest, serverDefect } from "../../../model/index.ts";
import { type LocalServer, host } from "./local-servers.ts";

export const netty = "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory";

export const nullPointer = "java.lang.NullPointerException";

type ClientOptions = Partial<Parameters<typeof connectToServer>[0]>;

/** Its limits are long, so a connection that ends was closed by the server. */
export async function trySession(server: LocalServer, options: ClientOptions = {}): Promise<ConnectResult> {
  const limits = { sessionTimeoutMs: 300_000, connectTimeoutMs: 60_000, requestTimeoutMs: 60_000 };
  const { name, port, dialect } = server;
  const result = await connectToServer({ server: name, host, port, dialect, ...limits, ...options });
  if (result.connected) onTestFinished(() => result.client.disconnect());
  return result;
}

export async function session(server: LocalServer, options: ClientOptions = {}): Promise<ClusterClient> {
  const result = await trySession(server, options);
  if (!result.connected) throw new Error(`${server.name} gave no session: ${result.reason}`);
  return result.client;
}

export function create(path: string): ClientRequest {
  return { op: "create", path, data: "", mode: "persistent" };
}

export async function expectSuccess(client: ClusterClient, request: ClientRequest): Promise<void> {
  expect(await client.request(request)).toMatchObject({ response: { error: null } });
}

/** The server must come to serve without a restart, and accept a write of a new or a resumed session. */
export async function expectRecovery(server: LocalServer, resume?: SessionCredentials): Promise<void> {
  await server.serves();
  await expectSuccess(await session(server, resume && { resume }), create("/retried"));
}

export async function startAll(servers: readonly LocalServer[]): Promise<void> {
  for (const server of servers) server.start();
  for (const server of servers) await server.serves();
}

/** What has become of a connection so far. */
export interface Probe {
  readonly answer: string;
  readonly isClosed: boolean;
  hangUp(): void;
}

/** Sends a text and waits for the end of the connection, as `echo ruok | nc` does. */
export function probe(port: number, text: string): Probe {
  const socket = connect(port, host);
  const state = { answer: "", isClosed: false, hangUp: (): void => void socket.destroy() };
  socket.on("data", (chunk: Buffer) => (state.answer += chunk.toString()));
  socket.on("error", () => {}).on("close", () => (state.isClosed = true));
  socket.write(text);
  onTestFinished(state.hangUp);
  return state;
}

export async function closed(connection: Probe, timeoutMs: number = 5000): Promise<void> {
  await expect.poll(() => connection.isClosed, { timeout: timeoutMs }).toBe(true);
}

/** `diagnose` must name the record, and blame it unless it is harmless. */
export async function expectNamed(server: LocalServer, id: string): Promise<void> {
  const log = await readServerLines(server.log.split("\n"), { server: server.name });
  const { checks, observed } = diagnose([{ name: server.name, log }]);
  const verdict = checks.find(({ name }) => name === "server-logs");
  if (serverDefect(id)?.harmless === undefined)
    return expect(verdict).toMatchObject({ verdict: "known-defect", causedBy: id });
  expect(verdict).toMatchObject({ verdict: "holds" });
  expect(observed.join()).toContain(id);
}
