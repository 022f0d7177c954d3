import { expect, test } from "vitest";
import { faultEventDraft } from "../../../../model/history/index.ts";
import { nodeLines, selectLines } from "./node-lines.ts";

const logs = new Map([
  ["a", "   1.000 starting\n   4.000 ERROR: lost the Lock\n"],
  ["b", "   2.500 error: no lock\n"],
]);
const fault = { index: 0, time: 2e9, ...faultEventDraft({ family: "cut-client", id: 0, action: "apply" }) };
const undone = { index: 1, time: 2e9, ...faultEventDraft({ family: "cut-client", id: 0, action: "undone" }) };
const lines = nodeLines(logs, [fault, undone], { startNs: 3e9, summary: "two leaders" });

test.for([
  [undefined, "", "a fault fault b violation a"],
  [undefined, "lock error", "fault fault b violation a"],
  ["a", "lock", "fault fault violation a"],
  ["b", "starting", "fault fault violation"],
] as const)(
  "the output of %s with %j stays between the faults and the violation",
  ([node, query, expected]) => {
    expect(
      selectLines(lines, node, query)
        .map(({ who }) => who)
        .join(" "),
    ).toBe(expected);
  },
);

test("a fault that is still in force has no end", () => {
  expect(nodeLines(new Map(), [fault]).map(({ text }) => text)).toEqual(["cut-client"]);
});
