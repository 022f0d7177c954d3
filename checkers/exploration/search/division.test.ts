import { expect, it, vi } from "vitest";
import { opaque, servers, table, vocabulary } from "../../../model/index.ts";
import { makeValueLog } from "../states/value-log.ts";
import { Walk } from "../steps/walk.ts";
import { Frontier } from "../storage/frontier.ts";
import { makeSharedMemory } from "../storage/shared-memory.ts";
import { BreadthFirst } from "./breadth-first.ts";
import { Division } from "./division.ts";
import { Expansion } from "./expansion.ts";
import { Program } from "./program.ts";

const { action } = vocabulary<{ flag: boolean; n: number }>();

/** A program that has met each value of `n` below `count`. A value is its own id. */
function programWith(count: number): Program {
  const actions = [
    action("Flip", [[]], (now, next) => void (next.flag = !now.flag)),
    action("Jump", [[64], [128], [192]], (_, next, n) => void (next.n = n)),
  ];
  const initial = [{ flag: false, n: 0 }];
  const model = opaque({ name: "jumps", parameters: {}, identities: [], initial, actions });
  const program = new Program(model, makeValueLog(), { view: false, permutations: [] });
  for (let n = 0; n < count; n++) program.rowOf({ flag: n === 1, n });
  return program;
}

it("gives a state to the worker for its value, whether the step has written it or not", () => {
  const program = programWith(5000);
  const division = new Division(program, 3);
  expect(division.choose()).toBe(true);
  const row = program.rowOf({ flag: false, n: 70 });
  const walk = new Walk(program.transitions);
  const count = walk.run(row, 0, program.stride, 1);
  const fresh = Int32Array.from({ length: count }, (_, step) => step);
  expect(division.sort(row, walk.effects, walk.offsets, fresh, count)).toEqual([1, 3, 4]);
  const after = Array.from(fresh, (step) => {
    const next = row.slice();
    program.transitions.effects.replay(walk.effects[step]!, next, 0);
    return program.stateOf(next, 0);
  });
  expect(after).toMatchObject([{ n: 192 }, { n: 64 }, { n: 70 }, { n: 128 }]);
});

it("divides neither by a variable with few values nor by a table", () => {
  expect(new Division(programWith(100), 2).choose()).toBe(false);
  const set = servers(2, { symmetric: false });
  const stateOf = (n: number) => ({ clock: table(set, () => n) });
  const model = opaque({
    name: "clocks",
    parameters: {},
    identities: [set],
    initial: [stateOf(0)],
    actions: [],
  });
  const program = new Program(model, makeValueLog(), { view: false, permutations: [] });
  for (let n = 0; n < 5000; n++) program.rowOf(stateOf(n));
  expect(new Division(program, 2).choose()).toBe(false);
});

it.each([
  { isLarge: true, takers: [0, 1] },
  { isLarge: false, takers: [1] },
])("hands new states to the workers $takers if isLarge is $isLarge", ({ isLarge, takers }) => {
  const program = programWith(5000);
  const memory = makeSharedMemory(makeValueLog(), program.knowledge.buffer);
  const options = {
    deadlock: false,
    worker: 1,
    workers: 2,
    memoryBytesMax: Infinity,
    spill: null,
    depthMax: Infinity,
  };
  const search = new BreadthFirst(program, memory, options);
  search.begin();
  using _ = vi.spyOn(Frontier.prototype, "isDivisible").mockReturnValue(isLarge);
  using published = vi.spyOn(Frontier.prototype, "publish");
  const surroundings = { makeRoom: () => true, found: () => {} };
  const expansion = new Expansion(
    program,
    search.visited,
    search.frontier,
    memory.parents,
    surroundings,
    options,
  );
  expansion.expand(search.frontier.take()!);
  expansion.finish();
  expect(published.mock.calls.map(([, , worker]) => worker)).toEqual(takers);
});
