import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { Duplex } from "node:stream";
import { afterEach, describe, expect, test } from "vitest";
import type { ZnodeResponse } from "../../model/index.ts";
import type { ClusterClient, ConnectResult } from "../cluster.ts";
import { exampleStat as stat, FakeServer, type FakeServerOptions } from "../testing/fake-server.ts";
import { type ConnectionOptions, ServerConnection } from "./connection.ts";
import { FrameReader } from "./frames.ts";
import { connectToServer } from "./handshake.ts";
import { JuteWriter } from "./jute-writer.ts";

const answered = (data: string, zxid = 2): ZnodeResponse => ({ error: null, zxid, result: { data, stat } });

const cleanups: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function fake(options: FakeServerOptions): Promise<FakeServer> {
  const server = await FakeServer.start(options);
  cleanups.push(() => server.stop());
  return server;
}

function connect(port: number, options: Partial<ConnectionOptions> = {}): Promise<ConnectResult> {
  return connectToServer({
    server: "s1",
    host: "127.0.0.1",
    port,
    sessionTimeoutMs: 10_000,
    ...options,
  });
}

async function connected(port: number, options: Partial<ConnectionOptions> = {}): Promise<ClusterClient> {
  const result = await connect(port, options);
  if (!result.connected) throw new Error(result.reason);
  cleanups.push(() => result.client.disconnect());
  return result.client;
}

const getData = { op: "getData", path: "/a" } as const;

