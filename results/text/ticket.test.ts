import { expect, it } from "vitest";
import { knownIssue } from "../../model/defects/testing/index.ts";
import type { Manifest } from "../store/manifest.ts";
import { ticketOf } from "./ticket.ts";

it("says what broke, what was expected, the likely issue, the evidence and how to repeat it", () => {
  const summary = "1 acknowledged write was lost: 7 to /x";
  const event = { index: 4, time: 2.5e9, process: 1, type: "ok", f: "setData", value: null } as const;
  const manifest = {
    seed: 9,
    kind: "run",
    scenario: "register",
    spec: { workload: "register" },
    cluster: { version: "zookeeper 3.9.3" },
    command: "zabcheck run register --seed 9",
    verdicts: [
      { name: "staleness", verdict: "holds", detail: "no stale read" },
      { name: "recovery", verdict: "unknown", detail: "nobody knows" },
      {
        name: "acknowledged-writes",
        verdict: "violated",
        meaning: "No acknowledged write is lost.",
        detail: summary,
        violation: { summary, events: [event] },
        issues: [knownIssue("ZOOKEEPER-4925")],
      },
    ],
  } as unknown as Manifest;
  const text = ticketOf(manifest);
  expect(text.split("\n").slice(0, 4)).toEqual([
    "register on zookeeper 3.9.3, seed 9",
    "",
    summary,
    "Expected: No acknowledged write is lost.",
  ]);
  expect(text).toContain("Known as ZOOKEEPER-4925 (fixed in 3.9.4)");
  expect(text).toMatch(/Evidence:\n +event 4 at 2\.500 s: 1 ok setData/);
  expect(text).toContain("- recovery (unknown): nobody knows");
  expect(text).not.toContain("staleness");
  expect(text).toMatch(/\nReproduce: zabcheck run register --seed 9$/);
});
