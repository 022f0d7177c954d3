import { expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { findFalseAlarm } from "./testing/scripts/legal-views.ts";

test("no view of a legal script has a violation", () => {
  for (let seed = 0; seed < sized(1000, 20_000); seed++) expect(findFalseAlarm(seed)).toBeUndefined();
});

test("a window keeps an open addWatch that is old at one eviction, and new at the next", () => {
  expect(findFalseAlarm(47_217)).toBeUndefined();
});
