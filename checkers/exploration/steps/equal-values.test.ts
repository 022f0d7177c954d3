import { expect, it, vi } from "vitest";
import { canonical, disabled, equal, opaque, setOf, vocabulary, type Model } from "../../../model/index.ts";
import { models } from "../../../model/registry.ts";
import { buildModel, explore } from "../explore.ts";
import { sampleSteps } from "./equal-values.ts";

interface State {
  sent: readonly { readonly n: number }[];
  last: { readonly n: number };
}

const { action, invariant, witness, eventually } = vocabulary<State>();
const state: State = { sent: [{ n: 1 }], last: { n: 1 } };
const modelWith = (part: Partial<Model<State>>): Model<unknown> =>
  opaque<State>({ name: "sample", parameters: {}, identities: [], initial: [state], actions: [], ...part });

function partsWith(same: (one: State["last"], other: State["last"]) => boolean): Partial<Model<State>>[] {
  const isLast = ({ sent, last }: State): boolean => same(sent[0]!, last);
  return [
    {
      actions: [
        action("Take", [[{ n: 1 }]], (now, _, given) => (same(given, now.last) ? undefined : disabled)),
      ],
    },
    { actions: [action("Take", [[]], (now, next) => void (next.last = { n: Number(isLast(now)) }))] },
    {
      actions: [
        action(
          "Take",
          (now) => (isLast(now) ? [[]] : []),
          () => {},
        ),
      ],
    },
    { invariants: [invariant("IsLast", isLast)] },
    { constraint: isLast },
    { witnesses: [witness("IsLast", isLast)] },
    { temporalProperties: [eventually("IsLast", [[0], [1]], (now, turn) => turn === 1 && isLast(now))] },
  ];
}

it("refuses === in every kind of function, and accepts equal", () => {
  for (const part of partsWith((one, other) => one === other))
    expect(() => sampleSteps(modelWith(part))).toThrow("with equal(a, b)");
  const same = vi.fn((one: State["last"], other: State["last"]) => one === other || equal(one, other));
  for (const part of partsWith(same)) {
    same.mockClear();
    sampleSteps(modelWith(part));
    expect(new Set(same.mock.calls.map(([one, other]) => one === other))).toEqual(new Set([true, false]));
  }
});

it("refuses a comparison with a constant that an action has assigned", () => {
  const none: State["sent"] = [];
  const Clear = action("Clear", [[]], (now, next) =>
    now.sent === none ? disabled : void (next.sent = none),
  );
  expect(() => sampleSteps(modelWith({ actions: [Clear] }))).toThrow("Clear: compares lists");
});

it("does not blame === for a function that depends on something else", () => {
  let calls = 0;
  const Count = action("Count", [[]], (_, next) => void (next.last = { n: calls++ }));
  expect(() => sampleSteps(modelWith({ actions: [Count] }))).toThrow(
    "depends on something besides the state",
  );
});

it.each(models)("accepts $name, on which users build their own models", (definition) => {
  using _ = vi.spyOn(performance, "now").mockReturnValue(0);
  const model = buildModel(definition, {});
  const sampled = new Set<string>();
  const counts = invariant("Counts", (now) => sampled.add(canonical(now as never)).size > 0);
  sampleSteps({ ...model, invariants: [counts as never, ...(model.invariants ?? [])] });
  expect(sampled.size).toBeGreaterThan(1);
});

it("reports no counterexample that holds when it is repeated", async () => {
  const { action, invariant } = vocabulary<{ one: object; other: object; differ: boolean }>();
  const Compare = action("Compare", [[]], (now, next) => void (next.differ = now.one !== now.other));
  const list = [setOf(1)];
  const model = {
    ...modelWith({}),
    initial: [{ one: list, other: list, differ: false }],
    actions: [Compare as never],
    invariants: [invariant("Same", ({ differ }) => !differ) as never],
  };
  await expect(explore(model)).rejects.toThrow("Same was broken, but holds when the same steps are repeated");
});
