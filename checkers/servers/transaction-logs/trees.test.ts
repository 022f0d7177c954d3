import { describe, expect, test } from "vitest";
import type { Event, LoggedTransaction, ServerDisk, TransactionBody } from "../../../model/index.ts";
import { worst, type Verdict, outcomeOf } from "../../verdicts/verdict.ts";
import { checkTransactionLogs } from "./check.ts";
import { digested as withDigest, fieldsIn } from "./testing/rows.ts";
import { disk, record, snapshot, zxidOf } from "./testing/server-disks.ts";

const create = (path: string, parentCversion: number): TransactionBody => ({
  type: "create",
  path,
  data: "new",
  acl: [],
  ephemeral: false,
  parentCversion,
});
/** Epoch and counter in one digit each. */
const at = (digits: number, body: TransactionBody): LoggedTransaction =>
  record(zxidOf(Math.floor(digits / 10), digits % 10), { body });
const set = (digits: number, data: string): LoggedTransaction =>
  at(digits, { type: "setData", path: "/a", data, version: digits });

const begin = [at(11, create("/a", 1)), set(12, "x")];
const history = [...begin, set(13, "y"), at(14, create("/b", 2))];
const empty = snapshot(0, []);

function verdictOf(name: string, disks: readonly ServerDisk[], events?: Event[]): Verdict | undefined {
  const options = events === undefined ? {} : { history: events };
  return checkTransactionLogs(disks, options).find((verdict) => verdict.name === name);
}

/** Two servers without a defect, and a third. */
const beside = (third: ServerDisk, log = history): ServerDisk[] => [
  disk("s1", log, { snapshots: [empty] }),
  disk("s2", log, { snapshots: [empty] }),
  third,
];

describe("a server's trees", () => {
  test("are those of its log and snapshots, which may hold effects of later transactions", () => {
    const fuzzy = { ...snapshot(zxidOf(1, 2), history.slice(0, 3)) };
    const third = disk("s3", history, { snapshots: [empty, fuzzy] });
    expect(verdictOf("digests", beside(third))).toMatchObject({ verdict: "holds", counts: { trees: 3 } });
  });

  test("differ from the log where a snapshot keeps what the log had to give up (ZOOKEEPER-1549)", () => {
    const uncommitted = at(14, create("/kept", 2));
    const kept = snapshot(zxidOf(1, 3), [...history.slice(0, 3), uncommitted]);
    const third = disk("s3", history, { snapshots: [empty, kept] });
    const verdict = verdictOf("digests", beside(third));
    expect(verdict?.verdict).toBe("violated");
    expect(verdict?.findings?.map(({ kind }) => kind)).toContain("snapshot-differs-from-log");
  });

  test("differ between servers where a snapshot that covers a gap lacks what was in it", () => {
    const wrong = snapshot(zxidOf(2, 0), begin);
    const log = [...history, at(21, create("/c", 3))];
    const third = disk("s3", [...begin, log.at(-1)!], { snapshots: [empty, wrong] });
    expect(verdictOf("nothing-missing", beside(third, log))?.verdict).toBe("holds");
    expect(verdictOf("digests", beside(third, log))?.findings?.map(fieldsIn)).toContain(
      "trees-differ s1|s3 2:1",
    );
  });

  test("are compared by what a snapshot ends with, and what any log has for that transaction", () => {
    const digested = (value: string): LoggedTransaction => ({
      ...(history[2] as LoggedTransaction),
      digest: { version: 2, value },
    });
    const noted = { ...snapshot(zxidOf(1, 3)), digest: { zxid: zxidOf(1, 3), version: 2, value: "0xabc" } };
    const disks = (value: string): ServerDisk[] => [
      disk("s1", [...begin, digested(value)]),
      disk("s2", [], { snapshots: [noted] }),
    ];
    expect(verdictOf("digests", disks("0xabc"))?.verdict).toBe("holds");
    expect(verdictOf("digests", disks("0xdef"))?.findings?.map(fieldsIn)).toContain(
      "digests-differ s1|s2 1:3",
    );
  });

  test("are compared by snapshots alone if there is nothing else", () => {
    const one = disk("s1", [], { snapshots: [snapshot(zxidOf(1, 2), begin)] });
    const other = [begin[0] as LoggedTransaction, set(12, "other")];
    const two = disk("s2", [], { snapshots: [snapshot(zxidOf(1, 2), other)] });
    expect(verdictOf("digests", [one, two])?.findings?.map(fieldsIn)).toContain("snapshots-differ s1|s2 1:2");
  });
});

