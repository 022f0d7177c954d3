import { expect, test } from "vitest";
import { type Tolerated, sumTolerated } from "../../verdicts/tolerances.ts";
import { creation, s1, snap, txn } from "../transaction-logs/testing/rows.ts";
import { type Given, diagnosed, dies, role } from "./testing/diagnosed.ts";

const logOf = (...lines: readonly string[]): Given => ({ log: Object.fromEntries(lines.entries()) });
const repeated = (count: number, ...lines: readonly string[]): readonly string[] =>
  Array.from({ length: count }, () => lines).flat();
const starts = "Starting quorum peer";
const serves = "Peer state changed: following - broadcast";
const leads = "Peer state changed: leading - broadcast";
const diff = "Getting a diff from the leader 0x0";
const odd = "WARN x\njava.lang.Error: Odd";
const refusal = ["x\njava.io.IOException: No snapshot found, but there are log entries", dies];
const lives = (count: number): Given => logOf(...repeated(count, starts, diff, serves));
const leadsFor = (seconds: number): Given => ({ log: { 0: leads, [seconds]: "x" } });
const voter = (id: number, version: number): Given => ({
  status: { configuration: `server.${id}=a\nversion=${version}` },
});
const refuses = "client as it has seen zxid 0x100000002 our last zxid is 0x100000001";
const refusesFor = (seconds: number): Given =>
  logOf(leads, ...repeated(seconds + 1, refuses), "Snapshotting: 0x100000009");
const emptied = [starts, "LOOKING", "proposed zxid=0x100000005", starts, "LOOKING", "proposed zxid=0x0"];
const outages = (count: number): Given =>
  logOf(serves, ...repeated(count, "WARN x\njava.net.SocketException: Connection reset", "LOOKING", serves));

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
  ["an unlisted error of one that does not", "not-serving", logOf(odd), role("leader")],
  [
    "a sign of harm of a server that serves",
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
