import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import {
  disabled,
  each,
  equal,
  InputError,
  opaque,
  pairs,
  servers,
  setOf,
  table,
  update,
  vacuous,
  vocabulary,
  type FiniteSet,
  type Model,
  type Now,
  type PerPair,
  type PerServer,
  type Server,
} from "../../../model/index.ts";
import { explore } from "./explore.ts";
import { exploreNaively } from "./testing/slow-twin.ts";

/* A state of a model behaves like an ordinary object, whoever looks at it, or says why it does not. */

interface State {
  role: PerServer<string>;
  sent: PerPair<readonly number[]>;
  voters: FiniteSet<Server>;
  log: readonly { readonly by: Server; readonly roles: { readonly before: PerServer<string> } }[];
}

const { action, invariant, stepProperty, witness } = vocabulary<State>();
const all = servers(2, { symmetric: false });
const [s1, s2] = all.members as readonly [Server, Server];

/** Tables of identities as JavaScript's own functions take them. */
const plain = (value: unknown): Record<string, never> => value as Record<string, never>;

/** Each is false at first, and true once both servers lead. */
const questions: { readonly [name: string]: (now: Now<State>) => boolean } = {
  "Object.values": ({ role }) => Object.values<string>(plain(role)).filter((r) => r === "leader").length > 1,
  "Object.keys": ({ role }) =>
    Object.keys(role).filter((server) => plain(role)[server] === "leader").length === 2,
  "Object.entries": ({ role }) =>
    Object.entries<string>(plain(role)).every(([server, r]) => r === "leader" && plain(role)[server] === r),
  "for ... in": ({ role }) => {
    let leaders = 0;
    for (const server in role) if (plain(role)[server] === "leader") leaders++;
    return leaders === 2;
  },
  "for ... in of a whole state": (now) => {
    const names = [];
    for (const name in now) names.push(name);
    return names.join() === "role,sent,voters,log" && now.voters.size === 2;
  },
  in: ({ role }) => s1 in role && s2 in role && role[s1] === role[s2] && role[s1] === "leader",
  "Object.hasOwn": (now) => Object.hasOwn(now.role, s1) && Object.hasOwn(now, "role") && now.log.length === 2,
  "an inherited method": (now) => now.role.hasOwnProperty(s2) && now.log.length === 2,
  spread: ({ role }) => {
    const copy = { ...role, [s1]: "leader" };
    return role[s1] === copy[s1] && Object.keys(copy).length === 2 && copy[s2] === "leader";
  },
  "a spread state": (now) => Object.values<string>(plain({ ...now }.role)).join() === "leader,leader",
  destructuring: ({ role: { [s1]: one, ...others } }) =>
    one === "leader" && Object.values(others).join() === one,
  "JSON.stringify": ({ role }) => JSON.stringify(role) === '{"<s1>":"leader","<s2>":"leader"}',
  "JSON.stringify of sets": ({ voters }) => JSON.stringify({ voters }) === '{"voters":["<s1>","<s2>"]}',
  "JSON.stringify of a whole state": (now) => JSON.stringify(now).split("leader").length > 3,
  structuredClone: ({ role }) => Object.values(structuredClone(plain(role))).join() === "leader,leader",
  equal: ({ role }) =>
    equal(
      role,
      table(all, () => "leader"),
    ),
  "Array.from of keys": ({ role }) =>
    Array.from(Object.keys(role), (server) => plain(role)[server]).join() === "leader,leader",
  "tables of pairs": ({ sent }) =>
    Object.values(sent)
      .flatMap((row) => Object.values<readonly number[]>(plain(row)))
      .flat().length === 2,
  "entries of pairs": ({ sent }) =>
    Object.entries(sent).every(([from, row]) =>
      Object.entries<readonly number[]>(plain(row)).some(([to, list]) => from !== to && list.length > 0),
    ),
  lists: ({ log }) =>
    log.length === 2 &&
    log.some(({ by }) => by === s1) &&
    log.filter(({ by }) => by === s2).map(({ by }) => by)[0] === s2 &&
    log.findIndex(({ by }) => by === s1) !== log.findIndex(({ by }) => by === s2),
  sets: ({ voters }) => voters.size === 2 && [...voters].length === 2 && Array.from(voters).includes(s1),
  "Map and Set": ({ role }) => {
    const byServer = new Map(Object.entries<string>(plain(role)));
    return new Set(byServer.values()).size === 1 && byServer.get(Object.keys(role)[0] ?? "") === "leader";
  },
  "tables kept in other values": ({ log }) =>
    log.length === 2 && JSON.stringify(log[1]?.roles).split("leader").length === 2,
};

