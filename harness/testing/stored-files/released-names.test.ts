import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { documentedNames } from "./documented-names.ts";

const list = join(import.meta.dirname, "released-names.txt");
const released = readFileSync(list, "utf8").trimEnd().split("\n");
const documented = documentedNames(join(import.meta.dirname, "../../.."));

test("every command, option, JSON field and exported name of the last release still exists", async () => {
  expect(released.filter((name) => !documented.has(name))).toEqual([]);
  if (process.env["ZABCHECK_RELEASE"] === "yes")
    await expect(`${[...documented].toSorted().join("\n")}\n`).toMatchFileSnapshot(list);
});

test.each([
  "command docker clean",
  "option run --faults",
  "option nightly --no-patches",
  "option explore --simulate",
  "field nightly summary.failures[].isNew",
  "field plan runs[].patches",
  "export zabcheck/harness run",
])("the list has the %s", (name) => {
  expect(released).toContain(name);
});
