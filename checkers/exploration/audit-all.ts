import { ModelError } from "../../model/specification/index.ts";
import { afterSpending, memoryMax, type ExplorationOptions } from "./options.ts";
import { BreadthFirst } from "./search/breadth-first.ts";
import { Program } from "./search/program.ts";
import { symmetriesOf } from "./states/symmetry.ts";
import { makeValueLog } from "./states/value-log.ts";
import { dependsOnMore } from "./steps/attempt.ts";
import { makeSharedMemory } from "./storage/shared-memory.ts";
import { watch } from "./watch-search.ts";
import type { ExploredSpace } from "./whole-graph.ts";

/**
 * The work (see `PlainRun.work`) of about ten seconds. Unlike a time, it gives the same result on a busy
 * machine.
 */
const workMax = 6_000_000;

/** The share of `workMax` that is granted at once, because the first states may cost more than the others. */
const advanceShare = 0.01;

/** Work counts the calls of a model's functions, but these may be very slow. */
const processorMaxMs = 60_000;

/**
 * Repeats a complete search, and audits every state. The number of states is known by now, so the first few
 * show whether that is too much work. Then it gives up, and returns undefined. Throws what the audit throws.
 */
export async function auditAllIfCheap(
  firstSearch: ExploredSpace,
  options: ExplorationOptions,
): Promise<BreadthFirst | undefined> {
  const values = makeValueLog();
  const view = options.view === true;
  const permutations = options.symmetry === true ? symmetriesOf(firstSearch.program.model) : [];
  const program = new Program(firstSearch.program.model, values, { view, permutations, audit: "all" });
  const memory = makeSharedMemory(values, program.knowledge.buffer);
  const search = new BreadthFirst(program, memory, {
    deadlock: options.deadlock === true,
    worker: 0,
    workers: 1,
    memoryBytesMax: memoryMax(options),
    spill: null,
    depthMax: Number.POSITIVE_INFINITY,
  });

  const start = process.cpuUsage();
  const giveUpIfCostly = (): void => {
    const auditedShare = search.control.auditedStates.value / firstSearch.visited.distinct;
    const isTooMuchWork = program.auditor.stateWork > (auditedShare + advanceShare) * workMax;
    const isSlow = process.cpuUsage(start).user / 1000 > processorMaxMs;
    if (isSlow || isTooMuchWork) search.stop("time");
  };

  search.begin();
  const stopWatching = watch(search, memory, afterSpending(options, firstSearch.elapsedMs));
  await search.run(giveUpIfCostly).finally(stopWatching);

  // Under a view, the first search may have kept other values of the ghosts.
  const [finding] = view ? [] : search.findings;
  if (finding !== undefined)
    throw new ModelError(
      `${finding.property} is broken only in a second search, so the model ${dependsOnMore}`,
    );
  if (!search.control.isStopped) return search;
  program.auditor.finish();
  return undefined;
}
