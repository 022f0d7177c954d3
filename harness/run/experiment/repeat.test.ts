import { expect, test } from "vitest";
import { blameOf, compare, repeat } from "./repeat.ts";

/** A failure whose tries give these results in turn. One try too many fails the test. */
function scripted(tries: Record<string, string>) {
  const left = Object.fromEntries(Object.entries(tries).map(([on, each]) => [on, each.split(" ")]));
  return {
    left,
    cleanMin: () => 3,
    tryOn: async (on) => left[on]?.shift() ?? expect.unreachable(`a further try on the ${on}`),
  };
}

test.each([
  ["present", "present"],
  ["clean clean present", "present"],
  ["broken incomplete present", "present"],
  ["clean clean clean", "absent"],
  ["clean incomplete incomplete clean clean", "absent"],
  ["clean broken clean clean", "undecided"],
  ["incomplete clean clean incomplete incomplete", "undecided"],
  ["broken broken broken", "undecided"],
  ["clean clean stopped", "undecided"],
])("after the tries %s, a failure is %s", async (tries, presence) => {
  const failure = scripted({ build: tries });
  expect(await repeat(failure, "build")).toBe(presence);
  expect(failure.left.build).toEqual([]);
});

test.each([
  ["yours", { baseline: "clean clean clean", build: "clean present" }],
  ["new", { baseline: "clean present" }],
  ["new", { baseline: "clean stopped", build: "present" }],
  ["unrepeated", { baseline: "clean clean clean", build: "clean clean clean" }],
  ["unrepeated", { baseline: "clean clean clean", build: "stopped" }],
])("a failure is %s after %j", async (blame, tries) => {
  expect(blameOf(await compare(scripted(tries)))).toBe(blame);
});

test("a failure is known only if the baseline has it, and patches remove it", () => {
  const presences = ["present", "absent", "undecided"];
  const all = presences.flatMap((onBaseline) =>
    presences.map((withPatches) => ({ onBaseline, withPatches })),
  );
  expect(all.filter((answers) => blameOf(answers) === "known")).toEqual([
    { onBaseline: "present", withPatches: "absent" },
  ]);
});
