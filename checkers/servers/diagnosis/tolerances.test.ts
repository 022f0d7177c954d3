import { expect, test } from "vitest";
import { parseMembership } from "../../../model/server-config.ts";
import { type Tolerated, sumTolerated } from "../../verdicts/tolerances/index.ts";
import { creation, s1, snap, txn } from "../transaction-logs/testing/rows.ts";
import { type Given, diagnosed, dies, role } from "./testing/diagnosed.ts";

const logOf = (...lines: readonly string[]): Given => ({ log: Object.fromEntries(lines.entries()) });
const repeated = (count: number, ...lines: readonly string[]): readonly string[] =>
  Array.from({ length: count }, () => lines).flat();
const starts = "Starting quorum peer";
const serves = "Peer state changed: following - broadcast";
const leads = "Peer state changed: leading - broadcast";
const diff = "Getting a diff from the leader 0x0";
const odd = "WARN x\njava.lang.Exception: Odd";
const refusal = ["x\njava.io.IOException: No snapshot found, but there are log entries", dies];
const lives = (count: number): Given => logOf(...repeated(count, starts, diff, serves));
const leadsFor = (seconds: number): Given => ({ log: { 0: leads, [seconds]: "x" } });
const voter = (id: number, version: number): Given => ({
  status: { membership: parseMembership(`server.${id}=a`, version) },
});
const refuses = "client as it has seen zxid 0x100000002 our last zxid is 0x100000001";
const refusesFor = (seconds: number): Given =>
  logOf(leads, ...repeated(seconds + 1, refuses), "Snapshotting: 0x100000009");
const emptied = [starts, "LOOKING", "proposed zxid=0x100000005", starts, "LOOKING", "proposed zxid=0x0"];
const outages = (count: number): Given =>
  logOf(serves, ...repeated(count, "WARN x\njava.net.SocketException: Connection reset", "LOOKING", serves));

const turnsAway = "WARN Too many connections from /10.0.0.1 - max is 60";
const notRunning = "WARN Close of session 0x0\njava.io.IOException: ZooKeeperServer not running";
const noMemory = "WARN x\njava.lang.OutOfMemoryError";
const sessionOf = (id: number): string => `Committing global session 0x${id}00001394990000`;
const peer = ["Starting quorum peer, myid=1", serves];
const alone = (release: string, ...lines: readonly string[]): Given =>
  logOf(
    "Starting server",
    `Server environment:zookeeper.version=${release}`,
    "binding to port /:2181",
    ...lines,
  );
const oddEvery = (seconds: number): Given => ({
  log: { 0: serves, ...Object.fromEntries(repeated(10, odd).map((text, at) => [(at + 1) * seconds, text])) },
});

function aheadBy(ms: number): readonly Given[] {
  const log = [0, 0, ms].map((timeMs, at) => {
    const { transaction, ...record } = txn(11 + at, creation(`/n${at}`));
    return { ...record, transaction: { ...transaction, header: { ...transaction.header, timeMs } } };
  });
  return [3, 1, 1].map((length) => ({ disk: s1(log.slice(0, length), { snapshots: [snap(0, [])] }) }));
}

