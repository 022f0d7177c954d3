import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it, vi } from "vitest";
import { sized } from "../../../../model/testing/index.ts";
import {
  disabled,
  each,
  InputError,
  opaque,
  OperationError,
  servers,
  setOf,
  table,
  vocabulary,
  type Model,
  type Now,
  type PerServer,
} from "../../../../model/index.ts";
import { models } from "../../../../model/registry.ts";
import { publishedZab } from "../../../../model/zab-published/index.ts";
import { buildModel } from "../explore.ts";
import { exploreSampled as explore } from "../testing/sampled-audit.ts";
import { outcome, Outcomes } from "../properties/outcomes.ts";
import { Projections } from "../properties/checked-projections.ts";
import { Fingerprints } from "../states/fingerprints.ts";
import { layoutOf } from "../states/layout.ts";
import { Effects } from "../steps/effects.ts";
import { Recorder } from "../steps/read-recorder.ts";
import { Trie } from "../steps/trie.ts";
import { AuditBudget } from "./budget.ts";

describe("the audit reports an engine that", () => {
  const { readId } = Recorder.prototype;
  const { add } = Effects.prototype;
  const { insert } = Trie.prototype;
  const { find } = Outcomes.prototype;
  const { flip } = Fingerprints.prototype;
  const unread = layoutOf(buildModel(publishedZab, {})).components.findIndex(
    ({ name }) => name === "msgs[s1][s2]",
  );
  let calls = 0;

  it.each(
    [
      [
        "forgets what an action has read last",
        () =>
          vi.spyOn(Trie.prototype, "insert").mockImplementation(function (
            this: Trie,
            root,
            reads,
            ids,
            leaf,
          ) {
            const kept = Math.min(reads.length, 6);
            return insert.call(this, root, reads.slice(0, kept), ids.slice(0, kept), leaf);
          }),
      ],
      [
        "never notes one component as read",
        () =>
          vi.spyOn(Recorder.prototype, "readId").mockImplementation(function (this: Recorder, position) {
            const id = readId.call(this, position);
            if (position === unread && this.reads.at(-1) === position)
              for (const list of [this.reads, this.ids]) list.pop();
            return id;
          }),
      ],
      [
        "loses a write of an effect",
        () =>
          vi.spyOn(Effects.prototype, "add").mockImplementation(function (
            this: Effects,
            instance,
            { reads, ids, writes, writtenIds },
          ) {
            const from = this.count > 500 ? 1 : 0;
            return add.call(this, instance, {
              reads,
              ids,
              writes: writes.slice(from),
              writtenIds: writtenIds.slice(from),
            });
          }),
      ],
      [
        "remembers some enabled steps as disabled",
        () =>
          vi.spyOn(Trie.prototype, "insert").mockImplementation(function (
            this: Trie,
            root,
            reads,
            ids,
            leaf,
          ) {
            return insert.call(this, root, reads, ids, leaf < -3 && leaf % 10 === 0 ? -1 : leaf);
          }),
      ],
      [
        "replays the effect of another step",
        () =>
          vi.spyOn(Trie.prototype, "insert").mockImplementation(function (
            this: Trie,
            root,
            reads,
            ids,
            leaf,
          ) {
            return insert.call(this, root, reads, ids, leaf < -300 && leaf % 10 === 0 ? leaf + 1 : leaf);
          }),
      ],
      [
        "remembers a wrong result of a property",
        () =>
          vi.spyOn(Outcomes.prototype, "find").mockImplementation(function (this: Outcomes, ids) {
            const leaf = find.call(this, ids);
            return leaf === outcome.vacuous ? outcome.true : leaf;
          }),
      ],
      ["skips states that it must check", () => vi.spyOn(Projections.prototype, "addAll").mockReturnValue(0)],
      [
        "computes wrong fingerprints",
        () =>
          vi.spyOn(Fingerprints.prototype, "flip").mockImplementation(function (
            this: Fingerprints,
            component,
            id,
            prints,
            at,
          ) {
            if (at === 0 || ++calls % 50 !== 0) flip.call(this, component, id, prints, at);
          }),
      ],
    ].filter((_, at) => sized(at % 3 === 1, true)),
  )("%s, on zab with default options", async (_, sabotage) => {
    using _spy = sabotage();
    const error: unknown = await explore(publishedZab).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(OperationError);
    expect(error).toMatchObject({ code: "audit-failed" });
  });
});

