import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { formatMessageLine, parseMessageLine, type MessageEvent } from "../../model/index.ts";
import { Relay } from "./relay.ts";
import * as fc from "fast-check";

/** A QuorumPacket without data and without authinfo. */
function packet(type: number, zxid: number): Buffer {
  const bytes = Buffer.alloc(20, 0xff);
  bytes.writeInt32BE(type);
  bytes.writeBigInt64BE(BigInt(zxid), 4);
  return bytes;
}
const [ack, commit, snap] = [3, 4, 15];
const portOf = (server: Server): number => (server.address() as AddressInfo).port;

/** Server 2, its relay, and a connection from server 1. */
async function connected() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const events: MessageEvent[] = [];
  const relay = new Relay({ own: 2, peers: { "127.0.0.1": 1 } }, (event) =>
    events.push(parseMessageLine(formatMessageLine(event))),
  );
  const entrance = await relay.listen(2888, 0, portOf(server));
  const peer = connect(portOf(entrance), "127.0.0.1")
    .setNoDelay()
    .on("error", () => {});
  const [accepted] = (await once(server, "connection")) as [Socket];
  const received: Buffer[] = [];
  accepted.on("data", (bytes: Buffer) => received.push(bytes)).on("error", () => {});
  onTestFinished(() => {
    peer.destroy();
    for (const listening of [server, entrance]) listening.close();
  });
  const said = (): readonly string[] =>
    events.map(({ action, type, zxid }) => [action, type, zxid].join(" ").trim());
  return { relay, peer, accepted, said, bytes: () => Buffer.concat(received) };
}

const soon = (assertion: () => void): Promise<void> =>
  vi.waitFor(assertion, { timeout: 20_000, interval: 2 });

test("forwards every byte and reports every packet, wherever the stream is split", async () => {
  // The snapshot contains what looks like a packet.
  const stream = Buffer.concat([
    packet(snap, 7),
    packet(ack, 1),
    Buffer.from("\0\0\0\nBenWasHere"),
    packet(commit, 8),
  ]);
  await fc.assert(
    fc.property(fc.uniqueArray(fc.nat(stream.length), { maxLength: 6 }), async (cuts) => {
      const { peer, said, bytes } = await connected();
      let from = 0;
      for (const to of [...cuts.toSorted((a, b) => a - b), stream.length]) {
        peer.write(stream.subarray(from, (from = to)));
        // Sockets are read between two turns of the event loop.
        for (let turn = 0; turn < 2; turn++) await new Promise(setImmediate);
      }
      await soon(() => expect(bytes()).toEqual(stream));
      expect(said()).toEqual(["open", "pass SNAP 7", "pass COMMIT 8"]);
    }),
    { numRuns: 30 },
  );
});

test("holds a packet and those behind it, steps, drops and cuts", async () => {
  const { relay, peer, accepted, said, bytes } = await connected();
  relay.execute({ do: "set rules", id: 1, rules: [{ action: "hold", from: 1, types: ["ACK"] }] });
  peer.write(Buffer.concat([1, 2, 3, 4].map((zxid) => packet(ack, zxid))));
  await soon(() => expect(said()).toEqual(["open", "hold ACK 1"]));
  relay.execute({ do: "step", from: 1, to: 2 });
  await soon(() => expect(bytes()).toEqual(packet(ack, 1)));
  relay.execute({
    do: "set rules",
    id: 2,
    rules: [
      { action: "drop", zxid: "2" },
      { action: "cut", zxid: "4" },
    ],
  });
  await new Promise((resolve) => accepted.on("close", resolve));
  expect(said().slice(2)).toEqual([
    "pass ACK 1",
    "hold ACK 2",
    "drop ACK 2",
    "pass ACK 3",
    "cut ACK 4",
    "cut",
  ]);
  expect(bytes()).toEqual(Buffer.concat([packet(ack, 1), packet(ack, 3)]));
});

test("says that it does not understand a stream, and forwards it unchanged", async () => {
  const { peer, said, bytes } = await connected();
  const stream = Buffer.concat([packet(99, 1), Buffer.alloc(9 * 2 ** 20, 1)]);
  peer.write(stream);
  await soon(() => expect(bytes().length).toBe(stream.length));
  peer.end();
  await soon(() => expect(said()).toEqual(["open", "undecoded", "close"]));
});

test("a server's reset reaches a peer that is blocked in a write, and so does not read", async () => {
  const { peer, accepted, said } = await connected();
  // More than the kernel's buffers hold, in both directions.
  const flood = Buffer.concat([packet(99, 1), Buffer.alloc(64 * 2 ** 20)]);
  for (const socket of [peer, accepted]) socket.pause().write(flood);
  await soon(() => expect(said()).toEqual(["open", "undecoded", "undecoded"]));
  // A write has no event for having stalled.
  await sleep(200);
  accepted.resetAndDestroy();
  await soon(() => expect(peer.destroyed).toBe(true));
  expect(said().at(-1)).toBe("close");
});
