import { type MessageType, messageTypes } from "../../model/index.ts";
import {
  type Conduct,
  Deviation,
  type Ends,
  type Id,
  type Packet,
  type Request,
  wrongField,
} from "../../model/peers/index.ts";
import { opCode } from "../protocol/codes.ts";
import { readSentTree } from "../protocol/disk/snapshot-reader.ts";
import { sentTreeOf } from "../protocol/disk/snapshot-writer.ts";
import { readTransaction, writeTransaction } from "../protocol/disk/transactions.ts";
import { JuteReader } from "../protocol/jute-reader.ts";
import { JuteWriter } from "../protocol/jute-writer.ts";
import { readPacket, snapshotEnd } from "../protocol/quorum-messages.ts";
import { writeRequest } from "../protocol/requests.ts";
import { type Addresses, modelZxid, realZxid } from "./addresses.ts";
import { type Contents, sessionTimeoutMs } from "./contents.ts";
import { Unsupported } from "./jvm.ts";
import type { Splitter } from "./network.ts";

const packetTypes = messageTypes.slice(0, messageTypes.indexOf("GREETING")) as readonly Exclude<
  MessageType,
  "GREETING" | "NOTIFICATION"
>[];
/** Of ZAB 1.0, which every release since 3.4 speaks. */
const protocolVersion = 0x10000;

/** A packet, with the tree that follows a SNAP. */
export const splitPacket: Splitter = (bytes) => {
  if (bytes.length < 4) return undefined;
  const number = bytes.readInt32BE(0);
  if (packetTypes[number - 1] === undefined)
    throw new Unsupported(`it sends a packet of the type ${number}, which no release has`);
  const part = readPacket(bytes);
  if (part?.message?.type !== "SNAP") return part?.length;
  const end = bytes.indexOf(snapshotEnd, part.length);
  return end < 0 ? undefined : end + snapshotEnd.length;
};

/** The bytes of the model's packets. */
export class Packets {
  readonly #addresses: Addresses;
  readonly #contents: Contents;

  constructor(addresses: Addresses, contents: Contents) {
    this.#addresses = addresses;
    this.#contents = contents;
  }

