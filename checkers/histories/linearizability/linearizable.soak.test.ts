import { expect, test } from "vitest";
import { testSeed } from "../../../model/testing/index.ts";
import { compareSpecialised, compareWithSlowTwin } from "./testing/twin-comparison.ts";

/** 300,000 random histories against the slow twin; in parts, so that the test shows its progress. */
test.each(Array.from({ length: 10 }, (_, part) => part))(
  "the search agrees with the slow twin on 20,000 histories, part %i",
  { timeout: 600_000 },
  async (part) => {
    expect((await compareWithSlowTwin(20_000, 7, "search", testSeed + part)).violated).toBeGreaterThan(100);
  },
);

test.each(Array.from({ length: 5 }, (_, part) => part))(
  "the specialised algorithms agree with the slow twin on 20,000 histories, part %i",
  { timeout: 600_000 },
  async (part) => {
    expect((await compareSpecialised(20_000, 8, testSeed + part)).violated).toBeGreaterThan(100);
  },
);
