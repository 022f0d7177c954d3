import { describe, expect, test } from "vitest";
import { type ServerDisk, ensembleKinds } from "../../../model/index.ts";
import { parseMembership, serverConfigOf } from "../../../model/server-config.ts";
import { expectDetails, type RowFindings } from "../../testing/details.ts";
import { at } from "../transaction-logs/testing/checked-disks.ts";
import { creation, digested, fieldsIn, s1, snap, txn, zx } from "../transaction-logs/testing/rows.ts";
import { parseSavedStatus } from "./index.ts";
import { refusalKinds } from "./refusals.ts";
import { type Given, diagnosed, dies, fails, role } from "./testing/diagnosed.ts";

const disk = s1([11]);
const serves = "Peer state changed: following - broadcast";
const leads = "Peer state changed: leading - broadcast";

const cannotJoin = "Exception when following the leader";
const refuses = (seen: string): string => `client as it has seen zxid 0x${seen} our last zxid is 0x100000001`;

const voters = (ids: string, version = 0): string =>
  `${ids.replaceAll(/\d/g, "server.$&=host:1:2\n")}version=${version}`;
const required = "dataDir=/data\ninitLimit=10\nsyncLimit=5\n";
const configured = (ids: string, version = 0): Given => ({
  status: { membership: parseMembership(voters(ids, version)) },
});
const withZooCfg = (lines: string): Given => ({
  disk: { ...disk, config: serverConfigOf({ zooCfg: `${required}dataLogDir=/log\n${lines}` }) },
});
const accepted = (acceptedEpoch: number): Given => ({ disk: s1([11], { currentEpoch: 1, acceptedEpoch }) });
const counting = (metrics: Readonly<Record<string, number>>): Given => ({
  status: { role: "follower", metrics: new Map(Object.entries(metrics)) },
});
const refusing = { disk, log: { 1: refuses("100000002") } };
const three = { 1: cannotJoin, 2: cannotJoin, 3: cannotJoin };

/** A log with one line in each second, from the second `first` on. */
const logged = (first: number, ...lines: readonly string[]): Given => ({
  log: Object.fromEntries(lines.map((line, at) => [first + at, line])),
});
const hex = (short: number): string => zx(short).toString(16);
const starts = "Starting quorum peer";
const votes = (short: number): readonly string[] => [
  "LOOKING",
  `New election. proposed zxid=0x${hex(short)}`,
];
const establishes = (epoch: number): string =>
  `Have quorum of supporters, sids: 1; starting up with zxid: 0x${epoch}00000000`;
const truncates = (short: number): readonly string[] => [
  `Truncating log to get in sync with the leader 0x${hex(short)}`,
  serves,
];
const applies = (short: number): string => `Snapshotting: 0x${hex(short)}`;
const lives = (count: number, apart = 2): Given => ({
  log: Object.fromEntries(
    Array.from({ length: count }, (_, at) => [
      [1 + at * apart, starts],
      [2 + at * apart, truncates(0).join("\n")],
    ]).flat(),
  ),
});
const follower = logged(1, "myid=1", "Set the current epoch to 1", serves);
const joins = "Follower sid: 1 [LearnerHandler-/a:1:X@1]";

type Row = readonly [what: string, findings: string, ...servers: readonly Given[]];

/**
 * For each rule: first the smallest input that breaks it, then a neighbour that passes, then its other edges.
 */
