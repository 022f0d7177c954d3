import * as fc from "fast-check";
import { expect, test } from "vitest";
import { buildModel, explore, replay, traceOf } from "../../checkers/models/index.ts";
import { fieldsOf } from "../json.ts";
import {
  addVariant,
  disabled,
  each,
  eventsOf,
  isIdentity,
  product,
  type Model,
  type Parameters,
  type Server,
} from "../specification/index.ts";
import { sized, testSeed } from "../testing/index.ts";
import { beginRead, endRead } from "./added-operations.ts";
import type { WithClient } from "./client-history.ts";
import { leave } from "./protocol/network.ts";
import { rulesOfZab } from "./protocol/rules.ts";
import type { Zab } from "./protocol/state.ts";
import { steps, type StepName } from "./protocol/steps.ts";
import type { ZabVariant } from "./variant.ts";
import { zabModel } from "./zab.ts";

/*
 * A generated addition looks at the state, and keeps what it has seen in its variable `notes`. A search with
 * joins must reach the same notes and the same histories as one of single steps.
 */

/** What a probe sees of one or two servers. No value names a server, so symmetry does not change it. */
const sights = {
  nothing: () => "",
  log: (zab, one) => zab.log[one].length,
  epochs: (zab, one) => `${zab.acceptedEpoch[one]}/${zab.currentEpoch[one]}`,
  term: (zab, one) => zab.term[one]?.awaits,
  leadersDelivery: (zab, one) => zab.term[one] && zab.delivered[one],
  delivered: (zab, one, other) => `${zab.delivered[one]} ${zab.log[other].length} ${zab.term[other]?.awaits}`,
  lag: (zab, one, other) => zab.term[one] && `${zab.delivered[one]} ${zab.delivered[other]} ${one === other}`,
  follows: (zab, one, other) =>
    zab.leader[one] === other && `${zab.log[one].length} ${zab.term[other]?.awaits}`,
  progress: (zab, one, other) =>
    `${zab.progress[one][other]} ${zab.term[one]?.awaits} ${zab.log[one].length}`,
  servingProgress: (zab, one, other) =>
    zab.leader[other] === one && zab.delivered[other] !== null && zab.progress[one][other],
  toLeader: (zab, one, other) =>
    `${zab.toLeader[one][other].map(({ type }) => type).join()} ${JSON.stringify(fieldsOf(zab.term[one])["committed"])}`,
  toFollower: (zab, one) => `${zab.toFollower[one][0]?.type} ${zab.term[one]?.awaits}`,
  failures: (zab) => zab.failures,
  everDelivered: (zab, one) =>
    `${zab.everDelivered.length} ${JSON.stringify(fieldsOf(zab.term[one])["committed"])}`,
  caught(zab, one, other) {
    try {
      return `${zab.progress[one][other]} ${zab.term[one]?.awaits}`;
    } catch {
      return "";
    }
  },
} satisfies { [name: string]: (zab: Zab, one: Server, other: Server) => unknown };

interface Probe {
  readonly sight: keyof typeof sights;
  /** In a step of its own, in the parameters of one, in one that also ends a connection, or after a step of ZAB. */
  readonly at: "step" | "parameters" | "leaving" | StepName;
}

interface Idea {
  /** The second probe looks only after the first. */
  readonly probes: readonly Probe[];
  /** Once the first has looked, this step of ZAB is forbidden. */
  readonly forbids?: StepName | undefined;
  /** Who answers reads of two steps; or the model's own reads. */
  readonly reads?: "leaders" | "all" | "built in" | undefined;
}

type Noting = { notes: readonly string[] };