interface State {
  clock: number;
  waiting: { readonly [name: string]: boolean };
  log: readonly number[];
  isStale: PerServer<boolean>;
  result: string;
}

const { action, invariant, stepProperty } = vocabulary<State>();
const three = servers(3, { symmetric: true });

/** Runs an odd piece of code once, after 300 ticks. */
function late(
  odd: (now: Now<State>, next: State) => unknown,
  more: Partial<Model<State>> = {},
): Model<unknown> {
  const early = <T>(now: Now<State>, change: () => T): typeof disabled | undefined =>
    now.clock > 0 ? disabled : void change();
  return opaque<State>({
    name: "late",
    parameters: {},
    identities: [three],
    initial: [{ clock: 0, waiting: {}, log: [2, 1], isStale: table(three, () => false), result: "" }],
    actions: [
      action("Wait", [["a"], ["b"]], (now, next, name) =>
        early(now, () => (next.waiting = { ...now.waiting, [name]: true })),
      ),
      action("Lag", each(three), (now, next, server) => early(now, () => (next.isStale[server] = true))),
      action("Tick", [[]], (now, next) => (now.clock >= 300 ? disabled : void (next.clock = now.clock + 1))),
      action("Odd", [[]], (now, next) =>
        now.clock < 300 ? disabled : void (next.result = String(odd(now, next))),
      ),
    ],
    invariants: [invariant("Bounded", (now) => now.clock <= 300)],
    ...more,
  });
}

/** Leaves no time for whole states. In a large model they are too few to find rare code. */
function withoutWholeStates(): Disposable {
  const { spend } = AuditBudget.prototype;
  return vi.spyOn(AuditBudget.prototype, "spend").mockImplementation(function (
    this: AuditBudget,
    account,
    audit,
  ) {
    return account !== "state" && spend.call(this, account, audit);
  });
}

function caught(run: () => unknown): unknown {
  try {
    return run();
  } catch {
    return "aborted";
  }
}

const oddities: readonly (readonly [string, (now: Now<State>, next: State) => unknown, RegExp])[] = [
  [
    "takes the first field",
    (now) => Object.keys(now.waiting)[0],
    /Odd: depends on the order .* of a and b varies/,
  ],
  [
    "compares texts of records",
    (now) => JSON.stringify(now.waiting) === '{"a":true,"b":true}',
    /Odd: depends on the order/,
  ],
  [
    "catches the error of a push",
    (_, next) => caught(() => (next.log as number[]).push(1)),
    /Odd: changes a value of the state in place/,
  ],
  [
    "catches the error of a sort",
    (now) => caught(() => (now.log as number[]).sort((a, b) => a - b)),
    /Odd: changes a value/,
  ],
  [
    "catches the error of an unknown variable",
    (now) => caught(() => (now as never)["logs"]),
    /no variable 'logs'/,
  ],
  [
    "chooses the least server",
    (now) => now.isStale[setOf(...three.members).find(() => true)!],
    /Odd: distinguishes identities/,
  ],
  ["prefers the middle server", (now) => now.isStale[three.members[1]!], /Odd: distinguishes identities/],
  ["draws lots", () => Math.random(), /Odd: depends on something besides the state/],
];

describe("without whole states, the audit refuses late code that", () => {
  it.each(oddities.filter((_, at) => sized(at % 2 === 0, true)))("%s", async (_, odd, message) => {
    using _time = withoutWholeStates();
    const error: unknown = await explore(late(odd), { symmetry: true }).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(InputError);
    expect((error as Error).message).toMatch(message);
  });
});

