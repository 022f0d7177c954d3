import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type FindingDetails, findingKinds } from "../../../model/findings/index.ts";
import type { Event, Finding, FindingKind } from "../../../model/index.ts";
import { parseZxid } from "../../../model/zxid.ts";
import { type Verdict, storedVerdict } from "../verdict.ts";
import { type Incident, describeIncident, incidentsOf, withIncidents, withTimes } from "./index.ts";
import { subjectOf } from "./subject.ts";

type Fields = Partial<Finding> & { readonly zxids?: string };

/** A violation at this second, on "s1", "s1 or s2", or on "" if the check cannot tell. */
function found(
  kind: FindingKind,
  second: number,
  on: string,
  { zxids, details, ...fields }: Fields = {},
): Finding {
  const servers = on.match(/s\d/g) ?? [];
  const [zxid, lastZxid] = zxids?.split("-").map(parseZxid) ?? [];
  return {
    kind,
    severity: "violation",
    timeNs: second * 1e9,
    events: [],
    blame: servers.length === 1 ? { all: servers } : { oneOf: servers },
    ...(zxid !== undefined && { zxid }),
    ...(lastZxid !== undefined && { lastZxid }),
    details: { case: "other", text: kind, ...details },
    ...fields,
  };
}

const field = (name: string): FindingDetails => ({
  expected: { field: name, value: 1 },
  found: { field: name, value: 2 },
});
const outcomes = (expected: string, found: string): FindingDetails => ({
  expected: { outcome: expected },
  found: { outcome: found },
});
const data = { expected: { data: "a" }, found: { data: "b" } };

const read = (second: number, on: string, path: string, details: FindingDetails = data): Finding =>
  found("wrong-read", second, on, { path, details });
const restore = (second: number, on: string, name: string): Finding =>
  found("restore-differs", second, on, {
    file: "snapshot.1",
    details: { difference: { path: "/a", field: name } },
  });

/** One verdict for each finding, named after its kind. */
function verdictsWith(findings: readonly Finding[]): readonly Verdict[] {
  return findings.map((finding) => ({
    name: finding.kind,
    verdict: "violated",
    detail: "",
    findings: [finding],
  }));
}

const incidents = (...findings: Finding[]): readonly Incident[] =>
  incidentsOf(withIncidents(verdictsWith(findings)).map(storedVerdict));
const titles = (...findings: Finding[]): readonly string[] =>
  incidents(...findings).map(({ title }) => title);

test.for<readonly [string, FindingKind, FindingDetails]>([
  ["commit without quorum", "commit-without-quorum", {}],
  ["wrong cversion", "wrong-read", field("cversion")],
  ["wrong cversion", "restore-differs", { difference: { path: "/a", field: "cversion" } }],
  ["wrong cversion", "wrong-transaction", { difference: { place: "ops[1].parentCVersion" } }],
  ["inconsistent cversion", "inconsistent-stat", { wrong: { cversion: 1, numChildren: 2 } }],
  ["wrong mtime", "replicas-diverge", { difference: { stats: [{ field: "mtime" }] } }],
  ["wrong mtime", "times-differ", field("mtime")],
  ["wrong ACL", "wrong-read", field("acl")],
  ["wrong data in responses", "wrong-read", data],
  ["wrong data on disk", "restore-differs", { difference: { field: "data" } }],
  ["missing or extra znode in responses", "wrong-read", outcomes("ok", "NoNode")],
  ["missing ephemeral", "missing-ephemeral", outcomes("ok", "NoNode")],
  ["missing NoAuth error", "stale-acl", outcomes("NoAuth", "NodeExists")],
  ["unexpected NoAuth error", "stale-acl", outcomes("BadVersion", "NoAuth")],
  ["unexpected NotEmpty error", "wrong-write-result", outcomes("ok", "NotEmpty")],
  [
    "missing BadVersion error",
    "wrong-write-result",
    {
      expected: { op: "check", result: { outcome: "BadVersion" } },
      found: { op: "check", result: { outcome: "ok" } },
    },
  ],
  ["transactions missing from a log", "epoch-end-missing", { loggers: ["s2"] }],
  ["lost write", "write-not-on-quorum", { write: {}, servers: [] }],
  ["write not on quorum", "write-not-on-quorum", { write: {}, servers: ["s1"] }],
  ["refused write took effect", "wrong-read", { ...data, applied: { write: {}, shownBy: {}, zxid: 1 } }],
  ["wrong sync mode", "wrong-sync-mode", { expected: "DIFF" }],
  ["TotalOrder", "invariant-broken", { invariant: "TotalOrder" }],
  [
    "IOException in Leader.lambda$lead",
    "unknown-error",
    { quote: "java.io.IOException: 0x17 at /data/7 at Leader.lambda$lead$2, Leader.run" },
  ],
  [
    "cannot start after a crash in FileTxnLog.commit: EOFException",
    "crash-prevents-start",
    { exception: "java.io.EOFException: log.100000001", place: "FileTxnLog.commit before FileChannel.force" },
  ],
  ["cannot start from a snapshot: IOException", "restore-failed", { exception: "java.io.IOException: CRC" }],
  [
    'logged "Committing zxid N but next pending"',
    "unknown-error",
    { quote: "Committing zxid 0x30000041d but next pending txn 0x300000419" },
  ],
])("the title %j is that of %s with %j", ([title, kind, details]) => {
  expect(subjectOf(found(kind, 1, "s1", { details }), "check").title).toBe(title);
});

