import { expect, it } from "vitest";
import { LentLists } from "./lent-lists.ts";

it("lends one copy of a list for each call, and notices a change of it", () => {
  const [lists, list] = [new LentLists(), [1, 2]];
  const copy = lists.lend(list) as number[];
  expect([copy === list, copy === lists.lend(list), lists.areIntact]).toEqual([false, true, true]);
  copy.reverse();
  expect(lists.areIntact).toBe(false);
  lists.reset();
  expect([lists.lend(list), lists.areIntact]).toEqual([[1, 2], true]);
});
