import { messageTypes, type MessageEvent, type MessageType } from "../../model/quorum/index.ts";
import { adler32 } from "./disk/adler32.ts";
import { readTransactionHeader } from "./disk/transactions.ts";
import { ProtocolError } from "./errors.ts";
import { JuteReader } from "./jute-reader.ts";

/*
 * Splits the streams between servers into messages. What comes next depends on what came before, so each
 * reader returns the reader for the next part:
 *
 *   leader and learner   readPacket, repeated; after a SNAP, readSnapshotBytes until the snapshot ends
 *   election             readGreeting (only from the caller), then readNotification, repeated
 *
 * With SASL, a few packets of authentication come before the first packet or notification.
 *
 * Readers keep no state. If a part is incomplete, call the same reader again when more bytes have arrived.
 */

/** The next part of a stream between two servers: a message, authentication, or bytes of a snapshot. */
export interface StreamPart {
  /** In bytes. */
  readonly length: number;
  readonly message?: QuorumMessage;
  /** Reads the part after it. */
  readonly next: PartReader;
}

/** What a message says, in the form of `MessageEvent`. */
export interface QuorumMessage {
  readonly type: MessageType;
  readonly zxid: string;
  readonly details?: MessageEvent["details"];
}

/** Reads the part with which these bytes begin; undefined if it is not complete yet. Throws ProtocolError. */
export type PartReader = (bytes: Buffer) => StreamPart | undefined;

/** The longest address that a greeting may have. */
const addressBytesMax = 65_536;
const packetBytesMax = 64 * 2 ** 20;
/** QuorumCnxManager.PACKETMAXSIZE. */
const notificationBytesMax = 512 * 2 ** 10;
/** The signature after a snapshot, with its length. */
export const snapshotEnd: Buffer = Buffer.from("\0\0\0\nBenWasHere");
/** The bytes of the fixed fields of each record. */
const bytesMin = { packet: 20, transactionHeader: 32, request: 16, vote: 36, authentication: 16 };
/** `messageTypes` begins with the types of Leader.java, in the order of their numbers from 1. */
const packetTypes = new Map(
  messageTypes.slice(0, messageTypes.indexOf("GREETING")).map((type, index) => [index + 1, type]),
);
/** QuorumPeer.ServerState, in the order of its numbers from 0. */
export const serverStates: readonly string[] = ["LOOKING", "FOLLOWING", "LEADING", "OBSERVING"];

/** Port 2888, in both directions: QuorumPacket {int type; long zxid; buffer data; vector<Id> authinfo}. */
export function readPacket(bytes: Buffer): StreamPart | undefined {
  if (isAuthentication(bytes)) return readAuthentication(bytes, readPacket);
  if (bytes.length < bytesMin.packet) return undefined;
  const reader = new JuteReader(bytes);
  const type = reader.named("type", packetTypes, "a type of packet");
  const zxid = withoutHexPrefix(reader.hex64("zxid"));
  const data = readField(reader, "data", packetBytesMax);
  if (data === undefined || reader.remaining < 4) return undefined;
  // Each Id has two texts: its scheme and its id.
  for (let texts = 2 * reader.i32("authinfo"); texts > 0; texts--) {
    if (readField(reader, "authinfo", packetBytesMax - reader.offset) === undefined) return undefined;
  }
  return {
    length: reader.offset,
    message: { type, zxid, details: readDetails(type, data) },
    next: type === "SNAP" ? readSnapshotBytes : readPacket,
  };
}

/** The part of a packet's data that is needed to follow the protocol. */
function readDetails(type: MessageType, data: JuteReader): QuorumMessage["details"] {
  const request = (session: string, cxid: number, op: number): QuorumMessage["details"] => ({
    session: withoutHexPrefix(session).padStart(16, "0"),
    cxid: String(cxid),
    op: String(op),
  });
  if ((type === "PROPOSAL" || type === "INFORM") && data.remaining >= bytesMin.transactionHeader) {
    const checksum = adler32(data.bytes.subarray(data.offset, data.offset + data.remaining)).toString(16);
    const header = readTransactionHeader(data);
    return { ...request(header.session, header.cxid, header.type), checksum };
  }
  if (type === "REQUEST" && data.remaining >= bytesMin.request)
    return request(data.hex64("session"), data.i32("cxid"), data.i32("type"));
  if (type === "ACKEPOCH" && data.remaining >= 4) return { epoch: String(data.i32("epoch")) };
  if ((type === "FOLLOWERINFO" || type === "OBSERVERINFO") && data.remaining >= 8)
    return { server: String(data.bigint("sid")) };
  return undefined;
}