function variantOf({ probes, forbids, reads }: Idea): ZabVariant<Noting> {
  const look = (now: Zab & Noting, next: Zab & Noting, turn: number, one: Server, other: Server): void => {
    next.notes = [
      ...now.notes,
      [now, next].map((zab) => String(sights[probes[turn]!.sight](zab, one, other))).join(),
    ];
  };
  const after = (name: string) => (now: Zab & Noting, next: Zab & Noting, one: Server, other: unknown) => {
    if (name === forbids && now.notes.length > 0) return disabled;
    if (probes[now.notes.length]?.at === name)
      look(now, next, now.notes.length, one, isIdentity(other) ? (other as Server) : one);
  };
  const extended = [forbids, ...probes.map(({ at }) => at)].filter((name = "") => name in steps) as string[];
  const hasOwnReads = reads === "leaders" || reads === "all";
  return {
    ...(hasOwnReads && { operations: ["getData"] }),
    adds: ({ servers, action }) => ({
      variables: { notes: [] },
      after: Object.fromEntries(extended.map((name) => [name, after(name)])),
      actions: [
        ...probes.flatMap(({ at, sight }, turn) => {
          if (at in steps) return [];
          const pairs = product(servers, servers);
          if (at === "parameters") {
            const seen = (now: Zab & Noting) =>
              now.notes.length === turn
                ? pairs.map((pair) => [String(sights[sight](now, ...pair))] as const)
                : [];
            return action(`Look${turn}`, seen, (now, next, note) => void (next.notes = [...now.notes, note]));
          }
          return action(`Look${turn}`, pairs, (now, next, one, other) => {
            if (now.notes.length !== turn) return disabled;
            look(now, next, turn, one, other);
            if (at === "leaving") leave(next, rulesOfZab(servers.members), one);
          });
        }),
        action("Begin", hasOwnReads ? each(servers) : [], (now, next, at) =>
          reads === "leaders" && now.term[at] === null ? disabled : beginRead(next, at),
        ),
        action("End", hasOwnReads ? each(servers) : [], (_, next, at) => endRead(next, at)),
      ],
    }),
  };
}

function modelOf(variant: ZabVariant<Noting>, parameters: Parameters): Model<unknown> {
  return buildModel(addVariant(zabModel, "idea", variant), { variant: "idea", parameters });
}

function modelFor(idea: Idea, [servers, transactions, failures, staysDown = false]: Bounds): Model<unknown> {
  return modelOf(variantOf(idea), {
    servers,
    transactions,
    failures,
    "stay-down": staysDown,
    reads: Number(idea.reads !== undefined),
  });
}

type Bounds = readonly [servers: number, transactions: number, failures: number, staysDown?: boolean];

async function reached(
  model: Model<unknown>,
  joinsSteps: boolean,
): Promise<{ facts: string[]; distinct: number }> {
  const facts = new Set<string>();
  const { ending, distinct } = await explore(model, {
    joinsSteps,
    symmetry: true,
    // An added step that ends a connection breaks StableLeader.
    properties: [],
    audit: "sample",
    observe(now) {
      const state = now as unknown as WithClient & Noting;
      const events = "history" in state ? eventsOf(state.history) : [];
      facts.add(JSON.stringify(state.notes));
      // A finished history is forgotten in the next step, if there is one.
      if (events.length > 0)
        facts.add(JSON.stringify([state.notes, events.map((event) => ({ ...event, server: null }))]));
    },
  });
  expect(ending).toBe("complete");
  return { facts: [...facts].toSorted(), distinct };
}

const stepNames = Object.keys(steps) as StepName[];
const probe: fc.Arbitrary<Probe> = fc.record({
  sight: fc.constantFrom(...(Object.keys(sights) as Probe["sight"][])),
  at: fc.oneof(fc.constantFrom("step", "step", "parameters", "leaving"), fc.constantFrom(...stepNames)),
});
const idea: fc.Arbitrary<Idea> = fc.record({
  probes: fc.array(probe, { minLength: 1, maxLength: 2 }),
  forbids: fc.option(fc.constantFrom(...stepNames), { nil: undefined, freq: 2 }),
  reads: fc.constantFrom(undefined, undefined, undefined, "leaders", "all", "built in"),
});
const bounds = fc.constantFrom<Bounds>(
  ...sized<Bounds[]>(
    [
      [2, 1, 1],
      [3, 1, 0],
    ],
    [
      [2, 1, 1],
      [2, 2, 1],
      [2, 1, 2],
      [3, 1, 0],
      [3, 0, 1],
      [3, 1, 0, true],
      [3, 1, 1],
      [4, 0, 0],
    ],
  ),
);

test("generated additions see the same with joins as in single steps", { timeout: 3_600_000 }, async () => {
  let reducedCount = 0;
  const runs = sized(6, 100);
  await fc.assert(
    fc.asyncProperty(idea, bounds, async (drawn, within) => {
      // The largest bounds can afford only one probe.
      const isLarge = within.join() === "3,1,1" || within[1] === 2;
      const model = modelFor(isLarge ? { ...drawn, probes: drawn.probes.slice(0, 1) } : drawn, within);
      const [joined, single] = [await reached(model, true), await reached(model, false)];
      expect(joined.facts).toEqual(single.facts);
      if (joined.distinct < single.distinct) reducedCount++;
    }),
    { numRuns: runs, seed: testSeed },
  );
  expect(reducedCount).toBeGreaterThanOrEqual(runs / 4);
});

