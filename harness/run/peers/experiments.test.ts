import { expect, test } from "vitest";
import { checkEvidence, historyInMemory } from "../../../checkers/index.ts";
import { defaultRelease, serverDefects } from "../../../model/index.ts";
import { Deviation, setups } from "../../../model/peers/index.ts";
import { exitCodeOf } from "../../io/terminal/exit-codes.ts";
import { exitOutcome } from "../../io/terminal/known-defects.ts";
import { Campaign } from "./search.ts";

/* The exit code that `Experiments` gives a deviation, with servers that do what a row says. */

const episode = { setup: setups[0], moves: [] };
const defectOf = (id) => serverDefects.find((defect) => defect.id === id);
const patches = ["kept-ack", "unlinked-log"].map((id) => ({ name: id, rules: id, defect: defectOf(id) }));

const always = () => true;
const never = () => false;
/** A race, which shows only in these plays. */
const onlyIn =
  (...numbers) =>
  (_, number) =>
    numbers.includes(number);
const without =
  (...needed) =>
  (rules) =>
    !needed.every((patch) => rules.includes(patch));

/** `deviates` gets the patches that are on, and the number of the play. It may also answer "unsupported". */
function fakeServer(release, kind, deviates, { logs = [], seen = { kind: "nothing" } } = {}) {
  let plays = 0;
  const play = async (_, rules) => {
    const result = deviates(rules ?? [], ++plays);
    return {
      episode,
      steps: [{ happenings: [], situations: [] }],
      skipped: [],
      logOfLastStep: logs,
      files: new Map(),
      snapshotsAhead: 0,
      ...(result === true && { deviation: new Deviation(kind, seen, { kind: "service" }) }),
      ...(result === "unsupported" && { unsupported: "an unknown packet" }),
    };
  };
  return { build: { release, patches }, play };
}

async function judge({
  own,
  baseline,
  newest = baseline,
  release = defaultRelease,
  kind = "wrong-packet",
  logs,
  seen,
  unfit,
  fixed,
  toleratesShared,
  isCompared,
}) {
  const stock = fakeServer(release, kind, baseline, { logs, seen });
  if (unfit !== undefined) stock.build.patches = patches.filter(({ name }) => name !== unfit);
  const latest = release === defaultRelease ? stock : fakeServer(defaultRelease, kind, newest);
  const servers = {
    build: { release, patches: [] },
    baselineName: release,
    isOwn: own !== undefined,
    play: (own === undefined ? stock : fakeServer(release, kind, own)).play,
    tested: async () => ({ withWholeLog: (action) => action() }),
    baseline: async () => stock,
    newest: async () => latest,
  };
  const campaign = new Campaign(servers, { fixed }, toleratesShared);
  await campaign.play(episode);
  if (toleratesShared) await campaign.play(episode);
  if (isCompared) await campaign.compare(await campaign.play(episode));
  const { record } = campaign.findings();
  const [failure] = record.failures;
  const checked = await checkEvidence({
    history: historyInMemory([]),
    episodes: { ...record, situations: { met: 1, of: 1, unmet: [], hasEachKind: true } },
  });
  return {
    exit: exitCodeOf(exitOutcome(checked)),
    causes: failure?.causes,
    baselineFails: failure?.baseline?.fails,
    passesOn: failure?.passesOn,
    tolerated: checked.verdicts[0].tolerated?.["failures that the baseline shares"],
    repaired: record.repaired?.flatMap(({ causes }) => causes ?? "unnamed"),
  };
}

const emptyLog = [
  "2027-01-10 12:57:50,225 [myid:] - WARN  [QuorumPeer[myid=2]:o.a.z.s.q.QuorumPeer@1511] - Unexpected exception",
  "java.lang.RuntimeException: Unable to run quorum server ",
  "\tat org.apache.zookeeper.server.quorum.QuorumPeer.loadDataBase(QuorumPeer.java:1201)",
  "Caused by: java.io.EOFException: null",
  "\tat java.base/java.io.DataInputStream.readFully(DataInputStream.java:215)",
];
const packet = (type) => ({ kind: "packet", packet: { type, zxid: 0 } });
const fixedLater = { release: "3.8.6", baseline: always, newest: never };

