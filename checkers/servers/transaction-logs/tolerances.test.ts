import { expect, test } from "vitest";
import type { ServerDisk } from "../../../model/index.ts";
import { type Tolerated, sumTolerated } from "../../verdicts/tolerances/index.ts";
import { type TransactionLogOptions, checkTransactionLogs } from "./check.ts";
import { at } from "./testing/checked-disks.ts";
import { type ShortLog, creation, digested, request, s1, s2, snap, txn, zx } from "./testing/rows.ts";
import { record, snapshot } from "./testing/server-disks.ts";

const ending = (...kinds: readonly ("torn" | "damaged" | "clean")[]): ServerDisk => ({
  ...s1([]),
  logs: kinds.flatMap((kind, index) => s1([11 + index], { end: { kind, offset: 16, reason: "" } }).logs),
});
const torn = [ending("torn", "torn", "clean")];
const invalid = { ...snapshot(zx(11)), invalid: "" };
const crash = { server: "s1", upTo: zx(12), losesWrites: false };
const powerCut = { ...crash, losesWrites: true };
const conflict = [s1([11]), s2([at(11, "x")], { snapshots: [zx(20)] })];

const a = txn(11, creation("/a"));
const wrong = snap(11, [txn(11, creation("/a", "other"))]);
const refusal = { type: "error", error: "NoNode" } as const;

/** The last of these records overwrites /a. */
function healing(count: number) {
  const { digest } = digested(a);
  const idle = Array.from({ length: count - 1 }, (_, index) =>
    record(zx(12) + index, { body: refusal, digest: digest!.value }),
  );
  return [...idle, digested(a, record(zx(11) + count))];
}

const ownSnapshot = (count: number) => [s1([a, ...healing(count)], { snapshots: [snap(0, []), wrong] })];
const guarded = (id: string) => txn(11, { ...creation("/a"), acl: [{ scheme: "ip", id, permissions: 1 }] });
const opens = txn(11, { type: "createSession", timeoutMs: 1 });
const later = digested(txn(12, refusal));

const files = (logs: readonly ShortLog[], ...snapshots: readonly number[]): ServerDisk => ({
  ...s1([], { snapshots: snapshots.map(zx) }),
  logs: logs.flatMap((log) => s1(log).logs),
});

const b = txn(12, creation("/b"));

/** The log that created /b is gone, and the snapshot after it has the znodes of `shown`. */
function withoutLogOfB(shown: ShortLog): ServerDisk {
  const [c, d] = [txn(13, creation("/c")), txn(14, creation("/d"))];
  const logs = [[digested(a)], [digested(a, b, c), digested(a, b, c, d)]];
  return { ...files(logs), snapshots: [snap(0, []), snap(13, [...shown, c])] };
}

