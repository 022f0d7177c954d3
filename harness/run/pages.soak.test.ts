import { realpathSync } from "node:fs";
import { join, relative } from "node:path";
import { expect } from "vitest";
import { models } from "../../model/registry.ts";
import { pageTests } from "../../results/page/testing/index.ts";
import { main } from "../main.ts";
import { catchPrinted } from "../testing/printed.ts";
import { workloadNames } from "../workloads/index.ts";

const { store, served, test } = pageTests();
catchPrinted();

/** Options that lead to a counterexample soon. Other models take their first seeded defect. */
const quickly: { readonly [model: string]: string } = {
  zab: "--variant corrupted-history",
  zookeeper: "--release 3.9.3 --with 1653,1549",
  lock: "--variant never-released",
  "read-write-lock": "--variant writers-ignore-readers",
};

function latest(scenario: string): string {
  return relative(store, realpathSync(join(store, scenario, "latest")));
}

// The published specification is only there to count states, and has no variant that fails.
for (const { name, variants = {} } of models.filter((model) => model.name !== "zab-published")) {
  test(`a counterexample of ${name} has no flaw`, async () => {
    const variant = Object.keys(variants).find((each) => !variants[each]!.holds);
    const options = quickly[name]?.split(" ") ?? (variant === undefined ? [] : ["--variant", variant]);
    expect(await main(["explore", name, ...options, "--results", store])).not.toBe(0);
    await served({ hash: `#/exploration/${latest(`explore-${name}`)}` }, async ({ flaws }) => {
      expect(await flaws(".space-time", ".picture .part")).toEqual([]);
    });
  });
}

for (const name of workloadNames) {
  test(`a run of ${name} has no flaw`, async () => {
    await main(["run", name, "--time", "8s", "--rate", "100", "--seed", "1", "--results", store]);
    await served({ hash: `#/run/${latest(name)}` }, async ({ flaws }) => {
      expect(await flaws(".figures", "#timeline .rows", ".tested")).toEqual([]);
    });
  });
}

test("the list of all these results has no flaw", async () => {
  await served({}, async ({ flaws }) => expect(await flaws(".results")).toEqual([]));
});
