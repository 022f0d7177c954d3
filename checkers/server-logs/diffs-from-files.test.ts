import { expect, test } from "vitest";
import type { Verdict } from "../verdict.ts";
import { readServerLines } from "./read-server-log.ts";
import { shownByDiffs } from "./diffs-from-files.ts";

/** From an observer master of 3.9.6. */
const [snapshot, ...diff] = [
  "Getting a snapshot from leader 0x900000080",
  "Synchronizing with Learner sid: 4 maxCommittedLog=0x9000000ab minCommittedLog=0x900000081 lastProcessedZxid=0x9000000ab peerLastZxid=0x8000002ba",
  "Use txnlog and committedLog for peer sid: 4",
].map((text) => `2026-12-27 10:15:06,914 [main] INFO org.apache.zookeeper.server.quorum.Learner - ${text}`);

type Hole = readonly [server: string, zxid: string, to: string];
const hole: Hole = ["s4", "0x900000001", "0x900000080"];

async function blamed(
  lines: readonly string[],
  holes: readonly Hole[],
  firstId?: number,
): Promise<readonly string[]> {
  const findings = holes.map(([server, zxid, to]) => ({ severity: "violation", server, zxid, to }));
  const counts = { violations: holes.length };
  const missing: Verdict = {
    name: "nothing-missing",
    verdict: "violated",
    detail: "",
    counts,
    evidence: { findings },
  };
  const log = await readServerLines(lines, { server: "s3" });
  return shownByDiffs([log!], [missing], firstId).map(({ server, issue }) => `${server} ${issue}`);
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
