import { expect, test } from "vitest";
import { HistoryBuilder } from "../../../model/index.ts";
import { Random } from "../../../model/random.ts";
import { checkBarriers } from "./barriers.ts";
import { numbered } from "./testing/rows.ts";
import { play, playedBarrier } from "./testing/played.ts";

/** Each step is a function, and the processes that call it together and pass. */
function together(...steps: readonly string[]): HistoryBuilder {
  const history = new HistoryBuilder();
  for (const step of steps) {
    const [f, ...processes] = step.split(" ");
    for (const process of processes) history.invoke(Number(process), f, { barrier: "b", size: 2 });
    for (const process of processes) history.ok(Number(process));
  }
  return history;
}

test.each([
  ["a whole round leaves", ["enter 2 3", "leave 2 3"], "holds"],
  ["one of each round leaves", ["enter 2 3", "leave 0 2", "leave 1 3"], "violated"],
  ["a thread of a pool leaves for another", ["enter 2 3", "leave 0 4"], "holds"],
  ["then it is unclear who has left", ["enter 2 3", "leave 0 2", "leave 4 3"], "unknown"],
  ["or if one has entered twice", ["enter 0 2", "leave 1 2"], "unknown"],
  ["more leave than have entered", ["leave 0 1", "leave 2 3"], "violated"],
])("a round is inside, and %s", (_, steps, verdict) => {
  expect(checkBarriers(together("enter 0 1", ...steps).events)).toMatchObject([{ verdict }]);
});

test("the first exit that no rounds allow is reported", () => {
  const { events } = together("enter 0 1", "enter 2 3", "leave 0 2", "leave 1 3");
  expect(checkBarriers(events)).toMatchObject([{ findings: [{ events: [8, 10, 12, 13] }] }]);
});

test.each([
  [["leave 0 1"], "holds"],
  [["leave 0", "leave 1"], "violated"],
])("exits without entries meet among themselves: %j", (steps, verdict) => {
  expect(checkBarriers(together(...steps).events)).toMatchObject([{ verdict }]);
});

test.each([
  [[1, 3], "holds"],
  [[1], "unknown"],
])("one of each round leaves early, and the sessions of %j have ended: %s", (ended, verdict) => {
  const { events } = together("enter 0 1", "enter 2 3", "leave 0 2", "leave 1 3");
  const ends = ended.map((id) => ({
    process: "program-1",
    type: "info",
    f: "session-ended",
    value: `0x${id}`,
  }));
  const history = [...events.map((event) => ({ ...event, session: `0x${event.process}` })), ...ends];
  expect(checkBarriers(numbered([history]))).toMatchObject([{ verdict }]);
});

test.each([
  [100, 100],
  [10, 30],
  [2, 40],
])("rounds of %i are found among %i participants", (size, clients) => {
  const random = new Random(1);
  const moves = Array.from({ length: 4000 }, () => [random.below(clients), "none", random.below(24)]);
  const [verdict] = checkBarriers(play(playedBarrier(size), clients, moves).events);
  expect([verdict.verdict, verdict.vacuous]).toEqual(["holds", undefined]);
});

test("a search without time is undecided", () => {
  expect(checkBarriers(together("enter 0 1").events, { timeMs: -1 })).toMatchObject([{ verdict: "unknown" }]);
});

test.each([
  [[3, 2], "unknown"],
  [[1, 5], "unknown"],
  [[3, 2, 3], "holds"],
])("nobody passes with fewer than its own size: %j", (sizes, verdict) => {
  const history = new HistoryBuilder();
  for (const [process, size] of sizes.entries()) history.invoke(process, "enter", { barrier: "b", size });
  for (const process of sizes.keys()) history.ok(process);
  expect(checkBarriers(history.events)).toMatchObject([{ verdict }]);
});
