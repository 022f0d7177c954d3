import { describe, expect, it } from "vitest";
import { largeTest, sampled } from "../testing/index.ts";
import { InputError, type Parameters } from "../index.ts";
import { zabModel } from "./index.ts";
import { exploreNaively } from "../../checkers/exploration/testing/slow-twin.ts";
import { completeParameters } from "../../checkers/exploration/input/parameters.ts";
import { explore } from "../../checkers/exploration/explore.ts";

/** With a restart that needs only its own budget: the published table's rows. */
const separate = [
  {
    parameters: { servers: 2, transactions: 2, timeouts: 0, restarts: 2, epochs: 3 },
    counts: [25_959, 18_626, 38],
  },
  {
    parameters: { servers: 2, transactions: 2, timeouts: 1, restarts: 1, epochs: 10 },
    counts: [26_865, 19_572, 38],
  },
] as const;

it.each(sampled(separate, (_, at) => at === 0))(
  "counts Zab with separate budgets as published: $parameters",
  async (row) => {
    const parameters = { ...row.parameters, separateBudgets: true };
    const result = await explore(zabModel, { parameters, symmetry: true });
    expect([result.generated, result.distinct, result.depth]).toEqual(row.counts);
  },
);

it("agrees with the slow twin", async () => {
  const parameters = { servers: 2, transactions: 1, timeouts: 1, restarts: 1, epochs: 3 };
  const fast = await explore(zabModel, { parameters });
  const slow = exploreNaively(zabModel.build(completeParameters(zabModel, parameters)));
  expect([fast.generated, fast.distinct, fast.depth]).toEqual([slow.generated, slow.distinct, slow.depth]);
  for (const { name, generated } of fast.actions)
    expect([name, generated]).toEqual([name, slow.perAction.get(name) ?? 0]);
});

/** States of the shortest counterexample; the first five are what TLC finds on the same change of Zab.tla. */
const lengths: { readonly [variant: string]: number } = {
  "weak-quorum": 9,
  "unadopted-history": 20,
  "reused-epoch": 13,
  "early-commit": 13,
  "stale-epoch": 19,
  "half-quorum": 13,
  "own-epoch": 14,
  "own-history": 22,
  "corrupted-proposal": 15,
  "corrupted-history": 23,
  "reversed-history": 26,
  "half-adopted-history": 23,
  "prepending-follower": 30,
  "uncommitted-initial-history": 20,
  "volatile-epoch": 6,
  "forgotten-commits": 15,
  "silent-leader": 10,
  "silent-commits": 15,
  "late-follower": 21,
};

describe("a seeded defect", () => {
  it.each(sampled(Object.entries(lengths), ([, states]) => states <= 14))(
    "%s is found in %i states",
    async (variant, states) => {
      const declared = zabModel.variants?.[variant];
      const { verdicts, counterexample } = await explore(zabModel, {
        ...withParameters(declared?.parameters),
        variant,
      });
      const violated = verdicts.filter(({ verdict }) => verdict === "violated");
      expect(violated.map(({ name }) => name)).toEqual([declared?.property]);
      expect(counterexample?.length).toBe(states);
    },
  );

  largeTest("that reads beyond a history is an error of the model, as it is for TLC", async () => {
    const exploration = explore(zabModel, { variant: "least-recent-history" });
    await expect(exploration).rejects.toThrow(InputError);
    await expect(exploration).rejects.toThrow(
      /PrefixConsistency.*position 1 is outside of a sequence of length 0/,
    );
  });

  largeTest("that leaves the leader's own acknowledgement out can't always be recovered from", async () => {
    const parameters = { transactions: 0 };
    const whole = await explore(zabModel, { parameters });
    const broken = await explore(zabModel, { parameters, variant: "uncounted-leader" });
    expect(verdictOf(whole.verdicts, "EstablishedLeader")).toBe("holds");
    expect(verdictOf(broken.verdicts, "EstablishedLeader")).toBe("violated");
  });
});

it.each(
  sampled<Parameters>(
    [
      { transactions: 1, timeouts: 0 },
      { servers: 2, transactions: 2, timeouts: 1 },
    ],
    ({ servers }) => servers === 2,
  ),
)("establishes a leader and commits requests after the last failure: %j", async (parameters) => {
  const { verdicts } = await explore(zabModel, { parameters, liveness: true });
  for (const name of ["LeaderIsEstablished", "RequestCommits"]) {
    const verdict = verdicts.find((each) => each.name === name);
    expect(verdict).toMatchObject({ verdict: "holds", detail: expect.stringContaining("every behaviour") });
  }
});

it("has for each of its properties a seeded defect that breaks it", () => {
  const model = zabModel.build(completeParameters(zabModel, {}));
  const properties = [
    ...(model.invariants ?? []),
    ...(model.stepProperties ?? []),
    ...(model.recoverable ?? []),
    ...(model.temporalProperties ?? []),
  ].map(({ name }) => name);
  const broken = new Set(Object.values(zabModel.variants ?? {}).map(({ property }) => property));
  // As published it can't fail: it is here to be reported as vacuous.
  expect(properties.filter((name) => !broken.has(name))).toEqual(["LocalPrimaryOrderAsPublished"]);
});

it("reports the published LocalPrimaryOrder as vacuous", async () => {
  const { verdicts } = await explore(zabModel, { parameters: { servers: 2, timeouts: 0 } });
  expect(verdicts.find(({ name }) => name === "LocalPrimaryOrderAsPublished")).toMatchObject({
    vacuous: true,
  });
  expect(verdicts.find(({ name }) => name === "PrefixConsistency")?.vacuous).not.toBe(true);
});

function withParameters(parameters: Parameters | undefined): { readonly parameters?: Parameters } {
  return parameters === undefined ? {} : { parameters };
}

function verdictOf(verdicts: readonly { name: string; verdict: string }[], name: string): string | undefined {
  return verdicts.find((each) => each.name === name)?.verdict;
}