const initial: State = {
  role: table(all, () => "follower"),
  sent: table(all, () => table(all, () => [])),
  voters: setOf(),
  log: [],
};

const lead = action("Lead", each(all), (now, next, server) => {
  if (now.role[server] === "leader") return disabled;
  next.role = { ...now.role, [server]: "leader" };
  for (const other of Object.keys(next.sent) as unknown as Server[]) {
    if (other !== server) next.sent[server][other] = [...now.sent[server][other], 1];
  }
  next.voters = now.voters.with(server);
  next.log = [...now.log, { by: server, roles: { before: now.role } }];
  return undefined;
});

function modelOf(changes: Partial<Model<State>>): Model<unknown> {
  return opaque<State>({
    name: "ordinary",
    parameters: {},
    identities: [all],
    initial: [initial],
    actions: [lead],
    ...changes,
  });
}

/** What the engine and its slow twin say, which must be the same; then that. */
async function checked(changes: Partial<Model<State>>): Promise<object> {
  const model = modelOf(changes);
  const [fast, slow] = [await explore(model), exploreNaively(model)];
  const { generated, distinct, depth, counterexample, witnesses } = fast;
  expect([generated, distinct, depth]).toEqual([slow.generated, slow.distinct, slow.depth]);
  expect(counterexample?.property).toBe(slow.violation?.property);
  for (const { name, seen } of witnesses) expect(seen).toBe(slow.exercised.has(name));
  return { distinct, broken: counterexample?.length, seen: witnesses[0]?.seen };
}

describe.each(Object.entries(questions))("%s", (_, asks) => {
  it("works in an invariant", async () => {
    expect(await checked({ invariants: [invariant("NotBoth", (now) => !asks(now))] })).toMatchObject({
      broken: 3,
    });
  });

  it("works in a step property", async () => {
    const steps = stepProperty("NeverBoth", (before, after) => asks(before) || !asks(after));
    expect(await checked({ stepProperties: [steps] })).toMatchObject({ broken: 3 });
  });

  it("works in a constraint and in a witness", async () => {
    const evaluation = await checked({ constraint: (now) => !asks(now), witnesses: [witness("Both", asks)] });
    expect(evaluation).toMatchObject({ distinct: 3, seen: true });
  });

  it("works in an action and in a list of parameters, on the state and on the draft", async () => {
    const rest = action(
      "Rest",
      (now) => (asks(now) ? pairs(all) : []),
      (now, next, one) => {
        if (!asks(now) || !asks(next)) return disabled;
        next.log = [{ by: one, roles: { before: next.role } }];
        return undefined;
      },
    );
    expect(await checked({ actions: [lead, rest] })).toMatchObject({ distinct: 7 });
  });
});

