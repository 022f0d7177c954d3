import * as fc from "fast-check";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import type { Model } from "../../../model/index.ts";
import { explore } from "./explore.ts";
import type { ExplorationOptions } from "./options.ts";
import { Outcomes } from "./properties/outcomes.ts";
import { Transitions } from "./steps/transitions.ts";
import { exploreNaively, type NaiveOptions, type NaiveResult } from "./testing/slow-twin.ts";
import { ladderOf, ladderPlan } from "./testing/ladders.ts";
import { modelOf, modelPlan } from "./testing/random-models.ts";
import type { ExplorationResult } from "./findings/result.ts";

/** Everything that the engine says and its slow twin can say, too. */
async function compare(model: Model<unknown>, options: ExplorationOptions): Promise<ExplorationResult> {
  const slow = smallEnough(model, {
    symmetry: options.symmetry === true,
    deadlock: options.deadlock === true,
    without: options.view === true ? (model.ghosts ?? []) : [],
  });
  const fast = await explore(model, options);
  expect(fast.counterexample?.length, "states of the counterexample").toBe(slow.violation?.path.length);
  if (fast.counterexample !== null) {
    expect([...(slow.violation?.properties ?? [])]).toContain(fast.counterexample.property);
  }
  expect([fast.generated, fast.distinct, fast.depth]).toEqual([slow.generated, slow.distinct, slow.depth]);
  const bySlow = (name: string): number => slow.perAction.get(name) ?? 0;
  expect(fast.actions.map(({ name, generated }) => [name, generated])).toEqual(
    fast.actions.map(({ name }) => [name, bySlow(name)]),
  );
  if (fast.counterexample === null) {
    for (const { name, seen } of fast.witnesses)
      expect([name, seen]).toEqual([name, slow.exercised.has(name)]);
    for (const { name, verdict, vacuous } of fast.verdicts) {
      if (verdict !== "holds" || name === "Deadlock") continue;
      expect([name, vacuous !== true]).toEqual([name, slow.exercised.has(name)]);
    }
  }
  return fast;
}

/** What the slow twin says; another model is drawn where this one is too large for it. */
function smallEnough(model: Model<unknown>, options: NaiveOptions = {}): NaiveResult {
  try {
    return exploreNaively(model, { ...options, statesMax });
  } catch (error) {
    if (error instanceof RangeError) return fc.pre(false) as never;
    throw error;
  }
}

const anyModel = fc.oneof(modelPlan.map(modelOf), ladderPlan.map(ladderOf));
const statesMax = 1500;
const runs = { numRuns: sized(30, 150) };

it("agrees with the slow twin on random models", async () => {
  await fc.assert(
    fc.property(modelPlan, fc.boolean(), async (plan, deadlock) => {
      await compare(modelOf(plan), { deadlock });
    }),
    runs,
  );
});

it("agrees with the slow twin on random models with symmetry", async () => {
  await fc.assert(
    fc.property(modelPlan, async (plan) => {
      await compare(modelOf(plan), { symmetry: true });
    }),
    runs,
  );
});

it("agrees with the slow twin on models whose properties read ghosts", async () => {
  await fc.assert(
    fc.property(ladderPlan, fc.boolean(), async (plan, deadlock) => {
      await compare(ladderOf(plan), { deadlock });
    }),
    runs,
  );
});

it("agrees with the slow twin when a view leaves out ghosts", async () => {
  await fc.assert(
    fc.property(modelPlan, fc.boolean(), async (plan, symmetry) => {
      await compare(modelOf(plan), { view: true, symmetry });
    }),
    runs,
  );
});

it("agrees with the slow twin whichever actions are direct, also if that changes with every chunk", async () => {
  using due = vi.spyOn(Transitions.prototype, "nextChoice", "get").mockReturnValue(0);
  using choices = vi.spyOn(Transitions.prototype, "reconsider");
  await fc.assert(
    fc.property(
      anyModel,
      fc.iterator(fc.boolean(), { minLength: Infinity }),
      fc.boolean(),
      async (model, coins, deadlock) => {
        due.mockClear();
        choices.mockClear().mockImplementation(function (this: Transitions) {
          this.setDirect(model.actions.map(() => coins.next().value as boolean));
        });
        await compare(model, { deadlock });
      },
    ),
    runs,
  );
});

it("agrees with the slow twin whichever conditions are direct, also if that changes all the time", async () => {
  using isDirect = vi.spyOn(Outcomes.prototype, "isDirect", "get");
  const coins = fc.array(fc.boolean(), { minLength: 1 });
  await fc.assert(
    fc.property(anyModel, coins, async (model, choices) => {
      let asked = 0;
      isDirect.mockClear().mockImplementation(() => choices[asked++ % choices.length]!);
      await compare(model, {});
    }),
    runs,
  );
});

it("resumes from a checkpoint to the same counts", async () => {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-checkpoint-"));
  try {
    await fc.assert(
      fc.property(modelPlan, fc.integer({ min: 3, max: 5 }), async (plan, depthMax) => {
        const model = modelOf(plan);
        smallEnough(model);
        const whole = await explore(model);
        fc.pre(whole.depth > depthMax);
        const checkpoint = mkdtempSync(join(folder, "run-"));
        const cut = await explore(model, { checkpoint, depthMax });
        expect(cut.ending).toBe("depth");
        const {
          seconds: _,
          generatedPerSecond: __,
          ...resumed
        } = await explore(model, { resume: checkpoint });
        expect(resumed).toMatchObject({
          generated: whole.generated,
          distinct: whole.distinct,
          depth: whole.depth,
        });
        expect(resumed.actions).toEqual(whole.actions);
        expect(resumed.counterexample?.length).toBe(whole.counterexample?.length);
        expect(resumed.verdicts.map(({ verdict }) => verdict)).toEqual(
          whole.verdicts.map(({ verdict }) => verdict),
        );
      }),
      { numRuns: sized(1, 8) },
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
