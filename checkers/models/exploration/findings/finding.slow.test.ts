import { expect, it } from "vitest";
import { dieHard, twoPhaseCommit } from "../../../../model/examples/index.ts";
import { type ModelDefinition, successors } from "../../../../model/index.ts";
import { leaderElectionModel } from "../../../../model/recipes/index.ts";
import { zabModel } from "../../../../model/zab/index.ts";
import { zookeeperModel } from "../../../../model/zookeeper/index.ts";
import { buildModel, explore } from "../explore.ts";
import { encodeValue, findingOf, pathOf, type PathStep, showValue } from "../../index.ts";
import { detailsOf, type PathDetails } from "./path-details.ts";

async function detailsFor(
  definition: ModelDefinition,
  choice: { readonly variant?: string },
): Promise<PathDetails> {
  const { counterexample } = await explore(definition, { ...choice, symmetry: definition === zabModel });
  return detailsOf(buildModel(definition, choice), counterexample!);
}

it("shows the two leaders in the picture", { tags: "soak" }, async () => {
  const { pictures } = await detailsFor(zabModel, { variant: "half-quorum" });
  const leaders = pictures?.at(-1)?.filter(({ role, epoch }) => role === "leader" && epoch === 1);
  expect(leaders?.map(({ name }) => name)).toEqual(["s2", "s4"]);
});

it("names the znode that blocks an election, from the step that creates it", async () => {
  const { finding, pictures, steps } = await detailsFor(leaderElectionModel, { variant: "no-protection" });
  expect(finding?.sentence).toBe(
    "Nobody can ever lead: candidate-0 blocks the queue, and its owner c1 does not know of it",
  );
  expect(steps[1]?.explanation).toBe(
    "ZooKeeper creates candidate-0 for c1, but the reply is lost. c1 sends create again.",
  );
  expect(pictures?.at(-1)?.[0]?.rows?.[0]?.items[0]).toEqual({
    text: "candidate-0",
    notes: ["owner c1", "watched by c1"],
  });
});

/** The shortest path to ZOOKEEPER-4925. To explore it again would take seconds. */
const pathTo4925 = `Propose s1, Crash s1, Elect s1 s2, SyncWithLeader s2 s1, SyncWithLeader s2 s1,
  SyncWithLeader s2 s1, SyncWithLeader s2 s1, Depart s1, Elect s2 s3, SyncWithLeader s3 s2,
  SyncWithLeader s3 s2, ProcessAck s2 s3, SyncWithLeader s3 s2, Propose s2,
  ProcessPacket s3 s2, SyncRequestProcessor s3, ProcessAck s2 s3, ProcessPacket s3 s2`;

it("shows the write that ZOOKEEPER-4925 leaves out as lost", () => {
  const model = buildModel(zookeeperModel, { parameters: { release: "3.9.3", with: "1653,1549" } });
  const taken: PathStep[] = [];
  for (const call of pathTo4925.split(/,\s+/)) {
    const { action, parameters, state } = successors(model, taken.at(-1)?.state ?? model.initial[0]).find(
      (each) =>
        [each.action, ...each.parameters.map((value) => showValue(encodeValue(value)))].join(" ") === call,
    )!;
    taken.push({ action: model.actions.find(({ name }) => name === action)!, parameters, state });
  }
  const { finding, pictures, steps } = detailsOf(model, pathOf(model, model.initial[0], taken));
  expect(steps.flatMap(({ explanation }) => explanation?.split(". ")[1] ?? [])).toEqual([
    "It applies 1:2 without adding that to its DIFF cache",
    "This DIFF leaves out 1:2, which s3 lacks",
  ]);
  expect(finding?.sentence).toBe("s2 serves the write 1:2, but s3 serves without it");
  expect(pictures?.at(-1)?.[2]?.rows?.[0]?.items).toContainEqual({ text: "1:2", state: "lost" });
});

it("names the resource managers that disagree", async () => {
  const { finding } = await detailsFor(twoPhaseCommit, { variant: "unprepared-commit" });
  expect(finding?.sentence).toMatch(/^rm\d commits, but rm\d aborts$/);
});

it("names the property if the model has no sentence, and says nothing of a walk that breaks none", async () => {
  const model = { ...buildModel(dieHard, {}), presentation: {} };
  const path = (await explore(dieHard)).counterexample!;
  expect(findingOf(model, path)?.sentence).toBe("NotSolved is broken");
  expect(findingOf(model, { ...path, kind: "walk", steps: path.steps.slice(0, 2) })).toBeUndefined();
});