const rules: { readonly [kind in keyof typeof ensembleKinds]: readonly [Row, Row, ...Row[]] } = {
  "server-down": [
    ["its log ends with an error", "server-down s1", { log: { 1: dies } }],
    ["it serves again", "", { log: { 1: dies, 2: serves } }],
    ["its status says that it serves", "", { log: { 1: dies }, ...role("follower") }],
  ],
  "failure-counted": [
    ["a digest has differed", "failure-counted s1 (undecided)", counting({ digest_mismatches_count: 1 })],
    ["none has", "", counting({ digest_mismatches_count: 0 })],
    [
      "a critical thread has died",
      "failure-counted s1 (undecided)",
      counting({ unrecoverable_error_count: 1 }),
    ],
    [
      "nine tenths of the file descriptors",
      "failure-counted s1 (undecided)",
      counting({ open_file_descriptor_count: 90, max_file_descriptor_count: 100 }),
    ],
    ["one less", "", counting({ open_file_descriptor_count: 89, max_file_descriptor_count: 100 })],
    ["file descriptors without a limit", "", counting({ open_file_descriptor_count: 90 })],
    ["a failure that one client can cause", "", counting({ auth_failed_count: 1 })],
  ],
  "log-without-info": [
    ["only warnings", "log-without-info s1 (undecided)", { log: { 1: "WARN x" }, ...role("follower") }],
    ["a line of the level INFO too", "", { log: { 1: "WARN x", 2: "x" }, ...role("follower") }],
  ],
  "not-serving": [
    ["by its status", "not-serving s1", role("none")],
    ["a follower", "", role("follower")],
    ["four failures to join", "not-serving s1", { log: { ...three, 4: cannotJoin } }],
    ["three", "not-serving s1 (undecided)", { log: three }],
    [
      "four, and then it stops",
      "not-serving s1 (undecided)",
      { log: { ...three, 4: cannotJoin, 5: "Exiting normally" } },
    ],
    [
      "more than five minutes without a leader",
      "not-serving s1",
      { log: { 1: "LOOKING", 302: "FOLLOWING" } },
    ],
    ["a log that shows nothing", "not-serving s1 (undecided)", { log: { 1: "x" } }],
    ["beside one that serves", "", { log: { 1: "x" } }, role("leader")],
    ["a rotated log with sessions", "", { log: { 1: "Committing global session 0x1" } }],
    ["five minutes", "not-serving s1 (undecided)", { log: { 1: "LOOKING", 301: "x" } }],
    [
      "no response, while another server responds",
      "not-serving s1",
      { status: { isSilent: true } },
      role("leader"),
    ],
    ["no response from anybody", "not-serving s1 (undecided)", { status: { isSilent: true } }],
    ["an epoch behind the leader", "not-serving s1", follower, logged(9, establishes(2))],
    ["copied before it joined that leader", "", follower, logged(9, joins, establishes(2))],
    [
      "its leader has lost it",
      "not-serving s1 (undecided)",
      follower,
      logged(9, joins, establishes(1), "** GOODBYE /a:1 **"),
    ],
    [
      "the same, by a clock that is behind",
      "not-serving s1 (undecided)",
      logged(99, "myid=1", serves),
      logged(9, joins, establishes(1), "** GOODBYE /a:1 **"),
    ],
    [
      "the same, without its files",
      "not-serving server 1 (undecided)",
      logged(9, "myid=2", joins, establishes(1), "** GOODBYE sid:1 /a:1 **"),
    ],
    [
      "the same, in a rotated log",
      "not-serving s1 (undecided)",
      follower,
      logged(9, "Expiring session", applies(15), "Synchronously closing socket to learner 1."),
    ],
    [
      "a leader behind a follower",
      "not-serving s1 (undecided)",
      logged(1, establishes(1)),
      logged(1, "Set the current epoch to 2", serves),
    ],
    [
      "a tail within an election",
      "not-serving s1 (undecided)",
      logged(1, "Notification time out: 400"),
      role("leader"),
    ],
    [
      "the newest part of a log first",
      "not-serving s1 (undecided)",
      logged(9, `${serves}\n1970-01-01 00:00:01 INFO X - ${starts}`, serves),
    ],
    [
      "a mixed log does not hide its status",
      "not-serving s1",
      { ...logged(1, "myid=1", "myid=2", serves), ...role("none") },
    ],
    ["a warning that no pattern knows", "", { log: { 1: serves, 2: "WARN Odd" } }],
    [
      "the same, without a sign of service",
      "not-serving s1 (undecided), log-without-info s1 (undecided)",
      { log: { 2: "WARN Odd" } },
      role("leader"),
    ],
    [
      "three quick outages",
      "not-serving s1 (undecided)",
      logged(1, serves, "LOOKING", serves, "LOOKING", serves, "LOOKING", serves),
    ],
    ["five quick starts", "not-serving s1 (undecided)", lives(5, 600)],
    ["four", "", lives(4)],
    ["five slow starts", "", lives(5, 601)],
    ["five rolling restarts", "", lives(5), lives(5)],
    ["a long term", "", { log: { 1: "LOOKING", 2: leads, 400: "x" } }],
    ["idle after a DIFF", "", { log: { 1: "LOOKING", 2: "Getting a diff from the leader", 400: "x" } }],
    ["idle after a SNAP", "", { log: { 1: "LOOKING", 2: "Getting a snapshot from leader", 400: "x" } }],
    [
      "idle after a TRUNC",
      "",
      { log: { 1: "LOOKING", 2: "Truncating log to get in sync with the leader", 400: "x" } },
    ],
  ],
  "cannot-start": [
    ["only one lacks its myid", "cannot-start s1 1:1", { disk }, { disk: { ...disk, id: 2 } }],
    ["no myid was given", "", { disk }, { disk }],
    ["only one was given", "", { disk }, { disk }, { disk: { ...disk, id: 3 } }],
  ],
  "duplicate-id": [
    [
      "in a status and a log",
      "duplicate-id s1|s2",
      { status: { id: 1 } },
      { log: { 1: "myid=1", 2: serves } },
    ],
    ["different ones", "", { status: { id: 1 } }, { log: { 1: "myid=2", 2: serves } }],
  ],
  "standalone-server": [
    ["beside another", "standalone-server s1", role("standalone"), role("leader")],
    ["alone", "", role("standalone")],
    ["by its disk", "standalone-server s1 0:1", { disk: s1([1]) }, {}],
    ["one that has joined since", "", { disk: s1([1], { currentEpoch: 1, acceptedEpoch: 1 }) }, {}],
    ["an empty disk", "", { disk: s1([]) }, {}],
    ["logs alone", "", { disk: s1([1], { snapshots: [] }) }, {}],
    ["by its zoo.cfg", "standalone-server s1 1:1", withZooCfg(""), {}],
    ["which names only itself", "standalone-server s1 1:1", withZooCfg("server.1=a:1:2"), {}],
    ["but forbids it", "", withZooCfg("server.1=a:1:2\nstandaloneEnabled=false"), {}],
    ["with members", "", withZooCfg(voters("12")), {}],
    [
      "with members elsewhere",
      "cannot-start s1 1:1 (undecided)",
      withZooCfg("dynamicConfigFile=/conf/members"),
      {},
    ],
    [
      "while it follows",
      "standalone-server s1 1:1 (undecided)",
      { ...withZooCfg(""), ...role("follower") },
      {},
    ],
  ],
  "epoch-ahead": [
    ["by two, of a quorum", "epoch-ahead s1 1:1 (undecided)", accepted(3), accepted(1), accepted(1)],
    ["by one, as after a failed election", "", accepted(2), accepted(1), accepted(1)],
    ["of a minority", "", accepted(3), accepted(2), accepted(1)],
  ],
  "split-brain": [
    ["by their statuses", "split-brain s1|s2", role("leader"), role("leader")],
    ["one leader", "", role("leader"), role("follower")],
    [
      "for more than a minute",
      "split-brain s1|s2",
      { log: { 1: leads, 71: "x" } },
      { log: { 10: leads, 99: "x" } },
    ],
    ["for a minute", "", { log: { 1: leads, 70: "x" } }, { log: { 10: leads, 99: "x" } }],
    ["a status of an unknown time", "", role("leader"), { log: { 10: leads, 99: "x" } }],
  ],
  "configurations-differ": [
    ["in one version", "configurations-differ s1|s2", configured("12"), configured("13"), {}],
    ["one is behind", "", configured("12"), configured("13", 1)],
    ["equal ones", "", configured("12"), configured("21")],
    [
      "the newest on a disk",
      "configurations-differ s1|s2",
      configured("12", 1),
      {
        disk: {
          ...disk,
          config: serverConfigOf({
            dynamic: { name: "zoo.cfg.dynamic.1", text: "server.1=host:1:2\nserver.3=host:1:2" },
            otherDynamic: [voters("12")],
          }),
        },
      },
    ],
  ],
  "history-rewound": [
    [
      "it leads with less than it had",
      "history-rewound s1",
      logged(1, starts, ...votes(15), starts, ...votes(14), establishes(2)),
    ],
    ["with as much", "", logged(1, starts, ...votes(15), starts, ...votes(15), establishes(2))],
    [
      "a leader takes back its own proposals",
      "history-rewound s1 (undecided)",
      logged(1, ...votes(19), "Set the current epoch to 1", ...truncates(12), applies(19)),
    ],
    ["a new disk follows", "", logged(1, starts, ...votes(15), starts, ...votes(0), ...truncates(15))],
    [
      "two servers in one log",
      "not-serving s1 (undecided)",
      logged(1, "myid=1", starts, ...votes(15), "myid=2", starts, ...votes(14), establishes(2)),
    ],
    [
      "an epoch is established twice",
      "history-rewound s1",
      logged(1, establishes(2), "LOOKING", establishes(2)),
    ],
    [
      "a committed zxid is truncated",
      "history-rewound s1",
      logged(1, serves, applies(15), ...votes(16), ...truncates(14), applies(29)),
    ],
    ["only a later one", "", logged(1, serves, applies(15), ...votes(16), ...truncates(15), applies(29))],
    [
      "a leader lacks what another server applied, whose clock is ahead",
      "history-rewound s1",
      logged(1, ...votes(14), establishes(2), applies(29)),
      logged(900, serves, applies(15), "LOOKING", serves),
    ],
    [
      "a leader refuses a client of its epoch",
      "history-rewound s1",
      { log: { 1: leads, 2: refuses(hex(12)), 13: refuses(hex(12)), 14: applies(19) } },
    ],
    [
      "for ten seconds",
      "",
      { log: { 1: leads, 2: refuses(hex(12)), 12: refuses(hex(12)), 14: applies(19) } },
    ],
    [
      "a tail is dropped for an empty leader",
      "history-rewound s1",
      logged(1, serves, ...votes(19), ...truncates(12)),
      logged(2, ...votes(0), establishes(1)),
    ],
  ],
  "transactions-forgotten": [
    ["a client has seen more than a majority has", "transactions-forgotten 1:2", refusing, { disk }],
    ["one server has it", "", refusing, { disk: s1([11, 12]) }],
    ["it is in a snapshot", "", refusing, { disk: s1([11], { snapshots: [zx(12)] }) }],
    [
      "that snapshot is invalid",
      "transactions-forgotten 1:2",
      refusing,
      { disk: s1([11], { snapshots: [0, { ...snap(12, []), invalid: "" }] }) },
    ],
    [
      "it follows the end-of-log marker of a log",
      "",
      refusing,
      {
        disk: s1([11], {
          end: { kind: "clean", offset: 16, salvaged: { records: [at(12)], isIncomplete: false } },
        }),
      },
    ],
    ["a status has it", "", { ...refusing, status: { zxid: zx(12) } }, { disk }],
    ["a minority of the disks", "transactions-forgotten 1:2 (undecided)", refusing, {}],
    [
      "disks without their dataLogDir",
      "transactions-forgotten 1:2 (undecided)",
      { ...refusing, disk: { ...disk, logs: [] } },
      { disk: { ...disk, logs: [] } },
    ],
    ["a single server", "transactions-forgotten 1:2 (undecided)", refusing],
    ["two of five voters", "transactions-forgotten 1:2 (undecided)", refusing, withZooCfg(voters("12345"))],
    [
      "all servers refuse that client",
      "transactions-forgotten 1:2",
      { log: refusing.log },
      { log: refusing.log },
    ],
    [
      "a server had applied even more",
      "transactions-forgotten 1:3",
      refusing,
      {
        disk,
        log: {
          1: "Snapshotting: 0x100000003",
          2: "Starting quorum peer",
          3: "proposed zxid=0x100000001",
          4: serves,
        },
      },
    ],
  ],
};

