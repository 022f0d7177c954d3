import type { Packet } from "./packets.ts";

/** A TCP segment. */
export interface Segment {
  /** "10.0.0.1:2181", "[fe80:0:0:0:0:0:0:1]:2181". */
  readonly from: string;
  readonly to: string;
  readonly sequence: number;
  /** Undefined without the flag ACK. */
  readonly acknowledged: number | undefined;
  readonly isSyn: boolean;
  /** FIN or RST. */
  readonly isEnd: boolean;
  /** Of its payload on the wire, in bytes. */
  readonly length: number;
  /** Undefined if the capture has only a part of it. */
  readonly payload: Buffer | undefined;
  /** A sender that leaves the checksum to its network card has none to verify. */
  readonly checksum: "right" | "wrong" | "none";
}

/** By link type: where the IP packet begins. Ethernet, and the two cooked headers of `tcpdump -i any`, have a type field. */
const linkLayers: ReadonlyMap<number, { readonly length: number; readonly typeAt?: number }> = new Map([
  [0, { length: 4 }],
  [1, { length: 14, typeAt: 12 }],
  [101, { length: 0 }],
  [108, { length: 4 }],
  [113, { length: 16, typeAt: 14 }],
  [228, { length: 0 }],
  [229, { length: 0 }],
  [276, { length: 20, typeAt: 0 }],
]);
const etherTypes = { ip: new Set([0x0800, 0x86dd]), vlan: new Set([0x8100, 0x88a8, 0x9100]) };
const tcp = 6;
/** Hop-by-hop options, routing, and destination options. */
const ipv6Extensions: ReadonlySet<number> = new Set([0, 43, 60]);
const flags = { fin: 1, syn: 2, rst: 4, ack: 16 };

export function isKnownLinkType(linkType: number): boolean {
  return linkLayers.has(linkType);
}

/** The TCP segment in a packet; undefined for other packets, for fragments, and if its headers are incomplete. */
export function segmentOf({ linkType, bytes }: Packet): Segment | undefined {
  let { length: at, typeAt } = linkLayers.get(linkType) ?? { length: Infinity };
  for (
    ;
    typeAt !== undefined && at <= bytes.length && etherTypes.vlan.has(bytes.readUInt16BE(typeAt));
    at += 4
  )
    typeAt = at + 2;
  if (at + 40 > bytes.length || (typeAt !== undefined && !etherTypes.ip.has(bytes.readUInt16BE(typeAt))))
    return undefined;
  const ip = bytes.subarray(at);
  const version = ip[0]! >> 4;
  if (version === 4) {
    const isFragment = (ip.readUInt16BE(6) & 0x3fff) !== 0;
    // With segmentation offload, the length may be left to the network card.
    const end = ip.readUInt16BE(2) || ip.length;
    return ip[9] !== tcp || isFragment
      ? undefined
      : tcpSegment(ip, 4 * (ip[0]! & 15), end, ip.subarray(12, 20));
  }
  let [next, from] = [ip[6], 40];
  for (; ipv6Extensions.has(next ?? -1) && from + 2 <= ip.length; from += 8 * (ip[from + 1]! + 1))
    next = ip[from];
  const end = ip.readUInt16BE(4) === 0 ? ip.length : 40 + ip.readUInt16BE(4);
  return version === 6 && next === tcp ? tcpSegment(ip, from, end, ip.subarray(8, 40)) : undefined;
}

function tcpSegment(ip: Buffer, from: number, end: number, addresses: Buffer): Segment | undefined {
  const bytes = ip.subarray(from, end);
  const headerBytes = 4 * ((bytes[12] ?? 0) >> 4);
  if (headerBytes < 20 || bytes.length < 20 || headerBytes > end - from) return undefined;
  const half = addresses.length / 2;
  const set = bytes[13]!;
  const isWhole = end <= ip.length;
  return {
    from: `${addressOf(addresses.subarray(0, half))}:${bytes.readUInt16BE(0)}`,
    to: `${addressOf(addresses.subarray(half))}:${bytes.readUInt16BE(2)}`,
    sequence: bytes.readUInt32BE(4),
    acknowledged: (set & flags.ack) === 0 ? undefined : bytes.readUInt32BE(8),
    isSyn: (set & flags.syn) !== 0,
    isEnd: (set & (flags.fin | flags.rst)) !== 0,
    length: end - from - headerBytes,
    payload: isWhole ? bytes.subarray(headerBytes) : undefined,
    checksum: isWhole ? checksumOf(bytes, addresses) : "none",
  };
}

function addressOf(bytes: Buffer): string {
  if (bytes.length === 4) return `${bytes[0]}.${bytes[1]}.${bytes[2]}.${bytes[3]}`;
  return `[${Array.from({ length: 8 }, (_, i) => bytes.readUInt16BE(2 * i).toString(16)).join(":")}]`;
}

/** RFC 1071. A sender with checksum offload writes only the sum of the pseudo header. */
function checksumOf(segment: Buffer, addresses: Buffer): Segment["checksum"] {
  const pseudo = sum(addresses, tcp + segment.length);
  const written = segment.readUInt16BE(16);
  if (written === pseudo || written === 0) return "none";
  return sum(segment, pseudo) === 0xffff ? "right" : "wrong";
}

function sum(bytes: Buffer, start: number): number {
  let total = start;
  for (let at = 0; at < bytes.length; at += 2) total += bytes[at]! * 256 + (bytes[at + 1] ?? 0);
  return ((total - 1) % 0xffff) + 1;
}
