import { expect, it } from "vitest";
import {
  disabled,
  InputError,
  opaque,
  update,
  vocabulary,
  type Model,
  type Now,
} from "../../../model/index.ts";
import { explore } from "./explore.ts";

interface State {
  level: number;
  last: string;
}

const { action, invariant, stepProperty, witness } = vocabulary<State>();
const rise = (name: string) =>
  action(name, [[]], (now, next) => {
    if (now.level === 3) return disabled;
    next.level = now.level + 1;
    next.last = name;
    return undefined;
  });

/** Two ways from each level to the next, which differ in the last action alone. */
function ladder(changes: Partial<Model<State>> = {}): Model<unknown> {
  return opaque<State>({
    name: "ladder",
    parameters: {},
    identities: [],
    initial: [{ level: 0, last: "" }],
    actions: [rise("Left"), rise("Right")],
    ghosts: ["last"],
    ...changes,
  });
}

it("counts states that differ only in ghosts, and one of them in a view", async () => {
  const [all, view] = [await explore(ladder()), await explore(ladder(), { view: true })];
  expect([all.generated, all.distinct, all.depth]).toEqual([11, 7, 4]);
  expect([view.generated, view.distinct, view.depth]).toEqual([7, 4, 4]);
  expect(all.actions.map(({ generated }) => generated)).toEqual([5, 5]);
});

it("lets invariants, witnesses and step properties read ghosts", async () => {
  const invariants = [invariant("NotRight", (now) => now.level < 3 || now.last !== "Right")];
  expect((await explore(ladder({ invariants }))).counterexample?.length).toBe(4);
  const witnesses = ["Left", "Right"].map((name) =>
    witness(name, (now) => now.last === name && now.level === 3),
  );
  expect((await explore(ladder({ witnesses }))).witnesses.map(({ seen }) => seen)).toEqual([true, true]);
  for (const first of ["Left", "Right"]) {
    const stepProperties = [
      stepProperty("Never", (before, after) => !(before.last === first && after.last === "Left")),
    ];
    const { counterexample } = await explore(ladder({ stepProperties }));
    expect(counterexample?.steps.map(({ action }) => action)).toEqual([first, "Left"]);
  }
});

it("finds deadlocks in states that differ only in ghosts", async () => {
  const { verdicts, counterexample } = await explore(ladder(), { deadlock: true });
  expect(verdicts.at(-1)).toMatchObject({
    name: "Deadlock",
    meaning: "Every state has a successor.",
    verdict: "violated",
  });
  expect(counterexample?.length).toBe(4);
});

const look = (read: (now: Now<State>, next: State) => unknown) =>
  action("Look", [[]], (now, next) => {
    next.level = read(now, next) === "Left" ? 1 : 2;
  });
const show = (last: string): string => last;

const readers: readonly (readonly [string, Partial<Model<State>>, RegExp])[] = [
  ["an action", { actions: [look((now) => now.last)] }, /Look\(\): reads last, .* ghost/],
  ["an action by its draft", { actions: [look((_, next) => next.last)] }, /Look\(\): reads last/],
  [
    "an action by a copy of the state",
    { actions: [look((now) => ({ ...now }).level)] },
    /Look\(\): reads last/,
  ],
  [
    "an action that has updated it",
    {
      actions: [
        look((_, next) => {
          update(next, "last", show);
          return next.last;
        }),
      ],
    },
    /Look\(\): reads last/,
  ],
  [
    "a parameter list",
    {
      actions: [
        action(
          "Listed",
          (now) => (now.last === "" ? [[]] : []),
          () => {},
        ),
      ],
    },
    /the parameters of Listed: reads last/,
  ],
  ["the constraint", { constraint: (now) => now.last !== "Right" }, /the constraint: reads last/],
];

it.each(readers)("refuses a ghost that is read by %s", async (_, changes, message) => {
  for (const view of [false, true]) {
    const exploration = explore(ladder(changes), { view });
    await expect(exploration).rejects.toThrow(InputError);
    await expect(exploration).rejects.toThrow(message);
  }
});

it("refuses a ghost that is not a variable", async () => {
  await expect(explore(ladder({ ghosts: ["lsat"] as never }))).rejects.toThrow(/ghosts names lsat/);
});

it("lets an action read a ghost after it has written it", async () => {
  const both = action("Both", [[]], (_, next) => {
    next.last = "Both";
    next.level = next.last === "Both" ? 3 : 0;
  });
  expect((await explore(ladder({ actions: [both] }))).distinct).toBe(2);
});

it("names the action whose update fails", async () => {
  const fail = (): string => {
    throw new Error("no such luck");
  };
  const failing = action("Fail", [[]], (_, next) => update(next, "last", fail));
  await expect(explore(ladder({ actions: [failing] }))).rejects.toThrow(/Fail\(\): no such luck/);
});
