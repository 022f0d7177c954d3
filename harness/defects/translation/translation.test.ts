import { expect, test } from "vitest";
import { explore, withDefects, type Counterexample } from "../../../checkers/exploration/index.ts";
import type { Parameters } from "../../../model/index.ts";
import { repairs, zookeeperModel } from "../../../model/zookeeper/index.ts";
import { scheduleNear } from "./performable.ts";
import { translate, type Translation } from "./translation.ts";

async function translationOf(id: DefectId): Promise<Translation> {
  const { release, bounds = {}, beside = [] } = defectRows.find((row) => row.id === id)!;
  const given: Parameters = { ...bounds, release, with: repairs(release, [id, ...beside]) };
  const { parameters, counterexample } = await explore(zookeeperModel, { parameters: given, symmetry: true });
  return translate(parameters, counterexample as Counterexample);
}

test("each packet of a counterexample passes when the model's server processes it", async () => {
  const translation = await translationOf(2845);
  expect(translation).toEqual({
    steps: [
      "wait until quiet",
      "hold DIFF,TRUNC,SNAP,PROPOSAL,COMMIT,NEWLEADER,UPTODATE,ACK from all to all",
      "write at L",
      "pass PROPOSAL from L to B",
      "pass ACK from B to L",
      "wait for answer 1",
      "wait for PROPOSAL from L to A",
      "wait for COMMIT from L to B",
      "kill L",
      "wait until B is down",
      "wait until A is down",
      "wait for DIFF,TRUNC,SNAP from B to A",
      "pass NEWLEADER from B to A",
      "pass ACK from A to B",
      "wait until B leads",
      "wait for UPTODATE from B to A",
      "release all",
      "start L",
      "end",
    ],
  });
  const { steps } = translation as Extract<Translation, { readonly steps: unknown }>;
  expect(readSchedule(steps, "2845")).toHaveLength(steps.length);
}, 120_000);

test("says what stock servers cannot be made to do", async () => {
  expect(await translationOf(4685)).toEqual({
    obstacle: "nothing makes a stock server take the step AckProposalBeforeNewLeader",
  });
}, 120_000);

test("finds a schedule for a walk that has used a fault which stock servers cannot be given", async () => {
  const given = { release: "3.9.3", with: repairs("3.9.3", [4925]), slowLeaderDisk: true, crashes: 2 };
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
  expect(readSchedule(steps, "4925")).toHaveLength(steps.length);
}, 120_000);
