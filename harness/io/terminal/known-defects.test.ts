import { expect, test } from "vitest";
import type { Verdict } from "../../../checkers/index.ts";
import { exitOutcome } from "./known-defects.ts";

const news: Verdict = { name: "responses", verdict: "violated", detail: "" };
const explained: Verdict = {
  ...news,
  causedBy: "lost-child",
  findings: [
    {
      kind: "other",
      severity: "violation",
      blame: { oneOf: [] },
      events: [],
      details: { text: "" },
      causes: ["lost-child"],
    },
  ],
};

test.each([
  [[explained], "fail", "known-defect"],
  [[explained], "report", "holds"],
  [[explained, news], "report", "violated"],
  [[{ ...news, causedBy: "lost-child" }], "report", "violated"],
  [[explained, { ...news, verdict: "unknown" }], "report", "unknown"],
] as const)(
  "only a violation without a known cause gives exit code 1: case %#",
  (verdicts, how, expected) => {
    expect(exitOutcome({ outcome: "violated", verdicts }, how)).toBe(expected);
  },
);
