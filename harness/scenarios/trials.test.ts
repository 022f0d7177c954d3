import { expect, test } from "vitest";
import { formatStep, parseStep } from "../faults/step-text.ts";
import { TrialQueue } from "./trial-queue.ts";
import { type FaultTrial, scenariosFor, withOneMoreFault } from "./trials.ts";

const election = { take: "lead", give: "leave" } as const;
const scenarios = scenariosFor(election, 3);
const singles = withOneMoreFault(scenarios[0]!, [{ at: 1, client: 1, packet: "exists request", nth: 1 }]);
const textOf = ({ steps }: FaultTrial): string => steps.map(formatStep).join(", ");

test("a request is lost, is delayed beyond the next step, and meets the end of its session", () => {
  const rest = "c0 joins, c1 leaves, all take turns";
  expect(singles.slice(0, 3).map(textOf)).toEqual([
    `c0 joins, lose exists request 1 of c1, c1 joins, c0 leaves, ${rest}`,
    `c0 joins, delay exists request 1 of c1, c1 joins, c0 leaves, resume c1, ${rest}`,
    `c0 joins, expire at exists request 1 of c1, c1 joins, c0 leaves, ${rest}`,
  ]);
});

test("no two single faults give the same schedule", () => {
  expect(new Set(singles.map(textOf)).size).toBe(singles.length);
});

test("every step can be written and read again", () => {
  for (const step of [...scenarios, ...singles].flatMap(({ steps }) => steps))
    expect(parseStep(formatStep(step))).toEqual(step);
});

test.each(["lose craete reply 1 of c0", "lose create reply 0 of c0", "c0 waits"])(
  "'%s' is refused",
  (text) => {
    expect(() => parseStep(text)).toThrow("is not a step");
  },
);

test("two copies get no scenario with a third", () => {
  expect(scenariosFor(election, 2).map(textOf).join()).not.toContain("c2");
});

test("each trial is taken once, and pairs come last", () => {
  const [queue, pairs] = [new TrialQueue(), withOneMoreFault(singles[0]!, [])];
  const all = [...pairs, ...singles, ...scenarios];
  queue.add(all);
  const taken = all.map(() => queue.next());
  expect(new Set(taken)).toEqual(new Set(all));
  expect(new Set(taken.slice(-pairs.length))).toEqual(new Set(pairs));
  expect(queue.isEmpty).toBe(true);
});