  encode(ends: Ends, from: Id, packet: Packet): Buffer {
    const writer = new JuteWriter();
    writer.i32(packetTypes.indexOf(packet.type as (typeof packetTypes)[number]) + 1);
    writer.i64(realZxid(packet.zxid));
    const data = this.#dataOf(ends, from, packet);
    writer.buffer(data.length === 0 && packet.type !== "PING" ? null : data);
    // Only the superuser may reconfigure.
    const identities = packet.request?.kind === "reconfig" ? [["super", ""]] : [["ip", "127.0.0.1"]];
    if (packet.type === "REQUEST")
      writer.vector(identities, (to, texts) => texts.forEach((text) => to.string(text)));
    else writer.i32(-1);
    if (packet.type === "SNAP") {
      writer.raw(sentTreeOf(this.#contents.treeOf(this.#contents.historyOf(realZxid(packet.zxid))!)));
      writer.raw(snapshotEnd);
    }
    return writer.take();
  }

  #dataOf({ learner, leader }: Ends, from: Id, packet: Packet): Buffer {
    const { type, zxid, session, configuration } = packet;
    const contents = this.#contents;
    const { isOld, tested } = this.#addresses.setup;
    const isNew = isOld !== true || from === tested;
    const writer = new JuteWriter();
    if (type.endsWith("ANDACTIVATE")) writer.i64(leader);
    if (type === "FOLLOWERINFO" || type === "OBSERVERINFO") {
      writer.i64(learner);
      writer.i32(protocolVersion);
      if (isNew) writer.i64(realZxid(configuration!.version));
    } else if (type === "LEADERINFO") writer.i32(protocolVersion);
    else if (type === "ACKEPOCH") writer.i32(packet.epoch!);
    else if (type === "NEWLEADER" && isNew) writer.raw(Buffer.from(this.#addresses.text(configuration!)));
    else if (type === "REQUEST") this.#writeRequest(writer, packet.request!);
    else if (type === "PROPOSAL" || type.startsWith("INFORM")) {
      const history = contents.historyOf(realZxid(zxid))!;
      writeTransaction(
        writer,
        contents.of(history).transaction,
        isNew ? contents.digestOf(history) : undefined,
      );
    } else if (session !== undefined) {
      writer.hex64(contents.sessionId(session));
      if (from === leader) writer.bool(packet.isValid!);
      else writer.i32(sessionTimeoutMs);
    }
    return writer.take();
  }

  #writeRequest(writer: JuteWriter, request: Request): void {
    const contents = this.#contents;
    writer.hex64(contents.sessionId(request.session));
    if (request.kind !== "createSession")
      return writeRequest(writer, contents.requestOf(request), contents.xidOf(request), "3.4");
    for (const number of [0, opCode.createSession, sessionTimeoutMs]) writer.i32(number);
  }

  /** A packet of the tested server. If it has the expected type, its fields must be right. Throws Deviation. */
  decode(ends: Ends, bytes: Buffer, expected: Packet): Packet {
    const reader = new JuteReader(bytes);
    const type = packetTypes[reader.i32("type") - 1]!;
    const zxid = modelZxid(reader.zxid("zxid"));
    const data = reader.buffer("data") ?? Buffer.alloc(0);
    const identities = reader.vector(
      "authinfo",
      8,
      () => `${reader.string("scheme")}:${reader.string("id")}`,
    );
    const packet: Packet = type === expected.type ? { ...expected, zxid } : { type, zxid };
    const history = this.#contents.historyOf(realZxid(zxid));
    const of: Conduct = { kind: "packet", packet: { type, zxid } };

    const isOfClient = type === "REQUEST" && packet.request?.kind !== "createSession";
    if (isOfClient !== identities.includes("ip:127.0.0.1"))
      throw wrongField("wrong-field", of, "identities", [
        `[${identities.join()}]`,
        isOfClient ? "its client's" : "none",
      ]);
    if (type === "SNAP" && history !== undefined) {
      const tree = readSentTree(bytes.subarray(reader.offset), realZxid(zxid));
      const [first] = this.#contents.differences(tree, history);
      if (first !== undefined) throw new Deviation("wrong-sync", { ...first.seen, of }, first.expected);
    }
    if (type === "PROPOSAL" || type.startsWith("INFORM")) {
      const logged = readTransaction(data.subarray(type === "INFORMANDACTIVATE" ? 8 : 0));
      if (history?.zxid === zxid && zxid > 0) this.#contents.require(history, logged, of, "wrong-field");
    } else if (type === "NEWLEADER" && expected.configuration !== undefined) {
      const version = this.#addresses.require(of, data.toString(), expected.configuration);
      return { ...packet, configuration: { ...expected.configuration, version } };
    } else if (type === expected.type) this.#requireData(ends, of, data, packet);
    return packet;
  }

  #requireData(ends: Ends, of: Conduct, data: Buffer, packet: Packet): void {
    const { tested } = this.#addresses.setup;
    if (packet.request?.kind === "createSession")
      this.#contents.sessionId(packet.request.session, new JuteReader(data).hex64("session"));
    const allowed = this.#dataOf(ends, tested, packet);
    // A learner's answer to a ping lists each session that it has heard of since the last one.
    const isList = packet.type === "PING" && ends.learner === tested && data.length % 12 === 0;
    if (isList ? data.includes(allowed) : data.equals(allowed)) return;
    const hasMore = allowed.length > 0 && data.subarray(0, allowed.length).equals(allowed);
    if (hasMore)
      throw new Unsupported(
        `its ${packet.type} has ${data.length - allowed.length} more bytes than that of a release`,
      );
    const hex = (bytes: Buffer): string => (bytes.length === 0 ? "''" : `0x${bytes.toString("hex", 0, 48)}`);
    throw wrongField("wrong-field", of, "data", [hex(data), hex(allowed)]);
  }
}
