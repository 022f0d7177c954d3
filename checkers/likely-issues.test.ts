import { expect, test } from "vitest";
import { knownIssue } from "../model/defects/testing/index.ts";
import { withLikelyIssues, type Findings } from "./likely-issues.ts";
import type { Verdict } from "./verdict.ts";

const violated = (name: string): Verdict => {
  const violation = { summary: `${name} is broken`, events: [] };
  return { name, verdict: "violated", detail: violation.summary, violation };
};

const findings: Findings = {
  releases: ["3.9.3"],
  seen: [],
  servers: new Map([["s2", [{ kind: "DIFF" }, { kind: "leads" }].map((event) => ({ timeMs: 0, ...event }))]]),
  disksFailed: false,
} as unknown as Findings;

/** The first defect that is named for each of these violations. */
function namedFor(...names: readonly string[]): readonly (string | undefined)[] {
  return withLikelyIssues(names.map(violated), findings).map(({ issues }) => issues?.[0]?.issue);
}

test("blames the same defect for a transaction missing on disk and for its effects on clients", () => {
  const suffered = ["ephemerals", "ephemerals-go", "no-herd", "progress"];
  const cause = "ZOOKEEPER-4925";
  expect(namedFor("nothing-missing", ...suffered)).toEqual([cause, cause, cause, cause, cause]);
  // By themselves, they need not be related to a loss.
  expect(namedFor(...suffered)).toEqual([undefined, undefined, undefined, undefined]);
  expect(namedFor("nothing-missing", "recovery")).toEqual([cause, undefined]);
});

test("does not blame a defect that needs a disk error if no disk has failed", () => {
  const verdict = { ...violated("nothing-missing"), issues: [knownIssue("ZOOKEEPER-4882")] };
  const named = (others: Partial<Findings>): readonly (string | undefined)[] =>
    withLikelyIssues([verdict], { ...findings, ...others }).map(({ issues }) => issues?.[0]?.issue);
  expect(named({})).toEqual(["ZOOKEEPER-4925"]);
  expect(named({ releases: ["3.9.5"] })).toEqual([undefined]);
  expect(named({ releases: ["3.9.5"], disksFailed: true })).toEqual(["ZOOKEEPER-4882"]);
  // Without logs, this is unknown.
  expect(named({ releases: ["3.9.5"], servers: new Map() })).toEqual(["ZOOKEEPER-4882"]);
});

test("a defect that the messages show directly needs no server's log, only a release that has it", () => {
  const judged = (number: number, release: string): Verdict => {
    const verdict = { ...violated("follows-zab"), issues: [knownIssue(`ZOOKEEPER-${number}`)] };
    return withLikelyIssues([verdict], { ...findings, releases: [release], servers: new Map() })[0]!;
  };
  const known = (issue: string): object => ({ verdict: "known-defect", issues: [{ issue }] });
  expect(judged(4685, "3.6.4")).toMatchObject(known("ZOOKEEPER-4685"));
  expect(judged(4685, "3.9.5").verdict).toBe("violated");
  expect(judged(2307, "3.6.2")).toMatchObject(known("ZOOKEEPER-2307"));
  expect(judged(2307, "3.6.4").verdict).toBe("violated");
});