test("every kind of finding has its rows", () => {
  expect(Object.keys(rules).toSorted()).toEqual(Object.keys(ensembleKinds).toSorted());
});

describe.each(Object.entries(rules))("%s", (_, rows) => {
  test.for(rows)("%s", async ([, expected, ...servers]) => {
    const checks = (await diagnosed(servers)).checks.filter(({ findings = [] }) =>
      findings.some(({ kind }) => kind in ensembleKinds),
    );
    expect(checks.flatMap(({ findings = [] }) => findings.map(fieldsIn)).join(", ")).toBe(expected);
    for (const { verdict, violation } of checks)
      expect([verdict, violation?.events]).toEqual(
        expected.endsWith("(undecided)") ? ["unknown", undefined] : ["violated", []],
      );
  });
});

test.each([
  ["an empty disk", { ...s1([]), id: 3 }, "on the disks, but none is on that of s3."],
  [
    "a disk without logs",
    { ...disk, logs: [], snapshots: [snap(11, [])] },
    ", but s3 came without transaction logs.",
  ],
  ["nothing, if all have the data", disk, "transactions on the disks. Service"],
])("the summary of a sound ensemble names %s", async (_, third, expected) => {
  expect((await diagnosed([{ disk }, { disk }, { disk: third }])).summary).toContain(expected);
});

