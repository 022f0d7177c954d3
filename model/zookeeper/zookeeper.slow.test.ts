import { expect, it, vi } from "vitest";
import { sized } from "../testing/index.ts";
import {
  exploreEachDefect,
  explore,
  type ExplorationResult,
  completeParameters,
} from "../../checkers/models/index.ts";
import { exploreNaively } from "../../checkers/models/testing/index.ts";
import { InputError, type Parameters } from "../index.ts";
import { patches, zookeeperModel } from "./index.ts";
import { patched, testDefects, testPatches, defectRows } from "./testing/index.ts";

// An exploration takes seconds, but on a busy machine minutes.
vi.setConfig({ testTimeout: 900_000 });

testDefects(
  defectRows.filter(({ large }) => large !== "both").filter(({ id }) => sized(id === "ZOOKEEPER-1549", true)),
);
// The rows without bounds share one exploration.
testPatches(
  defectRows
    .filter(({ large }) => large === undefined)
    .filter(({ release, bounds }) => sized(bounds === undefined && !release.startsWith("3.4."), true)),
);

it("finds each defect of a release, one after the other", { tags: "soak" }, async () => {
  const { counterexamples, verdicts } = await exploreEachDefect(zookeeperModel, {
    parameters: { release: "3.9.3" },
    symmetry: true,
  });
  expect(counterexamples?.map(({ issues, length }) => [issues, length])).toEqual([
    [["ZOOKEEPER-1549"], 11],
    [["ZOOKEEPER-1653"], 15],
    [["ZOOKEEPER-4925"], 19],
  ]);
  const violated = verdicts.filter(({ verdict }) => verdict === "violated");
  expect(violated.map(({ name }) => name)).toEqual(["SameHistory", "StartsAgain"]);
});

it("counts the states of a patched server", async () => {
  const { generated, distinct, depth, witnesses } = await patched("3.9.5", {});
  expect([generated, distinct, depth]).toEqual([165_159, 65_134, 37]);
  expect(witnesses.filter(({ seen }) => !seen)).toEqual([]);
});

it("finds a leader by votes, in place of one step", async () => {
  const parameters = {
    ...{ rounds: 2, epochs: 2, transactions: 0, departures: 0, crashesBetweenWrites: false },
    with: patches("3.9.5", []),
  };
  const { counterexample } = await explore(zookeeperModel, {
    parameters,
    properties: ["SynchronizesByDIFF"],
  });
  expect(counterexample?.steps.map(({ action }) => action)).toEqual([
    ...["Crash", "LookForLeader", "ReceiveNotmsg", "ReceiveNotmsg", "ReceiveNotmsg", "HandleNotmsg"],
    ...["ReceiveNotmsg", "HandleNotmsg", "FollowLeader", "SyncWithLeader", "SyncWithLeader"],
  ]);
});

it("refuses a fix that a release has already, and to take away one that it lacks", async () => {
  const exploring = (parameters: Parameters): Promise<ExplorationResult> =>
    explore(zookeeperModel, { parameters });
  await expect(exploring({ release: "3.9.4", with: "4925" })).rejects.toThrow(
    "3.9.4 has the fix of ZOOKEEPER-4925 already",
  );
  await expect(exploring({ release: "3.9.3", without: "4925" })).rejects.toThrow(
    "3.9.3 does not have a fix of ZOOKEEPER-4925",
  );
  await expect(exploring({ release: "3.9.x" })).rejects.toThrow(InputError);
});

it("agrees with the slow twin", async () => {
  const parameters = { with: patches("3.9.5", []), transactions: 1, crashes: 0, epochs: 2 };
  const fast = await explore(zookeeperModel, { parameters });
  const slow = exploreNaively(zookeeperModel.build(completeParameters(zookeeperModel, parameters)));
  expect([fast.generated, fast.distinct, fast.depth]).toEqual([slow.generated, slow.distinct, slow.depth]);
  expect(fast.ending).toBe("complete");
});
