import { expect, test } from "vitest";
import { HistoryBuilder } from "../../../../model/index.ts";
import { statFields } from "../../../../model/sequential/znodes/index.ts";
import { readEvents } from "./read-events.ts";

const first = Object.fromEntries(statFields.map((field) => [field, field === "ephemeralOwner" ? "0x0" : 1]));

function readsOf(stats: readonly object[], firstIndex = 0) {
  const history = new HistoryBuilder();
  for (const stat of stats) history.invoke(0, "exists", { path: "/a" }).ok(0, { stat });
  history.invoke(0, "exists", { path: "/a" });
  return readEvents(history.events.map((event) => ({ ...event, index: firstIndex + event.index }))).calls;
}

test.each(statFields)("a Stat that differs only in %s is not taken for the one before it", (field) => {
  const other = { ...first, [field]: field === "ephemeralOwner" ? "0x7" : 2 ** 40 };
  const calls = readsOf([first, first, other]);
  expect(calls.map(({ stat }) => stat)).toEqual([first, first, other, undefined]);
  expect(calls.map((call) => call.showsStatOf(calls[0]))).toEqual([true, true, false, false]);
});

test("more Stats than are kept as objects come back in any order", () => {
  const stats = Array.from({ length: 4200 }, (_, version) => ({ ...first, version }));
  const calls = readsOf(stats);
  for (const at of [0, 4096, 0, 4199, 103]) expect(calls[at].stat).toEqual(stats[at]);
});

test("an open call ends after all events, also in a capture of many hours", () => {
  const [answered, open] = readsOf([first], 2 ** 32);
  expect([answered.invokedAt, answered.completedAt]).toEqual([2 ** 32, 2 ** 32 + 1]);
  expect(open.completedAt).toBeGreaterThan(open.invokedAt);
});
