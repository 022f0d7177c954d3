import { expect, test } from "vitest";
import { differenceOf } from "./difference.ts";

test.each<readonly [string, object, object]>([
  ["a field that is not expected", { a: 1, b: undefined }, { a: 1, b: 2, c: 3 }],
  ["equal lists", { a: [{ b: 1 }] }, { a: [{ b: 1 }] }],
  ...["children", "ephemerals", "paths", "identities"].map(
    (name) => [`the order of ${name}`, { a: { [name]: [1, 2] } }, { a: { [name]: [2, 1] } }] as const,
  ),
])("no difference: %s", (_, expected, found) => {
  expect(differenceOf(expected, found)).toBeUndefined();
});

test.each([
  ["a nested value", { stat: { version: 3 } }, { stat: { version: 4 } }, ["stat.version", "3", "4"]],
  ["a zxid", { mzxid: 2 ** 32 + 1 }, { mzxid: null }, ["mzxid", "1:1", "null"]],
  ["a missing field", { stat: {} }, {}, ["stat"]],
  ["a missing list", { children: [] }, { children: null }, ["children", "null"]],
  ["the order of another list", { results: [7, 8] }, { results: [8, 7] }, ["results.0"]],
  ["a longer list", { results: [7] }, { results: [7, 8] }, ["results", "1", "2"]],
  ["a missing child", { children: ["a", "b"] }, { children: ["a"] }, ['"b"']],
  ["a surplus child", { children: ["a"] }, { children: ["a", "b"] }, ['"b"']],
  ["a child twice", { children: ["a"] }, { children: ["a", "a"] }, ["children"]],
])("a difference names its place and values: %s", (_, expected, found, named) => {
  expect(differenceOf(expected, found)?.split(/[ ,;]/)).toEqual(expect.arrayContaining(named));
});

test("long data are cut", () => {
  expect(differenceOf({ data: "" }, { data: "x".repeat(1000) })).toMatch(/"x{119}…/);
});
