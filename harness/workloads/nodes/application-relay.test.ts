import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import {
  type ClusterClient,
  type Endpoint,
  ServedCluster,
  connectToServer,
} from "../../../clusters/index.ts";
import type { Event } from "../../../model/index.ts";
import { checkRelay } from "../../../checkers/histories/applications/index.ts";
import { ApplicationRelay } from "./application-relay.ts";

async function relayTo(server: Endpoint) {
  const events: Event[] = [];
  const notes: string[] = [];
  const disk = { isFull: false };
  const relay = new ApplicationRelay(
    {
      now: () => 0,
      record(event) {
        if (disk.isFull) throw new Error("no space left on device");
        events.push({ index: events.length, time: 0, ...event });
      },
    },
    new Map([["s1", server]]),
    { nodes: 1, isOnOwnEnsemble: true, note: (line) => notes.push(line) },
  );
  const network = await relay.open(0);
  onTestFinished(() => relay.close());
  return { relay, port: network.ports[0]!, events, notes, disk };
}

async function rawServer(serve: (socket: Socket) => void): Promise<Endpoint> {
  const server = createServer({ allowHalfOpen: true }, serve).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
}

async function zookeeper(): Promise<Endpoint> {
  const served = new ServedCluster({ seed: 1, port: 0, servers: 1 });
  await served.start();
  onTestFinished(() => served.stop());
  return served.endpoints().get("s1")!;
}

async function clientAt(port: number): Promise<ClusterClient> {
  const result = await connectToServer({ server: "s1", host: "127.0.0.1", port, sessionTimeoutMs: 10_000 });
  if (!result.connected) throw new Error(result.reason);
  return result.client;
}

const secret = { op: "setData", path: "/", data: "top secret", version: -1 } as const;

test("the application gets its data, and the history only their hash", async () => {
  const { relay, port, events } = await relayTo(await zookeeper());
  const client = await clientAt(port);
  await client.request(secret);
  expect(await client.request({ op: "getData", path: "/" })).toMatchObject({
    response: { result: { data: secret.data } },
  });
  await client.close();
  await relay.close();
  expect(JSON.stringify(events)).toMatch(/"data":"#[\w-]{16}:10"/);
  expect(JSON.stringify(events)).not.toContain(secret.data);
  expect(checkRelay(events).verdict).toBe("holds");
});

test.each([
  ["random bytes", Buffer.concat([Buffer.of(0x16, 3, 1), randomBytes(4_000_000)])],
  ["half a frame", Buffer.of(0, 0, 0, 44, 0, 0)],
])("%s pass unchanged in both directions, up to the last one, and are reported", async (_, bytes) => {
  const { relay, port, events } = await relayTo(await rawServer((socket) => socket.pipe(socket)));
  const client = connect(port, "127.0.0.1");
  client.write(bytes);
  // The end of the stream follows the first echo, so that the relay sees a server that answers.
  await once(client, "readable");
  expect((await buffer(client.end())).equals(bytes)).toBe(true);
  await relay.close();
  expect(checkRelay(events)).toMatchObject({ verdict: "unknown", coverage: { skipped: 1 } });
});

test("a four-letter word gets its reply, and is no gap", async () => {
  const { relay, port, events } = await relayTo(await zookeeper());
  const client = connect(port, "127.0.0.1");
  client.write("srvr");
  expect(String(await buffer(client))).toContain("Mode: ");
  await (await clientAt(port)).close();
  await relay.close();
  expect(checkRelay(events).verdict).toBe("holds");
});

test("after a failure of the recording, old and new connections work, and the run cannot hold", async () => {
  const { relay, port, events, notes, disk } = await relayTo(await zookeeper());
  const first = await clientAt(port);
  disk.isFull = true;
  expect(await first.request(secret)).toMatchObject({ response: { error: null } });
  // A history with a hole could accuse the servers, so the recording does not begin again.
  disk.isFull = false;
  const recorded = events.length;
  const second = await clientAt(port);
  for (const client of [first, second]) {
    expect(await client.request(secret)).toMatchObject({ response: { error: null } });
    await client.close();
  }
  expect(events).toHaveLength(recorded);
  expect(notes).toEqual([expect.stringContaining("no space left on device")]);
  await relay.close();
  expect(checkRelay(events).verdict).toBe("unknown");
});

test("a relay that cannot even record its failure says so when it is closed", async () => {
  const { relay, port, disk } = await relayTo(await zookeeper());
  disk.isFull = true;
  await (await clientAt(port)).close();
  await expect(relay.close()).rejects.toThrow("no space left on device");
});
