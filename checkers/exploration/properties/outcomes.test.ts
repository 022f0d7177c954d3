import { expect, it } from "vitest";
import { Trie } from "../steps/trie.ts";
import { Outcomes } from "./outcomes.ts";

/** Asks a condition about the ids from 0 to `count`, each `times` in a row. Returns how often it was evaluated. */
function ask(outcomes: Outcomes, count: number, times: number): number {
  let evaluations = 0;
  for (let i = 0; i < count * times; i++) {
    const id = Math.floor(i / times);
    if (outcomes.find(Int32Array.of(id, 0)) !== 0) continue;
    outcomes.add([0, 1], [id, 0], -1);
    evaluations++;
  }
  return evaluations;
}

it("evaluates a condition once for values that repeat", () => {
  expect(ask(new Outcomes(new Trie(2)), 20_000, 8)).toBe(20_000);
});

it("stops remembering results that are never needed again, and starts again when values repeat", () => {
  const trie = new Trie(2);
  const outcomes = new Outcomes(trie);
  ask(outcomes, 20_000, 1);
  expect(trie.nodeCount).toBeLessThan(2100);
  ask(outcomes, 5000, 20);
  ask(outcomes, 5000, 1);
  expect(ask(outcomes, 5000, 1)).toBe(0);
});
