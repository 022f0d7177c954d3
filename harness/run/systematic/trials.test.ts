import { expect, test } from "vitest";
import { stepDownTimeoutsMax } from "../../../checkers/histories/recipes/index.ts";
import type { ServiceStep } from "../../../model/recipes/index.ts";
import { drawClientFaults } from "../../schedules/client-faults.ts";
import { faultLengths } from "../../schedules/program-steps.ts";
import { formatStep, parseStep } from "../../schedules/step-text.ts";
import { TrialQueue } from "./trial-queue.ts";
import { plans, scenariosFor } from "./plans.ts";
import { type FaultTrial, withOneMoreFault } from "./trials.ts";

const election = plans["leader-election"];
const scenarios = scenariosFor(election, 3);
const moment = { at: 1, client: 0, situation: "holds, alone" };
const packets = ["create request", "create reply", "watch event"].map((packet) => ({
  at: 1,
  client: 1,
  situation: "out, contended",
  packet,
  nth: 1,
}));
const singles = withOneMoreFault(scenarios[0]!, [...packets, moment], "recovery");
const textOf = ({ steps }: FaultTrial): string => steps.map(formatStep).join(", ");

test("a request is lost, is delayed beyond the next step, and begins long faults", () => {
  const rest = "c0 joins, c1 leaves, all take turns";
  expect(singles.slice(0, 3).map(textOf)).toEqual([
    `c0 joins, lose create request 1 of c1, c1 joins, c0 leaves, ${rest}`,
    `c0 joins, delay create request 1 of c1, c1 joins, c0 leaves, resume c1, ${rest}`,
    `c0 joins, disconnect at create request 1 of c1 within the session, c1 joins, c0 leaves, ${rest}`,
  ]);
});

/** A model takes `Answer`, `Notify`, `Apply` and `LearnExpiry` as late as it likes, which is a fault too. */
const counterparts: Record<Exclude<ServiceStep["action"], "Command">, string> = {
  Answer: "delay create request 1 of c1",
  Notify: "delay watch event 1 of c1",
  Apply: "lag at create request 1 of c1",
  LoseRequest: "lose create request 1 of c1",
  LoseReply: "lose create reply 1 of c1",
  Reconnect: "disconnect c0",
  Expire: "expire c0",
  LearnExpiry: "silence c0 beyond the session",
};

test("each action of the election's model has a fault in the plan", () => {
  const planned = singles.flatMap(({ faults }) => faults.map(formatStep));
  expect(planned).toEqual(expect.arrayContaining(Object.values(counterparts)));
});

test("faults last long enough to show a holder that steps down late", () => {
  expect(faultLengths["beyond the session"].timeouts).toBeGreaterThan(stepDownTimeoutsMax);
  const cuts = drawClientFaults(["cut-client"], { seed: 1, clients: 3, time: 600_000, sessionTimeout: 2000 });
  const long = cuts.filter(({ holdMs }) => holdMs > 2000 * stepDownTimeoutsMax);
  expect(long.length).toBeGreaterThan(cuts.length / 2);
});

test("no two single faults give the same schedule", () => {
  expect(new Set(singles.map(textOf)).size).toBe(singles.length);
});

test("every step can be written and read again", () => {
  for (const step of [...scenarios, ...singles].flatMap(({ steps }) => steps))
    expect(parseStep(formatStep(step))).toEqual(step);
});

test.each([
  "lose craete reply 1 of c0",
  "lose create reply 0 of c0",
  "c0 waits",
  "lag at exists request 1 of c0",
  "expire c0 within the session",
])("'%s' is refused", (text) => {
  expect(() => parseStep(text)).toThrow("is not a step");
});

test("two copies get no scenario with a third", () => {
  expect(scenariosFor(election, 2).map(textOf).join()).not.toContain("c2");
});

test("by default, a second fault affects only the same copy in its recovery", () => {
  const inRecovery = { ...packets[0]!, at: 2 };
  const elsewhere = [
    { ...inRecovery, at: 3 },
    { ...inRecovery, client: 0 },
    { ...moment, at: 3 },
  ];
  expect(withOneMoreFault(singles[0]!, [inRecovery], "recovery")).toHaveLength(4);
  expect(withOneMoreFault(singles[0]!, elsewhere, "recovery")).toEqual([]);
  const pairs = withOneMoreFault(singles[0]!, elsewhere, "all");
  expect(pairs).toHaveLength(11);
  expect(withOneMoreFault(pairs[0]!, [{ ...inRecovery, at: 5 }], "all")).toEqual([]);
});

test("a brief fault is tried at each place, and a long one once for each kind", () => {
  const queue = new TrialQueue();
  queue.add([...singles, ...singles, ...scenarios]);
  const momentary = singles.filter(({ faults }) => faults[0]!.length === undefined);
  expect(queue.totals.singles).toBe(singles.length + momentary.length);
  expect(queue.next(() => true)).toBe(scenarios[0]);
  queue.noteDone(scenarios[0]!);
  while (!queue.isEmpty) queue.noteDone(queue.next(() => true)!);
  expect(queue.doneShare).toBe(1);
});
