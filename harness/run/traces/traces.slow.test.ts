import { afterEach, beforeEach, expect, test } from "vitest";
import type { Cluster } from "../../../clusters/cluster.ts";
import { sized } from "../../../model/testing/index.ts";
import { modelHistory } from "./perform.ts";
import {
  expectEqualPaths,
  expectSameFailure,
  mistakes,
  randomScript,
  recipes,
  startedCluster,
} from "./testing/index.ts";

let cluster: Cluster;
beforeEach(async () => void (cluster = await startedCluster("embedded")));
afterEach(() => cluster.stop());

const inGate = ["watch-parent", "no-fencing", "takes-leadership-back", "never-released", "no-protection"];

test.each(mistakes.filter(([, variant]) => sized(inGate.includes(variant), true)))(
  "%s, %s: the model, its history and the embedded ensemble show the same failure",
  (name, variant) => expectSameFailure(cluster, name, variant, 1),
);

test.each(recipes)("%s: random paths give the model's history on the embedded ensemble", (name) =>
  expectEqualPaths(cluster, name, sized(2, name === "leader-election" ? 1000 : 200)),
);

test("so do paths of the plain service, with several candidacies", () =>
  expectEqualPaths(cluster, "leader-election", sized(5, 200), { unreduced: true, candidacies: 3 }));

test("random paths of every variant have a history", async () => {
  for (const [name, variant] of mistakes)
    for (let seed = 0; seed < sized(1, 100); seed++)
      await expect
        .soft(modelHistory(randomScript(name, seed, {}, variant)), `${variant} ${seed}`)
        .resolves.toContainEqual(expect.objectContaining({ process: "program-1", f: "session" }));
});
