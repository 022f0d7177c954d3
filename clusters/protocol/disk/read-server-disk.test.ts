import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { setData, zxidsOf, small, snappyStream } from "../../testing/disk-contents.ts";
import { logHeader } from "./log-writer.ts";
import { readServerDisks } from "./read-server-disk.ts";
import { snapshotFile, logFile } from "./testing/index.ts";

describe("a server's directory", () => {
  let root: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "zabcheck-disk-"));
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  function put(name: string, content: Buffer | string): string {
    const file = join(root, name);
    mkdirSync(join(file, ".."), { recursive: true });
    writeFileSync(file, content);
    return file;
  }

  test.each([
    [0, [3, 4], []],
    [2, [3, 2], [[6, 7]]],
    [4, [3], [[4, 5, 6, 7]]],
    [5, [2], [[3], [4, 5, 6, 7]]],
    [
      7,
      [],
      [
        [1, 2, 3],
        [4, 5, 6, 7],
      ],
    ],
  ])("keeps its newest %i records, even from the middle of a log", (recordsMax, skimmed, kept) => {
    put("version-2/log.1", logFile([1, 2, 3].map((zxid) => setData(zxid))));
    put("version-2/log.4", logFile([4, 5, 6, 7].map((zxid) => setData(zxid))));
    const [disk] = readServerDisks([root], { recordsMax });
    expect((disk!.skimmed ?? []).map(({ runs }) => runs[0]!.to - runs[0]!.from + 1)).toEqual(skimmed);
    expect(disk!.logs.map(({ records }) => zxidsOf(records))).toEqual(kept);
    expect(disk!.logs.map(({ firstZxid }) => firstZxid)).toEqual(kept.map(([first]) => first));
  });

  test("has a snapshot that was not renamed only if it is complete, and no valid one has its zxid", () => {
    const whole = snapshotFile(small);
    const torn = whole.subarray(0, 50);
    const contents = {
      "1": "",
      "1.tmp": whole,
      "2": whole,
      "2.tmp": whole,
      "3": "",
      "3.tmp": torn,
      "4.tmp": whole,
    };
    for (const [name, content] of Object.entries(contents)) put(`version-2/snapshot.${name}`, content);
    const names = readServerDisks([root])[0]!.snapshots.map(({ path }) => basename(path));
    expect(names).toEqual(["snapshot.1.tmp", "snapshot.2", "snapshot.3", "snapshot.4.tmp"]);
  });

  test("has the torn end of a log that is skimmed in part only once", () => {
    put("version-2/log.1", logFile([1, 2, 3, 4].map((zxid) => setData(zxid))).subarray(0, -3));
    const [disk] = readServerDisks([root], { recordsMax: 1 });
    expect([...disk!.skimmed!, ...disk!.logs].map(({ end }) => end.kind)).toEqual(["clean", "torn"]);
  });

  test("contains logs, snapshots of each compression, and epochs, wherever its version-2 folders are", () => {
    const plain = snapshotFile(small);
    const literal = Buffer.concat([
      varint(plain.length),
      Buffer.from([(61 << 2) >>> 0, (plain.length - 1) & 0xff, (plain.length - 1) >> 8]),
      plain,
    ]);
    put("data/version-2/snapshot.0", plain);
    put("data/version-2/snapshot.100000003.gz", gzipSync(plain));
    put("data/version-2/snapshot.100000005.snappy", snappyStream([literal]));
    put("data/version-2/snapshot.100000006", plain.subarray(0, 50));
    put("data/version-2/currentEpoch", "1\n");
    put("data/version-2/acceptedEpoch", "2");
    put("datalog/version-2/log.100000004", logFile([setData(0x1_0000_0004)]));
    put("datalog/version-2/log.100000001", logFile([setData(0x1_0000_0001)], 64));
    put("datalog/version-2/notes.txt", "not ours");
    const [server, ...others] = readServerDisks([root]);
    expect(others).toEqual([]);
    expect(server?.logs.map(({ firstZxid, records }) => [firstZxid, zxidsOf(records)])).toEqual([
      [0x1_0000_0001, [0x1_0000_0001]],
      [0x1_0000_0004, [0x1_0000_0004]],
    ]);
    expect(server?.snapshots.map(({ zxid, nodes, invalid }) => [zxid, nodes, invalid === undefined])).toEqual(
      [
        [0, 3, true],
        [0x1_0000_0003, 3, true],
        [0x1_0000_0005, 3, true],
        [0x1_0000_0006, 0, false],
      ],
    );
    expect([server?.currentEpoch?.epoch, server?.acceptedEpoch?.epoch]).toEqual([1, 2]);
  });

  test("stands for several servers if each of its folders is one", () => {
    for (const ensemble of ["a", "b"]) {
      for (const server of [1, 2])
        put(`${ensemble}/s${server}/version-2/log.100000001`, logFile([setData(1)]));
    }
    expect(readServerDisks([join(root, "a")]).map(({ name }) => name)).toEqual(["s1", "s2"]);
    expect(readServerDisks([root])).toHaveLength(4);
    expect(() => readServerDisks([join(root, "a"), join(root, "a", "s1")])).toThrow(/is given twice/);
    expect(readServerDisks([join(root, "a", "s1"), join(root, "b", "s1")]).map(({ name }) => name)).toEqual([
      "a/s1",
      "b/s1",
    ]);
  });

  test("is refused in one line if there is no version-2 folder, and no file that belongs in one", () => {
    put("data/notes.txt", "");
    const message = /expected a server's data directory, found no version-2 folder in it/;
    expect(() => readServerDisks([root])).toThrow(message);
    expect(() => readServerDisks([root])).toThrow(expect.objectContaining({ name: "InputError" }));
  });

  test("reports files that are not ZooKeeper's, and reads the rest", () => {
    put("version-2/log.1", logFile([setData(1)]));
    put("version-2/log.20260101", "2026-01-01 all is well");
    put("version-2/log.3/file", "in a directory");
    put("version-2/snapshot.4/file", "in a directory");
    put("version-2/currentEpoch", "one");
    put("version-2/acceptedEpoch", "");
    const [server] = readServerDisks([root]);
    expect(server?.logs.map(({ records }) => zxidsOf(records))).toEqual([[1]]);
    expect(server?.currentEpoch).toBeUndefined();
    expect(server?.malformedFiles?.map(({ path, reason }) => [basename(path), reason])).toEqual([
      ["log.3", "expected a file, found a directory"],
      ["log.20260101", 'expected a transaction log, which begins with "ZKLG", found bytes 32303236'],
      ["currentEpoch", 'expected a decimal number, found "one"'],
      ["acceptedEpoch", 'expected a decimal number, found ""'],
      ["snapshot.4", "expected a file, found a directory"],
    ]);
  });

  test("reads logs with incomplete headers, and compressed logs", () => {
    put("version-2/log.1.gz", gzipSync(logFile([setData(1)], 4096)));
    put("version-2/log.2", logHeader().subarray(0, 6));
    put("version-2/log.3", "");
    put("version-2/log.4", Buffer.alloc(4096));
    put("version-2/log.5", logFile([setData(5)]));
    const [server] = readServerDisks([root]);
    expect(server?.logs.map(({ records }) => zxidsOf(records))).toEqual([[1], [], [], [], [5]]);
    expect(server?.logs.slice(1, 4).map(({ end }) => end)).toEqual([
      { kind: "torn", offset: 0, reason: "the file ends 6 bytes into its header" },
      { kind: "torn", offset: 0, isEmpty: true, reason: "the file is empty" },
      { kind: "torn", offset: 0, reason: "the file begins with zeros in place of a header" },
    ]);
  });

  test("a Snappy snapshot that unpacks to more than the limit is unread, not invalid", () => {
    // The literal "a", and a copy that repeats it 64 times.
    const block = Buffer.from([65, 0, 0x61, (63 << 2) | 2, 1, 0]);
    put("version-2/snapshot.5.snappy", snappyStream([block, block]));
    const [server] = readServerDisks([root], { unpackedBytesMax: 100 });
    expect(server?.snapshots.map(({ invalid, unread }) => [invalid, unread])).toEqual([
      [undefined, expect.stringMatching(/at most 100 unpacked bytes/)],
    ]);
  });

  test("reads all other files if one cannot be read", () => {
    put("version-2/snapshot.0", snapshotFile(small));
    put("version-2/snapshot.5", "");
    symlinkSync(join(root, "nowhere"), join(root, "version-2/log.2"));
    symlinkSync(join(root, "nowhere"), join(root, "version-2/snapshot.7"));
    put("version-2/log.4", logFile([setData(4)]));
    const [server] = readServerDisks([root], { unpackedBytesMax: 1_000_000 });
    expect(server?.logs.map(({ end, records }) => [end.kind, zxidsOf(records)])).toEqual([
      ["unread", []],
      ["clean", [4]],
    ]);
    expect(server?.snapshots.map(({ invalid, unread }) => [invalid, unread])).toEqual([
      [undefined, undefined],
      [expect.stringMatching(/^magic: expected/), undefined],
      [undefined, expect.stringMatching(/ENOENT/)],
    ]);
  });

  test("has the server's number and the configurations beside its data", () => {
    put("s1/data/myid", "7\n");
    put("s1/data/version-2/log.1", logFile([setData(1)]));
    put("s1/conf/zoo.cfg", "dynamicConfigFile=/conf/zoo.cfg.dynamic.100000000\n");
    put("s1/zoo.cfg.dynamic.1", "server.8=a:1:2\n");
    put("s1/zoo.cfg.dynamic.100000000", "server.7=a:1:2:participant;3\n");
    put("s1/zookeeper.txt", "not ours");
    const [server] = readServerDisks([join(root, "s1")]);
    expect(server?.id).toBe(7);
    expect(server?.config).toMatchObject({ membership: { key: "7", version: 2 ** 32 }, formerMembers: [8] });
  });

  test("takes its flags from zookeeper-env.sh, and then from the java.env beside its zoo.cfg", () => {
    put("s1/data/myid", "1\n");
    put("s1/conf/zoo.cfg", "dataDir=/data\n");
    put("s1/conf/zookeeper-env.sh", "JVMFLAGS=-Dzookeeper.digest.enabled=false\nBYTES=5000\n");
    put("s1/conf/java.env", 'JVMFLAGS="$JVMFLAGS -Djute.maxbuffer=$BYTES"\n');
    put("s1/java.env", "JVMFLAGS=\n");
    const [server] = readServerDisks([join(root, "s1")]);
    expect(server?.config?.loading).toEqual({ hasDigests: false, maxBufferBytes: 5000 });
  });

  test.for([
    ["utf8", "refused"],
    ["utf16le", "suspect"],
  ] as const)("sees the byte order mark of a zoo.cfg in %s", ([encoding, kind]) => {
    put("s1/data/myid", "1\n");
    put("s1/zoo.cfg", Buffer.from("\uFEFFdataDir=/data\n", encoding));
    expect(readServerDisks([join(root, "s1")])[0]?.config?.problemOn("3.9.6")?.kind).toBe(kind);
  });

  test("is refused if it does not exist", () => {
    expect(() => readServerDisks([join(root, "nowhere")])).toThrow(/cannot be read: ENOENT/);
  });
});

function varint(value: number): Buffer {
  const bytes: number[] = [];
  for (let rest = value; ; rest >>>= 7) {
    if (rest < 0x80) return Buffer.from([...bytes, rest]);
    bytes.push((rest & 0x7f) | 0x80);
  }
}
