import { expect, test } from "vitest";
import { Random } from "../../../model/random.ts";
import { sized, testSeed } from "../../../model/testing/index.ts";
import { checkBarriers } from "./barriers.ts";
import { checkMembership } from "./membership.ts";
import { hasLegalBarrierReading, isBarrierLegal } from "./testing/simulated/barrier-oracle.ts";
import { barrierBugs, simulateBarrier } from "./testing/simulated/barrier.ts";
import { hasLegalGroupReading, isGroupLegal } from "./testing/simulated/group-oracle.ts";
import { groupBugs, simulateGroup } from "./testing/simulated/group.ts";
import type { Recording } from "./testing/simulated/recorder.ts";
import { type Result, type Twin, trials } from "./testing/simulated/twin.ts";

/* Compares the checks of barriers and groups with simulated systems that know the truth. */

const count = sized(1000, 20_000);

function compare<Simulated extends Recording, Bug extends string>(twin: Twin<Simulated, Bug>): void {
  const counts: { [result in Result]?: number } = {};
  const caught = new Set<Bug | undefined>();
  const correct = { all: 0, unknown: 0 };
  for (const { recording, bug, result } of trials(twin, testSeed, count)) {
    const wrong: Result[] = ["illegal: holds", "legal: violated"];
    // A correct system has only legal runs, which tests the simulator against its oracle.
    if (bug === undefined) wrong.push("illegal: violated", "illegal: unknown", "looks legal");
    if (wrong.includes(result))
      expect.fail(
        `${bug ?? "correct"}, ${result}:\n${recording.events.map((event) => JSON.stringify(event)).join("\n")}`,
      );

    counts[result] = (counts[result] ?? 0) + 1;
    if (result === "illegal: violated") caught.add(bug);
    if (bug === undefined) correct.all++;
    if (bug === undefined && result === "legal: unknown") correct.unknown++;
  }
  if (sized(false, true)) console.log(expect.getState().currentTestName, counts, { correct });
  expect(caught).toEqual(new Set(twin.bugs));
  expect(correct.unknown).toBeLessThanOrEqual(correct.all / 20);
  expect(counts["illegal: violated"]).toBeGreaterThan(count / 20);
}

test("barriers", () => {
  compare({
    bugs: barrierBugs,
    simulate: simulateBarrier,
    isLegal: isBarrierLegal,
    hasLegalReading: hasLegalBarrierReading,
    check: checkBarriers,
  });
});

test("groups", () => {
  compare({
    bugs: groupBugs,
    simulate: simulateGroup,
    isLegal: isGroupLegal,
    hasLegalReading: hasLegalGroupReading,
    check: checkMembership,
  });
});

test("long histories of correct groups with zxids hold, if they report their losses", () => {
  let checked = 0;
  for (let number = 0; number < sized(60, 2000); number++) {
    const random = new Random(`${testSeed} ${number}`);
    const { spelling, events, losses } = simulateGroup(random, undefined, random.pick([50, 200, 1000]));
    if (!spelling.hasZxids || losses.some(({ reported }) => reported.length === 0)) continue;
    expect([number, checkMembership(events)[0].verdict]).toEqual([number, "holds"]);
    checked++;
  }
  expect(checked).toBeGreaterThan(10);
});
