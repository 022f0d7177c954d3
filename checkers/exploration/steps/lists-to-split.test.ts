import fc from "fast-check";
import { expect, it, vi } from "vitest";
import { disabled, opaque, vocabulary, type Model, type Now } from "../../../model/index.ts";
import { explore } from "../explore.ts";
import { terminationDetection } from "../testing/published/termination-detection.ts";
import { listModelOf, listPlan } from "../testing/random-lists.ts";
import { listsToSplit } from "./lists-to-split.ts";

interface State {
  clocks: readonly number[];
}

const { action, invariant, stepProperty } = vocabulary<State>();

/** Each of four clocks counts to 5. */
function clocks(tick: (now: Now<State>, next: State, at: number) => void): Model<unknown> {
  const Tick = action("Tick", [[0], [1], [2], [3]], (now, next, at) =>
    now.clocks[at] === 5 ? disabled : tick(now, next, at),
  );
  return opaque<State>({
    name: "clocks",
    parameters: {},
    identities: [],
    initial: [{ clocks: [0, 0, 0, 0] }],
    actions: [Tick],
  });
}

function tick(now: Now<State>, next: State, at: number): void {
  next.clocks = now.clocks.with(at, now.clocks[at]! + 1);
}

it("splits the lists of EWD998, and those of the random models", () => {
  const ring = terminationDetection({ nodes: 3, most: 3, isFair: false });
  expect(listsToSplit(ring)).toEqual(["active", "color", "counter", "pending"]);
  const chosen = fc.sample(listPlan, { numRuns: 20, seed: 1 }).map((plan) => listsToSplit(listModelOf(plan)));
  expect(new Set(chosen.map(String))).toEqual(new Set(["left,right,owners"]));
});

it("splits a list that steps change without reading it", () => {
  const Set = action("Set", [[0], [1]], (now, next, at) => void (next.clocks = now.clocks.with(at, 1)));
  expect(listsToSplit({ ...clocks(tick), actions: [Set as never] })).toEqual(["clocks"]);
});

it("does not split a list that steps read as a whole, or a ghost", () => {
  const mapped = clocks((now, next, at) => {
    next.clocks = now.clocks.map((clock, i) => (i === at ? clock + 1 : clock));
  });
  expect(listsToSplit(mapped)).toEqual([]);
  expect(listsToSplit({ ...clocks(tick), ghosts: ["clocks" as never] })).toEqual([]);
});

it("takes no step of its sample from a state that the exploration would not expand", () => {
  const counted = vi.fn(tick);
  const isEarly = (now: Now<State>): boolean => now.clocks.every((clock) => clock < 2);
  listsToSplit({ ...clocks(counted), constraint: isEarly as never });
  listsToSplit({ ...clocks(counted), invariants: [invariant("Early", isEarly) as never] });
  expect(new Set(counted.mock.calls.map(([now]) => isEarly(now)))).toEqual(new Set([true]));
});

it("ends its sample before states get huge", () => {
  const double = vi.fn((now: Now<State>, next: State) => void (next.clocks = [...now.clocks, ...now.clocks]));
  listsToSplit(clocks(double));
  expect(double.mock.lastCall?.[0].clocks.length).toBeLessThan(100_000);
});

it("runs an action for each value of an element, not for each list", async () => {
  const counted = vi.fn(tick);
  listsToSplit(clocks(counted));
  const sample = counted.mock.calls.length;
  expect((await explore(clocks(counted))).distinct).toBe(6 ** 4);
  // There are 20 effects and 4,320 steps. The first effects run twice, and again for a wider packing.
  expect(counted.mock.calls.length - 2 * sample).toBeLessThan(3 * 20);
});

it("shows a list as a whole in a counterexample, and gives a step property one object for an unchanged list", async () => {
  const Wait = action("Wait", [[]], () => {});
  const model = clocks(tick);
  const { counterexample } = await explore({
    ...model,
    actions: [Wait as never, ...model.actions],
    stepProperties: [stepProperty("Still", (before, after) => before.clocks === after.clocks) as never],
  });
  expect(counterexample?.steps.at(-1)?.changes).toEqual([
    { entry: "clocks", before: [0, 0, 0, 0], after: [1, 0, 0, 0] },
  ]);
});

it("treats a view that a model has kept from an earlier call as an ordinary list", async () => {
  const known = new Map<string, readonly number[]>();
  const Back = action("Back", [[]], ({ clocks: before }, next) => {
    known.set(String(before), before);
    next.clocks = known.get("0,0,0,0") ?? [0, 0, 0, 0];
  });
  const model = clocks(tick);
  const isBack = stepProperty(
    "IsBack",
    (_, after, taken) => taken.action !== "Back" || after.clocks[0] === 0,
  );
  const withBack = {
    ...model,
    actions: [...model.actions, Back as never],
    stepProperties: [isBack as never],
  };
  expect(listsToSplit(withBack)).toEqual(["clocks"]);
  expect((await explore(withBack)).verdicts).toMatchObject([{ verdict: "holds" }]);
});

it.each([
  ["an element", (list: number[]) => (list[0] = 7)],
  ["the order", (list: number[]) => list.reverse()],
  ["the length", (list: number[]) => list.push(7)],
])("refuses to change %s of a split list in place, and shows the state", async (_, change) => {
  const model = clocks((now, next, at) => {
    tick(now, next, at);
    if (now.clocks[at] === 4) change(now.clocks as number[]);
  });
  expect(listsToSplit(model)).toEqual(["clocks"]);
  await expect(explore(model)).rejects.toMatchObject({
    message: expect.stringContaining("changes a value of the state in place"),
    details: ["the state there:", "  clocks = <<4, 0, 0, 0>>"],
  });
});
