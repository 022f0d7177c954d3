import { expect, test } from "vitest";
import { type Backlog, type Event, backlogDraft } from "../../../model/index.ts";
import { checkBackPressure } from "./back-pressure.ts";

function history(...floods: readonly Partial<Backlog>[]): readonly Event[] {
  const usual = { server: "s2", session: "0x1", sent: 2500, limit: 50 };
  return floods.map((flood, index) => ({ ...backlogDraft({ ...usual, ...flood }), index, time: index }));
}

test("a server may hold twice its limit, and ten requests more", () => {
  const [verdict] = checkBackPressure(history({ held: 110 }, {}));
  expect(verdict).toMatchObject({ verdict: "holds", coverage: { examined: 1, skipped: 0 } });
  expect(verdict?.vacuous).toBeUndefined();
});

test("a server that holds one more is blamed", () => {
  expect(checkBackPressure(history({ held: 20 }, { held: 111 }))).toMatchObject([
    { verdict: "violated", findings: [{ kind: "no-back-pressure", blame: { all: ["s2"] }, events: [1] }] },
  ]);
});

test.each([
  ["was not measured", {}],
  ["never had to wait", { held: 0 }],
  ["could not exceed the bound", { held: 2500, limit: 1245 }],
])("a flood that %s exercises nothing", (_, flood) => {
  expect(checkBackPressure(history(flood))).toMatchObject([{ verdict: "holds", vacuous: true }]);
});

test("a run without a flood has no verdict", () => {
  expect(checkBackPressure([])).toEqual([]);
});
