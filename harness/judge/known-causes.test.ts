import { expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import {
  asIssue,
  faultEventDraft,
  HistoryBuilder,
  issuesWith,
  serverDefect,
  type Event,
} from "../../model/index.ts";
import { withKnownCauses } from "./known-causes.ts";

const issues = issuesWith("has a hole in its log");

function violated(name: string, detail: string, seconds?: number): Verdict {
  const earliest = seconds === undefined ? {} : { earliest: { time: seconds * 1e9 } as Event };
  return {
    name,
    verdict: "violated",
    detail,
    issues,
    violation: { summary: detail, events: [], ...earliest },
  };
}

/** The disk of s3 is full at 10 s. */
function judged(verdicts: readonly Verdict[], release: string = "3.9.6"): readonly Verdict[] {
  const fault = { kind: "disk-full", servers: ["s3"] } as const;
  const { events } = new HistoryBuilder()
    .at(10e9)
    .add(faultEventDraft({ family: "disk-full", id: 0, action: "apply", fault }));
  return withKnownCauses(verdicts, { events, seen: [], releases: [release], zeroMs: 0 });
}

test("a hole on the server whose disk failed explains what clients saw afterwards, and nothing before", () => {
  const verdicts = judged([
    violated("nothing-missing", "s3 lacks 1:7"),
    violated("reads-from-snapshot", "", 20),
    violated("watches", "", 5),
    violated("wire-protocol", "", 20),
  ]);
  expect(verdicts.map(({ causedBy }) => causedBy)).toEqual([
    "ZOOKEEPER-4882",
    "ZOOKEEPER-4882",
    undefined,
    undefined,
  ]);
});

test("a hole on another server is a new finding", () => {
  for (const verdict of judged([violated("nothing-missing", "s1 lacks 1:7"), violated("multi", "", 20)])) {
    expect(verdict.causedBy).toBeUndefined();
    expect(verdict.issues).toBeUndefined();
  }
});

test("a defect that the release has fixed is a regression", () => {
  const verdict = { ...violated("answers", "no results.0.stat", 1), causedBy: "ZOOKEEPER-4026" };
  expect(judged([verdict], "3.8.0")[0]?.causedBy).toBe("ZOOKEEPER-4026");
  expect(judged([verdict])[0]?.causedBy).toBeUndefined();
  expect(judged([verdict])[0]?.detail).toContain("a regression: 3.9.6 has the fix of ZOOKEEPER-4026");
});

test("a leader that leaves out what it got by DIFF explains the loss that follows, and no other leader does", () => {
  // As in a night on stock servers of 3.8.7.
  const causesWith = (leader: string): readonly (string | undefined)[] => {
    const because = "3.8.7 has it, and s1 lost its leader after it had been synchronized by DIFF";
    const deviation: Verdict = {
      name: "follows-zab",
      verdict: "known-defect",
      detail: `At 67.2 s ${leader} synchronizes s3 by TRUNC without 2:1, which is in its own history`,
      issues: [{ ...asIssue(serverDefect("ZOOKEEPER-4394")!), because }],
      messages: [{ time: 67.2, from: leader, to: "s3", text: "NEWLEADER 4:0", isUnexplained: true }],
    };
    const verdicts = [violated("ephemerals", "", 73), violated("watches", "", 60), deviation];
    return withKnownCauses(verdicts, { events: [], seen: [], releases: ["3.8.7"], zeroMs: 0 })
      .slice(0, 2)
      .map(({ causedBy }) => causedBy);
  };
  expect(causesWith("s1")).toEqual(["ZOOKEEPER-4394", undefined]);
  expect(causesWith("s2")).toEqual([undefined, undefined]);
});

test("a disk with an old epoch names its defect only if a server showed it", () => {
  const epochs = {
    ...violated("epochs", "s1: currentEpoch is 1"),
    issues: issuesWith("has an epoch below its last zxid"),
  };
  const seen = [{ server: "s1", issue: "ZOOKEEPER-1653", summary: "" }];
  const input = { events: [], releases: ["3.9.6"], zeroMs: 0 };
  expect(withKnownCauses([epochs], { ...input, seen })[0]?.issues).toEqual(epochs.issues);
  expect(withKnownCauses([epochs], { ...input, seen: [] })[0]?.issues).toBeUndefined();
});
