import { ModelError } from "../../../model/specification/index.ts";
import { inPhase, memoryMax, type TimedOptions } from "./options.ts";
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
 * Repeats a complete search, and audits every state: it compares the engine's results with those of running
 * the model on plain objects. Returns the second search. Throws what the audit throws.
 *
 * The number of states is known from the first search. So if 10 % of the states have taken more than 11 % of
 * `workMax`, the rest would be too much. The function then gives up, and returns undefined.
 */
export async function auditAllIfCheap(
  firstSearch: ExploredSpace,
  options: TimedOptions,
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
    deadline: options.deadline,
    depthMax: Number.POSITIVE_INFINITY,
  });

  const start = process.cpuUsage();
  const giveUpIfCostly = (states: number, work: number): void => {
    const isTooMuchWork = work > (states / firstSearch.visited.distinct + advanceShare) * workMax;
    const isSlow = process.cpuUsage(start).user / 1000 > processorMaxMs;
    if (isSlow || isTooMuchWork) search.stop("time");
  };
  const { control } = search;

  const left = inPhase("auditing every state", options);
  const stopWatching = watch(search, memory, left);
  try {
    // No state is audited as a whole until it is expanded, but the invariants of the initial ones are.
    await search.begin(() => giveUpIfCostly(control.distinctStates.value, program.auditor.work));
    await search.run(() => giveUpIfCostly(control.auditedStates.value, program.auditor.stateWork));
  } finally {
    stopWatching();
    search.close();
  }

  // The first search was complete, so the second one must find nothing new. A view is the exception: it
  // merges states that differ only in ghost variables, and each search may keep another of those states.
  const finding = view ? undefined : search.findings[0];
  if (finding !== undefined)
    throw new ModelError(
      `${finding.property} is broken only in a second search, so the model ${dependsOnMore}`,
    );
  if (!search.control.isStopped) return search;

  // The caller finishes the audit of a search that it gets. It does not get this one, so we finish it here.
  program.auditor.finish(options.deadline);
  return undefined;
}
