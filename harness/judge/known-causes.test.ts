import { expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import { faultEventDraft, HistoryBuilder, issuesWith, type Event } from "../../model/index.ts";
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

/** The disk of server-3 is full at 10 s. */
function judged(verdicts: readonly Verdict[], release: string = "3.9.6"): readonly Verdict[] {
  const fault = { kind: "disk-full", servers: ["server-3"] } as const;
  const { events } = new HistoryBuilder()
    .at(10e9)
    .add(faultEventDraft({ family: "disk-full", id: 0, action: "apply", fault }));
  return withKnownCauses(verdicts, { events, seen: [], releases: [release], zeroMs: 0 });
}

test("a hole on the server whose disk failed explains what clients saw afterwards, and nothing before", () => {
  const verdicts = judged([
    violated("nothing-missing", "server-3 lacks 1:7"),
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
  for (const verdict of judged([
    violated("nothing-missing", "server-1 lacks 1:7"),
    violated("multi", "", 20),
  ])) {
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
