import { expect, it } from "vitest";
import {
  disabled,
  opaque,
  update,
  vocabulary,
  type Model,
  type StepProperty,
} from "../../../../model/index.ts";
import { explore } from "../explore.ts";

interface State {
  first: number;
  second: number;
  sum: number;
  last: number;
}

const { action, stepProperty } = vocabulary<State>();
const sumMax = 9;
const add = (sum: number, more: number): number => Math.min(sumMax, sum + more);

/** Steps of two effects, which read nothing, from many states of each sum. */
function stepsFromAll(property: StepProperty<State>): Model<unknown> {
  const numbers = [0, 1, 2, 3];
  return opaque<State>({
    name: "steps",
    parameters: {},
    identities: [],
    initial: numbers.flatMap((first) => numbers.map((second) => ({ first, second, sum: 0, last: 0 }))),
    actions: [
      action("Add", [[1], [2]], (_, next, more) => {
        update(next, "sum", add, more);
        next.last = more;
      }),
    ],
    stepProperties: [property],
  });
}

async function lengthOf(property: StepProperty<State>): Promise<number | undefined> {
  return (await explore(stepsFromAll(property))).counterexample?.length;
}

it("distinguishes steps of one effect by everything that a property reads, even if it rarely does", async () => {
  const holds = (first: number, second: number) =>
    stepProperty("NotThere", (before, after) => {
      // Nothing that is asked for later is asked for for the first time.
      if (before.sum === 1) return before.first + before.second + before.last + after.last >= 0;
      const isThere = before.sum === 7 && before.first === first && before.second === second;
      return !(isThere && before.last === 1 && after.last === 2);
    });
  for (const second of [0, 1, 2, 3]) expect(await lengthOf(holds(2, second))).toBe(6);
  expect(await lengthOf(holds(2, 4))).toBeUndefined();
});

it("distinguishes steps by the results of updates", async () => {
  const holds = (from: number, to: number) =>
    stepProperty("NotSo", (before, after) => !(before.sum === from && after.sum === to));
  expect(await lengthOf(holds(5, 7))).toBe(5);
  expect(await lengthOf(holds(5, 8))).toBeUndefined();
});

it("tells the action to a property whose parameters do not show that it needs it", async () => {
  const wrapped = stepProperty("NoResetAtTwo", (...given) => {
    const [before, , taken] = given;
    return taken.action !== "Reset" || before.first !== 2;
  });
  const model = stepsFromAll(wrapped);
  const Reset = action("Reset", [[]], (now, next) => (now.sum < 5 ? disabled : void (next.sum = 0)));
  const { counterexample } = await explore({ ...model, actions: [...model.actions, Reset as never] });
  expect(counterexample?.length).toBe(5);
});

it("reports an error of a property only if the model has a step with that error", async () => {
  const failsUnless = (isFine: (after: State) => boolean) =>
    stepProperty("Fails", (_, after) => {
      if (!isFine(after)) throw new Error("is not fine");
      return true;
    });
  expect(await lengthOf(failsUnless(({ sum }) => sum > 0))).toBeUndefined();
  await expect(lengthOf(failsUnless(({ first }) => first !== 2))).rejects.toThrow("Fails: is not fine");
});