describe("a subject joins an incident only on evidence", () => {
  const missing = found("missing-write", 2, "s1", { path: "/a/b", events: [1, 2], zxids: "1:7" });
  const hole = found("hole-in-log", 2, "s1", { zxids: "1:7-1:9" });
  const snapshot = restore(2, "s1", "cversion");
  const error = found("unknown-error", 2, "s1", { details: { quote: "Giving up" } });
  const watch = (kind: FindingKind, second: number, session: string): Finding =>
    found(kind, second, "s1", { session, path: "/a" });
  const refused = (second: number, error: string): Finding =>
    found("wrong-write-result", second, "", { path: "/x", details: outcomes(error, "ok") });
  test.for<readonly [string, boolean, Finding, Finding, ...Finding[]]>([
    ["a later read of a lost write's znode", true, missing, read(3, "s1 or s2", "/a/b")],
    ["of its parent", true, missing, read(3, "", "/a")],
    ["an earlier read", false, missing, read(1, "s1", "/a/b")],
    ["another znode", false, missing, read(3, "s1", "/c")],
    ["another server", false, missing, read(3, "s2", "/a/b")],
    ["only one of two reads", false, missing, read(3, "s1", "/a/b"), read(4, "s1", "/c")],
    ["data that nobody wrote", false, missing, found("unwritten-data", 3, "s1", { path: "/a/b" })],
    [
      "a response that proves the loss",
      true,
      missing,
      found("not-linearizable", 3, "s2", { events: [1, 5] }),
    ],
    [
      "the same response",
      true,
      found("late-watch-event", 1, "s1", { events: [4] }),
      found("herd", 1, "", { events: [3, 4] }),
    ],
    [
      "a proof that rests on a wrong response",
      true,
      found("wrong-read", 1, "s1", { events: [4] }),
      found("version-goes-back", 2, "s1", { events: [4, 6] }),
    ],
    [
      "a late event of a watch that missed one",
      true,
      watch("missed-watch-event", 1, "0x1"),
      watch("unexpected-watch-event", 2, "0x1"),
    ],
    [
      "of another session",
      false,
      watch("missed-watch-event", 1, "0x1"),
      watch("unexpected-watch-event", 2, "0x2"),
    ],
    [
      "a missed event after a surplus one",
      false,
      watch("unexpected-watch-event", 1, "0x1"),
      watch("missed-watch-event", 2, "0x1"),
    ],
    [
      "the wrong write with which a loss began",
      false,
      { ...refused(1, "NoChildrenForEphemerals"), events: [1] },
      { ...missing, events: [1, 2] },
      { ...missing, path: "/z", zxid: 9, events: [7] },
    ],
    [
      "a hole beside logs that also differ elsewhere",
      false,
      hole,
      found("prefixes-differ", 2, "s1 or s2", { zxids: "1:7-1:9" }),
      found("prefixes-differ", 3, "s2 or s3", { zxids: "2:1" }),
    ],
    ["a write in a hole", true, hole, missing],
    ["a write beside it", false, hole, found("missing-write", 3, "s2", { zxids: "1:10" })],
    [
      "the DIFF that left it",
      true,
      hole,
      found("sync-omits-transactions", 5, "s1 or s2", { details: { zxid: [1, 8] } }),
    ],
    [
      "another DIFF",
      false,
      hole,
      found("sync-omits-transactions", 5, "s1 or s2", { details: { zxid: [2, 8] } }),
    ],
    ["a read from the server with the hole", true, hole, read(3, "s1", "/c")],
    ["from any server", false, hole, read(3, "", "/c")],
    ["a watch on that server", false, hole, found("missed-watch-event", 3, "s1")],
    ["a tree from the hole on", true, hole, found("trees-differ", 3, "s1", { zxids: "1:7" })],
    ["a tree before it", false, hole, found("trees-differ", 1, "s1", { zxids: "1:6" })],
    ["a digest beside a wrong field", true, snapshot, found("digest-mismatch", 1, "s1")],
    ["a digest of another server", false, snapshot, found("digest-mismatch", 3, "s2")],
    ["a sequence number after a wrong cversion", true, snapshot, found("falling-sequence-number", 3, "")],
    ["before it", false, snapshot, found("falling-sequence-number", 1, "")],
    ["another field of that znode", false, snapshot, read(3, "s1", "/a", field("mtime"))],
    ["NoAuth beside a wrong ACL", true, read(2, "s1", "/a", field("acl")), refused(1, "NoAuth")],
    ["BadVersion beside it", false, read(2, "s1", "/a", field("acl")), refused(3, "BadVersion")],
    ["a server that is down after its error", true, error, found("server-down", 9, "s1")],
    ["another server that is down", false, error, found("server-down", 9, "s2")],
    [
      "a server that is down after a wrong digest",
      false,
      found("digest-mismatch", 1, "s1"),
      found("server-down", 9, "s1"),
    ],
  ])("%s: %s", ([, joins, first, ...others]) => {
    const { title } = subjectOf(first, "");
    expect(titles(...others, first)).toContain(title);
    expect(titles(...others, first)).toHaveLength(joins ? 1 : 2);
  });
});

