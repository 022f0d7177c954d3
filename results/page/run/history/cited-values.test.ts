import { expect, test } from "vitest";
import { hasCitedValues, parseCitedValues } from "./cited-values.ts";

const setData = { path: "/a:1", data: "7 x", version: -1 };
const operations = {
  "write 2": ["write", 2, "ok", 2],
  "write 22": ["write", 22, "info", 22],
  "read 2": ["read", null, "ok", 2],
  "read nothing": ["read", null, "ok", null],
  "cas 0 2": ["cas", [0, 2], "ok", [0, 2]],
  "cas 2 0": ["cas", [2, 0], "fail", [2, 0]],
  set: ["setData", setData, "ok", { ...setData, stat: { version: 3 } }],
} as const;

test.each([
  ["write", "2", ["write 2"]],
  ["write", "22 -> ?", ["write 22"]],
  ["read", "-> 2", ["read 2"]],
  ["read", "-> nil", ["read nothing"]],
  ["cas", "[0, 2]", ["cas 0 2"]],
  ["cas", "[2 0] → fail", ["cas 2 0"]],
  ["cas", "[2 0] → ok", []],
  ["setData", '/a:1 "7 x"', ["set"]],
  ["setData", '/a:1 data="7 x" version=-1 → ok version=3', ["set"]],
  ["setData", '/a:1 "7"', []],
])("%s %s finds %j", (name, text, expected) => {
  const found = Object.entries(operations).filter(([, [f, argument, type, value]]) =>
    parseCitedValues(name, text).every(
      (side) =>
        hasCitedValues({ f, type: "invoke", value: argument }, side) ||
        hasCitedValues({ f, type, value }, side),
    ),
  );
  expect(found.map(([label]) => label)).toEqual(expected);
});