describe("a table of a state", () => {
  it.each<[string, (before: Now<State>, after: Now<State>) => boolean]>([
    ["equal", (before, after) => equal(before.role, after.role)],
    ["equal on whole states", (before, after) => equal(before as never, after as never)],
    ["===", (before, after) => before.role === after.role],
    ["=== on whole states", (before, after) => before === after],
  ])("hides no step from a step property that first compares it with %s", async (_, isSame) => {
    const steps = stepProperty("NeverSecond", (before, after) =>
      isSame(before, after) ? vacuous : after.voters.size < 2,
    );
    expect(await checked({ stepProperties: [steps] })).toMatchObject({ broken: 3 });
  });

  it.each<[string, (now: Now<State>, next: State) => unknown, object]>([
    [
      "can be swapped",
      (_, next) => ([next.sent[s1], next.sent[s2]] = [next.sent[s2], next.sent[s1]]),
      { [s1]: { [s1]: [] }, [s2]: { [s1]: [7] } },
    ],
    [
      "keeps its contents when its place is assigned",
      (_, next) => {
        const old = next.sent[s1];
        next.sent = table(all, () => table(all, () => []));
        next.sent[s2][s2] = old[s1];
        old[s1] = [8];
      },
      { [s1]: { [s1]: [] }, [s2]: { [s2]: [7] } },
    ],
    [
      "can be filled after it was assigned",
      (now, next) => {
        const row = { ...now.sent[s2] };
        next.sent[s2] = row;
        row[s1] = [8];
      },
      { [s2]: { [s1]: [8] } },
    ],
    [
      "can stand in two places",
      (_, next) => {
        next.sent[s2] = next.sent[s1];
        next.sent[s2][s2] = [8];
      },
      { [s1]: { [s1]: [7], [s2]: [8] }, [s2]: { [s1]: [7], [s2]: [8] } },
    ],
    [
      "is updated at once",
      (_, next) => {
        let count = 0;
        for (const server of all.members) update(next.sent[s2], server, (list) => [...list, count++]);
      },
      { [s2]: { [s1]: [0], [s2]: [1] } },
    ],
  ])("%s", async (_, change, sent) => {
    const first = {
      ...initial,
      sent: table(all, (from) => table(all, (to) => (from === s1 && to === s1 ? [7] : []))),
    };
    const Change = action("Change", [[]], (now, next) =>
      now.log.length > 0 ? disabled : void (change(now, next), (next.voters = setOf(s1))),
    );
    const seen: unknown[] = [];
    const observe = (now: unknown): number => seen.push(JSON.parse(JSON.stringify((now as State).sent)));
    await explore(modelOf({ initial: [first], actions: [Change] }), { depthMax: 2, observe });
    expect(seen.at(-1)).toMatchObject(sent);
  });

  it("can be the key of a cache, and so can the state", async () => {
    const cache = new WeakMap<object, number>();
    const cached = (key: object, role: object): number => {
      if (!cache.has(key)) cache.set(key, Object.values(role).filter((each) => each === "leader").length);
      return cache.get(key)!;
    };
    for (const keyOf of [(now: Now<State>) => now, (now: Now<State>) => now.role]) {
      const invariants = [invariant("NotBoth", (now) => cached(keyOf(now), now.role) < 2)];
      expect(await checked({ invariants })).toMatchObject({ broken: 3 });
    }
  });

  it("shows its entries to console.log", async () => {
    const shown: string[] = [];
    await explore(modelOf({}), { observe: (now) => void shown.push(inspect((now as State).role)) });
    expect(shown[0]).toBe(inspect(initial.role));
  });

  const constant = table(all, () => "follower");
  const refusals: readonly (readonly [string, (now: Now<State>, next: State) => unknown, RegExp])[] = [
    [
      "a name in place of its identity",
      ({ role }) => plain(role)["s1"],
      /role has no entry for 's1'; it has/,
    ],
    ["whether it has such a name", ({ role }) => "s1" in role, /role has no entry for 's1'/],
    ["its length", ({ role }) => plain(role)["length"], /role has no entry for 'length'/],
    ["its elements as a list", ({ role }) => Array.from(plain(role) as never), /no entry for 'length'/],
    ["its elements one by one", ({ role }) => [...(role as never as Server[])], /not iterable/],
    ["the length of a set", ({ voters }) => voters.length > 0, /a finite set has no length/],
    ["a clone of a set", (now) => structuredClone(plain(now)), /structuredClone cannot copy a finite set/],
    [
      "a change of now through next",
      (now, next) => ((next.sent[s2] = now.sent[s1]), (next.sent[s2][s1] = [1])),
      /changes sent\[s1\]\[s1\] in the state that it reads/,
    ],
    [
      "a change of a constant through next",
      (_, next) => ((next.role = constant), (next.role[s1] = "leader")),
      /in place/,
    ],
    ["to lose an entry", (_, next) => delete (next.role as Partial<State["role"]>)[s1], /in place/],
  ];
  it.each(refusals)("refuses to give %s", async (_, ask, message) => {
    const asking = action("Ask", [[]], (now, next) => void ask(now, next));
    const exploration = explore(modelOf({ actions: [asking] }));
    await expect(exploration).rejects.toThrow(InputError);
    await expect(exploration).rejects.toThrow(message);
  });
});
