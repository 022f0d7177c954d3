import { expect, test } from "vitest";
import { disabled, type Model, vocabulary } from "../../../model/index.ts";
import { explore } from "./explore.ts";
import type { ExplorationOptions } from "./options.ts";

type State = { n: number };
const { action, eventually, invariant } = vocabulary<State>();

function loopForever(): never {
  for (;;);
}

/** Counts to 3, and then calls `atEnd`. */
function counter(atEnd: () => typeof disabled, more: Partial<Model<State>> = {}): Model<unknown> {
  const count = action("Count", [[]], (now, next) => (now.n === 3 ? atEnd() : void (next.n = now.n + 1)));
  const invariants = [invariant("Small", (now) => now.n < 4)];
  const model = { name: "counter", parameters: {}, identities: [], initial: [{ n: 0 }], actions: [count] };
  return { ...model, invariants, ...more } as Model<unknown>;
}

test.each<[string, Model<unknown>, ExplorationOptions]>([
  ["an action", counter(loopForever), {}],
  ["a random walk", counter(loopForever), { mode: "simulation" }],
  [
    "a temporal property",
    counter(() => disabled, { temporalProperties: [eventually("Ends", loopForever)] }),
    {},
  ],
  [
    "a goal",
    counter(() => disabled, { recoverable: [{ name: "Ends", from: () => true, to: loopForever }] }),
    {},
  ],
])("the time ends an endless loop in %s", async (_, model, options) => {
  const { verdicts } = await explore(model, { ...options, timeMs: 200 });
  expect(verdicts.at(-1)!.verdict).toBe("unknown");
});

test("the time ends the shortening of a walk, and keeps the violation", async () => {
  let isFound = false;
  const isSmall = invariant("Small", (now) => {
    // The shortening begins by checking the initial state again.
    if (isFound && now.n === 0) loopForever();
    isFound ||= now.n === 3;
    return now.n < 3;
  });
  const model = counter(() => disabled, { invariants: [isSmall] });
  const { counterexample } = await explore(model, { mode: "simulation", timeMs: 1000 });
  expect(counterexample?.steps).toHaveLength(3);
});

test.each([30 * 24 * 3600e3, Infinity])("a limit of %d ms does not stop at once", async (timeMs) => {
  expect(
    (
      await explore(
        counter(() => disabled),
        { timeMs },
      )
    ).ending,
  ).toBe("complete");
});

test("the memory ends a chunk whose values are too large", async () => {
  let calls = 0;
  const lists = Array.from({ length: 5000 }, (_, at) => [at] as const);
  const fill = vocabulary<{ text: string }>().action("Fill", lists, (_, next, at) => {
    calls++;
    next.text = String(at).padEnd(100_000);
  });
  const model = { ...counter(() => disabled), initial: [{ text: "" }], actions: [fill], invariants: [] };
  const memoryBytesMax = process.memoryUsage().heapUsed + 80 * 2 ** 20;
  expect((await explore(model as Model<unknown>, { memoryBytesMax })).ending).toBe("memory");
  expect(calls).toBeLessThan(lists.length);
});
