import { expect, test } from "vitest";
import type { Verdict } from "../verdict.ts";
import { readServerLines } from "./read-server-log.ts";
import { shownOnDisks } from "./suspect-ranges.ts";

const logLine = (text: string): string =>
  `2026-12-27 10:15:06,914 [main] INFO org.apache.zookeeper.server.quorum.Learner - ${text}`;

/** From an observer master of 3.9.6. */
const [snapshot, ...diff] = [
  "Getting a snapshot from leader 0x900000080",
  "Synchronizing with Learner sid: 4 maxCommittedLog=0x9000000ab minCommittedLog=0x900000081 lastProcessedZxid=0x9000000ab peerLastZxid=0x8000002ba",
  "Use txnlog and committedLog for peer sid: 4",
].map(logLine);

type Hole = readonly [server: string, zxid: string, to: string, text?: string];
const hole: Hole = ["s4", "0x900000001", "0x900000080"];

async function blamed(
  lines: readonly string[],
  holes: readonly Hole[],
  firstId?: number,
): Promise<readonly string[]> {
  const findings = holes.map(([server, zxid, to, text = ""]) => ({
    severity: "violation",
    server,
    zxid,
    to,
    text,
  }));
  const counts = { violations: holes.length };
  const missing: Verdict = {
    name: "nothing-missing",
    verdict: "violated",
    detail: "",
    counts,
    evidence: { findings },
  };
  const log = await readServerLines(lines, { server: "s3" });
  return shownOnDisks([log!], [missing], firstId).map(({ server, issue }) => `${server} ${issue}`);
}

test("a hole where the sender had only a snapshot is the known defect", async () => {
  expect(await blamed([snapshot!, ...diff], [hole])).toEqual(["s4 ZOOKEEPER-2846"]);
  expect(await blamed([snapshot!, ...diff], [["s2", hole[1], hole[2]]], 3)).toEqual(["s2 ZOOKEEPER-2846"]);
});

test("it is new without the snapshot, on another server, outside the range, or beside another hole", async () => {
  const later: Hole = ["s4", "0x900000081", "0x900000081"];
  expect(await blamed(diff, [hole])).toEqual([]);
  for (const holes of [[["s1", hole[1], hole[2]] as const], [later], [hole, later]])
    expect(await blamed([snapshot!, ...diff], holes)).toEqual([]);
});

test("it is new if the sender found the gap, and sent a snapshot instead", async () => {
  const gap = snapshot!.replace(
    /Getting.*/,
    "Detected gap between end of txnlog: 0x8000002ba and start of committedLog: 0x900000081",
  );
  expect(await blamed([snapshot!, ...diff, gap], [hole])).toEqual([]);
  expect(await blamed([snapshot!, ...diff, ...diff, gap], [hole])).toEqual(["s4 ZOOKEEPER-2846"]);
});

/** From a follower of 3.8.7, which then led without 5:1. */
function unfinishedSync(
  release: string = "3.8.7",
  next: string = "1 txns have been persisted and it took 6ms",
): readonly string[] {
  return [
    `Server environment:zookeeper.version=${release}-0, built on 2026-08-01 10:00 UTC`,
    "Learner received NEWLEADER message",
    next,
    "New election. My id = 3, proposed zxid=0x400000052",
    "Notification: my state:LOOKING; n.sid:1, n.state:LOOKING, n.leader:1, n.round:0x5, n.peerEpoch:0x6, n.zxid:0x400000052, message format version:0x2",
    "Notification: my state:LOOKING; n.sid:3, n.state:LOOKING, n.leader:3, n.round:0x5, n.peerEpoch:0x5, n.zxid:0x400000052, message format version:0x2",
  ].map(logLine);
}

const lacks = (zxid: string, others: string = "s2 and s3"): Hole => [
  "s1",
  zxid,
  zxid,
  `s1 lacks it, which ${others} logged`,
];

test("a difference in what a follower logged before UPTODATE is the known defect", async () => {
  expect(await blamed(unfinishedSync(), [lacks("0x500000001")])).toEqual(["s1 ZOOKEEPER-4394"]);
});

test("it is new before that follower's vote, after its epoch, or between other servers", async () => {
  for (const each of [lacks("0x400000052"), lacks("0x600000001"), lacks("0x500000001", "s2 and s4")])
    expect(await blamed(unfinishedSync(), [each])).toEqual([]);
});

test.each([
  ["3.9.6", undefined],
  ["3.8.7", "Learner received UPTODATE message"],
  ["3.8.7", "0 txns have been persisted and it took 0ms"],
  ["3.8.7", "Reading configuration from: /conf/zoo.cfg"],
])("it is new on %s, after the line %s", async (release, next) => {
  expect(await blamed(unfinishedSync(release, next), [lacks("0x500000001")])).toEqual([]);
});

test("it is new beyond the number of transactions that the follower logged", async () => {
  expect(await blamed(unfinishedSync(), [lacks("0x500000002")])).toEqual([]);
  const sameEpoch = unfinishedSync().map((line) => line.replace("0x400000052", "0x500000052"));
  expect(await blamed(sameEpoch, [lacks("0x500000053")])).toEqual(["s1 ZOOKEEPER-4394"]);
  expect(await blamed(sameEpoch, [lacks("0x500000054")])).toEqual([]);
});
