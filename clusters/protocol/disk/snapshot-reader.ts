import {
  type Acl,
  dataText,
  type EndProblems,
  recordBytesUsualMax,
  type SnapshotEnd,
  nodeDigest,
  type PersistedZnode,
  openAcl,
  type SnapshotAcls,
  type SnapshotFile,
  type ZnodeSize,
  ZnodeTree,
  type Zxid,
} from "../../../model/index.ts";
import { ProtocolError } from "../errors.ts";
import { JuteReader } from "../jute-reader.ts";
import { readAcl } from "../records.ts";
import { adler32 } from "./adler32.ts";

/*
 * The parts of an uncompressed snapshot (FileSnap). A *seal* is the checksum of everything before it,
 * followed by "/".
 *
 *     all releases   header | sessions | table of ACLs | znodes | seal
 *     since 3.6      the tree's digest | seal      (unless digest.enabled=false)
 *     since 3.9      the last zxid | seal          (unless serializeLastProcessedZxid.enabled=false)
 *
 * Nothing marks the last two. A server reads those that it would write, unless the file ends before.
 */

export const snapshotMagic = 0x5a4b534e; // "ZKSN"

export type SnapshotContent = Pick<
  SnapshotFile,
  | "sessions"
  | "nodes"
  | "newestZxid"
  | "treeDigest"
  | "configuration"
  | "digest"
  | "endProblems"
  | "dataBytesMax"
>;

/** A snapshot whose znodes are intact, and whose digest is not. A server that reads no digest may load it. */
export class InvalidSnapshotEnd extends ProtocolError {
  readonly endProblems: EndProblems;

  constructor(reason: string, endProblems: EndProblems) {
    super(reason);
    this.endProblems = endProblems;
  }
}

/** A number of 8 bytes, and a seal. */
const lastZxidPartBytes = 8 + 8 + 5;

/**
 * Reads a snapshot from its uncompressed bytes, and checks its seals. Throws ProtocolError if it is damaged
 * before its last zxid.
 */
export function readSnapshot(bytes: Buffer): SnapshotContent {
  const reader = afterHeader(bytes);
  const content = summarizeTree(reader);
  const seals = new Seals(reader);
  seals.readAndCheck();
  if (reader.remaining === 0) return content;

  const endProblems = Object.fromEntries(
    (["digest", "last zxid", "digest and last zxid"] as const).flatMap((end) => {
      const problem = problemOfEnd(end, seals.fork());
      return problem === undefined ? [] : [[end, problem]];
    }),
  );
  content.endProblems = endProblems;
  if (reader.remaining === lastZxidPartBytes && endProblems["last zxid"] === undefined) return content;
  try {
    const digest = {
      zxid: reader.zxid("digest zxid"),
      version: reader.i32("digest version"),
      value: reader.hex64("digest"),
    };
    seals.readAndCheck();
    if (digest.zxid > 0) content.digest = digest;
    return content;
  } catch (error) {
    throw error instanceof ProtocolError ? new InvalidSnapshotEnd(error.message, endProblems) : error;
  }
}

/** Follows FileSnap.deserialize after the znodes. A server ignores whatever follows its last seal. */
function problemOfEnd(end: SnapshotEnd, seals: Seals): EndProblems[SnapshotEnd] {
  const { reader } = seals;
  try {
    if (end !== "last zxid") {
      if (reader.remaining < 8 + 4 + 4) return undefined;
      reader.hex64("digest zxid");
      // The digests of the first version were hexadecimal texts.
      if (reader.i32("digest version") < 2) {
        const length = reader.i32("digest");
        if (length < -1 || length > recordBytesUsualMax)
          return { reason: `where it expects a digest, it reads the length ${length}`, isFatal: false };
        if (length > reader.remaining) return undefined;
        const text = reader.bytes.toString("latin1", reader.offset, (reader.offset += Math.max(0, length)));
        if (length >= 0 && !/^[\da-f]+$/i.test(text))
          return { reason: "its digest is no number", isFatal: true };
      } else if (reader.remaining < 8) return undefined;
      else reader.hex64("digest");
      seals.readAndCheck();
    }
    if (end === "digest" || reader.remaining < 8) return undefined;
    reader.hex64("lastProcessedZxid");
    seals.readAndCheck();
    return undefined;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return { reason: error.message, isFatal: false };
  }
}

/** Reads the sessions, the ACLs and the znodes, but keeps only their summary. */
function summarizeTree(reader: JuteReader): Mutable<SnapshotContent> {
  const sessions = readSessions(reader).size;
  const content: Mutable<SnapshotContent> & { treeDigest: number; dataBytesMax: number } = {
    sessions,
    nodes: 0,
    newestZxid: 0,
    treeDigest: 0,
    dataBytesMax: 0,
  };
  for (const [path, node, , dataBytes] of readNodes(reader, readAclTable(reader))) {
    content.dataBytesMax = Math.max(content.dataBytesMax, dataBytes);
    content.nodes += 1;
    content.newestZxid = Math.max(content.newestZxid, node.czxid, node.mzxid, node.pzxid);
    content.treeDigest += nodeDigest(path, node);
    if (path === "/zookeeper/config" && node.data) content.configuration = node.data;
  }
  return content;
}

type Mutable<Type> = { -readonly [Key in keyof Type]: Type[Key] };

/**
 * The tree in a snapshot's uncompressed bytes. It contains the transactions up to `zxid`. Throws
 * ProtocolError like readSnapshot.
 */
export function readSnapshotTree(bytes: Buffer, zxid: Zxid): ZnodeTree {
  return readSentTree(bytes.subarray(afterHeader(bytes).offset), zxid);
}

