import { XmlElement, parseXml } from "@rgrove/parse-xml";
import { expect, test } from "vitest";
import type { RunResult } from "../../run/run-kind.ts";
import { junitOfRun } from "./junit.ts";

const verdicts = [
  { name: "a", verdict: "holds", detail: "fine" },
  { name: "b", verdict: "holds", vacuous: true, detail: "no case" },
  { name: "c", verdict: "violated", detail: "<7> is lost" },
  { name: "d", verdict: "unknown", detail: "no final read" },
  { name: "e", verdict: "known-defect", detail: "ZOOKEEPER-1" },
];
const manifest = {
  kind: "run",
  scenario: "set",
  startedAt: "2027-01-01T00:00:00Z",
  endedAt: null,
  command: null,
  seed: 1,
};
const result = {
  directory: "run",
  manifest: { ...manifest, verdicts, spec: {}, cluster: { version: "embedded" } },
};

const elementsOf = (parent: XmlElement) => parent.children.filter((child) => child instanceof XmlElement);

test.for([
  ["fail", "failure"],
  ["report", "system-out"],
] as const)("each check is a test case; if known defects %s, theirs has a %s", ([knownDefects, last]) => {
  const [suite] = elementsOf(parseXml(junitOfRun(result as unknown as RunResult, knownDefects)).root!);
  const contents = elementsOf(suite!).flatMap(elementsOf);
  expect(contents.map(({ name }) => name)).toEqual(["system-out", "skipped", "failure", "error", last]);
  expect(contents[2]!.attributes["message"]).toBe("<7> is lost");
});