test("each check counts the servers that it examined, and is vacuous without any", async () => {
  const counts = async (...servers: readonly Given[]): Promise<readonly string[]> =>
    (await diagnosed(servers)).checks
      .slice(0, 4)
      .map(
        ({ name, verdict, vacuous, coverage }) =>
          `${name} ${vacuous === true ? "vacuous" : verdict} ${coverage?.examined}/${coverage?.skipped}`,
      );
  expect(await counts({ status: { id: 1 } })).toEqual([
    "starts vacuous 0/1",
    "serves vacuous 0/1",
    "one-ensemble vacuous 0/1",
    "nothing-forgotten vacuous 0/0",
  ]);
  expect(
    await counts(
      { disk, ...role("leader") },
      { disk: s1([11, 13]), ...role("none") },
      { log: { 1: serves, 2: refuses("1") } },
      configured("1"),
    ),
  ).toEqual([
    "starts violated 2/2",
    "serves violated 3/1",
    "one-ensemble holds 2/2",
    "nothing-forgotten holds 1/0",
  ]);
});

const a = txn(11, creation("/a"));
const withTree = { snapshots: [snap(0, [])] };
const version = (release: string): string => `Server environment:zookeeper.version=${release}`;
const skimmed = (to: number) => [{ ...disk.logs[0]!, runs: [{ from: zx(11), to: zx(to), sum: 0 }] }];
const ownZnodes = snap(0, []).readTree!().size;