describe("a connection", () => {
  test("answers requests in order and keeps the newest zxid that it has seen", async () => {
    let zxid = 10;
    const server = await fake({ onRequest: () => answered("value", zxid--) });
    const client = await connected(server.port);
    const outcomes = await Promise.all([client.request(getData), client.request(getData)]);
    expect(outcomes).toEqual([
      { outcome: "answered", response: answered("value", 10), xid: 1 },
      { outcome: "answered", response: answered("value", 9), xid: 2 },
    ]);
    expect(client.credentials.lastZxidSeen).toBe(10);
  });

  test("moves a session to another connection by its id and password", async () => {
    const server = await fake({ onRequest: () => answered("value", 7) });
    const first = await connected(server.port);
    await first.request(getData);
    first.disconnect();
    const second = await connected(server.port, { resume: first.credentials });
    expect(second.credentials).toEqual(first.credentials);
    expect(await second.request(getData)).toMatchObject({ outcome: "answered", xid: 2 });
    expect(server.connections[1]?.connectRequest).toMatchObject({
      lastZxidSeen: 7,
      session: first.credentials.session,
      password: first.credentials.password,
    });
  });

  test("distinguishes an expired session, a server that lags behind, and a missing server", async () => {
    const server = await fake({ onRequest: () => "silence", lastZxid: 5 });
    const client = await connected(server.port);
    const resume = client.credentials;
    expect(await connect(server.port, { resume: { ...resume, password: "00" } })).toMatchObject({
      failure: "expired",
    });
    expect(await connect(server.port, { resume: { ...resume, lastZxidSeen: 6 } })).toMatchObject({
      failure: "closed",
    });
    const { port } = server;
    await server.stop();
    expect(await connect(port)).toMatchObject({ failure: "refused" });
  });

  test("gives up if a connect request is not answered", async () => {
    const server = await fake({ onRequest: () => "silence", ignores: "connect" });
    expect(await connect(server.port, { connectTimeoutMs: 30 })).toEqual({
      connected: false,
      failure: "timeout",
      reason: "no session within 30 ms",
    });
  });

  test("delivers events between the replies before and after them", async () => {
    const log: string[] = [];
    const server = await fake({
      onRequest: (request, connection) => {
        if (request.op !== "getData") return answered("", 1);
        connection.sendEvent({ type: "NodeDataChanged", path: request.path, zxid: 3 });
        return answered(request.path);
      },
    });
    const client = await connected(server.port, { onEvent: (event) => log.push(`event ${event.path}`) });
    const ask = async (path: string): Promise<void> => {
      // Waits for more microtasks, as indirect callers do.
      const outcome = await Promise.resolve().then(() => client.request({ op: "getData", path }));
      await Promise.resolve();
      log.push(`${outcome.outcome} ${path}`);
    };
    await Promise.all([ask("/1"), ask("/2"), ask("/3")]);
    expect(log).toEqual(["event /1", "answered /1", "event /2", "answered /2", "event /3", "answered /3"]);
  });

  test("delivers an event from the same packet as the connect response", async () => {
    const server = await fake({ onRequest: () => "silence" });
    const events: string[] = [];
    const client = await connected(server.port, { onEvent: (event) => events.push(event.path) });
    server.connections[0]?.sendEvent({ type: "NodeDeleted", path: "/x", zxid: -1 });
    server.connections[0]?.flush();
    await expect.poll(() => events).toEqual(["/x"]);
    expect(client.connected).toBe(true);
  });

  test("reports unanswered requests as unknown, and requests after the end as unsent", async () => {
    const closed: string[] = [];
    const server = await fake({ onRequest: (request) => (request.op === "sync" ? "hang up" : "silence") });
    const client = await connected(server.port, { onClose: (reason) => closed.push(reason) });
    const outcomes = await Promise.all([client.request(getData), client.request({ op: "sync", path: "/" })]);
    expect(outcomes.map((outcome) => outcome.outcome)).toEqual(["unknown", "unknown"]);
    expect(await client.request(getData)).toMatchObject({ outcome: "unsent" });
    expect(closed).toHaveLength(1);
    expect(client.connected).toBe(false);
  });

  test("reports a request as unsent if no byte of it was written", async () => {
    const server = await fake({ onRequest: () => answered("value") });
    const client = await connected(server.port);
    const outcome = client.request(getData);
    client.disconnect();
    expect(await outcome).toEqual({ outcome: "unsent", reason: "disconnected by the client" });
  });

  test("reports requests as unsent that wait for a full socket", async () => {
    const server: Server = createServer((socket) => {
      socket.on("error", () => {});
      socket.once("data", () => {
        socket.pause();
        const response = Buffer.alloc(4 + 37);
        response.writeInt32BE(37);
        response.writeInt32BE(10_000, 8);
        response.writeInt32BE(1, 16);
        response.writeInt32BE(16, 20);
        socket.write(response);
      });
    });
    await new Promise<void>((resolve) => {
      server.listen(0, "127.0.0.1", resolve);
    });
    cleanups.push(() => void server.close());
    const client = await connected((server.address() as AddressInfo).port);
    const large = { op: "setData", path: "/a", data: "x".repeat(1024 * 1024), version: -1 } as const;
    const outcomes = [];
    for (let count = 0; count < 8; count += 1) {
      outcomes.push(client.request(large));
      await new Promise((resolve) => {
        setImmediate(resolve);
      });
    }
    client.disconnect();
    const kinds = (await Promise.all(outcomes)).map((outcome) => outcome.outcome);
    expect(kinds[0]).toBe("unknown");
    expect(kinds.at(-1)).toBe("unsent");
    // If one request is unsent, so are all after it.
    expect([...kinds].sort().reverse().join()).toBe([...kinds].sort((a, b) => (a < b ? 1 : -1)).join());
    expect(kinds.indexOf("unsent")).toBeGreaterThan(kinds.lastIndexOf("unknown"));
  });

  test("limits the number of open requests", async () => {
    const server = await fake({ onRequest: () => "silence" });
    const client = await connected(server.port, { openRequestsMax: 1 });
    void client.request(getData);
    expect(await client.request(getData)).toEqual({
      outcome: "unsent",
      reason: "1 requests are open already",
    });
  });

  test("ends when a reply is overdue: unknown, never a hang", async () => {
    const server = await fake({ onRequest: () => "silence" });
    const client = await connected(server.port, { requestTimeoutMs: 40 });
    expect(await client.request(getData)).toEqual({
      outcome: "unknown",
      reason: "no reply to getData (xid 1) within 40 ms",
      xid: 1,
    });
    expect(client.connected).toBe(false);
  });

  test("pings an idle server, and ends when it has been silent for two thirds of the session's timeout", async () => {
    // Long enough that a server on a busy machine does not seem silent.
    const sessionTimeoutMs = 900;
    const lively = await fake({ onRequest: () => "silence", sessionTimeoutMs });
    const client = await connected(lively.port);
    await expect.poll(() => lively.connections[0]?.pings, { timeout: 5_000 }).toBeGreaterThan(2);
    expect(client.connected).toBe(true);
    const dead = await fake({ onRequest: () => "silence", sessionTimeoutMs, ignores: "pings" });
    const reasons: string[] = [];
    await connected(dead.port, { onClose: (reason) => reasons.push(reason) });
    await expect
      .poll(() => reasons, { timeout: 5_000 })
      .toEqual([expect.stringMatching(/nothing came from the server for \d+ ms/)]);
    expect(dead.connections[0]?.pings).toBeGreaterThan(0);
  });

  test("closes the session, then the connection", async () => {
    const server = await fake({ onRequest: () => ({ error: null, zxid: 9, result: {} }) });
    const reasons: string[] = [];
    const client = await connected(server.port, { onClose: (reason) => reasons.push(reason) });
    await client.close();
    await client.close();
    expect(server.connections[0]?.received.map(({ request }) => request?.op)).toEqual(["closeSession"]);
    expect(reasons).toEqual(["the session was closed"]);
  });

  test("answers authentication before other open requests", async () => {
    const server = await fake({
      onRequest: (request) => (request.op === "addAuth" ? { error: null, zxid: 0, result: {} } : "silence"),
    });
    const client = await connected(server.port);
    void client.request(getData);
    expect(await client.request({ op: "addAuth", scheme: "digest", auth: "user:password" })).toMatchObject({
      outcome: "answered",
      xid: -4,
    });
  });

  test("does not send what an older server does not understand", async () => {
    const server = await fake({ onRequest: () => "hang up" });
    const client = await connected(server.port, { dialect: "3.4" });
    expect(await client.request({ op: "addWatch", path: "/", mode: "persistent" })).toEqual({
      outcome: "unsent",
      reason: "ZooKeeper 3.4 has no addWatch",
    });
  });

  test("rejects a request that cannot be encoded, and continues", async () => {
    const server = await fake({ onRequest: () => answered("value") });
    const client = await connected(server.port);
    await expect(client.request({ op: "getData", path: "/\udc00" })).rejects.toThrow(/surrogate/);
    await expect(client.request({ op: "delete", path: "/", version: 2 ** 40 })).rejects.toThrow(/32-bit/);
    expect(await client.request(getData)).toMatchObject({ outcome: "answered" });
  });
});

