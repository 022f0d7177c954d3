import { describe, expect, test } from "vitest";
import { type SubTransactionBody, ZnodeTree } from "../../../model/index.ts";
import { readAll, stat, small } from "../../testing/disk-contents.ts";
import { ProtocolError } from "../errors.ts";
import { adler32 } from "./adler32.ts";
import { logRecord } from "./log-writer.ts";
import { readSnapshot, readSnapshotTree } from "./snapshot-reader.ts";
import { snapshotFile, logFile } from "./testing/index.ts";

test("a failed multi is the same on every server, though one logged a part as an error with its own data", () => {
  const parts: SubTransactionBody[] = [
    { type: "setData", path: "/a", data: "x", version: 1 },
    { type: "error", error: "BadVersion" },
  ];
  const header = { session: "0x1", cxid: 1, zxid: 1, timeMs: 1 };
  const whole = logRecord({ header, body: { type: "multi", transactions: parts } });
  const payload = Buffer.from(whole.subarray(12, -1));
  payload.writeInt32BE(-1, 32 + 4);
  const raced = Buffer.concat([whole.subarray(0, 12), payload, whole.subarray(-1)]);
  raced.writeUInt32BE(adler32(payload), 4);
  const [one, other] = [whole, raced].map((record) => readAll(logFile([record])));
  expect(other?.end.kind).toBe("clean");
  expect(other?.records[0]?.content).toBe(one?.records[0]?.content);
});

describe("a snapshot", () => {
  test("is read up to its seals, with and without a digest", () => {
    const { digest, ...without } = small;
    const content = { sessions: 1, nodes: 3, newestZxid: 7 };
    expect(readSnapshot(snapshotFile(small))).toMatchObject({ ...content, digest });
    expect(readSnapshot(snapshotFile(without))).toMatchObject(content);
    expect(readSnapshot(snapshotFile(without)).digest).toBeUndefined();
  });

  test("contains the server's tree, with the digest of its nodes", () => {
    const bytes = snapshotFile(small);
    const tree = readSnapshotTree(bytes, 9);
    expect(tree.node("/a")).toMatchObject({ data: "hé", dataLength: 3, czxid: 5, mzxid: 6, pzxid: 7 });
    expect(tree.node("/a")?.children).toEqual(new Set(["b"]));
    expect([...tree.sessions]).toEqual([["0x1000012ab340000", 4000]]);
    expect(tree.lastProcessedZxid).toBe(9);
    expect(tree.digest).toBe(readSnapshot(bytes).treeDigest);
  });

  test("of a new server has the digest of a new tree", () => {
    const empty = { ...stat, czxid: 0, mzxid: 0, pzxid: 0, ctime: 0, mtime: 0 };
    const nodes = ["", "/zookeeper", "/zookeeper/quota"].map((path) => ({ path, data: "", stat: empty }));
    const { treeDigest } = readSnapshot(snapshotFile({ sessions: new Map(), nodes }));
    expect(treeDigest).toBe(new ZnodeTree({ digests: true }).digest);
  });

  test("is refused if any byte is changed or missing, except for bytes that are not sealed", () => {
    const bytes = snapshotFile(small);
    // Each seal ends with the text "/", which the server reads and does not compare.
    const unsealed = [firstSealEnd(bytes) - 1, bytes.length - 1];
    for (let at = 0; at < bytes.length; at += 1) {
      const changed = Buffer.from(bytes);
      changed[at] = (changed[at] ?? 0) ^ 0x41;
      if (!unsealed.includes(at)) expect(() => readSnapshot(changed), `byte ${at}`).toThrow(ProtocolError);
      if (at !== firstSealEnd(bytes))
        expect(() => readSnapshot(bytes.subarray(0, at))).toThrow(ProtocolError);
    }
  });

  test("is refused if nodes have no parent", () => {
    const orphan = { ...small, nodes: [small.nodes[0]!, { path: "/x/y", data: null, stat }] };
    expect(() => readSnapshot(snapshotFile(orphan))).toThrow(/expected the parent of "\/x\/y" before it/);
  });
});

/** Without the bytes after it, a file with a digest looks like one of an older server. */
function firstSealEnd(bytes: Buffer): number {
  return bytes.length - (8 + 4 + 8) - (8 + 5);
}