test.each<readonly [string, object, readonly Given[]]>([
  [
    "a disk",
    {
      id: 7,
      currentEpoch: 1,
      acceptedEpoch: 2,
      lastZxid: "0x100000001",
      znodes: ownZnodes + 1,
      starts: "yes",
      reason: undefined,
      release: "3.10.0",
    },
    [{ disk: { ...s1([a], { ...withTree, currentEpoch: 1, acceptedEpoch: 2 }), id: 7 } }],
  ],
  [
    "a snapshot alone",
    { znodes: 9, release: "3.4.14" },
    [{ disk: s1([11], { snapshots: [{ ...snap(11, []), nodes: 9 }] }) }],
  ],
  [
    "a snapshot that replaces a record",
    { znodes: ownZnodes },
    [{ disk: s1([a, 12], { snapshots: [snap(11, [])] }) }],
  ],
  [
    "a log without a snapshot",
    { znodes: ownZnodes + 1 },
    [{ disk: s1([a], { snapshots: [], currentEpoch: 1 }), status: { release: "3.4.14" } }],
  ],
  [
    "skimmed logs after its snapshot",
    { znodes: undefined },
    [{ disk: { ...s1([12], withTree), skimmed: skimmed(11) } }],
  ],
  [
    "skimmed logs before it",
    { znodes: ownZnodes },
    [{ disk: { ...s1([12], { snapshots: [snap(11, [])] }), skimmed: skimmed(11) } }],
  ],
  [
    "a disk that does not start",
    {
      starts: "no",
      lastZxid: "0x100000003",
      znodes: undefined,
      reason: expect.stringContaining("log.100000001"),
    },
    [{ disk: s1([11, 13]) }],
  ],
  [
    "logs alone",
    { starts: "unknown", lastZxid: undefined, release: "3.10.0", reason: expect.any(String) },
    [{ disk: s1([11], { snapshots: [] }) }],
  ],
  [
    "a status",
    { lastZxid: "0x5", znodes: 6, lastRole: "leader", release: "3.8.1", starts: undefined },
    [{ status: { role: "leader", zxid: 5, nodes: 6, release: "3.8.1" } }],
  ],
  [
    "a log",
    { lastZxid: "0x5", lastRole: "joins", release: "3.8.2" },
    [
      {
        log: {
          1: version("3.8.1"),
          2: version("3.7.0"),
          3: version("3.8.2"),
          4: "LOOKING",
          5: "proposed zxid=0x5",
        },
      },
    ],
  ],
  [
    "the log of another server",
    { release: "3.8.1", lastRole: undefined },
    [{ log: { 1: "x" } }, { log: { 1: version("3.8.1") } }],
  ],
  [
    "digests in a log",
    { release: "3.10.0" },
    [{ disk: s1([digested(a)], { snapshots: [zx(11)] }) }, { disk: s1([], { snapshots: [] }) }],
  ],
  [
    "a configuration in a snapshot",
    { release: "3.10.0" },
    [{ disk: s1([], { snapshots: [zx(11), { ...snap(12, []), configuration: "" }] }) }],
  ],
])("the overview of a server from %s", async (_, expected, servers) => {
  expect((await diagnosed(servers)).overview[0]).toMatchObject(expected);
});

