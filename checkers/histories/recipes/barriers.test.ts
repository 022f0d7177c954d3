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

test("a search without time is undecided, and names no response", () => {
  expect(checkBarriers(together("enter 0 1").events, { timeMs: -1 })).toMatchObject([
    { verdict: "unknown", findings: [{ events: [] }] },
  ]);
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

/** "3:enter" is an invocation, "3" its response, "3!" a refusal, "3?" a timeout, and "lost:3" a reported loss. */
function typed(size: number, text: string): HistoryBuilder {
  const history = new HistoryBuilder();
  for (const word of text.split(" ")) {
    const [process, f] = [Number.parseInt(word), word.split(":")[1]];
    if (word.startsWith("lost"))
      history.add({ process: "losses", type: "info", f: "lost", value: { process: Number(f) } });
    else if (f !== undefined) history.invoke(process, f, { barrier: "b", size });
    else if (word.endsWith("?")) history.info(process);
    else history.ok(process, !word.endsWith("!"));
  }
  return history;
}

const each = (from: number, to: number, call: string = ""): string[] =>
  Array.from({ length: to - from }, (_, at) => `${from + at}${call}`);

const inside = "0:enter 1:enter 0 1";

test.each([
  ["a new process sends a leave again", "holds", 2, `${inside} 0:leave 1:leave 0 1? 3:leave 3`],
  ["but cannot enter in its place", "violated", 2, `${inside} 0:leave 1:leave 0 1? 3:enter 3`],
  ["and still waits for its round", "violated", 2, `${inside} 1:leave 1? 3:leave 3! 3:leave 3 0:leave 0`],
  ["a new process continues an entry", "holds", 2, "0:enter 1:enter 0 1? 3:enter 3"],
  ["but none that is still open", "violated", 2, "0:enter 1:enter 0 3:enter 3 1?"],
  ["a thread leaves for one who is lost", "holds", 2, `${inside} lost:1 0:leave 0 3:leave 3`],
  ["but not for one who is still entering", "violated", 2, "0:enter 1:enter 1 1:leave 2:leave 2 1 0"],
  ["a leave after a refusal is for nobody else", "violated", 2, `2:enter 2! ${inside} 2:leave 1:leave 1`],
  ["a retry waits for a member that passes late", "violated", 2, "0:enter 1:enter 0! 0:enter 0 0:leave 0 1"],
  [
    "a refused entry and its retry do not fill two rounds",
    "violated",
    2,
    "0:enter 0! 0:enter 1:enter 1 1:leave 1 1:enter 1",
  ],
  [
    "who enters again after a loss is no pool",
    "violated",
    2,
    `${inside} 2:enter 3:enter 2 3 0:leave 2:leave 0 2 lost:3 3:enter 4:enter 3 4`,
  ],
  [
    "a refused entry fills a place until its leave ends",
    "holds",
    2,
    "0:enter 0! 0:leave 0! 0:leave 1:enter 1 1:leave 1 0",
  ],
  ["but not after that leave has ended", "violated", 2, "0:enter 0! 0:leave 0 1:enter 1"],
  [
    "a place is kept through several refusals",
    "holds",
    2,
    "0:enter 1:enter 0 1! 0:leave 1:enter 1! 1:enter 1",
  ],
  ["unless it was lost in between", "holds", 2, "0:enter 0! 1:enter 1 lost:0 0:enter 1:leave 1 1:enter 1"],
  ["nor do a timeout and its retry", "violated", 2, "0:enter 0? 1:enter 1 1:leave 1 0:enter 1:enter 0 1"],
  ["nor if the retry passes", "violated", 2, "0:enter 0! 1:enter 1 1:leave 1 0:enter 1:enter 0 1"],
  ["a retry after a timeout is awaited", "violated", 2, "0:enter 0? 0:enter 1:enter 1 1:leave 1 0 0:leave 0"],
  ["so is one after a refusal", "violated", 2, "0:enter 0! 0:enter 1:enter 1 1:leave 1 0 0:leave 0"],
  ["and one that begins after the exit", "violated", 2, "0:enter 0! 1:enter 1 1:leave 1 0:enter 0"],
  ["and one from a new process", "violated", 2, "0:enter 0? 1:enter 1 1:leave 1 2:enter 2 2:leave 2"],
  ["a process that appears again is not continued", "violated", 2, "0:enter 1:enter 0 1? 3:enter 3 1:leave"],
  ["also if that stays inside", "violated", 2, "0:enter 0? 1:enter 1 1:leave 1 2:enter 2 3:leave"],
  [
    "an heir that is lost need not wait",
    "holds",
    2,
    `${inside} 0:leave 0? 2:leave 2! lost:2 2:leave 2 1:leave 1`,
  ],
  ["but it needs a place", "violated", 2, `${inside} 0:leave 1:leave 0? 1 2:leave 2 3:leave lost:3 3`],
  [
    "a refused leave that gives up is no obstacle to a doubt",
    "unknown",
    2,
    "5:enter 5! 5:leave 5! 5:leave 5 0:enter 1:enter 0 1! 3:enter 3",
  ],
  ["one timeout has one heir", "violated", 2, "0:enter 0? 2:leave 2 3:leave 3"],
  ["an heir that gives up frees the place", "violated", 2, "0:enter 0? 2:leave 2 1:enter 1"],
  ["another thread may have retried a refused entry", "unknown", 2, "0:enter 1:enter 0 1! 3:enter 3"],
  ["or a refused leave", "unknown", 2, `${inside} 0:leave 1:leave 1! 0? 2:leave 2 3:leave 3`],
  ["while the first thread enters again", "unknown", 2, "0:enter 1:enter 0 1! 3:enter 3 1:enter 4:enter 1 4"],
  ["a new process may send that leave again", "holds", 2, "0:enter 0! 0:leave 0? 2:leave 2"],
  ["an open leave without an entry shows a pool", "unknown", 2, "1:enter 2:enter 1 0:leave 2 1:leave 1"],
  // The search takes entries that have timed out for equal, whenever they have arrived.
  [
    "each timeout fills one place",
    "holds",
    3,
    "0:enter 1:enter 2:enter 3:enter 1? 5:enter 2 2:leave 5 5:leave 2 2:enter 0 3? 5? 2?",
  ],
  [
    "also if it is equal to a later one",
    "holds",
    2,
    "2:enter 0:enter 1:enter 3:enter 3? 2 0 0:leave 2:leave 7:enter 7 7:leave 1 2 0? 2:enter 1:leave 4:enter 4 7 7:enter 7 7:leave 4:leave 1 4 1:enter 7? 2? 1?",
  ],
])("%s: %s", (_, verdict, size, text) => {
  expect(checkBarriers(typed(size, text).events)).toMatchObject([{ verdict }]);
});

test("a step with too many rounds to try ends at the deadline", () => {
  // The first round needs some from 50 to 59 and some from 60 to 69, who cannot leave together.
  const words = [
    ...[each(0, 70, ":enter"), "0", each(70, 122, ":enter"), each(1, 122)],
    ...[each(70, 122, ":leave"), each(0, 60, ":leave"), each(50, 60), each(60, 70, ":leave"), each(60, 70)],
  ];
  const { events } = typed(61, words.flat().join(" "));
  expect(checkBarriers(events, { timeMs: 100 })).toMatchObject([{ verdict: "unknown" }]);
});

test("a new process with a name continues an entry, unless processes keep their names", () => {
  const { events } = typed(2, "0:enter 1:enter 0 1? 3:enter 3");
  const named = (prefix: string) =>
    events.map((event) => ({ ...event, process: `${prefix}${event.process}` }));
  expect(checkBarriers(named("thread-"))).toMatchObject([{ verdict: "holds" }]);
  expect(checkBarriers(named("client-"))).toMatchObject([{ verdict: "holds" }]);
  expect(checkBarriers(events, { keepsProcessNames: true })).toMatchObject([{ verdict: "violated" }]);
});

test.each([
  ["4,000 participants", 4000, 0],
  ["100, of whom 15 have timed out", 100, 15],
])("a round of %s", (_, size, timeouts) => {
  const words = [
    ...[each(0, timeouts, ":enter"), each(0, timeouts, "?")],
    ...[each(timeouts, size, ":enter"), each(timeouts, size)],
  ];
  expect(checkBarriers(typed(size, words.flat().join(" ")).events)).toMatchObject([{ verdict: "holds" }]);
});
