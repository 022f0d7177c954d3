import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { HistoryBuilder, type SequentialSpecification } from "../../../model/index.ts";
import { linearizable } from "./linearizable.ts";
import { operationsOf } from "./operations.ts";
import { SearchPaths } from "./search-paths.ts";
import { refuteOrder } from "./testing/refute-order.ts";
import { anyState, type Witness } from "./verify.ts";

/** `toss` appends either side of a coin, `clear` forgets all tosses, and `last` reads the latest one. */
const coins: SequentialSpecification<string> = {
  name: "coins",
  initial: "",
  key: (tosses) => tosses,
  step(tosses, { f, result }) {
    if (f === "toss") return [`${tosses}h`, `${tosses}t`];
    if (f === "clear") return [""];
    return result === undefined || result === tosses.slice(-1) ? [tosses] : [];
  },
  readOnly: ({ f }) => f === "last",
  effect: ({ f }) => ({ toss: "total", clear: "overwrites" } as const)[f],
};

const { events } = new HistoryBuilder()
  .invoke(0, "toss")
  .ok(0)
  .invoke(0, "toss")
  .ok(0)
  .invoke(0, "last")
  .ok(0, "t");

test.each<[string, number[], unknown[], string | undefined]>([
  ["a right witness", [0, 1, 2], ["h", "ht", anyState], undefined],
  ["a state that cannot follow", [0, 1, 2], ["h", "tt", anyState], "operation 1 is impossible in its place"],
  [
    "a state that a later read refutes",
    [0, 1, 2],
    ["h", "hh", "ht"],
    "operation 2 is impossible in its place",
  ],
  [
    "right states in a wrong order",
    [1, 0, 2],
    ["h", "ht", anyState],
    "operation 0 comes after one that began when it had returned",
  ],
])("the verifier judges %s", (_, order, states, refutation) => {
  expect(refuteOrder(operationsOf(events), order, coins, states)).toBe(refutation);
});

test.each<[string, Witness]>([
  ["state", { order: [0, 1, 2], states: ["h", "tt", anyState] }],
  ["order", { order: [1, 0, 2], states: ["h", "ht", anyState] }],
])("a search with a seeded wrong %s passes nothing", (_, witness) => {
  expect(linearizable(events, coins).verdict).toBe("holds");
  using _bug = vi.spyOn(SearchPaths.prototype, "linearizationOf").mockReturnValue(witness);
  expect(() => linearizable(events, coins)).toThrow("the search for coins found no linearization");
});

test("the verifier takes one step for each operation, however many states are possible", () => {
  const history = new HistoryBuilder();
  for (let toss = 0; toss < 200; toss++) history.invoke(0, "toss").ok(0);
  const step = vi.fn<typeof coins.step>((state, call) => coins.step(state, call));
  expect(linearizable(history.invoke(0, "last").ok(0, "t").events, { ...coins, step }).verdict).toBe("holds");
  expect(step.mock.calls.length).toBeLessThan(3 * 201);
});

test("following the chosen states gives the verdict of following all of them", async () => {
  const call = fc.constantFrom("toss", "toss", "clear", "last h", "last t", "last ", "timeout");
  const outcomes = new Set<string>();
  const compare = (turns: [number, string][]): void => {
    const history = new HistoryBuilder();
    const open = new Map<number, string>();
    for (const [process, text] of turns) {
      const [f, result = null] = (open.get(process) ?? text).split(" ");
      if (open.delete(process)) history[text === "timeout" ? "info" : "ok"](process, result);
      else if (text !== "timeout") {
        open.set(process, text);
        history.invoke(process, f!);
      }
    }
    const { verdict } = linearizable(history.events, coins);
    expect(verdict).toBe(
      linearizable(history.events, { ...coins, restrictedTo: () => ({ ...coins }) }).verdict,
    );
    outcomes.add(verdict);
  };
  await fc.assert(fc.property(fc.array(fc.tuple(fc.nat(2), call), { maxLength: 16, size: "max" }), compare), {
    seed: 1,
    numRuns: 200,
  });
  expect([...outcomes]).toEqual(expect.arrayContaining(["holds", "violated"]));
});
