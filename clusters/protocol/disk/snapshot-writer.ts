import { type ZnodeTree, childPath } from "../../../model/index.ts";
import { JuteWriter } from "../jute-writer.ts";
import { writeAcl } from "../records.ts";
import { adler32 } from "./adler32.ts";
import { snapshotMagic } from "./snapshot-reader.ts";

/**
 * An uncompressed snapshot of a tree (see snapshot-reader.ts). It ends at its first seal, so every release
 * loads it. Releases with digests compute that of the tree while they load it.
 */
export function snapshotOf(tree: ZnodeTree): Buffer {
  const writer = new JuteWriter();
  writer.i32(snapshotMagic);
  writer.i32(2);
  writer.i64(-1);

  writer.i32(tree.sessions.size);
  for (const [session, timeoutMs] of tree.sessions) {
    writer.hex64(session);
    writer.i32(timeoutMs);
  }

  const acls = new Map([...tree.entries()].map(([, { acl }]) => [JSON.stringify(acl), acl]));
  const aclIds = new Map([...acls.keys()].map((key, at) => [key, at + 1]));
  writer.i32(acls.size);
  for (const [key, acl] of acls) {
    writer.i64(aclIds.get(key)!);
    writeAcl(writer, acl);
  }

  writeSubtree(writer, tree, "/", aclIds);
  writer.string("/");
  writer.i64(adler32(writer.view()));
  writer.string("/");
  return writer.take();
}

function writeSubtree(
  writer: JuteWriter,
  tree: ZnodeTree,
  path: string,
  aclIds: ReadonlyMap<string, number>,
): void {
  const node = tree.node(path)!;
  writer.string(path === "/" ? "" : path);
  writer.data(node.data);
  writer.i64(aclIds.get(JSON.stringify(node.acl))!);
  for (const long of [node.czxid, node.mzxid, node.ctime, node.mtime]) writer.i64(long);
  for (const count of [node.version, node.creates, node.aversion]) writer.i32(count);
  writer.hex64(node.ephemeralOwner);
  writer.i64(node.pzxid);
  for (const name of node.children ?? []) writeSubtree(writer, tree, childPath(path, name), aclIds);
}
