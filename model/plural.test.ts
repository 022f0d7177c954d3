import { expect, test } from "vitest";
import { countOf, formatCount } from "./plural.ts";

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

test.each([0, 999, 1000, -100, -1000, 100_000, -123_456, 1234.5678, 2 ** 53 - 1, 1e21, Infinity])(
  "writes %d as English does",
  (count) => expect(formatCount(count)).toBe(count.toLocaleString("en")),
);