test("keeps an event behind a reply that came in the chunk before it", async () => {
  const frame = (...numbers: readonly number[]): Buffer => {
    const writer = new JuteWriter(64);
    writer.frame(() => numbers.forEach((each) => writer.i32(each)));
    return Buffer.from(writer.take());
  };
  const reply = (xid: number): Buffer => frame(xid, 0, xid, 0);
  // NodeDeleted of the path "/abc".
  const event = frame(-1, -1, -1, 0, 2, 3, 4, Buffer.from("/abc").readInt32BE());
  const socket = new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() });
  const seen: string[] = [];
  const client = new ServerConnection(
    { server: "s1", host: "", port: 0, sessionTimeoutMs: 10_000, onEvent: () => seen.push("event") },
    socket as Socket,
    new FrameReader(1024),
    { protocolVersion: 0, session: "0x1", password: "", timeoutMs: 10_000, readOnly: false },
  );
  cleanups.push(() => client.disconnect());
  for (const xid of [1, 2])
    void client.request({ op: "delete", path: "/abc", version: -1 }).then(() => seen.push(`reply ${xid}`));
  socket.push(Buffer.concat([reply(1), event, reply(2)]));
  socket.push(event);
  await expect.poll(() => seen).toEqual(["reply 1", "event", "reply 2", "event"]);
});