/**
 * A snapshot is sent without its length, so only the signature shows where it ends. The signature may be
 * split between two chunks. The last bytes therefore stay unread, and are searched again with the next chunk.
 */
function readSnapshotBytes(bytes: Buffer): StreamPart | undefined {
  const end = bytes.indexOf(snapshotEnd);
  if (end >= 0) return { length: end + snapshotEnd.length, next: readPacket };
  const length = bytes.length - snapshotEnd.length + 1;
  return length > 0 ? { length, next: readSnapshotBytes } : undefined;
}

/**
 * Port 3888: what the caller sends first. It has one of two forms, with sizes in bytes:
 *
 *     before 3.5   the caller's id (8)
 *     since 3.5    a negative version (8) | the caller's id (8) | length (4) | the caller's address
 */
export function readGreeting(bytes: Buffer): StreamPart | undefined {
  if (bytes.length < 8) return undefined;
  const reader = new JuteReader(bytes);
  // The first number is the server's id if it is not negative, and otherwise the protocol's version.
  let server = reader.bigint("version");
  if (server < 0) {
    if (reader.remaining < 8) return undefined;
    server = reader.bigint("sid");
    if (readField(reader, "address", addressBytesMax) === undefined) return undefined;
  }
  return {
    length: reader.offset,
    message: { type: "GREETING", zxid: "0", details: { server: String(server) } },
    next: readNotification,
  };
}

/** Port 3888, after the greeting and in the other direction: FastLeaderElection.buildMsg, with its length. */
export function readNotification(bytes: Buffer): StreamPart | undefined {
  if (isAuthentication(bytes)) return readAuthentication(bytes, readNotification);
  const reader = new JuteReader(bytes);
  const vote = readField(reader, "notification", notificationBytesMax);
  if (vote === undefined) return undefined;
  if (vote.remaining === 0) throw new ProtocolError("notification: expected a vote, found nothing");
  const part = { length: reader.offset, next: readNotification };
  // A vote that is too short for the fields below still counts as a message, but has no details.
  if (vote.remaining < bytesMin.vote) return { ...part, message: { type: "NOTIFICATION", zxid: "0" } };
  const state = vote.i32("state");
  const leader = vote.bigint("leader");
  const zxid = withoutHexPrefix(vote.hex64("zxid"));
  const details = {
    state: serverStates[state] ?? String(state),
    leader: String(leader),
    round: String(vote.bigint("electionEpoch")),
    epoch: String(vote.bigint("peerEpoch")),
  };
  return { ...part, message: { type: "NOTIFICATION", zxid, details } };
}

/** The first half of QuorumAuth.QUORUM_AUTH_MAGIC_NUMBER. It is no type of a packet, and no valid length. */
const authenticationMark = 0x5f24_3501;

function isAuthentication(bytes: Buffer): boolean {
  return bytes.length >= 4 && bytes.readInt32BE(0) === authenticationMark;
}

/** QuorumAuthPacket {long magic; int status; buffer token}. Zab does not know it, so it is no message. */
function readAuthentication(bytes: Buffer, next: PartReader): StreamPart | undefined {
  if (bytes.length < bytesMin.authentication) return undefined;
  const reader = new JuteReader(bytes);
  reader.bigint("magic");
  reader.i32("status");
  const token = readField(reader, "token", notificationBytesMax);
  return token === undefined ? undefined : { length: reader.offset, next };
}

/**
 * Passes over a field that begins with its length, and returns a reader for it; undefined if it has not all
 * arrived.
 */
function readField(reader: JuteReader, field: string, bytesMax: number): JuteReader | undefined {
  if (reader.remaining < 4) return undefined;
  const length = reader.i32(field);
  // The length -1 stands for null, which is read as an empty field.
  if (length < -1 || length > bytesMax)
    throw new ProtocolError(`${field}: expected at most ${bytesMax} bytes, found ${length}`);
  if (length > reader.remaining) return undefined;
  const start = reader.offset;
  reader.offset += Math.max(0, length);
  return new JuteReader(reader.bytes, start, reader.offset);
}

/** A `MessageEvent` has hexadecimal numbers without "0x". */
function withoutHexPrefix(hex: string): string {
  return hex.slice("0x".length);
}
