import { expect, test } from "vitest";
import { HistoryBuilder, type Json } from "../../../model/index.ts";
import { checkBarriers } from "./barriers.ts";
import { checkMembership } from "./membership.ts";
import { checkUniqueIds } from "./unique-ids.ts";

test("a leave without a name is about the barrier that was entered", () => {
  const barrier = { barrier: "a", size: 2 };
  const history = new HistoryBuilder().invoke(0, "enter", barrier).invoke(1, "enter", barrier).ok(0).ok(1);
  expect(checkBarriers(history.invoke(0, "leave").ok(0).events)).toMatchObject([{ verdict: "violated" }]);
});

test("barriers with two names do not fill each other", () => {
  const history = new HistoryBuilder();
  history.invoke(0, "enter", { name: "a", size: 2 }).invoke(1, "enter", { name: "b", size: 2 }).ok(0).ok(1);
  expect(checkBarriers(history.events)).toMatchObject([{ verdict: "violated" }]);
});

test.each([
  [1, "holds"],
  [0, "violated"],
])("after a refused enter of process %i, that of process 0 alone is %s", (refused, verdict) => {
  const barrier = { barrier: "a", size: 2 };
  const history = new HistoryBuilder().invoke(refused, "enter", barrier).ok(refused, false);
  expect(checkBarriers(history.invoke(0, "enter", barrier).ok(0, true).events)).toMatchObject([{ verdict }]);
});

test("a round does not fail because an earlier one took the refused enter that it needs", () => {
  const barrier = { barrier: "a", size: 2 };
  for (const refused of [
    [0, 1],
    [1, 0],
  ]) {
    const history = new HistoryBuilder();
    for (const process of refused) history.invoke(process, "enter", barrier).ok(process, false);
    for (const process of [2, 0]) history.invoke(process, "enter", barrier).ok(process, true);
    expect(checkBarriers(history.events)).toMatchObject([{ verdict: "holds" }]);
  }
});

test("ids may be hexadecimal, but not versions", () => {
  const increasing = (...ids: readonly Json[]): string => {
    const history = new HistoryBuilder();
    for (const id of ids) history.invoke(0, "generate").ok(0, id);
    return checkUniqueIds(history.events, { increasing: true })[1]!.verdict;
  };
  expect([increasing("0x19", "0xa0"), increasing("0xa0", "0x19")]).toEqual(["holds", "violated"]);
  expect(() => increasing("2.1", "1.7")).toThrow("has no order");
});

test("a member whose leave answers false has stayed", () => {
  const listedAfter = (answer: Json) => {
    const history = new HistoryBuilder().invoke(0, "join", "a").ok(0).invoke(0, "leave", "a").ok(0, answer);
    return checkMembership(history.invoke(0, "members").ok(0, ["a"]).events)[0]!.verdict;
  };
  expect([listedAfter(false), listedAfter(true)]).toEqual(["holds", "violated"]);
});

test("a group that nobody has joined is not exercised", () => {
  const { events } = new HistoryBuilder().invoke(0, "members").ok(0, []);
  expect(checkMembership(events)).toMatchObject([{ vacuous: true }]);
});

test.each([
  [[0, 1, 2], "holds"],
  [[0, 1], "violated"],
])("a larger size counts while the last exit is still open: %j", (processes, verdict) => {
  const sized = (size: number) => ({ barrier: "a", size });
  const history = new HistoryBuilder().invoke(0, "enter", sized(2)).invoke(9, "enter", sized(2)).ok(0).ok(9);
  history.invoke(0, "leave").invoke(9, "leave").ok(0);
  for (const process of processes) history.invoke(process, "enter", sized(3));
  for (const process of [9, ...processes]) history.ok(process);
  expect(checkBarriers(history.events)).toMatchObject([{ verdict }]);
});

test.each([0, "3", 1.5])("%j is not the size of a barrier", (size) => {
  const { events } = new HistoryBuilder().invoke(0, "enter", { barrier: "a", size }).ok(0);
  expect(() => checkBarriers(events)).toThrow("expected a positive integer");
});

test("a leave without a name is about the member that joined", () => {
  const history = new HistoryBuilder().invoke(0, "join", "a").ok(0).invoke(0, "leave").ok(0);
  expect(checkMembership(history.invoke(0, "members").ok(0, ["a"]).events)).toMatchObject([
    { verdict: "violated" },
  ]);
});
