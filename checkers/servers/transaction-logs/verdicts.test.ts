import { expect, test } from "vitest";
import type { Event, ServerDisk, TransactionBody } from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { type TransactionLogOptions, checkTransactionLogs } from "./check.ts";
import { checkRepairs } from "./repairs.ts";
import {
  creation,
  digested,
  fieldsIn,
  findingsOn,
  request,
  s1,
  s2,
  s3,
  snap,
  txn,
  zx,
} from "./testing/rows.ts";

/* What the verdicts on disks count, and when they are vacuous or unknown. */

const byName = (disks: readonly ServerDisk[], options?: TransactionLogOptions): Record<string, Verdict> =>
  Object.fromEntries(checkTransactionLogs(disks, options).map((each) => [each.name, each]));
const counted = (examined: number, skipped: number, counts: object = {}) => ({
  verdict: "holds",
  coverage: { examined, skipped },
  counts,
});
const a = txn(11, creation("/a"));
const withTree = { snapshots: [snap(0, [])] };
const without = (field: string, events: readonly Event[]): readonly Event[] =>
  events.map((event) => ({ ...event, [field]: undefined }));

test("each check counts what it examined and skipped", () => {
  const disks = [
    s1([a, 12, digested(a, 12, 13)], { ...withTree, currentEpoch: 1 }),
    s2([a, 12], { acceptedEpoch: 1 }),
    s3([a]),
  ];
  expect(byName(disks, { history: request(12) })).toMatchObject({
    "logs-readable": counted(6, 0, { records: 6, files: 6, violations: 0, warnings: 0 }),
    epochs: counted(2, 1, { servers: 2 }),
    "zxid-order": counted(6, 0, { records: 6 }),
    "same-transaction": counted(2, 1, { transactions: 3, shared: 2 }),
    "prefixes-agree": counted(2, 1, { transactions: 3, shared: 2 }),
    "nothing-missing": counted(3, 0, { transactions: 3, missing: 0 }),
    "nothing-kept": counted(3, 0, { transactions: 3 }),
    digests: counted(1, 2, { trees: 1, replayed: 1 }),
    "acknowledged-on-disk": counted(1, 0, { acknowledged: 1, logged: 1, inSnapshotsOnly: 0 }),
    "failed-writes": counted(0, 0),
    "unanswered-writes": counted(0, 0),
  });
  const unread = s1([11], { end: { kind: "unread", offset: 0, reason: "" } });
  expect(byName([unread])).toMatchObject({
    "logs-readable": { ...counted(1, 1), verdict: "unknown" },
    "nothing-kept": counted(0, 1),
  });
});

const ofPairs = "same-transaction prefixes-agree nothing-kept";

test.each<readonly [string, string, string, readonly ServerDisk[], TransactionLogOptions]>([
  ["two trees", "zxid-order", "", [s1([a], { ...withTree, currentEpoch: 1 }), s2([a], withTree)], {}],
  ["one tree", "epochs zxid-order digests", "", [s1([a], withTree), s2([a])], {}],
  [
    "one server with a digest",
    `epochs zxid-order ${ofPairs}`,
    "nothing-missing",
    [s1([digested(a)], withTree)],
    {},
  ],
  ["one server with a hole", `epochs ${ofPairs} digests`, "", [s1([11, 13])], {}],
  [
    "no record",
    `epochs zxid-order ${ofPairs} digests`,
    "logs-readable nothing-missing",
    [s1([]), s2([])],
    {},
  ],
  [
    "snapshots and epochs, but no record",
    `epochs zxid-order ${ofPairs} digests`,
    "logs-readable nothing-missing",
    [s1([], { ...withTree, currentEpoch: 1 }), s2([], withTree)],
    {},
  ],
  [
    "a history",
    "epochs zxid-order digests failed-writes unanswered-writes",
    "",
    [s1([11]), s2([11])],
    { history: request(11) },
  ],
  [
    "no response",
    "epochs zxid-order digests acknowledged-on-disk failed-writes",
    "",
    [s1([11]), s2([11])],
    { history: request(11, { type: "info" }) },
  ],
])("%s: vacuous are '%s', and unknown '%s'", (_, vacuous, unknown, disks, options) => {
  const verdicts = checkTransactionLogs(disks, options);
  const names = (is: (verdict: Verdict) => boolean): string =>
    verdicts
      .filter(is)
      .map(({ name }) => name)
      .join(" ");
  expect([names((each) => each.vacuous === true), names(({ verdict }) => verdict === "unknown")]).toEqual([
    vacuous,
    unknown,
  ]);
  expect(names(({ violation }) => violation !== undefined)).toBe(
    names(({ verdict }) => verdict === "violated"),
  );
});

