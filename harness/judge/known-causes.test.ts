import { describe, expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import {
  asIssue,
  faultEventDraft,
  HistoryBuilder,
  issuesWith,
  serverDefect,
  type Event,
} from "../../model/index.ts";
import { type CausesInput, withKnownCauses } from "./known-causes.ts";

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
function judged(
  verdicts: readonly Verdict[],
  release: string = "3.9.6",
  more: Partial<CausesInput> = {},
): readonly Verdict[] {
  const fault = { kind: "disk-full", servers: ["s3"] } as const;
  const { events } = new HistoryBuilder()
    .at(10e9)
    .add(faultEventDraft({ family: "disk-full", id: 0, action: "apply", fault }));
  return withKnownCauses(verdicts, { events, seen: [], releases: [release], zeroMs: 0, ...more });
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

/** As the check of disks reports it. Its text also names the servers that have the transaction. */
function holesOn(...servers: readonly string[]): Verdict {
  const findings = servers.map((server) => ({ severity: "violation", server }));
  const detail = `${servers.join(" and ")} lacks 1:7, which s1, s2 and s3 should have`;
  return { ...violated("nothing-missing", detail), evidence: { findings } };
}

function answeredBy(server: string, seconds: number): Verdict {
  const event = { time: seconds * 1e9, server } as Event;
  return { ...violated("multi", ""), violation: { summary: "", events: [event], earliest: event } };
}

/** The terms of s3, in seconds. */
function leading(from: number, to: number = Infinity): Partial<CausesInput> {
  const events = [
    { kind: "leads", timeMs: from * 1000 },
    { kind: "looks for a leader", timeMs: to * 1000 },
  ] as const;
  return { servers: new Map([["s3", events]]) };
}

const causesOf = (verdicts: readonly Verdict[]): readonly string[] =>
  verdicts.filter(({ verdict }) => verdict === "violated").map(({ causedBy = "new" }) => causedBy);

describe("a defect of s3 hides nothing on other servers", () => {
  test("a hole on s1 is new, although its text names s3", () => {
    expect(causesOf(judged([holesOn("s1")]))).toEqual(["new"]);
  });

  test("holes on s3 and s1 are new, and the verdict names no defect", () => {
    const [verdict] = judged([holesOn("s3", "s1")]);
    expect(verdict).not.toHaveProperty("causedBy");
    expect(verdict).not.toHaveProperty("issues");
  });

  test.each([
    ["s3 never leads", {}, "new"],
    ["s3 led before its disk failed", leading(1, 5), "new"],
    ["s3 leads only later", leading(30), "new"],
    ["s3 leads while its disk fails", leading(1, 11), "ZOOKEEPER-4882"],
    ["s3 has led since", leading(15, 16), "ZOOKEEPER-4882"],
    ["s3 may be its observer master", { relayed: ["s1"] }, "ZOOKEEPER-4882"],
  ])("a wrong answer of s1 when %s", (_, more, cause) => {
    const verdicts = judged([holesOn("s3"), answeredBy("s3", 20), answeredBy("s1", 20)], "3.9.6", more);
    expect(causesOf(verdicts)).toEqual(["ZOOKEEPER-4882", "ZOOKEEPER-4882", cause]);
  });

  test.each([
    [5, "s3", "new"],
    [20, "s2", "new"],
    [20, "s3", "ZOOKEEPER-4882"],
  ])("a wrong message at %d s from s1 to %s", (time, to, cause) => {
    const messages = [{ time, from: "s1", to, text: "ACK 1:9", isUnexplained: true }] as const;
    expect(causesOf(judged([holesOn("s3"), { ...violated("follows-zab", ""), messages }]))[1]).toBe(cause);
  });
});

describe("a lost write", () => {
  /** The write was acknowledged at 9 s. The disk of s3 fails at `failsAt`, and s2 truncates its log at 20 s. */
  function causeOfLoss(missingOn: readonly string[], more: Partial<CausesInput>, failsAt = 10): string {
    const fault = { kind: "disk-full", servers: ["s3"] } as const;
    const { events } = new HistoryBuilder()
      .at(9e9)
      .add({ process: 0, type: "invoke", f: "setData", value: null })
      .at(failsAt * 1e9)
      .add(faultEventDraft({ family: "disk-full", id: 0, action: "apply", fault }));
    const issue = "ZOOKEEPER-1549";
    const verdicts: readonly Verdict[] = [
      { ...violated("acknowledged-on-disk", "", 9), issues: [], evidence: [{ events: [0, 0], missingOn }] },
      { name: issue, verdict: "known-defect", detail: "s2", issues: [asIssue(serverDefect(issue)!)] },
    ];
    const seen = [{ server: "s2", issue, summary: "", timeMs: 20_000 }];
    return causesOf(judged(verdicts, "3.9.6", { ...more, events, seen }))[0]!;
  }

  test("is not explained by the snapshot of a server that had to truncate it, even if that server leads later", () => {
    const servers = new Map([["s2", [{ kind: "leads", timeMs: 30_000 }] as const]]);
    expect(causeOfLoss(["s1", "s3"], {})).toBe("new");
    expect(causeOfLoss(["s1", "s2", "s3"], { servers })).toBe("new");
  });

  test("is explained by that snapshot if only that server lacks it", () => {
    expect(causeOfLoss(["s2"], {})).toBe("ZOOKEEPER-1549");
  });

  // As in `reproduce 4882-model` on stock servers.
  test("is explained by a leader whose disk failed at the time of the write", () => {
    expect(causeOfLoss(["s1", "s3"], leading(19))).toBe("ZOOKEEPER-4882");
    expect(causeOfLoss(["s1", "s3"], leading(19), 17)).toBe("new");
  });
});

// As in `reproduce 2846` on stock servers, but s3 never leads.
test("the sender of a wrong DIFF, and a learner that shows a write that never was, are both to blame", () => {
  const issue = "ZOOKEEPER-2846";
  const named: Verdict = {
    name: issue,
    verdict: "known-defect",
    detail: "s4: s3 synchronized it from log files",
    issues: [asIssue(serverDefect(issue)!)],
  };
  const causesWith = (reader: string): readonly string[] => {
    const events = [
      { process: 1, f: "setData", time: 1e9 },
      { process: 2, f: "getData", time: 7e9, server: reader },
    ] as Event[];
    const source = { server: "s3", timeMs: 3000 };
    const seen = [{ server: "s4", issue, summary: "", timeMs: 6000, source }];
    const lost = {
      ...violated("acknowledged-writes", "", 7),
      evidence: [{ events: [0, 1], missingOn: ["s1"] }],
    };
    const verdicts = [named, lost, answeredBy("s3", 4), answeredBy("s3", 2)];
    return causesOf(judged(verdicts, "3.9.6", { events, seen }));
  };
  expect(causesWith("s4")).toEqual([issue, issue, "new"]);
  expect(causesWith("s2")).toEqual(["new", issue, "new"]);
});

test("an acknowledgement without a sync is not the trigger of a known defect", () => {
  const early: Verdict = {
    ...violated("synced-acks", "s1 acknowledges 1:1, which it has not synced"),
    issues: [{ ...asIssue(serverDefect("ZOOKEEPER-4394")!), because: "s1 lost its leader" }],
    messages: [{ time: 1, from: "s1", to: "s2", text: "ACK 1:1", isUnexplained: true }],
  };
  expect(causesOf(judged([early, answeredBy("s2", 4)], "3.8.7"))).toEqual(["new", "new"]);
});
