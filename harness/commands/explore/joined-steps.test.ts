import { expect, it } from "vitest";
import { joinSteps } from "./joined-steps.ts";

it("joins the steps in a row of one server", () => {
  expect(
    joinSteps([
      "  8. s2 processes DIFF 1:2",
      "  9. s2 processes NEWLEADER 2:0",
      " 10. s2 logs 1:2, and acknowledges it",
      " 11. s21 logs 1:2",
      "     here nothing can happen any more",
    ]),
  ).toEqual([
    " 8-10. s2 processes DIFF 1:2, NEWLEADER 2:0. It logs 1:2, and acknowledges it",
    "   11. s21 logs 1:2",
    "       here nothing can happen any more",
  ]);
});

it("joins no steps across a remark, of different servers, or beyond the screen's width", () => {
  const lines = [
    "  1. s1 sends A",
    "     the next steps repeat forever:",
    "  2. s1 sends B",
    "  3. s2 sends C",
    `  4. s2 sends ${"D".repeat(90)}`,
  ];
  expect(joinSteps(lines)).toEqual(lines);
});

it("joins no steps across a gap, or after a sentence about two servers", () => {
  const lines = [
    "  1. s1 sends A",
    "  3. s1 sends B",
    "  4. s2 and s3 lose their connection",
    "  5. s2 sends C",
  ];
  expect(joinSteps(lines)).toEqual(lines);
});
