import { expect, test } from "vitest";
import { ScriptedHistory } from "../histories/zookeeper/testing/scripts/scripted-history.ts";
import type { Verdict } from "../verdicts/verdict.ts";
import { type Evidence, Missing, checkEvidence, historyInMemory, zookeeperPurpose } from "./index.ts";

function check(script: string, more: Partial<Evidence> = {}) {
  const { events } = new ScriptedHistory(script === "" ? [] : script.split("; "));
  return checkEvidence({ history: historyInMemory(events), requests: {}, ...more });
}

const sound = "c1 create /a; c1 getData /a";

test("a row runs with its evidence, is unknown if that is missing, and is listed if such input never has it", async () => {
  const stateOf = async (wire?: true | Missing) => {
    const { verdicts, withoutEvidence } = await check(sound, { wire });
    return [
      verdicts.find(({ name }) => name === "wire-protocol")?.verdict,
      withoutEvidence.includes("wire-protocol"),
    ];
  };
  expect(await stateOf(true)).toEqual(["holds", false]);
  expect(await stateOf(new Missing("gone"))).toEqual(["unknown", false]);
  expect(await stateOf()).toEqual([undefined, true]);
});

test("nothing is a pass by itself", async () => {
  expect(await checkEvidence({ history: historyInMemory([]) })).toEqual({
    outcome: "unknown",
    verdicts: [],
    withoutEvidence: [],
  });
  expect((await check("")).outcome).toBe("unknown");
  expect((await check(sound, { purposes: [zookeeperPurpose()] })).outcome).toBe("holds");
});

const idle: Verdict = { name: "OneLeader", verdict: "holds", vacuous: true, detail: "the evidence lacks x" };
const own = [{ verdicts: [idle] }];

test("a check for which the input was made must be exercised, and says what to change", async () => {
  expect((await check(sound, { own })).outcome).toBe("holds");
  const { outcome, verdicts } = await check(sound, { own, purposes: [{ checks: ["OneLeader"] }] });
  expect(outcome).toBe("unknown");
  expect(verdicts[0]).toMatchObject({
    verdict: "unknown",
    vacuous: true,
    detail: expect.stringContaining("--clients"),
  });
});

test("one exercised check fulfils a purpose that names several", async () => {
  const purposes = [{ checks: ["OneLeader", "writes-linearizable"] }];
  expect((await check(sound, { own, purposes })).outcome).toBe("holds");
});

test("a new violation needs no other proof that the test could fail", async () => {
  const { outcome, verdicts } = await check(`${sound} -> data=x`, {
    own,
    purposes: [{ checks: ["OneLeader"] }],
  });
  expect([outcome, verdicts[0]]).toEqual(["violated", idle]);
});

test.each([
  [true, "holds"],
  [false, "unknown"],
])("with a variant that has departed: %s, the outcome is %s", async (hasDeparted, outcome) => {
  expect((await check(sound, { hasDeparted })).outcome).toBe(outcome);
});

test.each(["ThrottledOp", "NotReadOnly", "SessionExpired"])(
  "a read that is refused with %s shows no tree",
  async (error) => {
    const stale = `c1 create /a; c1 setData /a x; s2 is follower; c2 sync+getData /a -> at=1 ${error}`;
    const diverging = `c1 create /a; c1 getData /a final; c2 getData /a final -> ${error}`;
    for (const script of [stale, diverging]) {
      const { verdicts } = await check(script);
      const readers = verdicts.filter(({ name }) => name === "synced-reads" || name === "final-agreement");
      expect(readers.map(({ findings, vacuous }) => [findings, vacuous])).toEqual([
        [[], true],
        [[], true],
      ]);
    }
  },
);