/** As if the additions could never tell. */
function withAllJoins(model: Model<unknown>): Model<unknown> {
  const added = model.added!;
  return {
    ...model,
    joinable: { ...model.joinable!, observers: [] },
    added: { ...added, extended: [], actionsWith: () => added.actionsWith((unwatched) => unwatched) },
  };
}

const looking = (...probes: readonly (readonly [Probe["sight"], Probe["at"]])[]): Idea => ({
  probes: probes.map(([sight, at]) => ({ sight, at })),
});

const telling: readonly (readonly [string, Idea, Bounds])[] = [
  ["an ACK that is late", looking(["toLeader", "step"]), [3, 1, 0]],
  ["a latecomer's handshake, and catches errors", looking(["caught", "step"]), [3, 0, 0]],
  ["a follower that lags, in its parameters", looking(["lag", "parameters"]), [2, 1, 0]],
  ["a follower whose leader is gone", looking(["follows", "step"]), [2, 1, 1]],
  [
    "a second crash, of such a follower",
    { ...looking(["term", "Crash"], ["term", "Crash"]), forbids: "Follow" },
    [2, 0, 2],
  ],
  ["when a latecomer is counted", looking(["nothing", "CountEpoch"], ["term", "CountEpoch"]), [3, 0, 0]],
  ["a stale read in two steps", { ...looking(["nothing", "step"]), reads: "all" }, [2, 1, 1]],
];

test.each(telling.filter((_, at) => sized(at < 4, true)))(
  "an addition that sees %s would miss that if all steps stayed joined",
  async (_, telling, within) => {
    const model = modelFor(telling, within);
    const single = await reached(model, false);
    expect((await reached(withAllJoins(model), true)).facts).not.toEqual(single.facts);
    expect((await reached(model, true)).facts).toEqual(single.facts);
  },
);

const bothLog: ZabVariant<Noting> = {
  adds: ({ servers, invariant }) => ({
    variables: { notes: [] },
    invariants: [invariant("OneLacksIt", (zab) => servers.members.some((one) => zab.log[one].length === 0))],
  }),
};

test("a violation among joined steps is a shortest path of single steps", async () => {
  const definition = addVariant(zabModel, "idea", bothLog);
  const options = { variant: "idea", parameters: { transactions: 1, failures: 0 }, symmetry: true };
  const { counterexample } = await explore(definition, { ...options, joinsSteps: true });
  expect(counterexample?.property).toBe("OneLacksIt");
  expect(counterexample).toEqual((await explore(definition, options)).counterexample);
});

test("that violation stays, as a path of single steps, if the search for a shorter one is interrupted", async () => {
  const definition = addVariant(zabModel, "idea", bothLog);
  const model = buildModel(definition, { variant: "idea", parameters: { transactions: 1, failures: 0 } });
  const interruption = new AbortController();
  const joining = model.joinable!.joining;
  let callCount = 0;
  // The first call prepares the search, and the next ones take its path apart.
  const joinable = {
    ...model.joinable!,
    joining(names: readonly string[]) {
      if (++callCount > 1) interruption.abort();
      return joining(names);
    },
  };
  const result = await explore({ ...model, joinable }, { joinsSteps: true, signal: interruption.signal });
  expect(result.reduction).toBeDefined();
  expect(replay(definition, traceOf(model, null, result.counterexample!)).outcome).toBe("broken");
});

test.each<[string, ZabVariant<Noting>]>([
  ["replaces a rule", { ...bothLog, rules: { isMoreRecent: () => false } }],
  ["replaces a step", { ...bothLog, steps: { Deliver: steps.Deliver } }],
  [
    "has a step property",
    { adds: ({ stepProperty }) => ({ stepProperties: [stepProperty("Any", () => true)] }) },
  ],
  ["writes ZAB's variables", variantOf(looking(["nothing", "leaving"]))],
])("nothing is joined for a variant that %s", async (_, variant) => {
  const model = modelOf(variant, { servers: 2, transactions: 0, failures: 0 });
  expect((await explore(model, { joinsSteps: true, properties: ["Any"] })).reduction).toBeUndefined();
});
