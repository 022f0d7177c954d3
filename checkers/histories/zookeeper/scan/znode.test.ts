import { expect, test } from "vitest";
import { union } from "./znode.ts";

test("more than 64 possible values count as unknown", () => {
  const values = Array.from({ length: 64 }, (_, value) => value);
  expect(union(values.slice(1), [0])).toHaveLength(64);
  expect(union(values, [64])).toBeUndefined();
});
