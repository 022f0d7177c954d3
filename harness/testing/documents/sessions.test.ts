import { expect, test } from "vitest";
import { verdictOf } from "./sessions.ts";

const shown = "holds: nightly docker: 1 of 1 job holds.";

test("a guide's nightly run on stock servers may hit a known defect", () => {
  const printed = "known-defect: nightly docker: 0 of 1 job holds, 1 hit a known defect.";
  expect(verdictOf(printed)).toBe(verdictOf(shown));
});

test.each([
  "violated: nightly docker: 0 of 1 job holds, 1 violated.",
  "unknown: nightly docker: 0 of 1 job holds.",
  "known-defect: lock on embedded",
])("a guide that shows holds does not accept %s", (printed) => {
  expect(verdictOf(printed)).not.toBe(verdictOf(shown));
});

test("a guide that shows holds does not accept a crash state that fails", () => {
  const printed = [
    "VIOLATED  crash-states, api on zookeeper 3.10.0: 1 job, new",
    "          if s2 dies in FileTxnLog.truncate after RandomAccessFile.setLength, it cannot start:",
    "violated: nightly docker: 0 of 1 job holds, 1 violated.",
  ];
  expect(verdictOf(printed.join("\n"))).toBe("violated:");
});
