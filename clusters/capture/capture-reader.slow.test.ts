import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Event } from "../../model/index.ts";
import { CaptureReader } from "./capture-reader.ts";
import {
  CaptureWriter,
  type Framing,
  historyOf,
  packetOf,
  packetsOf,
  pcapOf,
  pcapngOf,
  recorded,
} from "./testing/index.ts";
import { TrafficAccount } from "./traffic-account.ts";

const kafka = recorded("kafka").bytes;
const packets = packetsOf(kafka).slice(0, 900);
const { events: expected } = historyOf(pcapOf(packets));

const answers = (events: readonly Event[]): readonly string[] =>
  events
    .filter(({ zxid }) => zxid !== undefined)
    .map(({ f, value, zxid }) => JSON.stringify([f, value, zxid]))
    .toSorted();

test("Kafka's capture has the operations and events that a proxy counted beside it", () => {
  const { events, warnings } = historyOf(kafka);
  expect(events.filter(({ type, f }) => type === "invoke" && f !== "ping")).toHaveLength(2309);
  expect(events.filter(({ process }) => process === "watches")).toHaveLength(104);
  expect(warnings).toEqual([]);
});

test.each<Framing>(["ethernet", "vlan", "cooked", "cooked2", "raw"])(
  "%s gives the same responses, with IPv4 in pcap and IPv6 in pcapng",
  (framing) => {
    const framed = (isIpv6: boolean) =>
      packets.map(({ segment, timeUs }) => packetOf(segment, timeUs, framing, isIpv6));
    expect(answers(expected).length).toBeGreaterThan(200);
    expect(answers(historyOf(pcapOf(framed(false))).events)).toEqual(answers(expected));
    expect(answers(historyOf(pcapngOf(framed(true))).events)).toEqual(answers(expected));
  },
);

test("segments may be split, repeated and swapped, and sequence numbers may wrap", async () => {
  const shift = 2 ** 32 - packets[20]!.segment.sequence;
  await fc.assert(
    fc.property(fc.iterator(fc.nat(30), { minLength: Infinity }), (draws) => {
      const changed = packets.flatMap(({ segment, timeUs }) => {
        const { payload = Buffer.alloc(0), sequence, acknowledged } = segment;
        const part = (from: number, to?: number) =>
          packetOf(
            {
              ...segment,
              sequence: sequence + shift + from,
              acknowledged: acknowledged && acknowledged + shift,
              payload: payload.subarray(from, to),
            },
            timeUs,
          );
        const draw = draws.next().value as number;
        if (payload.length < 12 || draw > 10) return draw === 11 ? [part(0), part(0)] : [part(0)];
        return draw % 2 === 0 ? [part(0, 20 + draw), part(draw)] : [part(draw), part(0, draw)];
      });
      expect(answers(historyOf(pcapOf(changed)).events)).toEqual(answers(expected));
    }),
    { numRuns: 5 },
  );
});

test("a hole in both directions costs no later exchange, and delays none", () => {
  const pieces: Buffer[] = [];
  const writer = new CaptureWriter((bytes) => pieces.push(Buffer.from(bytes)));
  writer.connect(0, "0x1", 4000);
  const exchange = (xid: number): void => {
    const request = { op: "delete", path: `/${xid}`, version: -1 } as const;
    writer.request(0, xid, request);
    writer.respond(0, xid, request, { zxid: xid, error: null, result: {} });
  };
  exchange(1);
  const before = pieces.length;
  exchange(2);
  const missing = pieces.length - before;
  exchange(3);
  const invoked = (kept: readonly Buffer[]) =>
    historyOf(Buffer.concat(kept))
      .events.filter(({ f }) => f === "delete")
      .map(({ type, time, value }) => [type, time, value]);
  expect(invoked(pieces.toSpliced(before, missing))).toEqual(invoked(pieces).toSpliced(2, 2));
});

