import { expect, test } from "vitest";
import { hasDefect, isServerDefect } from "../../model/index.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareClients } from "../run/prepare.ts";
import { loadWorkload } from "../workloads/index.ts";
import { judgeResult } from "./reproduce.ts";
import { findReproduction, reproductions, specOfReproduction } from "./reproductions.ts";

test.each(reproductions.filter(({ reproduction }) => reproduction.compares === undefined))(
  "$name is a valid run on releases that are as its record says",
  async (chosen) => {
    const { defect, reproduction } = chosen;
    const { affected, unaffected = [], steps } = reproduction;
    for (const release of [...affected, ...unaffected]) {
      expect([release, isServerDefect(defect) && hasDefect(release, defect)]).toEqual([
        release,
        affected.includes(release),
      ]);
      const { workload, options } = await specOfReproduction(
        reproduction,
        release,
        typeof steps === "string" ? undefined : steps,
        () => {},
      );
      prepareClients(parseRunSpec(workload, options), await loadWorkload(workload));
    }
  },
);

test("every reproduction has its own name, and has been measured", () => {
  expect(new Set(reproductions.map(({ name }) => name)).size).toBe(reproductions.length);
  expect(reproductions.filter(({ reproduction }) => reproduction.measured === undefined)).toEqual([]);
});

test.each([
  [{ isAffected: true, runs: 3, shown: 1 }, undefined, "holds"],
  [{ isAffected: true, runs: 3, shown: 0 }, undefined, "violated"],
  [{ isAffected: true, runs: 10, shown: 8 }, 10, "violated"],
  [{ isAffected: false, runs: 1, shown: 0 }, undefined, "holds"],
  [{ isAffected: false, runs: 1, shown: 1 }, undefined, "violated"],
  [{ isAffected: false, runs: 1, shown: 0, unfinished: ["a step was not taken"] }, undefined, "unknown"],
] as const)("judges %j of %s requested runs as %s", (result, runs, verdict) => {
  expect(
    judgeResult(findReproduction("4925"), { on: "3.9.3", unfinished: [], directories: [], ...result }, runs)
      .verdict,
  ).toBe(verdict);
});

test("a defect without a reproduction is answered with the command that shows it in the model", () => {
  expect(() => findReproduction("4685")).toThrow(
    expect.objectContaining({ hint: expect.stringContaining("zabcheck explore zookeeper") }),
  );
});