test.each<readonly [keyof typeof refusalKinds, Given]>([
  ["hole", { disk: s1([11, 13]) }],
  ["no-snapshot", { disk: s1([11], { snapshots: [], currentEpoch: 1 }) }],
  ["bad-snapshots", fails("Not able to find valid snapshots")],
  ["bad-log", fails("CRC check failed")],
  ["long-record", fails("Unreasonable length")],
  ["epoch", { disk: s1([11], { currentEpoch: 0 }) }],
  ["myid", fails("myid file is missing")],
  ["not-member", fails("My id 12 not in the peer list")],
  ["port", fails("BindException")],
])("a server gets the remedy for %s", async (kind, server) => {
  expect((await diagnosed([server, { disk }])).remedies).toEqual([
    expect.stringContaining(refusalKinds[kind].remedy),
  ]);
});

test.each<readonly [keyof typeof refusalKinds, string, Given]>([
  ["no-snapshot", "purged logs", { disk: s1([12], { snapshots: [], currentEpoch: 1 }) }],
  ["no-snapshot", "a missing epoch", { disk: s1([21], { snapshots: [], currentEpoch: 2 }) }],
  ["no-snapshot", "no disk", fails("No snapshot found, but there are log entries")],
  ["empty-log", "no disk", fails("EOFException at FileHeader.deserialize")],
  ["epoch", "no disk", fails("Found abc in /data/currentEpoch")],
])("the remedy for %s is withheld with %s", async (kind, _, server) => {
  const [remedy] = (await diagnosed([server])).remedies;
  expect(remedy).toContain(refusalKinds[kind].causes);
  expect(remedy).not.toContain(refusalKinds[kind].remedy);
});

test("a server that runs gets a remedy only if its epoch keeps it from joining", async () => {
  const remedies = async (why: string): Promise<number> =>
    (await diagnosed([{ log: { 1: `${cannotJoin}\njava.io.IOException: ${why}` } }])).remedies.length;
  expect([
    await remedies("Leaders epoch, 12 is less than accepted epoch"),
    await remedies("CRC check failed"),
  ]).toEqual([1, 0]);
});

test("an old refusal to start counts only in a run", async () => {
  const refusal = "x\njava.io.IOException: No snapshot found, but there are log entries";
  const servers = [{ log: { 1: refusal, 2: serves } }];
  expect((await diagnosed(servers)).checks.at(-1)).toMatchObject({ name: "server-logs", verdict: "holds" });
  expect((await diagnosed(servers, { run: {} })).checks.at(-1)).toMatchObject({ verdict: "violated" });
});