/** A row expects either what is tolerated, or the kinds of the findings. */
test.for<readonly [string, Tolerated | string, readonly ServerDisk[], TransactionLogOptions?]>([
  ["two torn logs after two crashes", { "incomplete files": 2 }, torn, { crashes: [crash, crash] }],
  ["two torn logs after one crash", "torn-log", torn, { crashes: [crash, { ...crash, server: "s2" }] }],
  ["two torn logs after a power cut", { "incomplete files": 2 }, torn, { crashes: [powerCut] }],
  ["a torn log that began later", "torn-log", torn, { crashes: [{ ...powerCut, upTo: zx(11) }] }],
  ["torn logs of an unknown past", { "incomplete files": 2 }, torn],
  [
    "the newest files",
    { "incomplete files": 2 },
    [{ ...ending("torn"), snapshots: [invalid] }],
    { crashes: [] },
  ],
  [
    "an older invalid snapshot",
    "ignored-file",
    [s1([11, 12], { snapshots: [invalid, zx(12)] })],
    { crashes: [] },
  ],
  ["two corruptions", { "incomplete files": 2 }, [ending("damaged", "damaged")], { damaged: ["s1", "s1"] }],
  ["more damage than corruptions", "damaged-log", [ending("damaged", "damaged")], { damaged: ["s1"] }],
  ["copies of the newest record", { "repeated records": 1 }, [s1([11, 12, 12, 12])]],
  ["a copy of an older record behind them", "logged-twice", [s1([11, 12, 12, 11])]],
  ["a replaced conflict after a power cut", { "replaced conflicts": 1 }, conflict, { crashes: [powerCut] }],
  ["a replaced conflict after a crash", "conflicting-transactions", conflict, { crashes: [crash] }],
  [
    "a gap up to the oldest snapshot",
    { "gaps before a purge": 1 },
    [s1([11, 13, 14, 15], { snapshots: [13, 14, 15].map(zx) })],
  ],
  [
    "a gap just after the oldest snapshot",
    "hole-in-log",
    [s1([11, 13, 14, 15], { snapshots: [11, 14, 15].map(zx) })],
  ],
  ["a deleted log before the newest snapshot", { "deleted logs": 1 }, [files([[11], [15, 16]], 0, 13, 16)]],
  ["a deleted log that the next start needs", "hole-in-log", [files([[11], [15, 16]], 0, 13)]],
  ["the oldest log deleted", { "deleted logs": 1 }, [files([[15, 16]], 0, 16)]],
  ["a deleted log whose snapshot began late", { "deleted logs": 1 }, [files([[11], [14, 15, 16]], 0, 15)]],
  ["a gap between logs with no snapshot near it", "hole-in-log", [files([[11], [14, 15, 16]], 0, 16)]],
  [
    "a deleted log that a restart has ended",
    { "deleted logs": 1 },
    [
      files(
        [
          [11, 12, 13],
          [15, 16, 17, 18],
        ],
        0,
        13,
        16,
        17,
        18,
      ),
    ],
  ],
  [
    "such a gap before too few snapshots",
    "hole-in-log",
    [
      files(
        [
          [11, 12, 13],
          [15, 16, 17, 18],
        ],
        0,
        13,
        17,
        18,
      ),
    ],
  ],
  ["a gap within a log before the newest snapshot", "hole-in-log", [files([[11, 15, 16]], 0, 13, 16)]],
  [
    "a deleted log before a snapshot that does not load",
    "hole-in-log",
    [{ ...files([[11], [15, 16]]), snapshots: [snapshot(zx(13)), { ...snapshot(zx(16)), invalid: "" }] }],
  ],
  ["a deleted log that changed the znodes", { "deleted logs": 1 }, [withoutLogOfB([a, b])]],
  ["a gap whose znodes the next snapshot lacks", "digest-unexplained", [withoutLogOfB([a])]],
  [
    "a SNAP that is right after 1,001 records",
    { "fuzzy snapshots": 1 },
    [s1(healing(1001), { snapshots: [wrong] })],
  ],
  [
    "a SNAP that is right after 1,002 records",
    "digest-unexplained",
    [s1(healing(1002), { snapshots: [wrong] })],
  ],
  ["a snapshot that is right after 1,001 records", { "fuzzy snapshots": 1 }, ownSnapshot(1001)],
  ["a snapshot that is right after 1,002 records", "snapshot-differs-from-log", ownSnapshot(1002)],
  [
    "a SNAP that is ahead of the log",
    { "fuzzy snapshots": 1 },
    [s1([digested(a, 12)], { snapshots: [snap(11, [a, txn(13, creation("/b"))])] })],
  ],
  [
    "a wrong SNAP that ends with the log",
    "digest-unexplained",
    [s1([digested(a, 12)], { snapshots: [snap(11, [a, txn(12, creation("/b"))])] })],
  ],
  [
    "a SNAP with another ACL",
    "trees-differ",
    [s1([guarded("::1")], { snapshots: [] }), s2([], { snapshots: [snap(11, [guarded("::2")])] })],
  ],
  [
    "a SNAP without a session",
    "trees-differ",
    [s1([digested(opens), later], { snapshots: [] }), s2([later], { snapshots: [snap(11, [])] })],
  ],
])("%s", ([, expected, disks, options]) => {
  const verdicts = checkTransactionLogs(disks, options);
  const problems = verdicts
    .flatMap(({ findings = [] }) => findings)
    .filter(({ severity }) => severity !== "warning");
  expect(problems.map(({ kind }) => kind).join() || sumTolerated(verdicts).tolerated).toEqual(expected);
});

test("a snapshot ahead of the log, and a refusal without its xid, count as skipped", () => {
  const history = request(12, { type: "fail", error: "NoNode" }).map(({ xid: _xid, ...event }) => event);
  const verdicts = checkTransactionLogs([s1([a], { snapshots: [snap(11, [a, 12])] })], { history });
  for (const check of ["digests", "failed-writes"])
    expect(verdicts.find(({ name }) => name === check)?.coverage?.skipped).toBe(1);
});
