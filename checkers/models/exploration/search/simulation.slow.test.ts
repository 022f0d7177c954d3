import { expect, it, vi } from "vitest";
import { disabled, opaque, Random, vocabulary, type Model } from "../../../../model/index.ts";
import { patches, zookeeperModel } from "../../../../model/zookeeper/index.ts";
import { AuditBudget } from "../audit/budget.ts";
import { buildModel, explore } from "../explore.ts";
import { shortenPath } from "../findings/shorten.ts";
import { replay, traceOf } from "../findings/trace.ts";
import { makeValueLog } from "../states/value-log.ts";
import { allFaults } from "../testing/all-faults.ts";
import { Program } from "./program.ts";
import { drawStep } from "./swarm.ts";

interface State {
  height: number;
  noise: number;
}

const { action, invariant, stepProperty } = vocabulary<State>();
const Climb = action("Climb", [[]], (now, next) =>
  now.height >= 30 ? disabled : void (next.height = now.height + 1),
);
const Leap = action(
  "Leap",
  (now) => (now.height === 3 ? [[20]] : []),
  (_, next, to) => void (next.height = to),
);
const Fall = action(
  "Fall",
  [[0], [1], [2]],
  (now, next) => (now.height % 30 === 0 ? disabled : void (next.height = 0)),
  { fault: true },
);
const Hum = action("Hum", [[1], [2]], (now, next, by) =>
  now.height === 30 ? disabled : void (next.noise = (now.noise + by) % 5),
);
const Low = invariant("Low", (now) => now.height < 30);

function ladder(parts: Partial<Model<State>>): Model<unknown> {
  return opaque<State>({
    name: "ladder",
    parameters: {},
    identities: [],
    initial: [{ height: 0, noise: 0 }],
    actions: [Climb, Fall, Hum],
    ...parts,
  });
}

it("draws enabled steps in proportion to the weights of their actions", () => {
  const program = new Program(ladder({ actions: [Climb, Leap, Fall, Hum] }), makeValueLog(), {
    view: false,
    permutations: [],
    unpacked: true,
    audit: "none",
  });
  const { transitions } = program;
  const [row, random, counts] = [program.rowOf({ height: 0, noise: 0 }), new Random(1), [0, 0, 0, 0]];
  for (let i = 0; i < 6000; i++) {
    const record = drawStep(transitions, row, [4, 64, 64, 1], random)!;
    counts[transitions.instances[transitions.effects.instanceOf(record)]!.actionIndex]!++;
  }
  expect(counts.map((count) => Math.round(count / 500))).toEqual([8, 0, 0, 4]);
  expect(drawStep(transitions, row, [0, 1, 1, 0], random)).toBeUndefined();
});

// With equal weights, the chance of 30 steps up without a fall is 4^-29.
it.each<[string, Partial<Model<State>>, boolean]>([
  ["Low", { invariants: [Low] }, false],
  ["StaysLow", { stepProperties: [stepProperty("StaysLow", (_, after) => after.height < 30)] }, false],
  ["Deadlock", {}, true],
])(
  "finds %s broken where faults must stay away for long, and shortens the walk",
  async (property, parts, deadlock) => {
    const { counterexample } = await explore(ladder(parts), { mode: "simulation", walksMax: 100, deadlock });
    expect(counterexample).toMatchObject({ property, length: 31 });
  },
);

it("does not take a walk that ends because it leaves out a fault for a deadlock", async () => {
  const Restart = action("Restart", [[]], (_, next) => void (next.height = 0), { fault: true });
  const { ending } = await explore(ladder({ actions: [Climb, Restart] }), {
    mode: "simulation",
    walksMax: 50,
    deadlock: true,
  });
  expect(ending).toBe("depth");
});

it("finds a shortcut that the walk did not take, within the constraint", async () => {
  const climbs = Array.from({ length: 30 }, () => ({
    action: Climb as never,
    actionIndex: 0,
    parameters: [],
  }));
  const violation = { kind: "invariant", property: "Low", path: { initial: 0, instances: climbs } } as const;
  const model = ladder({ actions: [Climb, Leap, Hum], invariants: [Low] });
  expect((await shortenPath(model, violation)).path.instances).toHaveLength(14);
  const bounded = ladder({
    actions: [Climb, action("Leap", [[]], (_, next) => void ((next.height = 20), (next.noise = 9)))],
    invariants: [Low],
    constraint: (now) => now.noise < 9,
  });
  expect((await shortenPath(bounded, violation)).path.instances).toHaveLength(30);
});

it("repeats its walks for a seed, whatever the audit has time for", async () => {
  const walk = async (seed: number): Promise<unknown> => {
    const { actions, distinct } = await explore(zookeeperModel, {
      mode: "simulation",
      walksMax: 20,
      seed,
      parameters: { ...allFaults, with: patches("3.9.5", []) },
    });
    return { actions, distinct };
  };
  const first = await walk(1);
  using _ = vi.spyOn(AuditBudget.prototype, "spend").mockReturnValue(false);
  expect(await walk(1)).toEqual(first);
  expect(await walk(2)).not.toEqual(first);
});

it(
  "finds a deep defect of ZooKeeper with all faults on, and the result replays",
  { tags: "soak" },
  async () => {
    const parameters = { ...allFaults, with: patches("3.9.5", ["truncation"]) };
    const { counterexample } = await explore(zookeeperModel, {
      mode: "simulation",
      walksMax: 20_000,
      seed: 4,
      parameters,
    });
    expect(counterexample?.length).toBeLessThanOrEqual(1.3 * 18);
    expect(
      replay(zookeeperModel, traceOf(buildModel(zookeeperModel, { parameters }), null, counterexample!))
        .outcome,
    ).toBe("broken");
  },
);
