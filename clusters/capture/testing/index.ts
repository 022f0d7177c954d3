import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import {
  type Event,
  Random,
  RequestPreparation,
  type Transaction,
  type ZnodeRequest,
  ZnodeServer,
} from "../../../model/index.ts";
import { logHeader, logRecord } from "../../protocol/disk/log-writer.ts";
import { JuteWriter } from "../../protocol/jute-writer.ts";
import { writeResponse } from "../../protocol/replies.ts";
import { requestType, writeRequest } from "../../protocol/requests.ts";
import { CaptureReader } from "../capture-reader.ts";
import { type Packet, PacketReader } from "../packets.ts";
import { type Segment, parseSegment } from "../segments.ts";
import { ProxyLegs } from "../proxy-legs.ts";
import { TrafficAccount } from "../traffic-account.ts";

/**
 * Folders with tcpdump's capture of three stock servers whose leader is killed, and one server's log. The
 * clients of `kafka` are three brokers of Kafka 3.9.1. Those of `recipes` are Curator 5.9.0, kazoo 2.11.0 and
 * zkCli, and each packet is in it twice.
 */
export function recorded(name: "kafka" | "recipes"): {
  readonly folder: string;
  readonly file: string;
  readonly bytes: Buffer;
} {
  const folder = join(import.meta.dirname, name);
  const file = join(folder, "capture.pcap.gz");
  return { folder, file, bytes: gunzipSync(readFileSync(file)) };
}

/**
 * Small captures of other clients on 3.9.6. All are healthy but `c-go-rust`, whose server has the mutant m33
 * and owes the C client an event. `early-setwatches` has a folder with the log.
 */
export function clientCapture(name: string): { readonly folder: string; readonly bytes: Buffer } {
  const folder = join(import.meta.dirname, "clients", name);
  return { folder, bytes: gunzipSync(readFileSync(`${folder}.pcap.gz`)) };
}

export interface TcpPacket extends Packet {
  readonly segment: Segment;
}

export function packetsOf(capture: Buffer): readonly TcpPacket[] {
  const packets: TcpPacket[] = [];
  const reader = new PacketReader((packet) => {
    const segment = parseSegment(packet);
    if (typeof segment !== "string") packets.push({ ...packet, segment });
  });
  reader.write(capture);
  reader.flush();
  return packets;
}

function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  values.forEach((value, at) => bytes.writeUInt32LE(value >>> 0, 4 * at));
  return bytes;
}

/** A file in the format pcap. It has at most `snapBytes` of each packet. */
export function pcapOf(packets: readonly Packet[], snapBytes: number = 262_144): Buffer {
  return Buffer.concat([
    words(0xa1b2c3d4, 0x40002, 0, 0, snapBytes, packets[0]?.linkType ?? 1),
    ...packets.map((packet) => pcapRecordOf(packet, snapBytes)),
  ]);
}

function pcapRecordOf({ timeUs, bytes }: Packet, snapBytes: number = Infinity): Buffer {
  const kept = bytes.subarray(0, Math.min(snapBytes, bytes.length));
  return Buffer.concat([
    words(Math.floor(timeUs / 1e6), Math.floor(timeUs % 1e6), kept.length, bytes.length),
    kept,
  ]);
}

export function pcapngOf(packets: readonly Packet[]): Buffer {
  const block = (type: number, body: Buffer): Buffer => {
    const padded = Buffer.concat([body], 4 * Math.ceil(body.length / 4));
    return Buffer.concat([words(type, padded.length + 12), padded, words(padded.length + 12)]);
  };
  return Buffer.concat([
    block(0x0a0d0d0a, words(0x1a2b3c4d, 1, -1, -1)),
    block(1, words(packets[0]!.linkType, 0)),
    ...packets.map(({ timeUs, bytes }) =>
      block(
        6,
        Buffer.concat([
          words(0, Math.floor(timeUs / 2 ** 32), timeUs % 2 ** 32, bytes.length, bytes.length),
          bytes,
        ]),
      ),
    ),
  ]);
}

export type Framing = "ethernet" | "vlan" | "cooked" | "cooked2" | "raw";

