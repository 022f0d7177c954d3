import { expect, test } from "vitest";
import { knownIssue } from "../../model/defects/testing/index.ts";
import { allVerdictLines } from "./verdicts.ts";

test("a known issue is described once, with each new reason", () => {
  const issue = knownIssue("ZOOKEEPER-4925");
  const reasons = ["s1 led", "s1 led", "s2 led"];
  const lines = allVerdictLines(
    reasons.map((because, at) => ({
      ...{ name: `property-${at}`, verdict: "violated", detail: "broken" },
      issues: [{ ...issue, because }],
    })),
  );
  expect(lines.filter((line) => line.includes("ZOOKEEPER-4925"))).toEqual([
    expect.stringContaining(`${issue.summary} But s1 led.`),
    "          ZOOKEEPER-4925, described above.",
    "          ZOOKEEPER-4925, described above. But s2 led.",
  ]);
});
