import * as fc from "fast-check";
import { Command } from "commander";
import { expect, test } from "vitest";
import { formatRunSpec, parseRunSpec } from "../../run/parse-spec.ts";
import { wordsOfRun } from "../../run/spec-flags.ts";
import { addRunFlags } from "./flags.ts";

const givenOptions = fc.record(
  {
    faults: fc.constantFrom("none", "all", "targeted", "kill,pause"),
    time: fc.constantFrom("1500ms", "2m"),
    rate: fc.nat(5000),
    observers: fc.nat(2),
    cluster: fc.constantFrom("embedded", "docker"),
    messages: fc.boolean(),
    options: fc.constant({ keys: 3 }),
  },
  { requiredKeys: [] },
);

const ownBuild = {
  cluster: "docker",
  distribution: "build.tar.gz",
  config: ["tickTime=2000", "syncLimit=5"],
  set: { snapCount: 50 },
  jvm: ["-Xmx1g", "-Da=b"],
} as const;

test("the manifest and the command that repeats a run both mean that run", async () => {
  await fc.assert(
    fc.property(fc.oneof(givenOptions, fc.constant(ownBuild)), (options) => {
      const spec = parseRunSpec("register", options);
      const { workload, ...written } = formatRunSpec(spec);
      expect(parseRunSpec(workload, written)).toEqual(spec);
      const command = new Command().argument("<workload>");
      const given = addRunFlags(command);
      command.parse(wordsOfRun(spec).slice(1), { from: "user" });
      expect(parseRunSpec(workload, given())).toEqual(spec);
    }),
  );
});

test("an option without a flag reaches the command of a plan's job in another way", () => {
  const words = (options: object): string =>
    wordsOfRun(parseRunSpec("register", { cluster: "docker", seed: 1, ...options })).join(" ");
  expect(words({ path: "truncation" })).toContain("--schedule model:truncation");
  expect(words({ dimensions: "high-ids" })).toContain("--dimensions high-ids");
  expect(words({ dimensions: "high-ids" })).not.toContain("--first-id");
});
