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

/**
 * By link type: where the IP packet begins. Ethernet, and the two cooked headers of `tcpdump -i any`, have a
 * type field.
 */
const linkLayers: ReadonlyMap<number, { readonly length: number; readonly typeAt?: number }> = new Map([
  [0, { length: 4 }], // NULL
  [1, { length: 14, typeAt: 12 }], // ETHERNET
  [101, { length: 0 }], // RAW
  [108, { length: 4 }], // LOOP
  [113, { length: 16, typeAt: 14 }], // LINUX_SLL
  [228, { length: 0 }], // IPV4
  [229, { length: 0 }], // IPV6
  [276, { length: 20, typeAt: 0 }], // LINUX_SLL2
]);
const vlanTagBytes = 4;
const ipv4HeaderBytesMin = 20;
const ipv6HeaderBytes = 40;
const tcpHeaderBytesMin = 20;
/** The flag "more fragments" and the fragment offset. */
const fragmentMask = 0x3fff;
const etherTypes = { ip: new Set([0x0800, 0x86dd]), vlan: new Set([0x8100, 0x88a8, 0x9100]) };
const tcp = 6;
/** Hop-by-hop options, routing, and destination options. */
const ipv6Extensions: ReadonlySet<number> = new Set([0, 43, 60]);
const flags = { fin: 1, syn: 2, rst: 4, ack: 16 };

export function isKnownLinkType(linkType: number): boolean {
  return linkLayers.has(linkType);
}

/**
 * The TCP segment in a packet; undefined for other packets, for fragments, and if its headers are incomplete.
 */
export function parseSegment(packet: Packet): Segment | undefined {
  const ip = stripLinkLayer(packet);
  if (ip === undefined) return undefined;
  const version = ip[0]! >> 4;
  if (version === 4) return parseIpv4(ip);
  return version === 6 ? parseIpv6(ip) : undefined;
}

/** The IP packet in a frame, if it is long enough for a TCP header. */
function stripLinkLayer({ linkType, bytes }: Packet): Buffer | undefined {
  const layer = linkLayers.get(linkType);
  if (layer === undefined) return undefined;

  let { length: start, typeAt } = layer;
  while (typeAt !== undefined && start <= bytes.length && etherTypes.vlan.has(bytes.readUInt16BE(typeAt))) {
    // A VLAN tag ends with the next type field.
    typeAt = start + 2;
    start += vlanTagBytes;
  }

  if (start + ipv4HeaderBytesMin + tcpHeaderBytesMin > bytes.length) return undefined;
  const isIp = typeAt === undefined || etherTypes.ip.has(bytes.readUInt16BE(typeAt));
  return isIp ? bytes.subarray(start) : undefined;
}

/** RFC 791, section 3.1. */
function parseIpv4(ip: Buffer): Segment | undefined {
  const protocol = ip[9];
  const isFragment = (ip.readUInt16BE(6) & fragmentMask) !== 0;
  if (protocol !== tcp || isFragment) return undefined;

  const headerBytes = 4 * (ip[0]! & 0x0f);
  // With segmentation offload, the length may be left to the network card.
  const totalBytes = ip.readUInt16BE(2) || ip.length;
  const addresses = ip.subarray(12, ipv4HeaderBytesMin);
  return parseTcp(ip, headerBytes, totalBytes, addresses);
}

/** RFC 8200, sections 3 and 4. */
function parseIpv6(ip: Buffer): Segment | undefined {
  let nextHeader = ip[6]!;
  let start = ipv6HeaderBytes;
  while (ipv6Extensions.has(nextHeader) && start + 2 <= ip.length) {
    nextHeader = ip[start]!;
    start += 8 * (ip[start + 1]! + 1);
  }
  if (nextHeader !== tcp) return undefined;

  const payloadBytes = ip.readUInt16BE(4);
  const totalBytes = payloadBytes === 0 ? ip.length : ipv6HeaderBytes + payloadBytes;
  const addresses = ip.subarray(8, ipv6HeaderBytes);
  return parseTcp(ip, start, totalBytes, addresses);
}

/** RFC 9293, section 3.1. `addresses` holds the source address, followed by the destination address. */
function parseTcp(ip: Buffer, from: number, end: number, addresses: Buffer): Segment | undefined {
  const bytes = ip.subarray(from, end);
  const headerBytes = 4 * ((bytes[12] ?? 0) >> 4);
  if (headerBytes < tcpHeaderBytesMin || bytes.length < tcpHeaderBytesMin || headerBytes > end - from)
    return undefined;
  const half = addresses.length / 2;
  const flagBits = bytes[13]!;
  const isWhole = end <= ip.length;
  return {
    from: `${formatAddress(addresses.subarray(0, half))}:${bytes.readUInt16BE(0)}`,
    to: `${formatAddress(addresses.subarray(half))}:${bytes.readUInt16BE(2)}`,
    sequence: bytes.readUInt32BE(4),
    acknowledged: (flagBits & flags.ack) === 0 ? undefined : bytes.readUInt32BE(8),
    isSyn: (flagBits & flags.syn) !== 0,
    isEnd: (flagBits & (flags.fin | flags.rst)) !== 0,
    length: end - from - headerBytes,
    payload: isWhole ? bytes.subarray(headerBytes) : undefined,
    checksum: isWhole ? verifyChecksum(bytes, addresses) : "none",
  };
}

function formatAddress(bytes: Buffer): string {
  if (bytes.length === 4) return `${bytes[0]}.${bytes[1]}.${bytes[2]}.${bytes[3]}`;
  return `[${Array.from({ length: 8 }, (_, i) => bytes.readUInt16BE(2 * i).toString(16)).join(":")}]`;
}

/** RFC 1071. A sender with checksum offload writes only the sum of the pseudo header. */
function verifyChecksum(segment: Buffer, addresses: Buffer): Segment["checksum"] {
  const pseudo = onesComplementSum(addresses, tcp + segment.length);
  const written = segment.readUInt16BE(16);
  if (written === pseudo || written === 0) return "none";
  return onesComplementSum(segment, pseudo) === 0xffff ? "right" : "wrong";
}

function onesComplementSum(bytes: Buffer, start: number): number {
  let total = start;
  for (let at = 0; at < bytes.length; at += 2) total += bytes[at]! * 256 + (bytes[at + 1] ?? 0);
  return ((total - 1) % 0xffff) + 1;
}
