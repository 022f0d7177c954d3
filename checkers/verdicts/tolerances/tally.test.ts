import { expect, test } from "vitest";
import { mostTolerated } from "./index.ts";

test("overlapping verdicts keep each tolerance with its highest count", () => {
  const parts = [
    { tolerated: { "stale reads": 7, "events under way": 1 } },
    {},
    { tolerated: { "stale reads": 2 } },
  ];
  expect(mostTolerated(parts)).toEqual({ tolerated: { "stale reads": 7, "events under way": 1 } });
  expect(mostTolerated([{}])).toEqual({});
});
