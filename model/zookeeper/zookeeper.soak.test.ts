import { expect, it } from "vitest";
import { exploreEachDefect, explore } from "../../checkers/models/index.ts";
import { patches, zookeeperModel } from "./index.ts";
import { testDefects, testPatches, defectRows } from "./testing/index.ts";

testDefects(defectRows.filter(({ large }) => large === "both"));
testPatches(defectRows.filter(({ large }) => large !== undefined));

it("finds that a rolling upgrade from 3.9.3 loses data without any fault", async () => {
  const { counterexamples } = await exploreEachDefect(zookeeperModel, {
    parameters: { release: "3.9.3", upgradeTo: "3.9.5", crashes: 0, departures: 0 },
    symmetry: true,
  });
  expect(counterexamples?.map(({ issues }) => issues)).toContainEqual(["ZOOKEEPER-4925"]);
});

it("finds that two disk errors can stop a whole ensemble of 3.9.5 for good", async () => {
  const { counterexample } = await explore(zookeeperModel, {
    parameters: {
      with: patches("3.9.5", ["ZOOKEEPER-4882"]),
      transactions: 3,
      epochs: 2,
      crashes: 2,
      departures: 0,
      diskErrors: 2,
      crashesBetweenWrites: false,
    },
    properties: ["QuorumServesAgain"],
    recoverability: true,
    symmetry: true,
  });
  expect([counterexample?.property, counterexample?.length]).toEqual(["QuorumServesAgain", 31]);
});