/** A packet with this segment and a right checksum. For IPv6, each address gets twelve zeros in front. */
export function packetOf(
  segment: Omit<Segment, "checksum" | "length">,
  timeUs: number,
  framing: Framing = "ethernet",
  isIpv6: boolean = false,
): Packet {
  const ends = [segment.from, segment.to].map((end) => end.split(/[.:]/).map(Number));
  const addresses = Buffer.from(
    ends.flatMap((end) => [...Buffer.alloc(isIpv6 ? 12 : 0), ...end.slice(0, 4)]),
  );
  const tcp = Buffer.concat([Buffer.alloc(20), segment.payload ?? Buffer.alloc(0)]);
  for (const [i, end] of ends.entries()) tcp.writeUInt16BE(end[4]!, 2 * i);
  tcp.writeUInt32BE(segment.sequence >>> 0, 4);
  tcp.writeUInt32BE((segment.acknowledged ?? 0) >>> 0, 8);
  tcp.set(
    [0x50, (segment.acknowledged === undefined ? 0 : 16) | (segment.isSyn ? 2 : 0) | (segment.isEnd ? 1 : 0)],
    12,
  );
  const sum = Buffer.concat([addresses, tcp]).reduce(
    (total, byte, at) => total + (at % 2 === 0 ? 256 : 1) * byte,
    6 + tcp.length,
  );
  tcp.writeUInt16BE(0xffff - (sum % 0xffff), 16);
  const length = isIpv6 ? tcp.length : 20 + tcp.length;
  const ip = isIpv6
    ? [0x60, 0, 0, 0, length >> 8, length, 6, 64]
    : [0x45, 0, length >> 8, length, 0, 0, 0, 0, 64, 6, 0, 0];
  const type = isIpv6 ? [0x86, 0xdd] : [8, 0];
  const links = {
    ethernet: [1, [...Buffer.alloc(12), ...type]],
    vlan: [1, [...Buffer.alloc(12), 0x81, 0, 0, 7, ...type]],
    cooked: [113, [...Buffer.alloc(14), ...type]],
    cooked2: [276, [...type, ...Buffer.alloc(18)]],
    raw: [101, []],
  } as const;
  const [linkType, link] = links[framing];
  return { linkType, timeUs, bytes: Buffer.concat([Buffer.from([...link, ...ip]), addresses, tcp]) };
}

/** The history in a capture, with the data of its znodes. */
export function historyOf(capture: Buffer): {
  readonly events: readonly Event[];
  readonly warnings: readonly string[];
  readonly account: TrafficAccount;
} {
  const account = new TrafficAccount();
  const reader = new CaptureReader({ file: "a.pcap", account, legs: new ProxyLegs() });
  const first = reader.write(capture);
  const [warnings, events] = [reader.endFile(), reader.end()];
  const all = [...first, ...events];
  return {
    events: all.map(({ timeUs, event }, index) => ({
      index,
      time: Math.round(1000 * (timeUs - all[0]!.timeUs)),
      ...event,
    })),
    warnings,
    account,
  };
}