test.each([
  ["a build without a deviation", { own: never, baseline: never }, { exit: 0 }],
  ["a bug of the build", { own: always, baseline: never }, { exit: 1, baselineFails: false }],
  ["a race of the build", { own: onlyIn(1, 3), baseline: never }, { exit: 1, baselineFails: false }],
  [
    "a bug of the build, whose baseline cannot be played",
    { own: always, baseline: () => "unsupported" },
    { exit: 1 },
  ],
  [
    "a new bug that the baseline has too",
    { own: always, baseline: always },
    { exit: 1, baselineFails: true },
  ],
  ["a new bug of a stock release", { baseline: always }, { exit: 1 }],
  [
    "a known defect that the build claims to have fixed",
    { own: always, baseline: without("kept-ack"), fixed: "kept-ack" },
    { exit: 1, baselineFails: true },
  ],
  ["a deviation of the build that never returns", { own: onlyIn(1), baseline: never }, { exit: 2 }],
  ["a deviation of a stock release that never returns", { baseline: onlyIn(1) }, { exit: 2 }],
  ["a build that the peers cannot follow", { own: () => "unsupported", baseline: never }, { exit: 2 }],
  ["a known defect of a stock release", { baseline: without("kept-ack") }, { exit: 3, causes: ["kept-ack"] }],
  [
    "a known defect that the build has inherited",
    { own: always, baseline: without("kept-ack") },
    { exit: 3, causes: ["kept-ack"], baselineFails: true },
  ],
  [
    "a known defect that shows in an unusual way",
    { baseline: without("unlinked-log") },
    { exit: 3, causes: ["unlinked-log"] },
  ],
  [
    "a known defect whose patch helps only beside another",
    { baseline: without("kept-ack", "unlinked-log") },
    { exit: 3, causes: ["unlinked-log"] },
  ],
  [
    "a defect that a later release has fixed",
    { release: "3.9.3", kind: "wrong-sync", baseline: always, newest: never },
    { exit: 3, causes: expect.arrayContaining(["ZOOKEEPER-4925"]) },
  ],
  [
    "a fixed defect whose error the server has logged",
    { ...fixedLater, kind: "no-answer", logs: emptyLog },
    { exit: 3, causes: ["ZOOKEEPER-2332"] },
  ],
  [
    "that error, with the kind of deviation of another defect",
    { ...fixedLater, kind: "hangs-up", logs: emptyLog },
    { exit: 3, causes: ["ZOOKEEPER-2332"] },
  ],
  [
    "that error, if the newest release fails too",
    { ...fixedLater, newest: always, logs: emptyLog },
    { exit: 1 },
  ],
  [
    "that error on a release that has the fix",
    { ...fixedLater, release: "3.9.6", kind: "no-answer", logs: emptyLog },
    { exit: 1, passesOn: defaultRelease },
  ],
  [
    "the wrong packet of a fixed defect",
    { ...fixedLater, release: "3.8.4", seen: packet("ACK") },
    { exit: 3, causes: ["ZOOKEEPER-4685"] },
  ],
  [
    "another wrong packet",
    { ...fixedLater, release: "3.8.4", seen: packet("ACKEPOCH") },
    { exit: 1, passesOn: defaultRelease },
  ],
  [
    "a defect whose patch fits only the newest release",
    { ...fixedLater, unfit: "kept-ack", newest: without("kept-ack") },
    { exit: 3, causes: ["kept-ack"] },
  ],
  [
    "a deviation that only looks like that defect",
    { ...fixedLater, unfit: "kept-ack" },
    { exit: 1, passesOn: defaultRelease },
  ],
  ["a fix that no record fits", { ...fixedLater, kind: "no-answer" }, { exit: 1, passesOn: defaultRelease }],
  [
    "a race with the logged error of a defect",
    { ...fixedLater, baseline: onlyIn(1), logs: emptyLog },
    { exit: 3, causes: ["ZOOKEEPER-2332"] },
  ],
  [
    "a race that only looks like a defect",
    { ...fixedLater, baseline: onlyIn(1), kind: "hangs-up" },
    { exit: 2 },
  ],
  ["a race that a patch seems to remove once", { baseline: (_, number) => number !== 3 }, { exit: 1 }],
])("%s", async (_, servers, expected) => {
  expect(await judge(servers)).toEqual(expected);
});

/** Each plays a second episode, which passes unless the build always deviates. */
test.each([
  ["a build that is no worse than its baseline", { own: onlyIn(1), baseline: without("kept-ack") }, 0],
  ["a failure of both that no defect explains", { own: onlyIn(1), baseline: always }, 0],
  ["a build that is worse than its baseline", { own: always, baseline: never }, 1],
  ["a fix that does not work", { own: onlyIn(1), baseline: without("kept-ack"), fixed: "kept-ack" }, 1],
  ["a fix of another defect", { own: onlyIn(1), baseline: without("kept-ack"), fixed: "unlinked-log" }, 0],
  ["two builds that pass no episode", { own: always, baseline: always }, 2],
  ["a stock release, which is its own baseline", { baseline: without("kept-ack") }, 3],
])("if only what is worse counts: %s", async (_, servers, exit) => {
  expect(await judge({ ...servers, toleratesShared: true })).toMatchObject({ exit });
});

test("a pass counts the failures that it has tolerated", async () => {
  const servers = { own: onlyIn(1), baseline: always, toleratesShared: true };
  expect(await judge(servers)).toEqual({ exit: 0, tolerated: 1 });
});

test.each([
  ["a known defect", { own: never, baseline: without("kept-ack"), fixed: "kept-ack" }, ["kept-ack"]],
  ["an unknown one", { own: never, baseline: always }, ["unnamed"]],
  ["nothing, if the baseline has failed only once", { own: never, baseline: onlyIn(1) }, undefined],
  ["nothing, if it fails there in a later play", { own: onlyIn(4), baseline: always }, undefined],
])("a build has repaired %s", async (_, servers, repaired) => {
  expect(await judge({ ...servers, isCompared: true })).toEqual({ exit: 0, repaired });
});
