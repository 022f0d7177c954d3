import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import {
  clients,
  disabled,
  each,
  opaque,
  table,
  vocabulary,
  type Model,
  type ModelDefinition,
  type PerClient,
} from "../../../model/index.ts";
import { exploreEach } from "./explore-each.ts";
import { explore } from "./explore.ts";
import { replay, traceOf } from "./findings/trace.ts";
import { itfOf } from "./findings/itf.ts";
import type { ExplorationOptions } from "./options.ts";
import { Program } from "./search/program.ts";
import { makeValueLog } from "./states/value-log.ts";
import { lamportMutex } from "./testing/published/lamport-mutex.ts";
import { peterson, type PetersonFairness } from "./testing/published/peterson.ts";
import { terminationDetection } from "./testing/published/termination-detection.ts";
import { graphOf, graphPlan } from "./testing/random-graphs.ts";
import { checkNaively } from "./testing/slow-liveness.ts";
import { checkWholeGraph } from "./whole-graph.ts";

it("agrees with its slow twin on random graphs with random fairness, and shows fair behaviours", async () => {
  await fc.assert(
    fc.property(graphPlan, async (plan) => {
      fc.pre(plan.initial.some((at) => at < plan.bound));
      const model = graphOf(plan);
      const { verdicts, counterexample } = await explore(model);
      const [verdict] = verdicts;
      fc.pre(verdict?.detail.startsWith("nothing was tested") === false);
      expect(verdict.verdict).toBe(checkNaively(model, model.temporalProperties![0]!));
      if (counterexample !== null)
        expect(replay(definitionOf(model), traceOf(model, null, counterexample)).outcome).toBe("broken");
    }),
    { numRuns: sized(60, 300) },
  );
});

function definitionOf(model: Model<unknown>): ModelDefinition {
  return { kind: "model", name: model.name, summary: "", parameters: {}, build: () => model };
}

/**
 * TLC reports no error. But from some states in which a request waits, every behaviour exceeds the bound on
 * the clocks.
 */
const cutOff = "unknown";

/** For each property, in the order of the model: whether TLC finds it to hold. */
type Row = readonly [
  model: Model<unknown>,
  counts: readonly [number, number, number],
  holds: readonly (boolean | typeof cutOff)[],
];

const ofPeterson = (fairness: PetersonFairness, ...holds: readonly boolean[]): Row => [
  peterson(fairness),
  [77, 42, 11],
  holds,
];
const rows: readonly Row[] = [
  ofPeterson("none", false, false, false, false),
  ofPeterson("some step", true, true, false, false),
  ofPeterson("each process", true, true, true, false),
  ofPeterson("only the first process", false, false, false, false),
  [terminationDetection({ nodes: 2, most: 1, isFair: true }), [2_014, 496, 13], [true, false]],
  [terminationDetection({ nodes: 2, most: 1, isFair: false }), [2_014, 496, 13], [false, false]],
  [terminationDetection({ nodes: 3, most: 1, isFair: true }), [125_367, 19_474, 25], [true, false]],
  [lamportMutex({ processes: 2, clockMax: 5, fairness: "none" }), [1_326, 685, 34], [false, false]],
  [
    lamportMutex({ processes: 2, clockMax: 5, fairness: "some step but requests" }),
    [1_326, 685, 34],
    [cutOff, cutOff],
  ],
  [
    lamportMutex({ processes: 3, clockMax: 3, fairness: "each step but requests" }),
    [41_533, 10_209, 31],
    [cutOff, cutOff],
  ],
];

it.each(rows.map((row) => [row[0].name, row[0].parameters, ...row] as const))(
  "checks the published specification %s as TLC does: %j",
  async (_, __, model, counts, holds) => {
    const result = await exploreEach(definitionOf(model), { audit: "sample" });
    expect([result.generated, result.distinct, result.depth]).toEqual(counts);
    const checked = result.verdicts.filter(({ name }) =>
      model.temporalProperties?.some((property) => property.name === name),
    );
    expect(checked.map(({ verdict }) => verdict)).toEqual(
      holds.map((each) => (each === cutOff ? each : each ? "holds" : "violated")),
    );
    expect(result.counterexamples).toHaveLength(holds.filter((each) => each === false).length);
  },
);

interface Queue {
  phase: PerClient<"out" | "waits" | "in">;
  steps: string;
}

/** Whoever waits enters when the place is free. Nothing says who comes next. `steps` is a ghost. */
function room(fairness: "weak" | "strong", bounds: Partial<Model<Queue>> = {}): Model<unknown> {
  const { action, leadsTo, weakFairness, strongFairness } = vocabulary<Queue>();
  const all = clients(3, { symmetric: true });
  const Ask = action("Ask", each(all), (now, next, client) => {
    if (now.phase[client] !== "out") return disabled;
    next.phase[client] = "waits";
    next.steps = "Ask";
  });
  const Enter = action("Enter", each(all), (now, next, client) => {
    if (now.phase[client] !== "waits" || all.members.some((each) => now.phase[each] === "in"))
      return disabled;
    next.phase[client] = "in";
    next.steps = "Enter";
  });
  const Leave = action("Leave", each(all), (now, next, client) => {
    if (now.phase[client] !== "in") return disabled;
    next.phase[client] = "out";
    next.steps = "Leave";
  });
  const fair = fairness === "weak" ? weakFairness : strongFairness;
  return opaque({
    name: "room",
    parameters: {},
    identities: [all],
    initial: [{ phase: table(all, () => "out"), steps: "" }],
    actions: [Ask, Enter, Leave],
    ghosts: ["steps"],
    fairness: [fair([Enter], (client) => client), weakFairness([Leave], (client) => client)],
    temporalProperties: [
      leadsTo(
        { name: "WhoWaitsEnters", meaning: "Whoever waits enters." },
        each(all),
        (now, client) => now.phase[client] === "waits",
        (now, client) => now.phase[client] === "in",
      ),
    ],
    ...bounds,
  } satisfies Model<Queue>);
}

