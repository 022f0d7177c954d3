import { expect, test } from "vitest";
import { type Event, HistoryBuilder } from "../../../../model/index.ts";
import { ScriptedHistory } from "../testing/scripts/scripted-history.ts";
import { checkZookeeper } from "../check.ts";
import { HistoryWindow } from "./window.ts";

/** The checks that find something in any window. */
function failedIn(events: readonly Event[], size: number): readonly string[] {
  const window = new HistoryWindow(size);
  const failed = new Set<string>();
  for (const event of events) {
    window.add(event);
    if (!window.isFull && event !== events.at(-1)) continue;
    for (const { name, findings = [] } of checkZookeeper(window.events, { partial: { hasOneClock: true } }))
      if (findings.some(({ severity }) => severity !== "warning")) failed.add(name);
    window.forget();
    expect(window.events.length).toBeLessThanOrEqual(size / 2);
  }
  return [...failed];
}

const noise = Array.from({ length: 100 }, () => "c3 exists /other").join("; ");
const watch = "c1 create /a; c2 getData /a watch";

test.each([
  [
    "a lost write",
    "c1 create /a; c1 setData /a x; ...; c2 getData /a -> without=2",
    ["acknowledged-writes", "reads-from-snapshot"],
  ],
  ["a session that goes back", "c1 create /a; c1 create /b; ...; c1 exists /a -> at=1", ["session-order"]],
  ["a silent watch", `${watch}; ...; c1 setData /a x; ...; c2 exists /b`, ["watches"]],
  ["a watch that fired", `${watch}; c1 setData /a x; c2 gets NodeDataChanged /a; ...; c2 exists /b`, []],
  [
    "a watch that fires later",
    `${watch}; ...; c1 setData /a x; c2 gets NodeDataChanged /a; c2 exists /b`,
    [],
  ],
  [
    "a watch of an old connection",
    `${watch}; c2 disconnects; c2 connects s2; ...; c1 setData /a x; c2 exists /b`,
    [],
  ],
  [
    "a slow response",
    "c1 create /a -> pending; ...; c1 receives; c2 exists /a -> NoNode",
    ["acknowledged-writes", "reads-from-snapshot"],
  ],
  [
    "an event that an ACL hid",
    "c1 create /b; c2 exists /a watch; c1 create /a acl=private; c1 delete /a; c1 create /a; c1 delete /a; ...; c2 exists /b",
    [],
  ],
])("across several windows: %s", (_, script, expected) => {
  const { events } = new ScriptedHistory(script.replaceAll("...", noise).split("; "), undefined);
  for (const size of [64, 77, Infinity]) expect(failedIn(events, size)).toEqual(expected);
});

test("an event counts by the length of its message, also after others were forgotten", () => {
  const { events } = new HistoryBuilder().invoke(0, "getChildren", { path: "/" }).ok(0);
  const window = new HistoryWindow(100);
  window.add(events[0]!, 20);
  expect(window.isFull).toBe(false);
  window.add(events[1]!, 100_000);
  expect(window.isFull).toBe(true);
  window.forget();
  expect([window.events, window.isFull]).toEqual([events, true]);
});
