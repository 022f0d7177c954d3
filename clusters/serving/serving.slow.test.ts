import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type WatchEvent, type ZnodeRequest, defaultRelease } from "../../model/index.ts";
import type { ClusterClient, ConnectOptions, ConnectResult } from "../cluster.ts";
import { opCode } from "../protocol/codes.ts";
import { FrameReader } from "../protocol/frames.ts";
import { askServer, connectToServer, parseServerStatus } from "../protocol/index.ts";
import { JuteReader } from "../protocol/jute-reader.ts";
import { JuteWriter } from "../protocol/jute-writer.ts";
import {
  readConnectResponse,
  readReplyHeader,
  readStrings,
  writeConnectRequest,
} from "../protocol/records.ts";
import { writeRequest } from "../protocol/requests.ts";
import { parseMonitor } from "../testing/fake-server.ts";
import { frame } from "../testing/frame.ts";
import { handshakeForms, replyToHandshake } from "../testing/handshakes.ts";
import { ServedCluster } from "./index.ts";
import * as fc from "fast-check";

const ensemble = new ServedCluster({ seed: 1, port: 0 });
beforeAll(() => ensemble.start());
afterAll(() => ensemble.stop());

const port = (server = 1): number => ensemble.ports[server - 1] ?? 0;

function tryConnect(server = 1, options: Partial<ConnectOptions> = {}): Promise<ConnectResult> {
  const name = `s${server}`;
  return connectToServer({
    server: name,
    host: "127.0.0.1",
    port: port(server),
    sessionTimeoutMs: 1000,
    ...options,
  });
}

async function open(server = 1, options: Partial<ConnectOptions> = {}): Promise<ClusterClient> {
  const result = await tryConnect(server, options);
  if (!result.connected) throw new Error(result.reason);
  return result.client;
}

async function ask(client: ClusterClient, request: ZnodeRequest): Promise<object> {
  const outcome = await client.request(request);
  return outcome.outcome === "answered" ? outcome.response : outcome;
}

describe("sessions", () => {
  test("move to another server with their password, and are gone with a wrong one", async () => {
    const client = await open(1);
    await ask(client, { op: "create", path: "/moving", data: "", mode: "ephemeral" });
    const resume = client.credentials;
    client.disconnect();
    const wrong = await tryConnect(2, { resume: { ...resume, password: "00".repeat(16) } });
    expect(wrong).toMatchObject({ connected: false, failure: "expired" });
    const moved = await open(2, { resume });
    expect(moved.credentials.session).toBe(resume.session);
    expect(await ask(moved, { op: "exists", path: "/moving" })).toMatchObject({
      result: { stat: { ephemeralOwner: resume.session } },
    });
    await moved.close();
    expect(await tryConnect(1, { resume })).toMatchObject({ connected: false, failure: "expired" });
  });

  test("survive if the whole process stalls for longer than their timeout", async () => {
    const client = await open(1);
    const until = performance.now() + 2 * client.credentials.timeoutMs;
    while (performance.now() < until);
    // A new session needs a quorum, so the ensemble has run again after this.
    await (await open(1)).close();
    // Our own client may have given up meanwhile. Its session must be there.
    const { credentials } = client;
    client.disconnect();
    const again = await open(1, { resume: credentials });
    expect(again.credentials.session).toBe(credentials.session);
    await again.close();
  });
});

test("keeps data that is not text, and text that looks like it", async () => {
  const client = await open();
  for (const data of ["base64,/w==", "base64,YmFzZTY0LC93PT0=", "ü"]) {
    await ask(client, { op: "create", path: "/data", data, mode: "persistent" });
    const dataLength = { "base64,/w==": 1, "base64,YmFzZTY0LC93PT0=": 11, ü: 2 }[data];
    expect(await ask(client, { op: "getData", path: "/data" })).toMatchObject({
      result: { data, stat: { dataLength } },
    });
    await ask(client, { op: "delete", path: "/data", version: -1 });
  }
  await client.close();
});

