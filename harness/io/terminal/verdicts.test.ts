import { expect, test } from "vitest";
import { knownIssue } from "../../../model/defects/testing/index.ts";
import { briefVerdictLines } from "./brief-verdicts.ts";
import { allVerdictLines } from "./verdicts.ts";

test("a known issue is described once, with each new reason", () => {
  const issue = knownIssue("ZOOKEEPER-4925");
  const reasons = ["s1 led", "s1 led", "s2 led"];
  const lines = allVerdictLines(
    reasons.map((because, at) => ({
      ...{ name: `property-${at}`, verdict: "violated", detail: "broken" },
      issues: [{ ...issue, because }],
    })),
  );
  expect(lines.filter((line) => line.includes("ZOOKEEPER-4925"))).toEqual([
    expect.stringContaining(`${issue.summary} But s1 led.`),
    "          ZOOKEEPER-4925, described above.",
    "          ZOOKEEPER-4925, described above. But s2 led.",
  ]);
});

test("a pass names all its tolerances, also those of a check that was not exercised", () => {
  const tolerated = {
    "long waits for a write": 1,
    "outages during faults": 2,
    "waits for a retransmission": 3,
  };
  const lines = briefVerdictLines([
    { name: "availability", verdict: "holds", detail: "", tolerated },
    {
      name: "session-lease",
      verdict: "holds",
      vacuous: true,
      detail: "",
      tolerated: { "expiries near faults": 4 },
    },
  ]);
  expect(lines.join(" ").replaceAll(/ +/g, " ")).toContain(
    "tolerated: long waits for a write (1), outages during faults (2), waits for a retransmission (3), expiries near faults (4)",
  );
});

test("the verbose lines name the tolerances of a check that was not exercised", () => {
  const untested = { verdict: "holds", vacuous: true, detail: "" } as const;
  expect(
    allVerdictLines([
      { ...untested, name: "session-lease", tolerated: { "expiries near faults": 4 } },
      { ...untested, name: "multi" },
    ]),
  ).toEqual(["skipped   not exercised: session-lease [tolerated: expiries near faults (4)], multi"]);
});

test("the first unexplained event is printed, however many follow it", () => {
  const events = Array.from(
    { length: 20 },
    (_, index) => ({ index, time: 0, process: 0, type: "ok", f: "read", value: 1 }) as const,
  );
  const violation = { summary: "broken", events, earliest: events[3]! };
  const text = allVerdictLines([{ name: "a", verdict: "violated", detail: "", violation }]).join("\n");
  expect(text).toMatch(/> event 3: .*and 3 events before them\n +and 9 events after them$/s);
});
