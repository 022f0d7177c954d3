import assert from "node:assert/strict";
import { test } from "vitest";
import { BreadthFirstAgenda } from "./agenda.ts";
import { Configurations } from "./configurations.ts";
import { Cuts } from "./specialised/cuts.ts";
import { type Ordering, decideByOrder } from "./specialised/order-search.ts";
import { ValueIds } from "./value-ids.ts";
import { StateTable } from "./state-table.ts";
import { drawFrom } from "./testing/random-histories.ts";
import { UsedSets } from "./used-sets.ts";

/* The data structures of the searches, at sizes that small histories do not reach. */

test.each([
  [3, 0],
  [1 << 16, 64],
])("a table of %i classes computes each transition once", (classes, firstState) => {
  let computed = 0;
  const step = (state: number, { argument }: { readonly argument: unknown }): number[] => {
    computed++;
    return [(state + Number(argument)) % 200];
  };
  // Only the length of the list makes the table sparse.
  const calls = Array.from({ length: Math.min(classes, 40) }, (_, argument) => ({
    f: "add",
    argument,
    result: null,
  }));
  const used = calls.length;
  calls.length = classes;
  const table = new StateTable({ name: "sums", initial: 0, key: String, step }, calls);
  for (let state = 0; state < 200; state++) table.stateId(state);
  for (let round = 0; round < 2; round++)
    for (let state = firstState; state < 200; state++)
      for (let call = 0; call < used; call++) assert.equal(table.next(state, call), (state + call) % 200);
  assert.equal(computed, (200 - firstState) * used);
});

test("multisets agree with lists", () => {
  const [sets, draw] = [new UsedSets(), drawFrom(1)];
  // 1 and 33 have the same bit in a signature.
  const members = [0, 1, 2, 33];
  const lists = Array.from({ length: 40 }, () => Array.from({ length: draw(5) }, () => members[draw(4)]!));
  const idOf = (list: readonly number[]): number => list.reduce((id, member) => sets.add(id, member), 0);
  const count = (list: readonly number[], member: number): number =>
    list.filter((each) => each === member).length;
  for (const list of lists) {
    assert.equal(idOf(list), idOf(list.toReversed()));
    assert.equal(sets.size(idOf(list)), list.length);
    for (const member of members) assert.equal(sets.count(idOf(list), member), count(list, member));
    for (const other of lists)
      assert.equal(
        sets.isSubset(idOf(list), idOf(other)),
        members.every((each) => count(list, each) <= count(other, each)),
      );
  }
});

test("a configuration is kept unless an earlier one is at least as good", () => {
  const [store, draw] = [new Configurations(1, new UsedSets()), drawFrom(1)];
  const dominates = (one: Int32Array, other: Int32Array): boolean =>
    one[0] === other[0] &&
    one[1] === other[1] &&
    (other[2]! & ~one[2]!) === 0 &&
    (one[3]! & ~other[3]!) === 0;
  const kept: Int32Array[] = [];
  for (let added = 0; added < 900; added++) {
    const row = Int32Array.of(2 * draw(20), draw(15), draw(4), draw(4));
    assert.equal(store.add(row, 0, -1, 0), kept.some((old) => dominates(old, row)) ? -1 : kept.push(row) - 1);
  }
  for (const [id, row] of kept.entries())
    assert.equal(
      store.isDominated(id),
      kept.some((other) => other !== row && dominates(other, row)),
    );
  // Each has 4 words in its row, 4 beside it, and at least 2 in the hash tables. Tables double when they
  // grow.
  assert.ok(store.bytes > 40 * store.size && store.bytes < 100 * store.size);
});

test("breadth first means by level, and then by the number of unanswered operations used", () => {
  const [used, agenda] = [new UsedSets(), new BreadthFirstAgenda()];
  const store = new Configurations(1, used);
  const add = (level: number, set: number): number =>
    store.add(Int32Array.of(2 * level, store.size, 0, 0), set, -1, 0);
  agenda.push([add(1, 0), add(3, 0), add(1, used.add(0, 7))], store, used);
  assert.deepEqual([agenda.pop(), agenda.pop(), agenda.pop(), agenda.pop()], [0, 2, 1, -1]);
});

test("the first free cut is the first that no interval covers", () => {
  const draw = drawFrom(1);
  for (let size = 1; size <= 17; size++) {
    for (let length = 0; length <= 8; length++) {
      const intervals = Array.from({ length }, () => ({ from: draw(size + 2), until: draw(size + 2) }));
      const cuts = new Cuts(size, intervals);
      const all = [...Array(size).keys()];
      const free = all.filter((cut) => !intervals.some(({ from, until }) => from <= cut && cut < until));
      for (const from of all) {
        const until = draw(size + 1);
        assert.equal(
          cuts.firstFree(from, until),
          free.find((cut) => from <= cut && cut < until),
        );
      }
    }
  }
});

test("values that are equal as JSON share a number", () => {
  const ids = new ValueIds();
  assert.deepEqual(
    [[1], "[1]", null, [1], { a: 1 }, 1, { a: 1 }, null].map((value) => ids.idOf(value)),
    [0, 1, 2, 0, 3, 4, 3, 2],
  );
});

/** Words of 0 and 1, which are complete if they equal the goal. */
function words(lengthMax: number, goal: string): Ordering<number> {
  const word: number[] = [];
  return {
    get isComplete() {
      return this.key === goal;
    },
    get key() {
      return word.join("");
    },
    steps: () => (word.length < lengthMax ? [0, 1] : []),
    tryStep: (step) => word.push(step) > 0,
    undo: () => assert.notEqual(word.pop(), undefined),
    linearization: () => word,
  };
}

test("the search for an order restarts after a wrong first step, remembers dead ends, and gives up in time", () => {
  assert.deepEqual(decideByOrder(words(20, "1"), 1, 100_000), { verdict: "holds", order: [1] });
  assert.deepEqual(decideByOrder(words(9, "2"), 1, 2200), { verdict: "violated" });
  assert.equal(decideByOrder(words(9, "2"), 1, 2000), undefined);
});
