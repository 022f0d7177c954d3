import { expect, it, vi } from "vitest";
import { disabled, equal, opaque, setOf, vocabulary, type Model } from "../../../../model/index.ts";
import { explore } from "../explore.ts";
import { Audit } from "./audit.ts";

interface State {
  sent: readonly { readonly n: number }[];
  last: { readonly n: number };
}

const { action, invariant, witness, eventually } = vocabulary<State>();
const state: State = { sent: [{ n: 1 }], last: { n: 1 } };
const modelWith = (part: Partial<Model<State>>): Model<unknown> =>
  opaque<State>({
    name: "sample",
    parameters: {},
    identities: [],
    initial: [state],
    actions: [action("Stay", [[]], () => {})],
    ...part,
  });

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

it("refuses === in every kind of function, and accepts equal", async () => {
  for (const part of partsWith((one, other) => one === other))
    await expect(explore(modelWith(part))).rejects.toThrow("with equal(a, b)");
  const same = vi.fn((one: State["last"], other: State["last"]) => one === other || equal(one, other));
  for (const part of partsWith(same)) {
    same.mockClear();
    await explore(modelWith(part));
    expect(new Set(same.mock.calls.map(([one, other]) => one === other))).toEqual(new Set([true, false]));
  }
});

it("refuses a comparison with a constant that an action has assigned", async () => {
  const none: State["sent"] = [];
  const Clear = action("Clear", [[]], (now, next) =>
    now.sent === none ? disabled : void (next.sent = none),
  );
  await expect(explore(modelWith({ actions: [Clear] }))).rejects.toThrow("Clear: compares lists");
});

it("refuses a comparison with a constant that the engine has replaced by an equal value, in a state that it had seen", async () => {
  const first = { n: 1 };
  const Count = action(
    "Count",
    [[]],
    (now, next) => void (next.last = now.last.n < 70 ? { n: now.last.n + 1 } : first),
  );
  const invariants = [invariant("NeverAround", (now) => now.last !== first)];
  await expect(explore(modelWith({ actions: [Count], invariants }))).rejects.toThrow(
    "NeverAround: compares lists",
  );
});

it("does not blame === for a function that depends on something else", async () => {
  let calls = 0;
  const Count = action("Count", [[]], (_, next) => void (next.last = { n: calls++ }));
  await expect(explore(modelWith({ actions: [Count] }))).rejects.toThrow(
    "depends on something besides the state",
  );
});

it("reports no counterexample that holds when it is repeated, even if the audit has missed the cause", async () => {
  using _ = vi.spyOn(Audit.prototype, "check").mockImplementation(function* () {});
  const { action, invariant } = vocabulary<{ one: object; other: object; differ: boolean }>();
  const Compare = action("Compare", [[]], (now, next) => void (next.differ = now.one !== now.other));
  const list = [setOf(1)];
  const model = {
    ...modelWith({}),
    initial: [
      { one: list, other: [setOf(1)], differ: true },
      { one: list, other: list, differ: false },
    ],
    actions: [Compare as never],
    invariants: [invariant("Same", ({ one, other, differ }) => differ || one === other) as never],
  };
  await expect(explore(model)).rejects.toThrow("Same was broken, but holds when the same steps are repeated");
});
