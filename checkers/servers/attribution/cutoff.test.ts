import { expect, test } from "vitest";
import type { Finding } from "../../../model/index.ts";
import { attribute } from "./index.ts";
import { type Scene, evidenceOf, found, logs, verdictOn } from "./testing/scene.ts";

const diskError: Scene = { s3: { 20: logs.logFails } };
const hole = found("hole-in-log", "s3", { zxids: "1:7" });
const read = (at: number): Finding => found("wrong-read", "s3", { at });

test.for<readonly [string, string, Scene, ...Finding[]]>([
  ["the sighting itself", "ZOOKEEPER-4882", diskError, hole],
  ["a finding just before the trigger", "new", diskError, hole, read(19.9)],
  ["one just after it", "not checked", diskError, hole, read(20.1)],
  ["a second hole", "not checked", diskError, hole, found("hole-in-log", "s3", { zxids: "8:1" })],
  ["a trigger without a sighting", "new", diskError, read(21)],
  ["a defect that was patched", "new", { ...diskError, fixed: ["ZOOKEEPER-4882"] }, hole, read(21)],
  ["a defect that harms no data", "new", {}, found("stale-acl", "", { at: 1 }), read(21)],
])("%s: %s", async ([, expected, scene, ...findings]) => {
  const evidence = { ...(await evidenceOf(scene)), isRun: true };
  const verdicts = attribute(
    findings.map((each) => verdictOn(each)),
    evidence,
  );
  const { causes = [], isUnchecked } = verdicts.at(-1)!.findings![0]!;
  expect([...causes, ...(isUnchecked ? ["not checked"] : [])].join() || "new").toBe(expected);
});

test("a run with a harmful defect is not checked to its end, even without another finding", async () => {
  const [first] = attribute([verdictOn(hole)], { ...(await evidenceOf(diskError)), isRun: true });
  expect(first).toMatchObject({ name: "checked-to-end", verdict: "unknown" });
});

test("it advises patches only if the one of this defect is not known to be unfit", async () => {
  const evidence = { ...(await evidenceOf(diskError)), isRun: true };
  const detailWith = (unpatchable: readonly string[]): string =>
    attribute([verdictOn(hole)], { ...evidence, unpatchable })[0]!.detail;
  expect(detailWith(["ZOOKEEPER-3023"])).toContain("--patches all");
  expect(detailWith(["ZOOKEEPER-4882"])).not.toContain("--patches");
});