test("incidents are in the order in which they began, each with its deepest evidence first", () => {
  const all = incidents(
    found("two-holders", 4, ""),
    found("server-down", 64, "s3"),
    read(2, "s2", "/a", field("cversion")),
    restore(30, "s1", "cversion"),
    found("skipped-response", 70, "s1"),
  );
  expect(all.map((incident) => [describeIncident(incident), incident.mayFollow])).toEqual([
    ["wrong cversion: first seen at 2.0 s, in the snapshots of s1 and s2", undefined],
    ["two holders: first seen at 4.0 s, in the clients' results", "wrong cversion"],
    ["server down: first seen at 64.0 s, in the logs of s3", "wrong cversion"],
    ["skipped response: first seen at 70.0 s, in the responses of s1", undefined],
  ]);
  expect(all[0]?.checks).toEqual(["restore-differs", "wrong-read"]);
});

test("a wrong time is not guessed to cause anything", () => {
  const [, later] = incidents(restore(1, "s1", "mtime"), found("two-holders", 2, ""));
  expect(later).not.toHaveProperty("mayFollow");
});

test("a known defect hides no new finding, and comes after it", () => {
  const known = found("hole-in-log", 1, "s1", { zxids: "1:7", causes: ["ZOOKEEPER-4882"] });
  const findings = [known, found("write-skipped", 2, "s1", { zxids: "1:7" })];
  expect(
    incidentsOf(withIncidents([{ name: "disks", verdict: "violated", detail: "", findings }])),
  ).toMatchObject([
    { title: "write skipped", verdict: "violated" },
    { title: "ZOOKEEPER-4882", verdict: "known-defect" },
  ]);
});

test("a violated verdict without findings is an incident with its name", () => {
  const violation = { summary: "1:2 is gone", events: [] };
  expect(
    incidentsOf([{ name: "Agreement", verdict: "violated", detail: "broken", violation }]),
  ).toMatchObject([{ title: "Agreement", summary: "1:2 is gone" }]);
});

test("a stored verdict keeps a rare incident among many findings of its kind, and all counts", () => {
  const many = Array.from({ length: 50 }, (_, second) => read(second, "s1", "/a", field("mtime")));
  const findings = [...many, read(99, "s1", "/a", field("aversion"))];
  const stored = withIncidents([{ name: "reads", verdict: "violated", detail: "", findings }]).map(
    storedVerdict,
  );
  expect(incidentsOf(stored)).toMatchObject([
    { title: "wrong mtime", count: 50 },
    { title: "wrong aversion", count: 1 },
  ]);
});

test("a finding without a time gets that of its event, of its zxid, or of the history's end", () => {
  const events = [5, 9, 7, 12].map((zxid, index): Event => ({
    index,
    time: 10 * index,
    process: 0,
    type: "ok",
    f: "exists",
    value: null,
    zxid,
  }));
  const undated = (fields: Fields): Finding => {
    const { timeNs: _, ...finding } = found("hole-in-log", 0, "s1", fields);
    return finding;
  };
  const findings = [undated({ events: [0, 2] }), undated({ zxid: 7 }), undated({ zxid: 13 }), undated({})];
  const times = withTimes(verdictsWith(findings), events).map((verdict) => verdict.findings![0]!.timeNs);
  expect(times).toEqual([20, 10, 30, 30]);
});

const anyFinding = fc
  .tuple(
    fc.oneof(
      fc.constantFrom(
        ...(Object.keys(findingKinds) as FindingKind[]).filter((kind) => kind !== "skipped-response"),
      ),
      fc.constantFrom<FindingKind>("wrong-read", "hole-in-log", "missing-write", "trees-differ"),
    ),
    fc.integer({ min: 1, max: 9 }),
    fc.constantFrom("", "s1", "s2", "s1 or s2"),
    fc.record({
      path: fc.constantFrom("/a", "/a/b"),
      zxids: fc.constantFrom("1:1", "1:2-1:4", "1:4"),
      details: fc.constantFrom({}, data, field("cversion"), outcomes("BadVersion", "ok")),
    }),
  )
  .map((choices) => found(...choices));

test("every finding is in one incident, and nothing hides a bug that only code can cause", async () => {
  await fc.assert(
    fc.property(fc.array(anyFinding, { maxLength: 12 }), (findings) => {
      const all = incidents(...findings, found("skipped-response", 10, "s1"));
      expect(all.reduce((sum, { count }) => sum + count, 0)).toBe(findings.length + 1);
      expect(all.at(-1)).toMatchObject({ title: "skipped response", count: 1 });
    }),
  );
});
