import { expect, test } from "vitest";
import type { ExplorationResult } from "../../../checkers/models/index.ts";
import type { Parameters } from "../../../model/index.ts";
import { patches, zookeeperModel } from "../../../model/zookeeper/index.ts";
import { defectLines } from "./defect-lines.ts";
import { type DefectChoice, chooseDefect } from "./known-defects.ts";

const choose = (given: Parameters, flags: { defect?: string; simulate?: boolean } = {}): DefectChoice =>
  chooseDefect(zookeeperModel, given, flags)!;
const fixesOf = ({ parameters }: DefectChoice): readonly string[] =>
  String(parameters["with"]).split(",").toSorted();

test.each([
  [{ release: "3.9.3" }, "ZOOKEEPER-4925"],
  [{ release: "3.9.3", with: "4925" }, "kept-ack"],
  [{ release: "3.9.5" }, "kept-ack"],
  [{ release: "3.9.5", without: "4925" }, "ZOOKEEPER-4925"],
  [{ release: "3.8.4" }, "ZOOKEEPER-4643"],
])("without bounds, %j is about its worst loss, %s", (given, id) => {
  const { chosen, parameters } = choose(given);
  expect(chosen?.id).toBe(id);
  expect(
    zookeeperModel.defects!({ upgradeTo: "none", without: "", ...parameters }).map(({ issue }) => issue),
  ).toEqual([id]);
});

test("the user's own bounds and questions are explored as they are", () => {
  expect(choose({ crashes: 2 }).parameters).toEqual({ crashes: 2 });
  expect(choose({}, { simulate: true }).parameters).toEqual({});
});

test("--defect takes a release that has it, and its bounds unless others are given", () => {
  expect(choose({}, { defect: "ZOOKEEPER-4925" }).parameters["release"]).toBe("3.9.3");
  expect(choose({ crashes: 0 }, { defect: "kept-ack" }).parameters).toMatchObject({
    slowLeaderDisk: true,
    crashes: 0,
  });
  expect(fixesOf(choose({ release: "3.9.4" }, { defect: "4712" }))).toEqual(
    patches("3.9.4").split(",").toSorted(),
  );
});

test("refuses a defect that the model lacks, and a fix that the release has", () => {
  expect(() => choose({}, { defect: "4924" })).toThrow("unknown defect '4924'");
  expect(() => choose({}, { defect: "optimized-watches" })).toThrow(
    "the model has no bounds for optimized-watches",
  );
  expect(() => choose({ release: "3.9.4", with: "4925" })).toThrow("has the fix of ZOOKEEPER-4925 already");
});

test("a result names the defects that it has not shown", () => {
  const choice = choose({ release: "3.9.3", crashes: 0 });
  const told = (issues: readonly string[] | undefined): string => {
    const counterexample = issues === undefined ? null : { issues };
    return defectLines(choice, { parameters: choice.parameters, counterexample } as ExplorationResult).join(
      "\n",
    );
  };
  expect(told(undefined)).toMatch(/this search did not reach.*\n {2}lost writes: 4925, kept-ack/);
  expect(told(undefined)).toMatch(/not in the model.*optimized-watches/s);
  expect(told(["ZOOKEEPER-4925"])).not.toContain("4925");
  expect(told(["ZOOKEEPER-4925"])).toContain("zabcheck explore zookeeper --release 3.9.3 --defect kept-ack");
});
