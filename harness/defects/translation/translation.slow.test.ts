import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { explore, withDefects, buildModel } from "../../../checkers/exploration/index.ts";
import { serverDefect } from "../../../model/index.ts";
import { repairs, zookeeperModel, parametersOfExploration } from "../../../model/zookeeper/index.ts";
import { formatStep, parseStep } from "../../faults/step-text.ts";
import { noProgress } from "../../terminal/progress.ts";
import { reproductions, stepsOf } from "../reproductions.ts";
import { scheduleNear } from "./performable.ts";
import { performingCommand } from "./run-options.ts";
import { translate, type Translation, type TranslatedSchedule } from "./translation.ts";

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

// Stock 3.9.6 has taken these steps, and shown each defect.
test.each(["kept-ack", "growing-snapshot", "session-returns", "unwritten-epoch", "observer-sync"])(
  "the steps and the options for %s stay the same",
  async (id) => {
    const { steps, options } = (await translationOf(id)) as TranslatedSchedule;
    const lines = [performingCommand("3.9.6", "schedule.json", options), ...steps.map(formatStep)];
    await expect(`${lines.join("\n")}\n`).toMatchFileSnapshot(`testing/${id}.txt`);
  },
  120_000,
);

test("every action of the model has a translation", () => {
  const source = readFileSync(new URL("translation.ts", import.meta.url), "utf8");
  const names = [{ connections: 1 }, { rounds: 1 }].flatMap((parameters) =>
    buildModel(zookeeperModel, { parameters }).actions.map(({ name }) => name),
  );
  expect(names.filter((name) => !source.includes(`"${name}"`))).toEqual([]);
});

test("finds a schedule with simple faults for the defect of a walk with a slow disk", async () => {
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
  const { steps } = (await scheduleNear(result, counterexample))!;
  expect(steps.map(formatStep).map(parseStep)).toEqual(steps);
}, 120_000);