test.each<readonly [string, string, readonly ServerDisk[], TransactionLogOptions]>([
  ["a standalone server with its history", "holds", [s1([1])], { history: [] }],
  ["the same without it", "holds", [s1([1])], {}],
  ["the only voter", "holds", [s1([11])], { history: [], voters: ["s1"] }],
  ["one of several", "unknown", [s1([11])], { history: [] }],
  ["one beside an empty one", "unknown", [s1([1]), s2([])], { history: [] }],
])("nothing-missing for %s: %s", (_, outcome, disks, options) => {
  expect(byName(disks, options)["nothing-missing"]?.verdict).toBe(outcome);
});

test("a finding names its file, its byte, and the servers that prove it", () => {
  const missing = byName([s1([11, 12, 13, 14]), s2([11, 12, 13]), s3([11, 14, 17])])["nothing-missing"]!;
  expect(missing).toMatchObject({ counts: { missing: 4, violations: 2 }, violation: { events: [] } });
  const common = {
    kind: "hole-in-log",
    severity: "violation",
    blame: { all: ["s3"] },
    events: [],
    details: expect.any(Object),
  };
  expect(missing.findings).toStrictEqual([
    {
      ...common,
      zxid: zx(12),
      lastZxid: zx(13),
      witnesses: ["s1", "s2"],
      file: "/s1/log.100000001",
      offset: 16,
    },
    { ...common, zxid: zx(15), lastZxid: zx(16) },
  ]);
  const kept = byName([s1([11, 12, 21]), s2([11, 21]), s3([11, 21])])["nothing-kept"];
  expect(kept?.findings).toMatchObject([{ witnesses: ["s2", "s3"] }]);
});

test("a lost write has its events and its path", () => {
  const history = request(12);
  expect(byName([s1([11])], { history })["acknowledged-on-disk"]).toMatchObject({
    verdict: "violated",
    violation: { events: history, earliest: history[1] },
    findings: [{ events: [0, 1], path: "/a" }],
    counts: { violations: 1, logged: 0, inSnapshotsOnly: 0 },
  });
});

test("damage on purpose is a warning, and only on that server", () => {
  const end = { kind: "damaged", offset: 16, reason: "" } as const;
  const found = findingsOn([s1([11], { end }), s2([11], { end })], { damaged: ["s1"] });
  expect(found.map(fieldsIn)).toEqual(["damaged-log s2", "damaged-log s1 (warning)"]);
});

test("an observer does not count for the quorum of a write", () => {
  const found = findingsOn([s1([11]), s2([11, 12])], { voters: ["s1"], history: request(12) });
  expect(found.map(fieldsIn)).toEqual(["write-not-on-quorum s1 1:2"]);
});

const refused = s1([txn(11, { type: "error", error: "NoNode" })]);
const open = request(11, { type: "info" });
const afterSnapshot = (log: readonly number[]): ServerDisk => s2(log, { snapshots: [zx(12)] });

test.each<readonly [string, string, readonly ServerDisk[], readonly Event[], object]>([
  [
    "acknowledged-on-disk",
    "only in a snapshot",
    [afterSnapshot([])],
    request(11),
    counted(1, 0, { logged: 0, inSnapshotsOnly: 1 }),
  ],
  [
    "acknowledged-on-disk",
    "found by its xid",
    [s1([11])],
    without("zxid", request(11)),
    counted(1, 0, { logged: 1 }),
  ],
  [
    "acknowledged-on-disk",
    "found by its zxid",
    [s1([11])],
    without("xid", without("session", request(11))),
    counted(1, 0, { logged: 1 }),
  ],
  [
    "acknowledged-on-disk",
    "not found",
    [s1([11])],
    without("xid", without("zxid", request(11))),
    { ...counted(0, 1), verdict: "unknown" },
  ],
  [
    "failed-writes",
    "logged",
    [refused],
    request(11, { type: "fail" }),
    counted(1, 0, { failed: 1, logged: 1 }),
  ],
  ["failed-writes", "not logged", [refused], request(12, { type: "fail" }), counted(1, 0, { logged: 0 })],
  ["failed-writes", "never sent", [s1([11])], without("zxid", request(11, { type: "fail" })), counted(0, 0)],
  [
    "unanswered-writes",
    "happened",
    [s1([11]), s2([])],
    open,
    { evidence: { resolutions: [{ event: 0, became: "happened", zxid: "0x100000001", servers: ["s1"] }] } },
  ],
  ["unanswered-writes", "refused", [refused], open, counted(1, 0, { refused: 1 })],
  ["unanswered-writes", "never logged", [s1([])], open, counted(1, 0, { neverLogged: 1 })],
  [
    "unanswered-writes",
    "not in a whole log",
    [afterSnapshot([11, 12])],
    request(15, { type: "info" }),
    counted(1, 0),
  ],
  [
    "unanswered-writes",
    "perhaps in a snapshot",
    [s1([]), afterSnapshot([13])],
    open,
    counted(0, 1, { unresolved: 1 }),
  ],
  [
    "unanswered-writes",
    "perhaps in an earlier epoch",
    [afterSnapshot([21])],
    request(15, { type: "info" }),
    counted(0, 1, { unresolved: 1 }),
  ],
  ["unanswered-writes", "without an xid", [s1([])], without("xid", open), counted(0, 1)],
  ["unanswered-writes", "without a session", [s1([])], without("session", open), counted(0, 1)],
  ["unanswered-writes", "still open", [s1([])], open.slice(0, 1), counted(0, 1)],
])("%s: a write that is %s", (name, _, disks, history, expected) => {
  expect(byName(disks, { history })[name]).toMatchObject(expected);
});

