import { expect, test } from "vitest";
import { namesLine } from "./marked-lines.ts";
import { columnsMax } from "./summary.ts";

const named = (...names) => names.map((name) => ({ name }));

test("names take one line, with the number of those that do not fit", () => {
  expect(namesLine("skipped", "not run: ", [])).toEqual([]);
  expect(namesLine("skipped", "not run: ", named("a", "b"))).toEqual(["skipped   not run: a, b"]);
  expect(namesLine("skipped", "not run: ", named("a", "b".repeat(90), "c"))).toEqual([
    "skipped   not run: a and 2 more",
  ]);
});

test.each([
  [[], /word, …$/],
  [["b", "c"], /word, … and 2 more$/],
])("a first name that is a long list is cut, before %j", (others, end) => {
  const lines = namesLine("skipped", "not run: ", named("word, ".repeat(60).trim(), ...others));

  expect(lines).toEqual([expect.stringMatching(end)]);
  expect(lines[0].length).toBeLessThanOrEqual(columnsMax);
});

test.each([
  ["", `${"my disks/".repeat(12)}log.1`],
  ["a long reason ".repeat(7), "Goes on"],
])("any other name stays whole, after %j", (before, name) => {
  const lines = namesLine("skipped", before, named(name));

  expect(lines.join(" ").replaceAll(/ +/g, " ")).toContain(name);
});
