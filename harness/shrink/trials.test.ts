import { expect, it } from "vitest";
import { knownIssue } from "../../model/defects/testing/index.ts";
import { failures } from "./trials.ts";

it("names what was violated, then known defects, and those that only explain a violation", () => {
  const issues = [knownIssue("ZOOKEEPER-2845"), knownIssue("ZOOKEEPER-4394")];
  const verdicts = [
    { name: "ZOOKEEPER-4394", verdict: "known-defect", detail: "", issues: [knownIssue("ZOOKEEPER-4394")] },
    { name: "digests", verdict: "violated", detail: "", issues },
    { name: "synced-reads", verdict: "holds", detail: "", issues: [knownIssue("ZOOKEEPER-1675")] },
  ] as const;
  expect(failures(verdicts)).toEqual(["digests", "ZOOKEEPER-4394", "ZOOKEEPER-2845"]);
});
