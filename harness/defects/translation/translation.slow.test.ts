import { expect, test } from "vitest";
import { explore, withDefects } from "../../../checkers/exploration/index.ts";
import { serverDefect } from "../../../model/index.ts";
import { repairs, zookeeperModel, parametersOfExploration } from "../../../model/zookeeper/index.ts";
import { formatStep, parseStep } from "../../faults/step-text.ts";
import { noProgress } from "../../terminal/progress.ts";
import { reproductions, stepsOf } from "../reproductions.ts";
import { scheduleNear } from "./performable.ts";
import { translate, type Translation } from "./translation.ts";

async function translationOf(id: string): Promise<Translation> {
  const given = parametersOfExploration(id, serverDefect(id)!.explorations![0]!);
  const { parameters, counterexample } = await explore(zookeeperModel, { parameters: given, symmetry: true });
  return translate(parameters, counterexample!);
}

// Stock servers have shown each defect with these steps. After a change, run `zabcheck reproduce` before you update them.
test.each(reproductions.filter(({ reproduction }) => reproduction.steps === "from the model"))(
  "the steps of $name stay the same",
  async (chosen) => {
    const { steps = [], model } = await stepsOf(chosen, noProgress);
    expect(Object.keys(model?.cast ?? {})).toEqual(["L", "A", "B"]);
    await expect(`${steps.join("\n")}\n`).toMatchFileSnapshot(`testing/${chosen.name}.txt`);
  },
);

test("says what stock servers cannot be made to do", async () => {
  expect(await translationOf("unwritten-epoch")).toEqual({
    obstacle: expect.stringMatching(
      /lack the step DiskErrorInGetEpochToPropose.*'fail QuorumPeer.setAcceptedEpoch/,
    ),
  });
}, 120_000);

test("finds a schedule for a walk that has used a fault which stock servers cannot be given", async () => {
  const given = {
    release: "3.9.3",
    with: repairs("3.9.3", ["ZOOKEEPER-4925"]),
    slowLeaderDisk: true,
    crashes: 2,
  };
  const found = await explore(zookeeperModel, {
    parameters: given,
    mode: "simulation",
    seed: 1,
    walksMax: 20_000,
  });
  const { result } = await withDefects(zookeeperModel, found, {});
  const counterexample = result.counterexample!;
  expect(translate(result.parameters, counterexample)).toHaveProperty("obstacle");
  const steps = (await scheduleNear(result, counterexample))!;
  expect(steps.map(formatStep).map(parseStep)).toEqual(steps);
}, 120_000);