describe("a temporal property is checked soundly", () => {
  it.each([
    ["as it is", {}],
    ["with symmetry", { symmetry: true }],
    ["with a view", { view: true }],
    ["with symmetry and a view", { symmetry: true, view: true }],
  ] as const)("%s", async (_, options: ExplorationOptions) => {
    const weak = await explore(room("weak"), options);
    expect(weak.verdicts).toMatchObject([{ name: "WhoWaitsEnters", verdict: "violated" }]);
    expect(weak.verdicts[0]?.violation?.summary).toMatch(
      /^WhoWaitsEnters\(c\d\) is broken: after 2 steps, the next 3 steps repeat forever, although Ask\(c\d\) is always possible, and Enter\(c\d\) is possible again and again$/,
    );
    const strong = await explore(room("strong"), options);
    expect(strong.verdicts).toMatchObject([{ name: "WhoWaitsEnters", verdict: "holds" }]);
  });

  it("or not at all: the reason is said", async () => {
    const unknown = [
      [{ mode: "simulation" }, "random walks"],
      [{ depthMax: 2 }, "deeper states were not explored"],
      [{ symmetry: true, depthMax: 2 }, "deeper states were not explored"],
    ] as const;
    for (const [options, reason] of unknown) {
      const { verdicts } = await explore(room("weak"), options);
      expect(verdicts).toMatchObject([{ verdict: "unknown", detail: expect.stringContaining(reason) }]);
    }
    const { verdicts, notChecked } = await explore(room("weak"), { liveness: false });
    expect({ verdicts: verdicts.map(({ name }) => name), notChecked }).toEqual({
      verdicts: ["(no property)"],
      notChecked: [{ name: "WhoWaitsEnters", reason: "switched off; --liveness checks it" }],
    });
  });

  it("not after states were written to disk", async () => {
    const program = new Program(room("weak"), makeValueLog(), {
      view: false,
      permutations: [],
      audit: "none",
    });
    const visited = undefined as never;
    const explored = { program, visited, depth: 1, isComplete: true, isInMemory: false };
    expect(await checkWholeGraph(explored, { deadline: Infinity })).toMatchObject({
      temporalResults: [{ reason: expect.stringContaining("the states did not fit into memory") }],
    });
  });
});

interface Counter {
  n: number;
}

describe("where a constraint cuts behaviours off", () => {
  const { action, alwaysEventually, eventually, leadsTo, weakFairness } = vocabulary<Counter>();
  const Count = action("Count", [[]], (now, next) => void (next.n = now.n + 1));
  const counter = (property: ReturnType<typeof eventually>, isFair: boolean): Model<unknown> =>
    opaque({
      name: "counter",
      parameters: {},
      identities: [],
      initial: [{ n: 0 }],
      actions: [Count],
      constraint: (now) => now.n < 5,
      fairness: isFair ? [weakFairness([Count])] : [],
      temporalProperties: [property],
    } satisfies Model<Counter>);
  const verdictOf = async (property: ReturnType<typeof eventually>, isFair = true): Promise<unknown> => {
    const { verdicts } = await explore(counter(property, isFair));
    return verdicts[0]?.verdict;
  };

  it("a temporal property that is kept within the bounds holds", async () => {
    expect(await verdictOf(eventually("Three", (now) => now.n === 3))).toBe("holds");
    const twoToFour = leadsTo(
      "TwoToFour",
      (now) => now.n === 2,
      (now) => now.n === 4,
    );
    expect(await verdictOf(twoToFour)).toBe("holds");
  });

  it("a temporal property that could be kept beyond them is neither broken nor kept", async () => {
    expect(await verdictOf(eventually("Nine", (now) => now.n === 9))).toBe("unknown");
    expect(await verdictOf(alwaysEventually("OneAgain", (now) => now.n === 1))).toBe("unknown");
  });

  it("a behaviour that may stop breaks it", async () => {
    expect(
      await verdictOf(
        eventually("Three", (now) => now.n === 3),
        false,
      ),
    ).toBe("violated");
  });
});

describe("a declaration that makes no sense is refused:", () => {
  const { weakFairness, action, leadsTo } = vocabulary<Queue>();
  const unlisted = action("Unlisted", [[]], () => disabled);
  const one = leadsTo(
    "One",
    () => true,
    () => true,
  );
  it.each([
    [
      "an unknown action",
      { fairness: [weakFairness([unlisted])] },
      /fairness names Unlisted, which is not one of/,
    ],
    ["another form", { fairness: ["Enter"] }, /fairness is declared by weakFairness\(\[Action, ...\]\)/],
    [
      "a condition that is missing",
      { temporalProperties: [leadsTo("One", () => true, undefined!)] },
      /a function/,
    ],
    [
      "two of one name",
      { temporalProperties: [one, one] },
      /two of its actions or properties have the name One/,
    ],
    [
      "another result",
      {
        temporalProperties: [
          leadsTo(
            "One",
            () => 1 as never,
            () => true,
          ),
        ],
      },
      /returned 1/,
    ],
  ])("%s", async (_, parts, message) => {
    await expect(explore(room("weak", parts as Partial<Model<Queue>>))).rejects.toThrow(message);
  });
});

it("writes the loop into Apalache's form of a trace", async () => {
  const model = room("weak");
  const { counterexample } = await explore(model);
  expect(itfOf(traceOf(model, null, counterexample!))).toMatchObject({
    loop: 3,
    states: { length: 6 },
  });
});
