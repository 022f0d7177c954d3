import { expect, test } from "vitest";
import type { Finding, Severity } from "../../../model/index.ts";
import { describeFinding } from "../../verdicts/sentences/index.ts";
import { type Verdict, storedVerdict } from "../../verdicts/verdict.ts";
import { attribute } from "./index.ts";
import { type Scene, evidenceOf, found, logs, verdictOn } from "./testing/scene.ts";

const event = { process: 0, type: "ok", f: "exists", value: null } as const;
const full: Scene = { s3: { 10: logs.logFails }, history: { 19: event, 20: event, 21: event } };
const known = (severity: Severity): Finding => found("hole-in-log", "s3", { severity, zxids: "1:7" });
const fresh = (severity: Severity): Finding => found("hole-in-log", "s1", { severity, zxids: "1:9" });
const checked = async (verdict: Verdict, scene = full): Promise<Verdict> =>
  attribute([verdict], await evidenceOf(scene))[0]!;
const defect = "ZOOKEEPER-4882";

test.for<readonly [string, string, string | undefined, Finding, ...Finding[]]>([
  ["an explained violation", "violated", defect, known("violation")],
  ["the same and a new one", "violated", undefined, known("violation"), fresh("violation")],
  ["the same and a new anomaly", "violated", undefined, known("violation"), fresh("anomaly")],
  ["the same and an open question", "violated", defect, known("violation"), fresh("undecided")],
  ["an explained anomaly", "known-defect", defect, known("anomaly")],
  ["the same and a warning", "known-defect", defect, known("anomaly"), fresh("warning")],
  ["the same and an open question", "unknown", undefined, known("anomaly"), fresh("undecided")],
  ["an explained question", "known-defect", defect, known("undecided")],
  ["a new anomaly", "violated", undefined, fresh("anomaly")],
  ["an open question", "unknown", undefined, fresh("undecided")],
  ["behaviour by design", "holds", undefined, found("stale-sync", "s1", { severity: "warning" })],
])("%s: %s, caused by %s", async ([, outcome, cause, ...findings]) => {
  const { verdict, causedBy, violation } = await checked(verdictOn(...findings));
  expect([verdict, causedBy, violation !== undefined]).toEqual([outcome, cause, outcome === "violated"]);
});

test("a verdict that is partly explained shows the first new finding", async () => {
  const messages = [{ time: 1, from: "s1", to: "s2", text: "ACK" }];
  const shown = (fields: Parameters<typeof found>[2]): Promise<Verdict> =>
    checked({
      ...verdictOn(
        known("violation"),
        found("wrong-read", "s1", { details: { case: "other", text: "A" }, ...fields }),
      ),
      messages,
    });
  const verdict = await shown({ at: 20, events: [0, 1, 2] });
  expect(verdict).toMatchObject({
    issues: [{ issue: defect }],
    violation: { summary: "A", events: [{ index: 0 }, { index: 1 }, { index: 2 }], earliest: { index: 1 } },
  });
  expect(verdict).not.toHaveProperty("messages");
  expect((await shown({ events: [0, 1, 2] })).violation?.earliest?.index).toBe(2);
  expect((await shown({ at: 20 })).violation).toEqual({
    summary: "A",
    isInDetail: true,
    events: [],
    time: 20e9,
  });
  expect((await shown({})).violation).toStrictEqual({ summary: "A", isInDetail: true, events: [] });
  expect(await checked({ ...verdictOn(fresh("anomaly"), known("anomaly")), messages })).toMatchObject({
    messages,
  });
});

test("a symptom that many defects share resembles none of them", async () => {
  const alone = verdictOn(fresh("violation"));
  expect(await checked(alone)).not.toHaveProperty("resembles");
  expect(attribute([alone], { isEmbedded: true })[0]).not.toHaveProperty("resembles");
  expect(await checked(verdictOn(known("violation")))).not.toHaveProperty("resembles");
});

test("a wrong read alone resembles no defect", async () => {
  expect(await checked(verdictOn(found("wrong-read", "s1")))).not.toHaveProperty("resembles");
});

test("a fixed defect with its trigger is resembled, and one that came later is not", async () => {
  const verdict = verdictOn(found("multi-without-stat", "s1"));
  expect((await checked(verdict)).resembles).toMatchObject([{ issue: "ZOOKEEPER-4026" }]);
  expect(await checked(verdict, { release: "3.4.14" })).not.toHaveProperty("resembles");
});

test("a name in the user's tracker is described by its finding", async () => {
  const finding = found("user-pattern", "s1", {
    severity: "anomaly",
    causes: ["OPS-7"],
    details: { server: "s1", count: 1, quote: "Slow." },
  });
  expect((await checked(verdictOn(finding))).issues).toEqual([
    { issue: "OPS-7", summary: describeFinding(finding), fixedIn: [] },
  ]);
});

test("a verdict without findings is never excused", async () => {
  const own: Verdict = { name: "mine", verdict: "violated", detail: "s3 lacks 1:7" };
  expect(attribute([verdictOn(known("violation")), own], await evidenceOf(full))[1]).toBe(own);
});

test("a stored verdict keeps a new finding behind a thousand explained ones", async () => {
  const many = Array.from({ length: 1000 }, () => known("violation"));
  const { findings = [] } = storedVerdict(
    await checked(verdictOn(known("violation"), ...many, fresh("violation"))),
  );
  expect(findings).toHaveLength(21);
  expect(findings.at(-1)).toMatchObject(fresh("violation"));
});

test("a finding that blames nobody names the leader of its epoch, or of its time", async () => {
  const leads = (epoch: number): string =>
    `Have quorum of supporters, sids: [[1, 2]]; starting up and setting last processed zxid: 0x${epoch}00000000`;
  const leaderOf = async (finding: Finding): Promise<string | undefined> =>
    (await checked(verdictOn(finding), { s1: { 1: leads(1) }, s2: { 10: leads(2) } })).findings?.[0]?.leader;
  expect(await leaderOf(found("wrong-write-result", "", { zxids: "1:7", at: 11 }))).toBe("s1");
  expect(await leaderOf(found("live-session-expired", "", { at: 11 }))).toBe("s2");
  expect(await leaderOf(found("wrong-write-result", "", { zxids: "3:7" }))).toBeUndefined();
  expect(await leaderOf(found("wrong-read", "s3", { zxids: "1:7" }))).toBeUndefined();
});
