import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { type Reproduction, hasDefect, isServerDefect } from "../../model/index.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareClients } from "../run/prepare-clients.ts";
import { loadWorkload } from "../workloads/index.ts";
import { specOfReproduction } from "./reproduction-runs.ts";
import { variantOf } from "./variant.ts";
import { findReproduction, reproductions } from "./reproductions.ts";
import { checkResult } from "./side-verdict.ts";

test.each(reproductions.filter(({ reproduction }) => reproduction.compares === undefined))(
  "$name is a valid run on releases that are as its record says",
  async (chosen) => {
    const { defect, reproduction } = chosen;
    const { affected, unaffected = [] } = reproduction;
    for (const release of [...affected, ...unaffected]) {
      expect([release, isServerDefect(defect) && hasDefect(release, defect)]).toEqual([
        release,
        affected.includes(release),
      ]);
      for (const variant of [variantOf(reproduction), variantOf(reproduction, { isControl: true })]) {
        const steps = typeof variant.steps === "string" ? undefined : variant.steps;
        // The image of an application would need an Engine.
        const { application, ...run } = variant.run ?? {};
        const app = application === undefined ? {} : { app: "true" };
        const { workload, options } = await specOfReproduction({ ...variant, run }, release, steps, () => {});
        prepareClients(parseRunSpec(workload, { ...options, ...app }), await loadWorkload(workload));
      }
    }
  },
);

test("every reproduction has its own name", () => {
  expect(new Set(reproductions.map(({ name }) => name)).size).toBe(reproductions.length);
});

test("the control run lacks the decisive steps and options, and nothing else", () => {
  const reproduction: Reproduction = {
    ...{
      affected: ["3.9.6"],
      shows: { violates: "recovery" },
      run: { rate: 5 },
      decisiveOptions: { jvm: ["-Dx"] },
    },
    steps: ["kill A", { decisive: ["power-cut B"], otherwise: ["kill B"] }, { decisive: ["kill A"] }, "end"],
  };
  expect(variantOf(reproduction)).toEqual({
    run: { rate: 5, jvm: ["-Dx"] },
    steps: ["kill A", "power-cut B", "kill A", "end"],
  });
  expect(variantOf(reproduction, { isControl: true })).toEqual({
    run: { rate: 5 },
    steps: ["kill A", "kill B", "end"],
  });
});

test.each([
  [{ isAffected: true, runs: 3, shown: 1 }, undefined, "holds"],
  [{ isAffected: true, runs: 3, shown: 0 }, undefined, "violated"],
  [{ isAffected: true, runs: 10, shown: 8 }, 10, "violated"],
  [{ isAffected: false, runs: 1, shown: 0 }, undefined, "holds"],
  [{ isAffected: false, runs: 1, shown: 1 }, undefined, "violated"],
  [{ isAffected: false, runs: 1, shown: 0, unfinished: ["a step was not taken"] }, undefined, "unknown"],
] as const)("checks %j of %s requested runs as %s", (result, runs, verdict) => {
  expect(
    checkResult(
      findReproduction("4925"),
      { on: "3.9.3", isControl: false, unfinished: [], directories: [], ...result },
      runs,
    ).verdict,
  ).toBe(verdict);
});

test("a defect without a reproduction is answered with the command that shows it in the model", () => {
  expect(() => findReproduction("2872")).toThrow(
    expect.objectContaining({ hint: expect.stringContaining("zabcheck explore zookeeper") }),
  );
});

// After a rename, such a sign never shows. Only a run on real servers would notice that.
test("every check and every count that a symptom names exists", () => {
  const root = new URL("../../", import.meta.url);
  const read = (path: string): string => readFileSync(new URL(path, root), "utf8");
  const checks = read("docs/reference/checks.md");
  const sources = readdirSync(new URL("checkers", root), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts") && !path.endsWith(".test.ts"))
    .map((path) => read(`checkers/${path}`))
    .join("\n");
  const missing = reproductions
    .flatMap(({ reproduction }) => reproduction.shows)
    .flatMap((sign) => {
      if ("counts" in sign) return sign.counts.filter((name) => !sources.includes(`"${name}"`));
      return "violates" in sign && !checks.includes(`| \`${sign.violates}\` |`) ? [sign.violates] : [];
    });
  expect(missing).toEqual([]);
});
