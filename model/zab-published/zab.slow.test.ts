import { expect, it } from "vitest";
import { sized } from "../testing/index.ts";
import { publishedZab } from "./index.ts";
import { exploreNaively } from "../../checkers/models/testing/index.ts";
import { completeParameters, explore } from "../../checkers/models/index.ts";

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

it.each(separate.filter((_, at) => sized(at === 0, true)))(
  "counts Zab with separate budgets as published: $parameters",
  async (row) => {
    const parameters = { ...row.parameters, separateBudgets: true };
    const result = await explore(publishedZab, { parameters, symmetry: true });
    expect([result.generated, result.distinct, result.depth]).toEqual(row.counts);
  },
);

it("agrees with the slow twin", async () => {
  const parameters = { servers: 2, transactions: 1, timeouts: 1, restarts: 1, epochs: 3 };
  const fast = await explore(publishedZab, { parameters });
  const slow = exploreNaively(publishedZab.build(completeParameters(publishedZab, parameters)));
  expect([fast.generated, fast.distinct, fast.depth]).toEqual([slow.generated, slow.distinct, slow.depth]);
  for (const { name, generated } of fast.actions)
    expect([name, generated]).toEqual([name, slow.perAction.get(name) ?? 0]);
});
