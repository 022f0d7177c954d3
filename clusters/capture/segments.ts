import { type IpPayload, type PacketFate, tcpProtocol, unwrapTcp, wordBytes } from "./layers.ts";
import type { Packet } from "./packets.ts";

/** One direction of a TCP connection. */
interface Direction {
  /** "10.0.0.1:2181", "[fe80:0:0:0:0:0:0:1]:2181". */
  readonly from: string;
  readonly to: string;
  /** The address of `from`. */
  readonly host: string;
  /** The same for both directions. */
  readonly connection: string;
}

/** A TCP segment. */
export interface Segment extends Direction {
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

const tcpHeaderBytesMin = 20;
const flags = { fin: 1, syn: 2, rst: 4, ack: 16 };
/** The offsets of the header fields that are read, in bytes. */
const tcpField = {
  sourcePort: 0,
  destinationPort: 2,
  sequence: 4,
  acknowledged: 8,
  headerWords: 12,
  flags: 13,
  checksum: 16,
};

/** The TCP segment in a packet, or why there is none. */
export function parseSegment(packet: Packet): Segment | PacketFate {
  const payload = unwrapTcp(packet);
  return typeof payload === "string" ? payload : parseTcp(payload);
}

/** RFC 9293, section 3.1. */
function parseTcp({ bytes, wireBytes, addresses }: IpPayload): Segment | PacketFate {
  if (bytes.length < tcpHeaderBytesMin) return "with incomplete headers";
  const headerBytes = wordBytes * (bytes.readUInt8(tcpField.headerWords) >> 4);
  if (headerBytes < tcpHeaderBytesMin || headerBytes > wireBytes) return "with incomplete headers";

  const { from, to, host, connection } = directionOf(addresses, bytes);
  const hasFlag = (flag: number): boolean => (bytes.readUInt8(tcpField.flags) & flag) !== 0;
  const isWhole = bytes.length === wireBytes;
  return {
    from,
    to,
    host,
    connection,
    sequence: bytes.readUInt32BE(tcpField.sequence),
    acknowledged: hasFlag(flags.ack) ? bytes.readUInt32BE(tcpField.acknowledged) : undefined,
    isSyn: hasFlag(flags.syn),
    isEnd: hasFlag(flags.fin) || hasFlag(flags.rst),
    length: wireBytes - headerBytes,
    payload: isWhole ? bytes.subarray(headerBytes) : undefined,
    checksum: isWhole ? verifyChecksum(bytes, addresses) : "none",
  };
}

/** Building and hashing these names for each packet would take longer than decoding it. */
const recentDirections = new Map<
  number,
  { readonly addresses: Buffer; readonly ports: number; readonly direction: Direction }
>();
const recentDirectionsMax = 100_000;

function directionOf(addresses: Buffer, tcp: Buffer): Direction {
  const ports = tcp.readInt32BE(tcpField.sourcePort);
  // V8 hashes a small integer much faster than a larger number.
  const key = (Math.imul(onesComplementSum(addresses, 0), 0x9e3779b1) ^ ports ^ (ports << 7)) >> 1;
  const recent = recentDirections.get(key);
  if (recent?.ports === ports && areEqual(recent.addresses, addresses)) return recent.direction;

  const host = formatAddress(addresses.subarray(0, addresses.length / 2));
  const from = `${host}:${tcp.readUInt16BE(tcpField.sourcePort)}`;
  const to = `${formatAddress(addresses.subarray(addresses.length / 2))}:${tcp.readUInt16BE(tcpField.destinationPort)}`;
  const direction = { from, to, host, connection: from < to ? `${from} ${to}` : `${to} ${from}` };
  if (recentDirections.size >= recentDirectionsMax) recentDirections.clear();
  recentDirections.set(key, { addresses: Buffer.from(addresses), ports, direction });
  return direction;
}

/** For so few bytes, this is faster than `equals`. */
function areEqual(one: Buffer, other: Buffer): boolean {
  for (let at = 0; at < one.length; at++) if (one[at] !== other[at]) return false;
  return one.length === other.length;
}

function formatAddress(bytes: Buffer): string {
  if (bytes.length === 4) return `${bytes[0]}.${bytes[1]}.${bytes[2]}.${bytes[3]}`;
  return `[${Array.from({ length: 8 }, (_, i) => bytes.readUInt16BE(2 * i).toString(16)).join(":")}]`;
}

/** RFC 1071. A sender with checksum offload writes only the sum of the pseudo header. */
function verifyChecksum(segment: Buffer, addresses: Buffer): Segment["checksum"] {
  const pseudoHeaderSum = onesComplementSum(addresses, tcpProtocol + segment.length);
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