test("a hole gets its cause from the server's log", async () => {
  const log = { 1: "Error\njava.io.IOException: No space left on device" };
  const { checks } = await diagnosed([{ disk: s1([11, 13]), log }]);
  expect(checks.find(({ name }) => name === "nothing-missing")?.causedBy).toBe("ZOOKEEPER-4882");
});

test.each<readonly [string, readonly Given[], readonly string[]]>([
  ["nothing-forgotten", [{ disk: s1([11, 13]), log: { 1: refuses("200000001") } }, { disk }], []],
  ["nothing-missing", [{ disk: s1([11, 13]) }], ["a.zip was not read"]],
  ["one-ensemble", [{ disk: s1([11, 13]), ...role("standalone") }, role("standalone")], []],
  ["one-ensemble", [role("none"), role("standalone")], []],
  ["zxid-order", [{ disk: s1([11, 21, 12]) }, { disk: s1([at(11, "x")]) }], []],
  ["files-read", [{ disk }], ["a.zip was not read"]],
  ["logs-readable", [{ disk: s1([]) }], []],
])("the summary is that of the gravest check: %s", async (name, servers, unread) => {
  const { summary, checks } = await diagnosed(servers, { unread });
  const { detail, violation } = checks.find((check) => check.name === name)!;
  expect(summary.toLowerCase()).toContain((violation?.summary ?? detail).toLowerCase());
});

test("znodes are compared with those of the newest server, if something is wrong", async () => {
  const creates = [1, 2, 3, 4, 5, 6, 7].map((number) => txn(10 + number, creation(`/n${number}`)));
  const paths = async (count: number, more: Given): Promise<readonly unknown[]> => {
    const servers = [1, count, count].map((own) => ({ disk: s1(creates.slice(0, own), withTree) }));
    return (await diagnosed([...servers, more])).differences.map((line) => line.split(" ")[0]);
  };
  expect(await paths(7, {})).toEqual([]);
  expect(await paths(7, role("none"))).toEqual(["/n2", "/n3", "/n4", "/n5", "/n6", "2"]);
  expect(await paths(1, { disk: s1([11, 13]) })).toEqual([]);
});

test("the timeline merges events, errors and exits by their times", async () => {
  const { timeline } = await diagnosed([
    { log: { 1: "LOOKING", 4: "x\njava.lang.Error", 5: dies } },
    { log: { 2: "Getting a diff from the leader 0x100000002", 6: "Exiting normally" } },
    { log: { 3: serves } },
  ]);
  expect(timeline.map(({ timeMs, server }) => `${timeMs / 1000} ${server}`)).toEqual([
    "1 s1",
    "2 s2",
    "4 s1",
    "5 s1",
    "6 s2",
  ]);
  expect(timeline[1]?.text).toMatch(/DIFF.*1:2/);
});

test.each([
  [
    "Zookeeper version: 3.10.12-abc\nZxid: 0x1a\nMode: leader\nNode count: 12",
    { release: "3.10.12", zxid: 26, role: "leader", nodes: 12 },
  ],
  [
    "zk_version\t3.9.6\nzk_server_state\tfollower\nzk_znode_count\t5",
    { release: "3.9.6", role: "follower", nodes: 5, metrics: new Map([["znode_count", 5]]) },
  ],
  [
    "serverId=2\nserver.12=a:1\nx.version=1\nversion=1a",
    { id: 2, membership: parseMembership("server.12=a:1", 26) },
  ],
  ["This ZooKeeper instance is not currently serving requests", { role: "none" }],
  ["mntr is not executed because it is not in the whitelist.", { refused: ["mntr"] }],
  ['{"command":"server_stats","server_stats":{"server_state":"leader"}}', { role: "leader" }],
  ["Zxid: 0x1", undefined],
])("reads the status %j", (text, status) => {
  expect(parseSavedStatus(text)).toStrictEqual(status);
});

