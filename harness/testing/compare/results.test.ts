import { expect, test } from "vitest";
import { firstDifference, parseStable } from "./results.ts";

function differenceOf(base: object, other: object): string | undefined {
  return firstDifference(parseStable(JSON.stringify(base)), parseStable(JSON.stringify(other)));
}

test("times and the audit's counts are not differences", () => {
  const base = { verdict: "holds", seconds: 1, audited: 29, detail: "audited 29 of 2,928 states" };
  const other = { verdict: "holds", seconds: 2, audited: 1031, detail: "audited 1,031 of 2,928 states" };
  expect(differenceOf(base, other)).toBeUndefined();
});

test("a changed, added or removed field is a difference", () => {
  const base = { verdict: "holds", checks: [{ states: 1 }] };
  expect(differenceOf(base, { ...base, checks: [{ states: 2 }] })).toBe(".checks.0.states: 1 -> 2");
  expect(differenceOf(base, { ...base, depth: 3 })).toBe(".depth: absent -> 3");
  expect(differenceOf(base, { ...base, checks: [] })).toBe('.checks.0: {"states":1} -> absent');
});

test("the memory in a plan is compared", () => {
  expect(differenceOf({ memory: "1g" }, { memory: "2g" })).toBe('.memory: "1g" -> "2g"');
});

test("other output is compared line by line", () => {
  expect(firstDifference(parseStable("a\nb"), parseStable("a\nc"))).toBe('.lines.1: "b" -> "c"');
});