test("chunks may end anywhere", () => {
  const [reader, bytes] = [
    new CaptureReader({ file: "a.pcap", account: new TrafficAccount() }),
    pcapngOf(packets),
  ];
  let count = 0;
  for (let at = 0; at < bytes.length; at += 77) count += reader.write(bytes.subarray(at, at + 77)).length;
  expect(count + reader.end().length).toBe(expected.length);
});

test("a history has no password, and no hash of one", () => {
  const { bytes } = recorded("recipes");
  expect(bytes.includes("demo:not-a-secret")).toBe(true);
  const text = JSON.stringify(historyOf(bytes).events);
  expect(text).toContain("addAuth");
  expect(text).not.toContain("not-a-secret");
});

test("captures that cannot be read say why", () => {
  const tls = packets.map(({ segment, timeUs }) =>
    packetOf({ ...segment, payload: Buffer.alloc(segment.payload!.length, Buffer.from([0x17, 3])) }, timeUs),
  );
  expect(historyOf(pcapOf(tls)).account.warnings.join()).toMatch(/encrypted with TLS/);
  expect(historyOf(pcapOf(packets.map((packet) => ({ ...packet, linkType: 127 })))).warnings.join()).toMatch(
    /unknown link type/,
  );
  expect(historyOf(pcapOf(packets, 200)).warnings.join()).toMatch(/are shortened; capture without -s/);
  expect(historyOf(pcapOf(packets).subarray(0, -3)).warnings.join()).toMatch(/last packet is cut off/);
});

test("a flood of short connections is counted, and does not displace the open ones", () => {
  const framed = packets.map(({ segment, timeUs }) => packetOf(segment, timeUs));
  const flood = Array.from({ length: 21_000 }, (_, i) => {
    const segment = { from: `10.9.9.9:${3000 + i}`, to: "10.9.9.1:2181", sequence: i, acknowledged: 1 };
    return packetOf({ ...segment, isSyn: false, isEnd: true, payload: Buffer.from("ruok") }, 0);
  });
  const { events, account } = historyOf(pcapOf([...framed.slice(0, 450), ...flood, ...framed.slice(450)]));
  expect(events).toEqual(expected);
  expect(account.total.bytes.get("in four-letter words")).toBe(4 * flood.length);
});

describe("damage that reaches from a packet into the next record", () => {
  const servers = new Set(expected.map(({ server }) => server));
  // Kafka's capture was made with checksum offload, so nothing in the packet itself shows the damage.
  const response = packets.findLastIndex(({ segment }) => servers.has(segment.from) && segment.length > 80);
  const responseEnd = pcapOf(packets.slice(0, response + 1)).length;
  const start = responseEnd - 40;
  const damages = {
    "zeros up to the end of the file": (file: Buffer) => file.fill(0, start),
    "zeros in the next header": (file: Buffer) => file.fill(0, start, responseEnd + 16),
    "other bytes": (file: Buffer) => file.fill(0x55, start, responseEnd + 16),
    "missing bytes": (file: Buffer) => Buffer.concat([file.subarray(0, start), file.subarray(start + 8)]),
  };

  test.each(Object.entries(damages))("leaves that packet out: %s", (_, damage) => {
    expect(packets[response]!.segment.checksum).toBe("none");
    const { events, warnings } = historyOf(damage(pcapOf(packetsOf(kafka))));
    expect(events).toEqual(historyOf(pcapOf(packets.slice(0, response))).events);
    expect(warnings.join()).toContain(`damaged near byte ${responseEnd},`);
  });

  test.each([0, 5, 20])("is not assumed if the file ends %i bytes after the packet", (extraBytes) => {
    const { events } = historyOf(pcapOf(packetsOf(kafka)).subarray(0, responseEnd + extraBytes));
    expect(answers(events)).toEqual(answers(historyOf(pcapngOf(packets.slice(0, response + 1))).events));
  });

  test("is not awaited if a live capture pauses", () => {
    const reader = new CaptureReader({ file: "-", account: new TrafficAccount() });
    reader.write(pcapOf(packets.slice(0, response + 1)));
    expect(reader.flush().at(-1)?.timeUs).toBe(packets[response]!.timeUs);
  });
});