/** Writes a capture of sixteen connections that read and write a hundred znodes. */
export function writeRegisterCapture(
  path: string,
  operations: number,
  onCommit?: (transaction: Transaction) => void,
): void {
  const [random, writer, file] = [new Random(1), new JuteWriter(), openSync(path, "w")];
  const server = new ZnodeServer<number>({ deliver: () => undefined });
  const { tree } = server;
  const preparation = new RequestPreparation(tree, { checkSessions: false, appliesAtOnce: true });
  const sent = Array.from({ length: 16 }, (_, i) => [1e6 * i, 2e9 + 1e6 * i]);
  // Building each packet anew takes longer than checking it. They have no checksum, as with offloading.
  const headers = sent.map((_, client) =>
    connectionOf(`10.0.0.2:${40_000 + client}`, "10.0.0.1:2181", [Buffer.alloc(0), Buffer.alloc(0)], 0).map(
      ({ bytes }) => bytes.fill(0, 50, 52),
    ),
  );
  const commit = (transaction: Transaction) => {
    onCommit?.(transaction);
    return server.apply(transaction.header, transaction.body);
  };
  let records = [pcapOf([])];
  for (let i = 0; i < operations; i++) {
    const [client, znode, data] = [i % 16, `/r${i < 100 ? i : random.below(100)}`, String(i)];
    const request: ZnodeRequest =
      i < 100
        ? { op: "create", path: znode, data, mode: "persistent" }
        : random.chance(0.5)
          ? { op: "getData", path: znode }
          : { op: "setData", path: znode, data, version: -1 };
    const header = {
      session: "0x1",
      cxid: i + 1,
      zxid: Math.max(2 ** 32, tree.lastProcessedZxid) + 1,
      timeMs: 1_800_000_000_000 + i,
    };
    const response =
      request.op === "getData"
        ? server.respond(request, client)
        : commit({ header, body: preparation.prepare(header, request, []) });
    for (const side of [0, 1]) {
      writer.frame(() =>
        side === 0
          ? writeRequest(writer, request, i + 1, "3.6")
          : writeResponse(writer, i + 1, requestType(request, "3.6"), response),
      );
      const [payload, numbers] = [writer.take(), sent[client]!];
      const bytes = Buffer.concat([headers[client]![side]!, payload]);
      bytes.writeUInt16BE(40 + payload.length, 16);
      bytes.writeUInt32BE(numbers[side]! >>> 0, 38);
      bytes.writeUInt32BE(numbers[1 - side]! >>> 0, 42);
      records.push(pcapRecordOf({ linkType: 1, timeUs: 100 * i + 50 * side, bytes }));
      numbers[side]! += payload.length;
    }
    if (records.length < 1000 && i < operations - 1) continue;
    writeFileSync(file, Buffer.concat(records));
    records = [];
  }
  closeSync(file);
}

/** Writes the transaction log of that capture into a data directory. */
export function writeRegisterLog(folder: string, operations: number): void {
  mkdirSync(join(folder, "version-2"));
  const file = openSync(join(folder, "version-2/log.100000001"), "w");
  writeFileSync(file, logHeader());
  writeRegisterCapture("/dev/null", operations, (transaction) => writeFileSync(file, logRecord(transaction)));
  closeSync(file);
}

/** The same bytes in other segments. `cut` chooses where a payload of this length is split. */
export function resegmented(
  packets: readonly TcpPacket[],
  cut: (length: number) => number,
): readonly Packet[] {
  return packets.flatMap(({ segment, timeUs }) => {
    const { payload = Buffer.alloc(0), sequence } = segment;
    const at = payload.length < 2 ? 0 : cut(payload.length);
    const rest = packetOf({ ...segment, sequence: sequence + at, payload: payload.subarray(at) }, timeUs);
    if (at === 0) return [rest];
    return [packetOf({ ...segment, isEnd: false, payload: payload.subarray(0, at) }, timeUs), rest];
  });
}

/** Adds the connections between the clients and a proxy in front of each server. */
export function withOuterLegs(
  packets: readonly TcpPacket[],
  servers: readonly string[],
): readonly TcpPacket[] {
  const outside = (end: string): string => end.replace(/^\d+/, "99");
  return packets.flatMap((inner) => {
    const { from, to, sequence, acknowledged } = inner.segment;
    const segment = {
      ...inner.segment,
      from: outside(from),
      to: outside(to),
      sequence: sequence + 1e9,
      acknowledged: acknowledged && acknowledged + 1e9,
    };
    const outer = { ...packetOf(segment, inner.timeUs), segment };
    return servers.includes(to) ? [outer, inner] : [inner, outer];
  });
}

/** A connection on which client and server take turns, and that the server closes. */
export function connectionOf(
  client: string,
  server: string,
  payloads: readonly Buffer[],
  timeUs: number,
): readonly Packet[] {
  const [ends, sent] = [
    [client, server],
    [1000, 2000],
  ];
  return [...payloads, undefined].map((payload, at) => {
    const side = payload === undefined ? 1 : at % 2;
    const numbers = { sequence: sent[side]!, acknowledged: sent[1 - side]! };
    sent[side]! += payload?.length ?? 0;
    return packetOf(
      {
        from: ends[side]!,
        to: ends[1 - side]!,
        ...numbers,
        isSyn: false,
        isEnd: payload === undefined,
        payload,
      },
      timeUs,
    );
  });
}