test.each([
  ["create", "createContainer"],
  ["create", "createTTL"],
  ["delete", "delete"],
  ["setACL", "setACL"],
  ["multi", "multi"],
  ["check", "multi"],
  ["reconfig", "reconfig"],
  ["closeSession", "closeSession"],
])("the request %s is logged as %s", (f, type) => {
  const disks = [s1([txn(11, { type } as TransactionBody)])];
  expect(byName(disks, { history: request(11, { f }) })["acknowledged-on-disk"]).toMatchObject(counted(1, 0));
});

test("a hole that a repair has found is an anomaly, and a refusal is left to the server's log", () => {
  const refusal = { server: "s1", kind: "refusal", isEmptied: true, summary: "" } as const;
  const [verdict] = checkRepairs([
    refusal,
    { ...refusal, kind: "hole-in-log", zxid: zx(12), lastZxid: zx(13), timeNs: 5 },
  ]);
  expect(verdict).toMatchObject({
    name: "repairs",
    verdict: "violated",
    coverage: { examined: 2 },
    violation: { events: [] },
  });
  expect(verdict?.findings?.map(fieldsIn)).toEqual(["hole-in-log s1 1:2-1:3 (anomaly)"]);
  expect(verdict?.findings?.[0]).not.toHaveProperty("timeNs");
  expect(checkRepairs([refusal])).toEqual([]);
});

test("a violation is not hidden by a write that cannot be found, and the verdict counts the others", () => {
  const history = [
    ...without("xid", without("zxid", request(11))),
    ...request(12, { value: null }),
    ...request(13),
  ].map((event, index) => ({ ...event, index, time: index }));
  const verdict = byName([s1([11])], { history })["acknowledged-on-disk"]!;
  expect(verdict).toMatchObject({ verdict: "violated", coverage: { examined: 2, skipped: 1 } });
  expect(verdict.findings?.map((each) => "path" in each)).toEqual([false, true]);
  expect(verdict.counts).toMatchObject({ violations: 2 });
});

test("an id without a configuration, and an empty log beside a full one, leave a server a voter", () => {
  const disks = [
    { ...s1([11]), id: 1 },
    { ...s2([11]), logs: [...s2([]).logs, ...s2([11]).logs] },
    s3([11, 12]),
  ];
  expect(findingsOn(disks, { history: request(12) }).map(fieldsIn)).toEqual([
    "write-not-on-quorum s1+s2 1:2",
  ]);
});

test("a transaction that may be in an unread file does not count as missing", () => {
  const disks = [s1([11, 12]), s2([11, 12]), s3([11, 21], { snapshots: [] })];
  expect(byName(disks)).toMatchObject({
    "nothing-missing": { verdict: "unknown", counts: { missing: 0 } },
    "logs-readable": { coverage: { skipped: 0 } },
  });
});

test("a finding has no empty fields, and a violated check is not vacuous", () => {
  const verdicts = byName([s1([11, txn(11, creation("/a"))], { currentEpoch: 2, acceptedEpoch: 1 })]);
  const findings = Object.values(verdicts).flatMap((verdict) => verdict.findings ?? []);
  expect(findings).toStrictEqual(JSON.parse(JSON.stringify(findings)));
  expect(verdicts["same-transaction"]).not.toHaveProperty("vacuous");
});
