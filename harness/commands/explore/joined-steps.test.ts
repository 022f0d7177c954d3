import { expect, it } from "vitest";
import type { PathRow } from "../../../checkers/models/index.ts";
import { joinSteps } from "./joined-steps.ts";

const step = (number: number, text = "A"): PathRow => ({ kind: "step", number, text });
const remark: PathRow = { kind: "remark", text: "again:" };
const actors = [undefined, "s1", "s1", "s1", "s2"];
const joined = (...rows: readonly PathRow[]): readonly string[] =>
  joinSteps(rows, (number) => actors[number]).map((line) => line.join(""));

it("joins the steps in a row of one server", () => {
  expect(joined(step(1), step(2, "B"), step(3, "C"), step(4), remark)).toEqual([
    "  1-3. A; B; C",
    "    4. A",
    "       again:",
  ]);
});

it.each([
  ["across a remark", [step(1), remark, step(2)]],
  ["across a gap", [step(1), step(3)]],
  ["of different servers", [step(3), step(4)]],
  ["without an actor", [step(5), step(6)]],
  ["beyond the screen's width", [step(1), step(2, "B".repeat(95))]],
])("joins no steps %s", (_, rows) => {
  expect(joined(...rows)).toHaveLength(rows.length);
});
