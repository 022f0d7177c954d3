import { expect, test } from "vitest";
import {
  type ConfigFiles,
  type LogEnd,
  type LogFile,
  type ServerDisk,
  type SnapshotFile,
  formatZxid,
  recordBytesUsualMax,
} from "../../../model/index.ts";
import { serverConfigOf } from "../../../model/server-config.ts";
import { s1, zx } from "../transaction-logs/testing/rows.ts";
import { snapshot } from "../transaction-logs/testing/server-disks.ts";
import type { StartConditions } from "./start-outlook.ts";
import { predictStart } from "./start.ts";

/* drawn-starts.release.test.ts in harness/commands/diagnose compares these predictions with real servers. */

const sound = s1([11, 12]);
const strange = (path: string, more = {}, disk = sound): ServerDisk => ({
  ...disk,
  malformedFiles: [{ path, reason: "", ...more }],
});
const snapshots = (...each: readonly Partial<SnapshotFile>[]): ServerDisk => ({
  ...sound,
  snapshots: each.map((fields, at) => ({ ...snapshot(zx(13 + at)), ...fields })),
});
const file = (digits: readonly number[], end: Partial<LogEnd> = {}): LogFile =>
  s1(digits, { end: { kind: "clean", offset: 16, reason: "", ...end } as LogEnd }).logs[0]!;
const logs = (...files: readonly LogFile[]): ServerDisk => ({ ...sound, logs: files });
const long = (bytes: number, isSessionEnd = true): LogFile => ({
  ...file([11]),
  oversized: [{ offset: 16, bytes, isSessionEnd }],
});
const configured = (files: ConfigFiles, disk = sound): ServerDisk => ({
  ...disk,
  config: serverConfigOf(files),
});
const member = (id: number | undefined, lines: string, more: ConfigFiles = {}): ServerDisk => ({
  ...configured({ zooCfg: `initLimit=10\nsyncLimit=5\n${lines}`, ...more }),
  ...(id !== undefined && { id }),
});
const wrongEnd = snapshots({ endProblems: { "digest and last zxid": { reason: "", isFatal: false } } });
const bare = { ...sound, snapshots: [] };
const header = { kind: "torn", offset: 0 } as const;
const empty = file([], { ...header, isEmpty: true });
const damaged = file([11], { kind: "damaged" });
const unrenamedEpoch = { ...s1([21], { currentEpoch: 1 }), unfinishedEpoch: { path: "", epoch: 2 } };
const on = (release: string) => ({ release });

