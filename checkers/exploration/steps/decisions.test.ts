import { expect, it } from "vitest";
import { zabModel } from "../../../model/zab/index.ts";
import { buildModel } from "../explore.ts";
import { Program } from "../search/program.ts";
import { DepthFirst } from "../search/sequential.ts";
import { makeSharedMemory } from "../storage/shared-memory.ts";
import { makeValueLog } from "../states/value-log.ts";

const parameters = { servers: 2, transactions: 2, timeouts: 1, restarts: 1, epochs: 3 };
const distinct = 4715;

/** Explores Zab with so many decisions at most; returns how many states it has, and how often decisions were begun. */
async function exploreWith(nodesMax: number): Promise<readonly [states: number, begun: number]> {
  const values = makeValueLog();
  const model = buildModel(zabModel, { parameters });
  const program = new Program(model, values, { view: false, permutations: [], unpacked: true, nodesMax });
  const { transitions } = program;
  let begun = 0;
  const forget = transitions.forgetDecisions.bind(transitions);
  transitions.forgetDecisions = () => {
    begun++;
    forget();
  };
  const search = new DepthFirst(program, makeSharedMemory(values, program.knowledge.buffer), {
    deadlock: false,
    memoryBytesMax: Number.POSITIVE_INFINITY,
    depthMax: Number.POSITIVE_INFINITY,
  });
  await search.run();
  return [search.visited.distinct, begun];
}

it("starts over when there are nearly as many decisions as a walk can tell apart", async () => {
  const [states, begun] = await exploreWith(500);
  expect(states).toBe(distinct);
  expect(begun).toBeGreaterThan(10);
});

it("stops if a single walk needs more", async () => {
  await expect(exploreWith(8)).rejects.toThrow(/fewer than 8 decisions in one walk/);
});