test("notifies watchers on other servers, and hangs up on the clients of a killed one", async () => {
  const events: WatchEvent[] = [];
  let reason = "";
  const watcher = await open(2, {
    onEvent: (event) => void events.push(event),
    onClose: (why) => {
      reason = why;
    },
  });
  await ask(watcher, { op: "exists", path: "/watched", watch: true });
  const writer = await open(3);
  await ask(writer, { op: "create", path: "/watched", data: "", mode: "ephemeral" });
  await expect.poll(() => events).toMatchObject([{ type: "NodeCreated", path: "/watched" }]);
  const fault = await ensemble.apply({ kind: "kill", servers: ["s2"] });
  await expect.poll(() => reason, { timeout: 1000 }).not.toBe("");
  expect(await tryConnect(2)).toMatchObject({ connected: false });
  await fault.undo();
  await ensemble.awaitQuorum(10_000);
  await (await open(2)).close();
  await writer.close();
});

test("answers four-letter words as servers do", async () => {
  const client = await open();
  const at = { host: "127.0.0.1", port: port() };
  expect(await askServer("ruok", at)).toEqual({ answered: true, text: "imok" });
  const srvr = await askServer("srvr", at);
  const roles = await ensemble.roles();
  expect(srvr.answered && parseServerStatus(srvr.text)).toMatchObject({
    role: roles.get("s1"),
    release: defaultRelease,
  });
  const mntr = await askServer("mntr", at);
  expect(mntr.answered && parseMonitor(mntr.text).get("zk_num_alive_connections")).toBe("2");
  const cons = await askServer("cons", at);
  expect(cons.answered && cons.text).toContain(`sid=${client.credentials.session}`);
  await client.close();
});

/** A connection that sends whatever a test wants. */
class RawClient {
  readonly socket: Socket = connect(port(), "127.0.0.1");
  readonly #frames = new FrameReader();
  readonly #received: JuteReader[] = [];

