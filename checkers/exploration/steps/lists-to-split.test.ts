import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { beforeEach, expect, it, onTestFinished, vi } from "vitest";
import {
  disabled,
  equal,
  opaque,
  project,
  vacuous,
  vocabulary,
  type Model,
  type Now,
} from "../../../model/index.ts";
import { explore } from "../explore.ts";
import { terminationDetection } from "../testing/published/termination-detection.ts";
import { listModelOf, listPlan } from "../testing/random-lists.ts";
import { sampleSteps } from "./equal-values.ts";
import { ListViews, noSource } from "./list-views.ts";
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

const after = (list: readonly number[], at: number): number => list[at]! + 1;
const split = (model: Model<unknown>): string[] => listsToSplit(model, sampleSteps(model));

function tick(now: Now<State>, next: State, at: number): void {
  next.clocks = now.clocks.with(at, now.clocks[at]! + 1);
}

// On a busy machine, the time limit could end the sample early.
beforeEach(() => {
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  return () => clock.mockRestore();
});

it("splits the lists of EWD998, and those of the random models", () => {
  const ring = terminationDetection({ nodes: 3, most: 3, isFair: false });
  expect(split(ring)).toEqual(["active", "color", "counter", "pending"]);
  const chosen = fc.sample(listPlan, { numRuns: 20, seed: 1 }).map((plan) => split(listModelOf(plan)));
  expect(new Set(chosen.map(String))).toEqual(new Set(["left,right,owners"]));
});

it("splits a list that steps change without reading it", () => {
  const Mark = action("Mark", [[0], [1]], (now, next, at) => void (next.clocks = now.clocks.with(at, 1)));
  expect(split({ ...clocks(tick), actions: [Mark as never] })).toEqual(["clocks"]);
});

it("does not split a list that steps read as a whole, or the lists of a model with ghosts", () => {
  const mapped = clocks((now, next, at) => {
    next.clocks = now.clocks.map((clock, i) => (i === at ? clock + 1 : clock));
  });
  expect(split(mapped)).toEqual([]);
  expect(split({ ...clocks(tick), ghosts: ["clocks" as never] })).toEqual([]);
});

it("does not split a list that steps project, or the lists of a model with step properties", async () => {
  const projected = clocks((now, next, at) => {
    next.clocks = now.clocks.with(at, project(now, "clocks", after, at));
  });
  expect(split(projected)).toEqual([]);
  const Early = stepProperty("Early", (before, then) =>
    equal(before.clocks, then.clocks) ? vacuous : then.clocks[0]! < 3,
  );
  const watched = { ...clocks(tick), stepProperties: [Early as never] };
  expect([split(watched), (await explore(watched)).counterexample?.length]).toEqual([[], 4]);
});

it.each([
  { length: 10, read: 2, isSplit: true },
  { length: 11, read: 1, isSplit: false },
  { length: 10, read: 3, isSplit: false },
  { length: 2, read: 2, isSplit: false },
])("splits a list of $length of which steps read $read: $isSplit", ({ length, read, isSplit }) => {
  const Look = action("Look", [[]], (now) => void now.clocks.slice(0, read));
  const initial = [{ clocks: Array.from({ length }, () => 0) }];
  expect(split({ ...clocks(tick), initial, actions: [Look as never] })).toEqual(isSplit ? ["clocks"] : []);
});

it("stores a plain list if a step writes a view into another value", async () => {
  const words = vocabulary<State & { saved: readonly (readonly number[])[] }>();
  const Save = words.action("Save", [[]], (now, next) => void (next.saved = [now.clocks]));
  const isPlain = words.invariant("IsPlain", ({ saved }) =>
    saved.every((list) => !Object.hasOwn(list, "with")),
  );
  const ticking = clocks(tick);
  const model = {
    ...ticking,
    initial: [{ clocks: [0, 0, 0, 0], saved: [] }],
    actions: [...ticking.actions, Save as never],
    invariants: [isPlain as never],
  };
  expect([split(model), (await explore(model, { depthMax: 4 })).counterexample]).toEqual([["clocks"], null]);
});

it("takes no step of its sample beyond the depth of the exploration", async () => {
  const expanded = new Set<string>();
  const model = clocks((now, next, at) => {
    expanded.add(String(now.clocks));
    tick(now, next, at);
  });
  await explore(model, { depthMax: 2 });
  expect([...expanded]).toEqual(["0,0,0,0"]);
});

it("resumes with the lists that the checkpoint has split", async () => {
  const checkpoint = mkdtempSync(join(tmpdir(), "zabcheck-split-"));
  onTestFinished(() => rmSync(checkpoint, { recursive: true, force: true }));
  // Only early steps read few elements.
  const model = clocks((now, next, at) => {
    tick(now, next, at);
    next.clocks = now.clocks[at] === 0 && now.clocks[3 - at] === 0 ? next.clocks : [...next.clocks];
  });
  expect([listsToSplit(model, sampleSteps(model, 2)), split(model)]).toEqual([["clocks"], []]);
  await explore(model, { checkpoint, depthMax: 2 });
  expect((await explore(model, { resume: checkpoint })).distinct).toBe(6 ** 4);
});

it("runs an action for each value of an element, not for each list", async () => {
  const counted = vi.fn(tick);
  split(clocks(counted));
  const sample = counted.mock.calls.length;
  expect((await explore(clocks(counted))).distinct).toBe(6 ** 4);
  // There are 20 effects and 4,320 steps. The first effects run twice, and again for a wider packing.
  expect(counted.mock.calls.length - 2 * sample).toBeLessThan(3 * 20);
});

it("shows a list as a whole in a counterexample", async () => {
  const invariants = [invariant("Still", (now) => now.clocks[2] !== 3) as never];
  const { counterexample } = await explore({ ...clocks(tick), invariants });
  expect(counterexample?.steps.at(-1)?.changes).toEqual([
    { entry: "clocks", before: [0, 0, 2, 0], after: [0, 0, 3, 0] },
  ]);
});

it("treats a view from an earlier call as an ordinary list", () => {
  const note = vi.fn();
  const views = new ListViews(note);
  const view = views.of([4, 5], [0, 1]);
  expect([views.peek(view, 1), views.peeked]).toEqual([5, 1]);
  views.expire();
  expect([views.peek(view, 1), views.peeked, view[0], view.with(0, 6)[1]]).toEqual([5, noSource, 4, 5]);
  expect(note).not.toHaveBeenCalled();
});

it("does not mistake a view that a model has kept for the current list", async () => {
  let kept: readonly number[] = [0, 0, 0, 0];
  const Back = action("Back", [[]], (now, next) => {
    if (now.clocks[0] === 5) next.clocks = kept.with(0, -1);
    else if (equal(now.clocks, kept)) kept = now.clocks;
  });
  const ticking = clocks((now, next, at) => (now.clocks[0] === -1 ? undefined : tick(now, next, at)));
  const model = { ...ticking, actions: [...ticking.actions, Back as never] };
  expect([split(model), (await explore(model)).distinct]).toEqual([["clocks"], 6 ** 4 + 1]);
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
  expect(split(model)).toEqual(["clocks"]);
  await expect(explore(model)).rejects.toMatchObject({
    message: expect.stringContaining("changes a value of the state in place"),
    details: ["the state there:", "  clocks = <<4, 0, 0, 0>>"],
  });
});