test("a server that had no tree at a digest is no witness for it, even if its later digests fit", () => {
  const wrong = { ...begin[0]!, digest: { version: 2, value: "0x1" } };
  const one = disk("s1", [wrong], { snapshots: [empty] });
  const withoutTree = snapshot(0);
  const two = disk("s2", [wrong, withDigest(...history.slice(0, 3))], {
    snapshots: [withoutTree, snapshot(zxidOf(1, 2), begin)],
  });
  expect(verdictOf("digests", [one, two])?.findings?.map(fieldsIn)).toEqual([
    "digest-unexplained s1 1:1 (undecided)",
  ]);
});

test("two snapshots are compared, even if that of the first server lacks the znode", () => {
  const disks = [[], begin, [begin[0]!, set(12, "other")]].map((log, index) =>
    disk(`s${index + 1}`, [], { snapshots: [snapshot(zxidOf(1, 2), log), zxidOf(1, 3)] }),
  );
  expect(verdictOf("digests", disks)?.findings?.map(fieldsIn)).toEqual(["snapshots-differ s2|s3 1:2"]);
});

describe("a log that goes back", () => {
  const again = (count: number): ServerDisk =>
    disk("s3", [...history, ...history.slice(1, 1 + count)], { snapshots: [empty] });

  test("is an anomaly if it reaches its end again", () => {
    const verdict = verdictOf("zxid-order", beside(again(3)));
    expect(verdict).toMatchObject({ findings: [{ kind: "logged-twice", severity: "anomaly" }] });
    expect(verdictOf("digests", beside(again(3)))?.verdict).toBe("holds");
  });

  test("has lost data if it stopped in the middle", () => {
    const verdicts = checkTransactionLogs(beside(again(1)));
    expect(outcomeOf(verdicts)).toBe("violated");
    expect(verdictOf("digests", beside(again(1)))?.findings?.map(fieldsIn)).toContain(
      "trees-differ s1|s3 1:4",
    );
  });
});

describe("an acknowledged write", () => {
  const request = { process: 1, f: "setData", value: { path: "/a", data: "y", version: -1 } };
  const { header } = (history[2] as LoggedTransaction).transaction;
  const events: Event[] = [
    { index: 0, time: 0, type: "invoke", ...request },
    {
      index: 1,
      time: 1,
      type: "ok",
      ...request,
      zxid: header.zxid,
      session: header.session,
      xid: header.cxid,
    },
  ];

  test("is looked for in the znodes, as a later snapshot need not have it", () => {
    const snapshots = [empty, snapshot(zxidOf(2, 0), begin)];
    const log = [...begin, at(21, create("/c", 2))];
    const disks = [1, 2, 3].map((server) => disk(`s${server}`, log, { snapshots }));
    expect(worst(checkTransactionLogs(disks).map(({ verdict }) => verdict))).toBe("holds");
    expect(verdictOf("acknowledged-on-disk", disks, events)?.findings?.map(fieldsIn)).toContain(
      "write-without-effect s1+s2+s3 1:3",
    );
    expect(verdictOf("acknowledged-on-disk", beside(disk("s3", history)), events)?.verdict).toBe("holds");
  });

  test("may have been overwritten or deleted since", () => {
    const deleted = [...history, at(15, { type: "delete", path: "/a" })];
    const recreated = [...deleted, at(16, create("/a", 3))];
    for (const log of [[...history, set(15, "z")], deleted, recreated]) {
      const disks = beside(disk("s3", log, { snapshots: [empty] }), log);
      expect(verdictOf("acknowledged-on-disk", disks, events)?.verdict).toBe("holds");
    }
  });
});