  constructor() {
    this.socket.on("error", () => {});
    this.socket.on("data", (chunk: Buffer) => {
      this.#frames.push(chunk);
      for (let frame = this.#frames.next(); frame !== undefined; frame = this.#frames.next())
        this.#received.push(new JuteReader(frame));
    });
  }

  async next(): Promise<JuteReader> {
    await expect.poll(() => this.#received.length).toBeGreaterThan(0);
    return this.#received.shift() as JuteReader;
  }
}

const hello = frame((writer) =>
  writeConnectRequest(writer, {
    protocolVersion: 0,
    lastZxidSeen: 0,
    timeoutMs: 1000,
    session: "0x0",
    password: "00".repeat(16),
    readOnly: false,
  }),
);

test.each(handshakeForms)("answers a handshake as stock does: %s", async (_, hex, reply) => {
  expect(await replyToHandshake({ host: "127.0.0.1", port: port() }, hex)).toBe(reply);
});

test("answers the requests that only other clients send", async () => {
  const client = new RawClient();
  const request = (type: number, body: (writer: JuteWriter) => void): Buffer =>
    frame((writer) => (writer.i32(7), writer.i32(type), body(writer)));
  const send = async (type: number, body: (writer: JuteWriter) => void): Promise<[number, JuteReader]> => {
    client.socket.write(request(type, body));
    const reply = await client.next();
    return [readReplyHeader(reply).error, reply];
  };
  // This request waits for the session.
  const early = request(opCode.getChildren, (w) => (w.string("/zookeeper"), w.bool(false)));
  client.socket.write(Buffer.concat([hello, early]));
  expect(readConnectResponse(await client.next())).toMatchObject({ timeoutMs: 1000 });
  const children = await client.next();
  expect(readReplyHeader(children)).toMatchObject({ xid: 7, error: 0 });
  expect(readStrings(children, "children").sort()).toEqual(["config", "quota"]);
  children.expectEnd("the oldest getChildren, which has no Stat");

  const [, count] = await send(opCode.getAllChildrenNumber, (w) => w.string("/zookeeper"));
  expect(count.i32("count")).toBe(2);
  const [, identities] = await send(opCode.whoAmI, () => {});
  expect(identities.vector("ids", 8, (r) => [r.string("scheme"), r.string("id")])).toEqual([
    ["ip", "127.0.0.1"],
  ]);
  const [none] = await send(opCode.checkWatches, (w) => (w.string("/"), w.i32(3)));
  expect(none).toBe(-121);
  const [, ephemerals] = await send(opCode.getEphemerals, (w) => w.string("/"));
  expect(readStrings(ephemerals, "ephemerals")).toEqual([]);

  const part = (writer: JuteWriter, type: number, path: string): void => {
    writer.i32(type);
    writer.bool(false);
    writer.i32(-1);
    writer.string(path);
    writer.bool(false);
  };
  const [, reads] = await send(opCode.multiRead, (writer) => {
    part(writer, opCode.getChildren, "/zookeeper/quota");
    part(writer, opCode.getData, "/nowhere");
    writer.i32(-1);
    writer.bool(true);
    writer.i32(-1);
  });
  expect([reads.i32("type"), reads.bool("done"), reads.i32("err")]).toEqual([opCode.getChildren, false, 0]);
  expect(readStrings(reads, "children")).toEqual([]);
  expect([reads.i32("type"), reads.bool("done"), reads.i32("err")]).toEqual([-1, false, -101]);
  client.socket.destroy();
});

describe("bytes that break the protocol", () => {
  test("end their own connection and no other", async () => {
    const bystander = await open();
    for (const bytes of [
      Buffer.alloc(64),
      Buffer.from("GET / HTTP/1.1\r\n\r\n"),
      Buffer.from([0x7f, 255, 255, 255]),
    ]) {
      const { socket } = new RawClient();
      const closed = once(socket, "close");
      socket.write(bytes);
      await closed;
    }
    expect(await ask(bystander, { op: "exists", path: "/" })).toMatchObject({ error: null });
    await bystander.close();
  });

  test(
    "never stop the server, wherever a valid conversation is changed or cut",
    { timeout: 60_000 },
    async () => {
      const requests: readonly ZnodeRequest[] = [
        { op: "create", path: "/fuzz", data: "x", mode: "ephemeral-sequential" },
        { op: "multi", operations: [{ op: "check", path: "/", version: -1 }] },
        {
          op: "setWatches",
          relativeZxid: 0,
          data: ["/"],
          exists: [],
          children: [],
          persistent: [],
          persistentRecursive: [],
        },
        { op: "addAuth", scheme: "digest", auth: "a:b" },
        { op: "getData", path: "/", watch: true },
      ];
      const valid = Buffer.concat([
        hello,
        ...requests.map((request, xid) => frame((writer) => writeRequest(writer, request, xid, "3.6"))),
      ]);
      const bystander = await open(1, { sessionTimeoutMs: 10_000 });
      await fc.assert(
        fc.property(
          fc.array(fc.record({ at: fc.nat({ max: valid.length - 1 }), byte: fc.nat({ max: 255 }) }), {
            minLength: 1,
            maxLength: 3,
          }),
          fc.nat({ max: valid.length }),
          async (changes, cut) => {
            const bytes = Buffer.from(valid);
            for (const { at, byte } of changes) bytes[at] = byte;
            const { socket } = new RawClient();
            socket.write(bytes.subarray(0, cut));
            await new Promise((resolve) => setImmediate(resolve));
            socket.end(bytes.subarray(cut));
            expect(await ask(bystander, { op: "exists", path: "/" })).toMatchObject({ error: null });
          },
        ),
        { numRuns: 200 },
      );
      await bystander.close();
    },
  );
});