/** The same for a snapshot as a leader sends it, without a header and seals. */
export function readSentTree(bytes: Buffer, zxid: Zxid): ZnodeTree {
  const reader = new JuteReader(bytes);
  const sessions = readSessions(reader);
  const acls = readAclTable(reader);
  return ZnodeTree.restore(readNodes(reader, acls), sessions, zxid);
}

/** The ACLs in a snapshot's uncompressed bytes. Throws ProtocolError like readSnapshot. */
export function readSnapshotAcls(bytes: Buffer): SnapshotAcls {
  const reader = afterHeader(bytes);
  readSessions(reader);
  const table = readAclTable(reader);
  const idByPath = new Map<string, number>();
  for (const [path, , id] of readNodes(reader, table)) idByPath.set(path, id);
  return { table, idByPath };
}

/** The znodes in a snapshot's uncompressed bytes, in their order. Throws ProtocolError like readSnapshot. */
export function* readSnapshotSizes(bytes: Buffer): Generator<ZnodeSize> {
  const reader = afterHeader(bytes);
  readSessions(reader);
  for (const [path, { ephemeralOwner }, , dataBytes] of readNodes(reader, readAclTable(reader)))
    yield { path, dataBytes, ephemeralOwner };
}

function afterHeader(bytes: Buffer): JuteReader {
  const reader = new JuteReader(bytes);
  const magic = reader.i32("magic");
  if (magic !== snapshotMagic) {
    throw new ProtocolError(
      `expected a snapshot, which begins with "ZKSN", found bytes ${reader.bytes.toString("hex", 0, 4)}`,
    );
  }
  reader.i32("version");
  reader.hex64("dbid");
  return reader;
}

/** A session, like an entry of the ACL table, begins with an id of 8 bytes and a number of 4. */
const entryBytesMin = 12;

/** The timeout of each session, in ms. */
function readSessions(reader: JuteReader): ReadonlyMap<string, number> {
  return new Map(
    reader.vector("sessions", entryBytesMin, () => [reader.hex64("id"), reader.i32("timeout")] as const),
  );
}

function readAclTable(reader: JuteReader): SnapshotAcls["table"] {
  return new Map(reader.vector("acls", entryBytesMin, () => [reader.i64("id"), readAcl(reader)] as const));
}

/** In a snapshot, the root has the path "", the path "/" ends the list, and the ACL id -1 is the open ACL. */
function* readNodes(
  reader: JuteReader,
  acls: SnapshotAcls["table"],
): Generator<readonly [path: string, node: PersistedZnode, aclId: number, dataBytes: number]> {
  // Every znode must come after its parent. A server writes the tree depth first, so the parent is the
  // previous znode or one of its ancestors, and only those have to be kept.
  const ancestors: string[] = [];
  for (let path = reader.string("path"); path !== "/"; path = reader.string("path")) {
    const slash = path.lastIndexOf("/");
    if (slash !== -1) {
      const parent = path.slice(0, slash);
      while (ancestors.length > 0 && ancestors.at(-1) !== parent) ancestors.pop();
      if (ancestors.length === 0)
        throw new ProtocolError(`path: expected the parent of ${JSON.stringify(path)} before it`);
    }
    ancestors.push(path);
    const data = reader.buffer("data");
    const id = reader.i64("acl");
    // No request can set an empty ACL, so it stands for one that the table lacks.
    const acl = id === -1 ? openAcl : (acls.get(id) ?? []);
    yield [path === "" ? "/" : path, readNode(reader, data, acl), id, data?.length ?? 0];
  }
}

/** DataNode with its StatPersisted, which is a Stat without dataLength and numChildren. */
function readNode(reader: JuteReader, data: Buffer | null, acl: readonly Acl[]): PersistedZnode {
  const czxid = reader.zxid("czxid");
  const mzxid = reader.zxid("mzxid");
  const ctime = reader.i64("ctime");
  const mtime = reader.i64("mtime");
  const version = reader.i32("version");
  const creates = reader.i32("cversion");
  const aversion = reader.i32("aversion");
  const ephemeralOwner = reader.hex64("ephemeralOwner");
  const pzxid = reader.zxid("pzxid");
  const text = data === null ? null : dataText(data);
  return { data: text, acl, czxid, mzxid, pzxid, ctime, mtime, version, creates, aversion, ephemeralOwner };
}

/** Each seal is the checksum of everything before it, including earlier seals. */
class Seals {
  readonly reader: JuteReader;
  /** The checksum of the first `#summedBytes` bytes. Adler-32 starts at 1. */
  #sum = 1;
  #summedBytes = 0;

  constructor(reader: JuteReader) {
    this.reader = reader;
  }

  /** A copy with a reader of its own, at the same position. */
  fork(): Seals {
    const copy = new Seals(new JuteReader(this.reader.bytes, this.reader.offset));
    copy.#sum = this.#sum;
    copy.#summedBytes = this.#summedBytes;
    return copy;
  }

  /** Reads the seal at the position of the reader. Throws ProtocolError if its checksum is wrong. */
  readAndCheck(): void {
    const { reader } = this;
    this.#sum = adler32(reader.bytes.subarray(this.#summedBytes, reader.offset), this.#sum);
    this.#summedBytes = reader.offset;
    const sealed = reader.i64("seal");
    if (sealed !== this.#sum) {
      throw new ProtocolError(
        `seal: expected the checksum 0x${this.#sum.toString(16)}, found 0x${sealed.toString(16)}`,
      );
    }
    // A server ignores this text, which is "/".
    reader.buffer("seal");
  }
}