it("audits a property when it first reads something new", async () => {
  using _ = withoutWholeStates();
  const isOdd = (now: Now<State>): boolean =>
    now.clock < 290 || Object.keys(now.waiting)[0] !== "b" || !("a" in now.waiting);
  for (const more of [
    { invariants: [invariant("First", isOdd)] },
    { stepProperties: [stepProperty("First", isOdd)] },
  ])
    await expect(explore(late(() => "", more))).rejects.toThrow("First: depends on the order");
});

it("accepts a model that depends on an order of fields that never varies", async () => {
  const model = late((now) => Object.values(now.isStale).join());
  expect((await explore(model)).verdicts).toMatchObject([{ verdict: "holds" }]);
});

it("says how many states it has audited, and audits all on request", async () => {
  using _ = withoutWholeStates();
  const model = late(() => "");
  expect((await explore(model)).verdicts[0]?.detail).toContain("audited 0 of 9,632 states");
  expect((await explore(model, { audit: "all" })).verdicts[0]?.detail).toContain(
    "audited 9,632 of 9,632 states",
  );
});

it.each(models.filter(({ name }) => sized(name === "zab", true)))(
  "accepts the walks of $name in every state",
  async (definition) => {
    const symmetry = definition.exploration?.symmetry === true;
    const { audited } = await explore(definition, {
      mode: "simulation",
      walksMax: 3,
      depthMax: 30,
      audit: "all",
      symmetry,
    });
    expect(audited).toBeGreaterThan(1);
  },
);

it("shares no code with the engine, and does not use its values' hashes, texts or drafts", () => {
  const files = readdirSync(import.meta.dirname).filter((name) => /^[^.]+\.ts$/.test(name));
  expect(files).toContain("audit.ts");
  for (const name of files) {
    const text = readFileSync(new URL(name, import.meta.url), "utf8");
    expect(text).not.toMatch(
      /from "\.\.\/(?!\.\.\/\.\.\/\.\.\/model\/)|\b(?:canonical|hashOf|permute|freeze|successors|take)\(/,
    );
  }
});

/** Each of the following models has some of these variables. */
interface Loose {
  waiting: object;
  batch: object;
  first: string | null;
  isOdd: boolean;
  leader: unknown;
  n: number;
  log: number[];
  value: unknown;
  head: unknown;
}

