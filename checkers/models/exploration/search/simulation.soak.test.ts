import { expect, it } from "vitest";
import type { Parameters } from "../../../../model/index.ts";
import { patches, zookeeperModel } from "../../../../model/zookeeper/index.ts";
import { defectRows } from "../../../../model/zookeeper/testing/index.ts";
import { explore } from "../explore.ts";
import { allFaults } from "../testing/all-faults.ts";

/** About a minute of walks. */
const walksMax = 50_000;

it.each<[string, Parameters]>([
  ["ZOOKEEPER-4925", { without: "4925", committedLog: 9 }],
  ["ZOOKEEPER-2846", { transactions: 3 }],
  ["ZOOKEEPER-3642", { without: "3642" }],
  ["ZOOKEEPER-2310", {}],
  ["torn-record", {}],
  ["truncation", {}],
])("walks with all faults find %s in four of five seeds, and shorten it", async (id, bounds) => {
  const parameters = { ...allFaults, ...bounds, with: patches("3.9.5", [id]) };
  const lengths: number[] = [];
  for (const seed of [1, 2, 3, 4, 5]) {
    const { counterexample } = await explore(zookeeperModel, {
      mode: "simulation",
      symmetry: true,
      walksMax,
      seed,
      parameters,
    });
    if (counterexample !== null) lengths.push(counterexample.length);
  }
  expect(lengths.length).toBeGreaterThanOrEqual(4);
  expect(Math.max(...lengths)).toBeLessThanOrEqual(1.3 * defectRows.find((row) => row.id === id)!.states);
});
