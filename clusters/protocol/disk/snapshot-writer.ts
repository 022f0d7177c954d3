import { type Stat, type TreeDigest, type ZnodeTree, type Zxid, childPath } from "../../../model/index.ts";
import { JuteWriter } from "../jute-writer.ts";
import { writeAcl } from "../records.ts";
import { openAcl } from "../requests.ts";
import { adler32 } from "./adler32.ts";
import { snapshotMagic } from "./snapshot-reader.ts";

interface SnapshotNode {
  /** "" for the root. Parents come before their children. */
  readonly path: string;
  readonly data: string | null;
  /** Open by default. */
  readonly acl?: typeof openAcl;
  /** Its `cversion` counts only creates, as the server stores it. */
  readonly stat: Omit<Stat, "dataLength" | "numChildren">;
}

export interface Snapshot {
  /** The timeouts in ms by session. */
  readonly sessions: ReadonlyMap<string, number>;
  readonly nodes: readonly SnapshotNode[];
  /** Only in 3.6 and later. */
  readonly digest?: TreeDigest & { readonly zxid: Zxid };
}

/** An uncompressed snapshot file (see snapshot-reader.ts). */
export function snapshotFile({ sessions, nodes, digest }: Snapshot): Buffer {
  const writer = new JuteWriter();
  writer.i32(snapshotMagic);
  writer.i32(2);
  writer.i64(-1);

  writeSessions(writer, sessions);
  writeNodes(writer, nodes);
  seal(writer);

  if (digest !== undefined) {
    writer.i64(digest.zxid);
    writer.i32(digest.version);
    writer.hex64(digest.value);
    seal(writer);
  }
  return writer.take();
}

/** The file has no digest, so every release loads it. Releases with digests compute that of the tree. */
export function snapshotOf(tree: ZnodeTree): Buffer {
  return snapshotFile({ sessions: tree.sessions, nodes: [...subtreeOf(tree, "/")] });
}

/** A snapshot as a leader sends it, without a header and seals. */
export function sentTreeOf(tree: ZnodeTree): Buffer {
  const writer = new JuteWriter();
  writeSessions(writer, tree.sessions);
  writeNodes(writer, [...subtreeOf(tree, "/")]);
  return writer.take();
}

function writeSessions(writer: JuteWriter, sessions: Snapshot["sessions"]): void {
  writer.i32(sessions.size);
  for (const [session, timeoutMs] of sessions) {
    writer.hex64(session);
    writer.i32(timeoutMs);
  }
}

function* subtreeOf(tree: ZnodeTree, path: string): Generator<SnapshotNode> {
  const node = tree.node(path)!;
  const stat = { ...node, cversion: node.creates };
  yield { path: path === "/" ? "" : path, data: node.data, acl: node.acl, stat };
  for (const name of node.children ?? []) yield* subtreeOf(tree, childPath(path, name));
}

/** Writes each distinct ACL once, and then the nodes, which refer to them by number. */
function writeNodes(writer: JuteWriter, nodes: readonly SnapshotNode[]): void {
  const acls = new Map(nodes.map(({ acl = openAcl }) => [JSON.stringify(acl), acl]));
  const aclIds = new Map([...acls.keys()].map((key, at) => [key, at + 1]));
  writer.i32(acls.size);
  for (const [key, acl] of acls) {
    writer.i64(aclIds.get(key)!);
    writeAcl(writer, acl);
  }

  for (const { path, data, acl = openAcl, stat } of nodes) {
    writer.string(path);
    writer.data(data);
    writer.i64(aclIds.get(JSON.stringify(acl))!);
    for (const long of [stat.czxid, stat.mzxid, stat.ctime, stat.mtime]) writer.i64(long);
    for (const count of [stat.version, stat.cversion, stat.aversion]) writer.i32(count);
    writer.hex64(stat.ephemeralOwner);
    writer.i64(stat.pzxid);
  }
  writer.string("/");
}

function seal(writer: JuteWriter): void {
  writer.i64(adler32(writer.view()));
  writer.string("/");
}
