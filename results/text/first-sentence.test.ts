import { expect, it } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import { applicationName } from "../../model/history/index.ts";
import type { Finding } from "../../model/index.ts";
import { explorationHeadline, headlineOf } from "./first-sentence.ts";

const holds: Verdict = { name: "session-order", verdict: "holds", detail: "5 pairs" };
const unknown: Verdict = { name: "recovery", verdict: "unknown", detail: "no fault was applied" };
const defect: Verdict = { name: "ZOOKEEPER-4882", verdict: "known-defect", detail: "s1: a hole" };
const violated: Verdict = {
  name: "acknowledged-writes",
  verdict: "violated",
  detail: "1 of 9 writes",
  violation: { summary: "1 acknowledged write was lost", events: [] },
};

it("begins with the worst verdict, whatever their order", () => {
  expect(headlineOf([holds, unknown, defect, violated])).toBe("1 acknowledged write was lost");
  expect(headlineOf([holds, unknown, defect])).toContain("known defect: s1: a hole");
  expect(headlineOf([holds, unknown])).toContain("Inconclusive (recovery): no fault was applied");
});

it("counts only properties that were tested", () => {
  expect(headlineOf([holds, { ...holds, vacuous: true }])).toContain("The one property");
  expect(headlineOf([{ ...holds, vacuous: true }])).toBe("No property was exercised.");
  expect(headlineOf([])).toBe("Nothing has been checked yet.");
});

it("names the incident that began first, without a line of a log", () => {
  const logged = (timeNs: number, quote: string): Finding => ({
    kind: "unknown-error",
    severity: "anomaly",
    blame: { all: ["s2"] },
    events: [],
    timeNs,
    details: { server: "s2", count: 1, quote },
  });
  const findings = [
    logged(9e9, "java.io.EOFException at FileHeader.deserialize"),
    logged(2.5e9, "java.lang.NullPointerException: node 7 is null at DataTree.getACL, ZKDatabase.getACL"),
  ];
  expect(headlineOf([{ ...violated, findings }])).toBe(
    "NullPointerException in DataTree.getACL: first seen at 2.5 s, in the logs of s2.",
  );
});

it.each([
  ["node-missing", { node: "no 1", waitedMs: 0 }, "no 1 has not"],
  ["node-missing", { node: applicationName, waitedMs: 0 }, "The application has not"],
  ["two-leaders", { nodes: ["n1", "n2"], fromNs: 0, forMs: 0 }, "n1 and n2"],
  ["no-leader", { waitedMs: 0 }, "No node"],
  ["other", { text: "c1 read 3", load: { through: ["n1"] } }, "Under the load, c1 read 3"],
] as const)("only the name of a node keeps its case: %s %j", (kind, details, beginning) => {
  const findings: Finding[] = [{ kind, details, severity: "violation", blame: { oneOf: [] }, events: [] }];
  const headline = headlineOf([{ name: "nodes", verdict: "violated", detail: "", findings }]);
  expect(headline.slice(0, beginning.length)).toBe(beginning);
});

it("says what an exploration found, and what was expected", () => {
  expect(explorationHeadline([holds, { ...holds, vacuous: true }])).toBe(
    "The only tested property holds within these bounds.",
  );
  expect(explorationHeadline([holds, { ...violated, meaning: "No write is lost." }])).toBe(
    "1 acknowledged write was lost. Expected: No write is lost.",
  );
});
