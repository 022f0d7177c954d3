import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { readMessages } from "../../../model/index.ts";
import { zabModel } from "../../../model/zab/index.ts";
import { validateMessages } from "./validation.ts";

/**
 * What three stock servers of 3.9 sent each other. In `stale-epoch`, a server refuses its leader, and then
 * raises the next epoch. In `broken-sync`, one returns to its leader, and later dies before it writes a new
 * epoch.
 */
const records = ["stale-epoch", "broken-sync", "three-kills", "legal-election"].map((name) => {
  const events = readMessages(readFileSync(new URL(`testing/${name}.log`, import.meta.url), "utf8"));
  return events.toSorted((one, other) => one.timeMs - other.timeMs);
});

it("the right model explains each record, and each choice of DIFF, TRUNC or SNAP", () => {
  for (const record of records) {
    const { deviation, syncModes } = validateMessages(record, 3, { releases: ["3.9.6"] });
    expect(deviation).toBeUndefined();
    expect(syncModes).toBeGreaterThan(0);
  }
});

it("a model with a seeded defect does not, unless it can do all that real servers do", () => {
  const ofServers = Object.entries(zabModel.variants!).filter(
    ([, { parameters }]) => parameters?.["reads"] === undefined,
  );
  const unnoticed = ofServers
    .map(([variant]) => variant)
    .filter((variant) =>
      records.every((record) => validateMessages(record, 3, { variant }).deviation === undefined),
    );
  // A real election picks the server with the most recent history. And what half of the servers have, every
  // real quorum has.
  expect(unnoticed).toEqual(["half-quorum", "own-history"]);
});

it("reports a broken invariant, although the model has sent every message", () => {
  const { deviation } = validateMessages(records[2]!, 3, { variant: "corrupted-proposal" });
  expect(deviation?.wrong).toEqual({ kind: "invariant-broken", details: { invariant: "Integrity" } });
});
