import { expect, test } from "vitest";
import { countOf } from "./plural.ts";

test.each([
  ["reads", "read"],
  ["entries", "entry"],
  ["processes", "process"],
  ["responses", "response"],
  ["final reads", "final read"],
  ["pairs of replies", "pair of replies"],
  ["holds for reading", "hold for reading"],
])("counts %s", (many, one) => {
  expect([0, 1, 2000].map((count) => countOf(count, many))).toEqual([
    `0 ${many}`,
    `1 ${one}`,
    `2,000 ${many}`,
  ]);
});