test.for<readonly [string, string, ServerDisk, Partial<StartConditions>?]>([
  ["a sound disk", "at 1:2", sound],
  ["an empty one", "at 0:0", { ...bare, logs: [], id: 1 }],
  ["logs alone", "unknown", bare],
  ["a myid that is not a number", "myid", strange("/myid", {}, bare)],
  ["a myid that we cannot read", "unknown", strange("/myid", { isUnread: true })],
  ["another strange file", "at 1:2", strange("/catalog.1")],
  ["no myid, unlike the others", "myid", sound, { needsId: true }],
  [
    "a myid in its configuration",
    "at 1:2",
    member(12, "server.2=a:1:2\n server.12 : b:1:2"),
    { needsId: true },
  ],
  ["a myid outside of it", "not-member", member(3, "server.1=a:1:2\nserver.2=b:1:2\n#server.3=c:1:2")],
  [
    "only in an old one",
    "removed",
    member(3, "standaloneEnabled=false\ndynamicConfigFile=members", {
      dynamic: { name: "", text: "server.1=a:1:2" },
      otherDynamic: ["server.3=c:1:2"],
    }),
  ],
  ["a standalone configuration", "at 1:2", member(3, "server.1=a:1:2")],
  ["a configuration without a myid", "at 1:2", member(undefined, "server.1=a:1:2\nserver.2=b:1:2")],
  ["a weight without a group", "configuration", member(1, "server.1=a:1:2\nserver.2=b:1:2\nweight.1=2")],
  ["a setting that is not modelled", "unknown", configured({ zooCfg: "emulate353TTLNodes=true" })],
  ["a snapshot after its log", "at 1:4", snapshots({}, {})],
  ["a valid snapshot before an invalid one", "at 1:3", snapshots({}, { invalid: "" })],
  ["only an invalid snapshot", "bad-snapshots", snapshots({ invalid: "" })],
  ["only a snapshot that it skips", "no-snapshot", snapshots({ invalid: "", isSkipped: true })],
  ["a snapshot that we cannot read", "unknown", snapshots({ unread: "" })],
  ["a wrong last part", "bad-snapshots", wrongEnd],
  ["the same before 3.9", "at 1:3", wrongEnd, on("3.8.7")],
  [
    "or if it expects none",
    "at 1:3",
    configured({ zooCfg: "serializeLastProcessedZxid.enabled=false" }, wrongEnd),
  ],
  [
    "logs that it trusts",
    "at 1:1",
    configured({ zooCfg: "snapshot.trust.empty=true" }, s1([11], { snapshots: [], currentEpoch: 1 })),
  ],
  ["no snapshot", "no-snapshot", s1([11], { snapshots: [], currentEpoch: 1 })],
  ["the same in 3.4", "at 1:1", s1([11], { snapshots: [], acceptedEpoch: 1 }), on("3.4.14")],
  ["an old current epoch", "epoch", s1([21], { currentEpoch: 1 })],
  ["the same with the new one in a temporary file", "at 2:1", unrenamedEpoch],
  ["such a file before 3.6.3", "epoch", unrenamedEpoch, on("3.6.2")],
  ["such a file in 3.7.0", "epoch", unrenamedEpoch, on("3.7.0")],
  ["an old accepted epoch", "epoch", s1([11], { currentEpoch: 3, acceptedEpoch: 2 })],
  ["later epochs", "at 1:1", s1([11], { currentEpoch: 3, acceptedEpoch: 3 })],
  ["an empty currentEpoch", "epoch", strange("/currentEpoch", {}, { ...bare, logs: [] })],
  ["an empty acceptedEpoch", "epoch", strange("/acceptedEpoch")],
  ["a hole", "hole", s1([11, 13])],
  ["the same before 3.9.4", "at 1:3", s1([11, 13]), on("3.9.3")],
  ["a hole right after its snapshot", "at 1:3", s1([11, 13], { snapshots: [zx(11)] })],
  ["files and epochs without a hole", "at 2:1", logs(file([11]), file([12, 21, 13]))],
  ["a damaged log", "bad-log", logs(damaged, file([12]))],
  ["the same before its snapshot", "at 1:2", { ...logs(damaged, file([12])), snapshots: [snapshot(zx(12))] }],
  ["a file that only has a log's name", "bad-log", strange("/log.100000003", {}, snapshots({}))],
  ["the same before its snapshot's log", "at 1:3", strange("/log.1", {}, snapshots({}))],
  ["a log that we cannot read", "unknown", logs(file([], { kind: "unread" }))],
  ["a torn record", "at 1:1", logs(file([11], { kind: "torn" }))],
  [
    "a torn record of the greatest length",
    "at 1:1",
    logs(file([11], { kind: "torn", length: recordBytesUsualMax })),
  ],
  ["a negative length", "bad-log", logs(file([11], { kind: "torn", length: -1 }))],
  [
    "a length beyond the limit",
    "bad-log",
    logs(file([11], { kind: "torn", length: recordBytesUsualMax + 1 })),
  ],
  ["an empty last log", "at 0:0", logs(empty)],
  ["the same before 3.9.3", "empty-log", logs(empty), on("3.9.2")],
  ["an empty log before another", "empty-log", logs(empty, file([12]))],
  ["a torn header", "empty-log", logs(file([], header))],
  [
    "records behind it",
    "bad-log",
    logs(file([], { ...header, salvaged: { records: [], isIncomplete: true } })),
  ],
  ["a long end of a session", "long-record", logs(long(3e6))],
  ["the same within its limit", "at 1:1", logs(long(3e6)), { logged: { maxBufferBytes: 1.5e6 } }],
  ["a long request, with an unknown limit", "unknown", logs(long(3e6, false))],
  ["the same on a server that serves", "at 1:1", logs(long(3e6), long(3e6, false)), { isServing: true }],
])("%s: %s", ([, expected, disk, conditions]) => {
  const outlook = predictStart(disk, { release: "3.9.6", needsId: false, ...conditions });
  expect(
    outlook.starts === "yes"
      ? `at ${formatZxid(outlook.zxid)}`
      : outlook.starts === "no"
        ? outlook.kind
        : outlook.starts,
  ).toBe(expected);
});

test.for<readonly [string, boolean, string, boolean]>([
  ["maxClientCnxns=60", true, "yes", false],
  ["maxClientCnxns=many", false, "no", false],
  // Its zoo.cfg may have been edited since its start.
  ["maxClientCnxns=many", true, "yes", true],
  ["dynamicConfigFile=/conf/members", false, "yes", true],
  ["sasl.serverconfig=Server", false, "yes", true],
  ["sasl.serverconfig=Server", true, "yes", false],
])("with %s, and serving: %s, the start is %s, with a doubt: %s", ([line, isServing, starts, hasDoubt]) => {
  const disk = configured({ zooCfg: `dataDir=/data\ndataLogDir=/log\n${line}` });
  const outlook = predictStart(disk, { release: "3.9.6", needsId: false, isServing });
  expect([outlook.starts, outlook.doubt !== undefined]).toEqual([starts, hasDoubt]);
});

test("a doubt about the settings does not hide a disk with which the server cannot start", () => {
  const disk = configured({ zooCfg: "dynamicConfigFile=/conf/members" }, s1([11, 13]));
  expect(predictStart(disk, { release: "3.9.6", needsId: false })).toMatchObject({ kind: "hole" });
});
