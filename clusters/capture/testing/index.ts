import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Event } from "../../../model/index.ts";
import { CaptureReader } from "../capture-reader.ts";
import { type Packet, PacketReader } from "../packets.ts";
import { type Segment, parseSegment } from "../segments.ts";
import { ProxyLegs } from "../proxy-legs.ts";
import { TrafficAccount } from "../traffic-account.ts";
import { packetOf } from "./packets.ts";

export { CaptureWriter } from "./capture-writer.ts";
export { type Framing, connectionOf, packetOf, pcapOf, pcapngOf } from "./packets.ts";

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
