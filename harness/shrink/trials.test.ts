import { expect, it } from "vitest";
import { failures } from "./trials.ts";

it("names what was violated, then known defects, and those that only explain a violation", () => {
  const issues = [knownIssue(2845), knownIssue(4394)];
  const verdicts = [
    { name: "ZOOKEEPER-4394", verdict: "known-defect", detail: "", issues: [knownIssue(4394)] },
    { name: "digests", verdict: "violated", detail: "", issues },
    { name: "synced-reads", verdict: "holds", detail: "", issues: [knownIssue(1675)] },
  ] as const;
  expect(failures(verdicts)).toEqual(["digests", "ZOOKEEPER-4394", "ZOOKEEPER-2845"]);
});