describe("the audit also refuses", () => {
  const small = (
    initial: object,
    effects: readonly ((now: Loose, next: Loose) => unknown)[],
    more: object = {},
  ): Model<unknown> => ({
    name: "small",
    parameters: {},
    identities: [],
    initial: [initial],
    actions: effects.map((effect, at) => ({
      name: `Act${at}`,
      parameters: [[]],
      effect: (now, next) => void effect(now as Loose, next as Loose),
    })),
    ...more,
  });
  const join = (name: string) => (now: Loose, next: Loose) =>
    (next.waiting = { ...now.waiting, [name]: true });

  it("an order that varies in one variable and matters in another", async () => {
    const model = small({ waiting: {}, batch: {}, first: null }, [
      join("a"),
      join("b"),
      (now, next) => (next.batch = now.waiting),
      (now, next) => (next.first = Object.keys(now.batch)[0] ?? null),
    ]);
    await expect(explore(model)).rejects.toThrow("Act3: depends on the order");
  });

  it("a single order among those of four fields", async () => {
    const model = small({ waiting: {}, isOdd: false }, [
      ...["a", "b", "c", "d"].map(join),
      (now, next) => (next.isOdd = Object.keys(now.waiting).join("") === "cadb"),
    ]);
    await expect(explore(model, { audit: "all" })).rejects.toThrow("Act4: depends on the order");
  });

  it.each([1, 2, 3])("a property that is false only for the server %i of five", async (at) => {
    const five = servers(5, { symmetric: true });
    const model = small({ leader: null }, [], {
      identities: [five],
      actions: [
        {
          name: "Lead",
          parameters: each(five),
          effect: (_: unknown, next: Loose, server: unknown) => void (next.leader = server),
        },
      ],
      invariants: [
        { name: "NotIt", parameters: [[]], holds: (now: Loose) => now.leader !== five.members[at] },
      ],
    });
    await expect(explore(model, { symmetry: true })).rejects.toThrow("NotIt: distinguishes identities");
  });

  it.each([2, 3])("a step that depends on the position of a server in a table of %i", async (count) => {
    const set = servers(count, { symmetric: true });
    const mark = (s: string) => (now: Loose, next: Loose) =>
      (next.waiting = { ...now.waiting, [s]: 1 + (Object.keys(now.waiting).indexOf(s) % 2) });
    const effect = (now: unknown, next: unknown, s: unknown): void =>
      void mark(String(s))(now as Loose, next as Loose);
    const model = small({ waiting: table(set, () => 0) }, [], {
      identities: [set],
      actions: [{ name: "Mark", parameters: each(set), effect }],
    });
    await expect(explore(model, { symmetry: true })).rejects.toThrow("distinguishes identities");
  });

  it("a push whose error is caught in one state among many", async () => {
    using _ = withoutWholeStates();
    // On a busy machine, the audit's time would be up before that state.
    using _clock = vi.spyOn(performance, "now").mockReturnValue(0);
    const push = (now: Loose, next: Loose): void => {
      const { n, log } = now;
      try {
        if (n === 14_000) log.push(1);
      } catch {
        // The transaction is aborted.
      }
      next.n = Math.min(n + 1, 15_000);
    };
    const model = small({ n: 0, log: [] }, [], {
      actions: [{ name: "Push", parameters: [[]], effect: push }],
    });
    await expect(explore(model)).rejects.toThrow("Push: changes a value of the state in place");
  });

  it.each([
    ["a list with a property", () => Object.assign([], { "-1": 9 }), /the property '-1'/],
    ["a symbol as a key", () => ({ [Symbol("key")]: 1 }), /a symbol as a key/],
  ])("%s", async (_, make, message) => {
    await expect(explore(small({ value: null }, [(_now, next) => (next.value = make())]))).rejects.toThrow(
      message,
    );
  });

  const shared = (): object => table(three, () => 0);
  const row = [0];
  it.each<[string, object, (next: Loose) => unknown]>([
    ["a table of the initial state", ((one) => ({ value: one, head: one }))(shared()), () => {}],
    ["a table after a step", { value: shared(), head: shared() }, (next) => (next.head = next.value)],
    ["a row of a matrix", { value: [row, row] }, () => {}],
  ])("structuredClone, if %s is in two places", async (_, initial, share) => {
    const model = small(initial, [(_now, next) => share(next)]);
    const clone = { name: "Clone", parameters: [[]], effect: (now: unknown) => void structuredClone(now) };
    await expect(explore({ ...model, actions: [...model.actions, clone] })).rejects.toThrow(
      "the same table or row twice",
    );
  });

  it("nothing in a model that clones a matrix and changes one of its equal rows", async () => {
    const mark = (row: number) => (now: Loose, next: Loose) => {
      const matrix = structuredClone(now.value as number[][]);
      matrix[row]![0] = 1;
      next.value = matrix;
    };
    expect((await explore(small({ value: [[0], [0]] }, [mark(0), mark(1)]))).distinct).toBe(4);
  });

  it("nothing in a model that clones a table whose rows equal one of its constants", async () => {
    const mark = (s: string) => (now: Loose, next: Loose) => {
      const rows = structuredClone(now.value as Record<string, Record<string, number>>);
      rows[s]![s] = 1;
      next.value = rows;
    };
    const model = small(
      { head: shared(), value: table(three, () => table(three, () => 0)) },
      three.members.map(String).map(mark),
    );
    expect((await explore(model)).distinct).toBe(8);
  });

  it("nothing in values whose parts are shared, and ends", async () => {
    const grow = (now: Loose, next: Loose): unknown =>
      now.n < 40 && Object.assign(next, { n: now.n + 1, head: [now.head, now.head] });
    expect((await explore(small({ n: 0, head: [] }, [grow]))).distinct).toBe(41);
  });
});
