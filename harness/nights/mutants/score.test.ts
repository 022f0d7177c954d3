import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { expect, test } from "vitest";
import { findMutants } from "./score.ts";

test("each of the 40 mutants says what it does, and prints when it takes effect", () => {
  const all = findMutants(undefined);
  expect(all).toHaveLength(40);
  for (const path of all) {
    expect(readFileSync(path, "utf8")).toMatch(/^# [^\n]+\.\n/);
    expect(readFileSync(path, "utf8")).toContain(`MUTANT ${basename(path).slice(0, 3)} fired`);
  }
});

test("finds mutants by the beginning of their names", () => {
  expect(findMutants("m04,m14").map((path) => basename(path))).toEqual([
    "m04-read-overtakes-write.btm",
    "m14-acl-not-checked.btm",
  ]);
  expect(() => findMutants("m99")).toThrow("'m99' names no rules");
});