test("only what was given is checked", async () => {
  const later = async (...servers: readonly Given[]): Promise<readonly string[]> =>
    (await diagnosed(servers)).checks.slice(4).map(({ name, verdict }) => `${name} ${verdict}`);
  expect(await later(role("leader"))).toEqual([]);
  expect(await later(fails("Odd"))).toEqual(["server-logs holds"]);
});

test("an error that no pattern knows decides only in a run", async () => {
  const servers = [logged(1, serves, "WARN x\njava.lang.Exception: Odd")];
  const [own, ofRun] = [await diagnosed(servers), await diagnosed(servers, { run: {} })];
  expect([own.checks.at(-1)?.verdict, own.observed]).toEqual(["holds", [expect.stringContaining("Odd")]]);
  expect([ofRun.checks.at(-1)?.verdict, ofRun.observed]).toEqual(["unknown", []]);
});

describe("disks without a transaction", () => {
  const empty = { ...s1([]), config: serverConfigOf({ zooCfg: "dataDir=/data" }) };
  const unused: Given = { disk: empty, status: { role: "follower", zxid: 0 } };
  const started = logged(1, starts, ...votes(0), serves);

  test.for<readonly [string, string, ...Given[]]>([
    ["srvr shows none either", "holds", unused, { disk: empty, status: { role: "leader", zxid: zx(10) } }],
    ["a log shows an empty start", "holds", unused, { disk: empty, ...started }],
    ["a standalone server", "holds", { disk: empty, status: { role: "standalone", zxid: 0 } }],
    ["one server of several", "unknown", unused],
    ["nothing else is given of a server", "unknown", unused, { disk: empty }],
    ["a dataLogDir may be missing", "unknown", unused, { disk: { ...s1([]), logs: [] }, ...started }],
    ["srvr shows one", "unknown", unused, unused, { status: { role: "leader", zxid: zx(11) } }],
    [
      "a log shows one",
      "unknown",
      unused,
      { disk: empty, log: { ...started.log, 9: "Creating new log file: log.100000001" } },
    ],
  ])("%s: %s", async ([, expected, ...servers]) => {
    const { checks } = await diagnosed(servers);
    const ofLogs = checks.filter(({ name }) => name === "logs-readable" || name === "nothing-missing");
    expect(ofLogs.map(({ verdict }) => verdict)).toEqual([expected, expected]);
  });
});

test("a server without a disk does not hide that another one lacks its myid", async () => {
  expect((await diagnosed([{ disk }, { disk: { ...disk, id: 2 } }, {}])).overview[0]?.starts).toBe("no");
});

test("znodes with other data come before those with only another Stat", async () => {
  const pathsOf = async (...disks: readonly ServerDisk[]): Promise<string> => {
    const { differences } = await diagnosed([...disks.map((each) => ({ disk: each })), role("none")]);
    return differences.map((line) => line.split(" ")[0]).join(" ");
  };
  const made = [txn(11, creation("/a")), txn(12, creation("/b"))];
  const sets = (digits: number, path: string, data: string) =>
    txn(digits, { type: "setData", path, data, version: 1 });
  const touched = [...made, sets(13, "/a", "")];
  expect(await pathsOf(s1(made, withTree), s1(touched, withTree))).toBe("/a");
  expect(await pathsOf(s1(made, withTree), s1([...touched, sets(14, "/b", "x")], withTree))).toBe("/b 1");
  // The newest server's snapshot cannot be read.
  expect(await pathsOf(s1(made, withTree), s1(touched))).toBe("");
});

test("after a repair, the summary first says that all serve again", async () => {
  const repaired = logged(1, starts, `WARN ${dies}\njava.io.IOException: Odd`, starts, serves);
  expect((await diagnosed([repaired, role("leader")])).summary).toMatch(
    /^All servers serve again since 1970-01-01 00:00:04\./,
  );
});

test("the findings of all rows have their details", async () => {
  const rows = Object.values(rules)
    .flat()
    .map(async ([what, , ...servers]): Promise<RowFindings> => {
      const { checks } = await diagnosed(servers);
      return [what, checks.flatMap(({ findings = [] }) => findings)];
    });
  await expectDetails("rules", await Promise.all(rows));
});
