import { describe, expect, test } from "vitest";
import { buildModel, type ExplorationResult } from "../../../checkers/models/index.ts";
import type { Verdict } from "../../../checkers/index.ts";
import { greatest, isMeasuring, type Model } from "../../../model/index.ts";
import { models } from "../../../model/registry.ts";
import { main } from "../../main.ts";
import { catchPrinted, stderr, stdout } from "../printed.ts";

catchPrinted();

/** The models that are meant to end with a violation even without a variant. */
const violations: { readonly [model: string]: string } = {
  zookeeper: "AcknowledgedIsKept",
  "die-hard": "NotSolved",
  redlock: "MutualExclusion",
};

/** The actions that a model does not take by default. */
const neverTaken: { readonly [model: string]: readonly string[] } = {
  // They need --epochs and --transactions, which the nightly plans give.
  "fast-leader-election": ["FollowerUpdateEpoch", "FollowerUpdateZxid"],
  // The service has these steps for clients that set watches, or act after their session has expired.
  queue: ["Notify", "Reconnect", "LearnExpiry"],
  "unique-ids": ["Notify", "Reconnect", "LearnExpiry"],
  // Partitions break the protocol, so they are a variant.
  "three-phase-commit": ["TM.Partition", "TM.Timeout", "TM_PAR", "RM.Partition", "RR"],
  // The published bounds have no restart.
  "zab-published": ["Restart", "FilterNonexistentMessage"],
  // It needs a second election.
  raft: ["RejectAppendEntriesRequest"],
};

/**
 * These variants have one write and one read, so that all histories can be checked. They exercise only the
 * property that they are about.
 */
const narrow: { readonly [variant: string]: string } = { "quorum-reads": "ReadsLinearizable" };

/** The guarantees of the queue that these ways of delivery do not give. */
const leftOut: { readonly [variant: string]: readonly string[] } = {
  "at-least-once": ["NothingTwice", "FirstInFirstOut"],
  multi: ["FirstInFirstOut"],
};

interface Output extends Omit<ExplorationResult, "verdicts"> {
  readonly checks: readonly Verdict[];
}

async function explored(words: readonly string[], exitCode: number): Promise<Output> {
  const code = await main(["explore", ...words, "--no-keep", "--json"]);
  expect({ code, stderr }).toMatchObject({ code: exitCode });
  return JSON.parse(stdout) as Output;
}

async function expectHolds(
  words: readonly string[],
  { name, variant = "", measures = [] }: Model<unknown>,
): Promise<void> {
  const { checks, notChecked, witnesses, actions } = await explored(words, 0);
  expect(checks.filter(({ verdict, vacuous }) => verdict !== "holds" || vacuous)).toEqual([]);
  expect(notChecked.map((each) => each.name)).toEqual(leftOut[variant] ?? []);
  expect(witnesses.filter((each) => !each.seen && !isMeasuring(measures, each.name))).toEqual([]);
  // The only measure is how many clients one departure wakes.
  expect(measures.filter((measure) => greatest(measure, witnesses) !== 1)).toEqual([]);
  const unused = actions.filter(({ generated }) => generated === 0).map((action) => action.name);
  expect(unused.filter((action) => neverTaken[name]?.includes(action) !== true)).toEqual([]);
}

async function expectBreaks(
  words: readonly string[],
  model: Model<unknown>,
  property?: string,
): Promise<void> {
  const { checks, counterexample } = await explored(words, 1);
  expect(counterexample?.property).toBe(property);
  // A goal that can no longer be reached is never reached, so a temporal property about it fails too.
  const isStuck = model.recoverable?.some(({ name }) => name === property) === true;
  const implied = isStuck ? (model.temporalProperties ?? []).map(({ name }) => name) : [];
  const violated = checks.filter(({ name, verdict }) => verdict === "violated" && !implied.includes(name));
  // One history can break several guarantees about reads.
  const checked = model.history === undefined ? violated : violated.slice(0, 1);
  expect(checked.map(({ name }) => name)).toEqual([property]);
}

async function expectExercised(words: readonly string[], property: string): Promise<void> {
  const { checks } = await explored(words, 0);
  expect(checks.filter(({ vacuous }) => !vacuous).map(({ name }) => name)).toContain(property);
}

describe.each(models)("zabcheck explore $name", (definition) => {
  const { name, variants = {} } = definition;

  test("ends as intended without options", async () => {
    const model = buildModel(definition, {});
    await (name in violations ? expectBreaks([name], model, violations[name]) : expectHolds([name], model));
  });

  test.each(Object.entries(variants))(
    "--variant %s ends as it is listed",
    async (variant, { holds, property }) => {
      const words = [name, "--variant", variant];
      const model = buildModel(definition, { variant });
      if (variant in narrow) return expectExercised(words, narrow[variant]!);
      await (holds ? expectHolds(words, model) : expectBreaks(words, model, property));
    },
  );
});
