import { expect, test } from "vitest";
import { findDifference } from "./logged.ts";

test.each<readonly [string, object, object]>([
  ["a field that is not expected", { a: 1, b: undefined }, { a: 1, b: 2, c: 3 }],
  ["equal lists", { a: [{ b: 1 }] }, { a: [{ b: 1 }] }],
  ...["children", "ephemerals", "paths", "identities"].map(
    (name) => [`the order of ${name}`, { a: { [name]: [1, 2] } }, { a: { [name]: [2, 1] } }] as const,
  ),
])("no difference: %s", (_, expected, found) => {
  expect(findDifference(expected, found)).toBeUndefined();
});

test.each([
  [
    "a nested value",
    { stat: { version: 3 } },
    { stat: { version: 4 } },
    { place: "stat.version", expected: 3, found: 4 },
  ],
  ["a zxid", { mzxid: 2 ** 32 + 1 }, { mzxid: null }, { place: "mzxid", found: null }],
  ["a missing field", { stat: {} }, {}, { place: "stat", found: undefined }],
  ["a missing list", { children: [] }, { children: null }, { place: "children", found: null }],
  ["the order of another list", { results: [7, 8] }, { results: [8, 7] }, { place: "results.0" }],
  ["a longer list", { results: [7] }, { results: [7, 8] }, { length: 2, expectedLength: 1 }],
  ["a missing child", { children: ["a", "b"] }, { children: ["a"] }, { missing: '"b"' }],
  ["a surplus child", { children: ["a"] }, { children: ["a", "b"] }, { extra: '"b"' }],
  ["a child twice", { children: ["a"] }, { children: ["a", "a"] }, { hasDuplicate: true }],
])("a difference names its place and values: %s", (_, expected, found, named) => {
  expect(findDifference(expected, found)).toMatchObject(named);
});