/** A row expects either what is tolerated, or the kind of the first finding. */
test.for<readonly [string, Tolerated | string, ...Given[]]>([
  ["a refusal before a good start", { "past refusals to start": 1 }, logOf(...refusal, starts, serves)],
  ["a refusal at the last start", "server-down", logOf(starts, ...refusal)],
  ["20 rolling starts", { "quick restarts": 38 }, lives(20), lives(20)],
  ["21 rolling starts", "not-serving", lives(21), lives(21)],
  ["silence after a DIFF", { "silent followers": 1 }, logOf("LOOKING", diff)],
  [
    "silence of a server that logs its phases",
    "not-serving",
    logOf("LOOKING", "Peer state changed: following", diff),
  ],
  ["two leaders for 60 s", { "second leaders": 1 }, leadsFor(60), leadsFor(60)],
  ["two leaders for 61 s", "split-brain", leadsFor(61), leadsFor(61)],
  [
    "two leaders for twice 40 s",
    "split-brain",
    leadsFor(81),
    { log: { 0: leads, 40: "LOOKING", 41: leads, 81: "x" } },
  ],
  ["a third leader does not hide two", "split-brain", role("leader"), role("leader"), leadsFor(1)],
  ["other voters in an older version", { "older configurations": 1 }, voter(1, 1), voter(2, 2)],
  ["other voters in the same version", "configurations-differ", voter(1, 2), voter(2, 2)],
  ["a quorum lacks an hour of writes", { "disks ahead of a quorum": 1 }, ...aheadBy(3_600_000)],
  ["a quorum lacks more than an hour", "stale-quorum", ...aheadBy(3_600_001)],
  ["a client is ahead for 10 s", { "clients ahead of a leader": 1 }, refusesFor(10)],
  ["a client is ahead for 11 s", "history-rewound", refusesFor(11)],
  [
    "a client is ahead now and then for 11 s",
    "history-rewound",
    { log: { 0: leads, 1: refuses, 6: refuses, 12: refuses, 13: "Snapshotting: 0x100000009" } },
  ],
  [
    "an emptied server follows",
    { "replaced disks": 1, "quick restarts": 1 },
    logOf(...emptied, diff, serves),
  ],
  [
    "an emptied server leads",
    "history-rewound",
    logOf(...emptied, "Have quorum of supporters, sids: 1; starting up"),
  ],
  ["two outages without a start", { "quick outages": 2, "routine errors": 2 }, outages(2)],
  ["three outages without a start", "not-serving", outages(3)],
  ["three outages, ten minutes before the end", "not-serving", { log: { ...outages(3).log, 608: "x" } }],
  ["three outages that are over", { "routine errors": 3 }, { log: { ...outages(3).log, 609: "x" } }],
  ["an unlisted error of a server that serves", { "observed errors": 1 }, logOf(serves, odd)],
  ["9 unlisted errors in a row", { "observed errors": 9 }, logOf(serves, ...repeated(9, odd))],
  ["10 unlisted errors in a row", "unknown-error", logOf(serves, ...repeated(10, odd))],
  ["10 unlisted errors, one each hour", "unknown-error", oddEvery(3600)],
  ["10 unlisted errors that are further apart", { "observed errors": 10 }, oddEvery(3601)],
  ["10 unlisted errors that are over", { "observed errors": 10 }, { log: { ...oddEvery(1).log, 3611: "x" } }],
  ["an Error before a new session", "jvm-error", logOf(...peer, noMemory, sessionOf(1))],
  ["an Error after the last session", "not-serving", logOf(...peer, sessionOf(1), noMemory)],
  ["an Error before a response to srvr", "jvm-error", { ...logOf(...peer, noMemory), ...role("leader") }],
  [
    "two refused clients",
    { "plain warnings": 2, "refused clients": 2 },
    logOf(...peer, turnsAway, turnsAway),
  ],
  ["three refused clients", "not-serving", logOf(...peer, ...repeated(3, turnsAway))],
  [
    "three refused clients, and a response to srvr",
    "not-serving",
    { ...logOf(...repeated(3, turnsAway)), ...role("leader") },
  ],
  [
    "refused clients before a session",
    { "plain warnings": 3 },
    logOf(...peer, ...repeated(3, turnsAway), sessionOf(1)),
  ],
  [
    "refused clients between the sessions of another server",
    "not-serving",
    logOf(...peer, ...repeated(3, turnsAway, sessionOf(2))),
  ],
  ["clients that come too early", { "routine errors": 5 }, logOf(...peer, ...repeated(5, notRunning))],
  [
    "a server that keeps saying that it does not run",
    "not-serving",
    logOf(...peer, ...repeated(8, notRunning)),
  ],
  ["a rotated log that only says so", "not-serving", logOf(...repeated(3, notRunning)), role("leader")],
  ["3.4 has bound its port", { "silent starts": 1 }, alone("3.4.14")],
  ["3.4 still reads its snapshot", "not-serving", alone("3.4.14", "Reading snapshot /d/snapshot.1")],
  ["a later release has only bound its port", "not-serving", alone("3.5.10")],
  ["an unlisted error of one that does not", "not-serving", logOf(odd), role("leader")],
  [
    "an error signature of a server that serves",
    "cannot-truncate",
    logOf(serves, "WARN Not able to truncate the log"),
  ],
])("%s", async ([, expected, ...servers]) => {
  const { checks } = await diagnosed(servers);
  const [first] = checks.flatMap(({ findings = [] }) => findings);
  expect(first?.kind ?? sumTolerated(checks).tolerated).toEqual(expected);
});

test.each([
  ["3.9.4", undefined],
  ["3.9.3", { "without a replay of ACLs": 1 }],
])("the prediction of a start on %s counts %j", async (release, expected) => {
  const snapshot = { ...snap(0, []), readAcls: () => ({ table: new Map(), idByPath: new Map() }) };
  const { checks } = await diagnosed([{ disk: s1([], { snapshots: [snapshot] }) }], { release });
  expect(checks.find(({ name }) => name === "starts")!.counts).toEqual(expected);
});

test.each([
  [2, "holds"],
  [1, "unknown"],
])("with a leader in epoch 2, an observer in epoch %i gives %s", async (epoch, expected) => {
  const observer = logOf(
    "LOOKING",
    "OBSERVING",
    `Getting a diff from the leader 0x${epoch}00000000`,
    "Peer state changed: observing - broadcast",
  );
  const disk = { ...s1([]), currentEpoch: { path: "currentEpoch", epoch } };
  const { checks } = await diagnosed([
    { status: { role: "leader", zxid: 2 * 2 ** 32 } },
    { ...observer, disk },
  ]);
  expect(checks.find(({ name }) => name === "serves")!.verdict).toBe(expected);
});

test.each([
  [
    "a tail from before any service",
    "x",
    2000,
    { verdict: "holds", tolerated: { "tails dropped in a run": 1 } },
  ],
  ["a tail from an earlier service", serves, 5, { verdict: "violated" }],
  ["more than 1,000 proposals for each server", "x", 2001, { verdict: "unknown" }],
])("in a run, an empty leader drops %s", async (_, before, length, expected) => {
  const vote = `New election. proposed zxid=0x${(2 ** 32 + length).toString(16)}`;
  const establishes = "Have quorum of supporters, sids: 1; starting up with zxid: 0x200000000";
  const leader = logOf("x", "LOOKING", "New election. proposed zxid=0x0", establishes, leads);
  const snapshot = "Getting a snapshot from leader 0x200000000";
  const follower = logOf(before, "LOOKING", vote, snapshot, serves);
  const { checks } = await diagnosed([leader, follower], { injectedFaults: 1 });
  expect(checks.find(({ name }) => name === "nothing-forgotten")).toMatchObject(expected);
});

test.each([
  [5, "holds"],
  [6, "unknown"],
])("in a run with one fault, %i quick starts give %s", async (count, expected) => {
  const { checks } = await diagnosed([lives(count)], { injectedFaults: 1 });
  expect(checks.find(({ name }) => name === "serves")!.verdict).toBe(expected);
});
