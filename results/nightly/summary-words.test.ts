import { expect, test } from "vitest";
import type { JobSummary } from "./summary.ts";
import { remarksOn } from "./summary-words.ts";

function jobOn(where: string, reasons: Readonly<Record<string, string>>): JobSummary {
  const unfit = Object.entries(reasons).map(([name, reason]) => ({ name, reason }));
  return { topic: { where }, patches: { loaded: [], unfit } } as unknown as JobSummary;
}

test("all unfit patches are in one note", () => {
  const mine = jobOn("mine", { a: "it changed X.run", b: "it changed Y.run", c: "it changed X.run" });
  const jobs = [mine, mine, jobOn("stock", {}), jobOn("yours", { a: "no such field" })];
  expect(remarksOn({ jobs, triage: null as never, undecided: [] })).toEqual([
    "3 patches do not fit mine: a, c (it changed X.run); b (it changed Y.run). 1 patch does not fit yours: a (no such field).",
  ]);
});
