import type { Packet } from "./packets.ts";

/*
 * Unwraps a captured packet layer by layer: the link header (such as Ethernet), then IPv4 or IPv6, then TCP.
 * Each layer returns undefined if the packet is of another kind, or too short for that layer's header.
 */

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

// The offsets of the header fields that are read, in bytes.
const ipv4Field = { headerWords: 0, totalLength: 2, fragment: 6, protocol: 9, addresses: 12 };
const ipv6Field = { payloadLength: 4, nextHeader: 6, addresses: 8 };
const tcpField = {
  sourcePort: 0,
  destinationPort: 2,
  sequence: 4,
  acknowledged: 8,
  headerWords: 12,
  flags: 13,
  checksum: 16,
};

/** IPv4 and TCP give the length of their header in words of this size. */
const wordBytes = 4;
/** An IPv6 extension gives its length in units of this size, without counting the first unit. */
const extensionUnitBytes = 8;

const highNibble = (byte: number): number => byte >> 4;
const lowNibble = (byte: number): number => byte & 0x0f;

/** What an IP packet carries. */
interface IpPayload {
  readonly bytes: Buffer;
  /** The length on the wire. `bytes` is shorter if the capture has cut the packet off. */
  readonly wireBytes: number;
  /** The source address, followed by the destination address. */
  readonly addresses: Buffer;
}

export function isKnownLinkType(linkType: number): boolean {
  return linkLayers.has(linkType);
}

/**
 * The TCP segment in a packet; undefined for other packets, for fragments, and if its headers are incomplete.
 */
export function parseSegment(packet: Packet): Segment | undefined {
  const ip = stripLinkLayer(packet);
  if (ip === undefined) return undefined;
  const version = highNibble(ip[0]!);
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
  const isFragment = (ip.readUInt16BE(ipv4Field.fragment) & fragmentMask) !== 0;
  if (ip[ipv4Field.protocol] !== tcp || isFragment) return undefined;

  const start = wordBytes * lowNibble(ip.readUInt8(ipv4Field.headerWords));
  // With segmentation offload, the sender writes the length 0, and the network card fills it in later.
  const end = ip.readUInt16BE(ipv4Field.totalLength) || ip.length;
  const addresses = ip.subarray(ipv4Field.addresses, ipv4HeaderBytesMin);
  return parseTcp({ bytes: ip.subarray(start, end), wireBytes: end - start, addresses });
}

/** RFC 8200, sections 3 and 4. */
function parseIpv6(ip: Buffer): Segment | undefined {
  let headerType = ip.readUInt8(ipv6Field.nextHeader);
  let start = ipv6HeaderBytes;
  while (ipv6Extensions.has(headerType)) {
    // An extension begins with the type of the next header, and then its own length.
    const [nextType, units] = ip.subarray(start);
    if (nextType === undefined || units === undefined) return undefined;
    headerType = nextType;
    start += extensionUnitBytes * (units + 1);
  }
  if (headerType !== tcp) return undefined;

  const payloadBytes = ip.readUInt16BE(ipv6Field.payloadLength);
  // As in IPv4, a length of 0 means that the packet reaches to the end of the frame.
  const end = payloadBytes === 0 ? ip.length : ipv6HeaderBytes + payloadBytes;
  const addresses = ip.subarray(ipv6Field.addresses, ipv6HeaderBytes);
  return parseTcp({ bytes: ip.subarray(start, end), wireBytes: end - start, addresses });
}

/** RFC 9293, section 3.1. */
function parseTcp({ bytes, wireBytes, addresses }: IpPayload): Segment | undefined {
  if (bytes.length < tcpHeaderBytesMin) return undefined;
  const headerBytes = wordBytes * highNibble(bytes.readUInt8(tcpField.headerWords));
  if (headerBytes < tcpHeaderBytesMin || headerBytes > wireBytes) return undefined;

  const source = formatAddress(addresses.subarray(0, addresses.length / 2));
  const destination = formatAddress(addresses.subarray(addresses.length / 2));
  const hasFlag = (flag: number): boolean => (bytes.readUInt8(tcpField.flags) & flag) !== 0;
  const isWhole = bytes.length === wireBytes;
  return {
    from: `${source}:${bytes.readUInt16BE(tcpField.sourcePort)}`,
    to: `${destination}:${bytes.readUInt16BE(tcpField.destinationPort)}`,
    sequence: bytes.readUInt32BE(tcpField.sequence),
    acknowledged: hasFlag(flags.ack) ? bytes.readUInt32BE(tcpField.acknowledged) : undefined,
    isSyn: hasFlag(flags.syn),
    isEnd: hasFlag(flags.fin) || hasFlag(flags.rst),
    length: wireBytes - headerBytes,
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
  const pseudoHeaderSum = onesComplementSum(addresses, tcp + segment.length);
  const checksum = segment.readUInt16BE(tcpField.checksum);
  if (checksum === pseudoHeaderSum || checksum === 0) return "none";
  // The checksum is the complement of the sum of everything else. So a sum that includes it has all bits set.
  return onesComplementSum(segment, pseudoHeaderSum) === 0xffff ? "right" : "wrong";
}

/** Adds up 16-bit words. An odd last byte is padded with zero, and carries wrap around to the lowest bit. */
function onesComplementSum(bytes: Buffer, start: number): number {
  let total = start;
  for (let at = 0; at < bytes.length; at += 2) total += bytes[at]! * 256 + (bytes[at + 1] ?? 0);
  while (total > 0xffff) total = (total % 0x10000) + Math.floor(total / 0x10000);
  return total;
}
