import type { Model } from "../../../model/index.ts";
import { formatCount } from "../../../model/plural.ts";
import { terminated } from "../../support/watchdog.ts";
import { isEnding, runModelUntil } from "../../support/running-calls.ts";
import type { GraphResults, TemporalResult, WhyUnchecked } from "./findings/ended.ts";
import { conditionsOf } from "./graph/fairness.ts";
import { checkTemporalProperty } from "./graph/temporal-properties.ts";
import { checkRecoverable } from "./graph/recoverability.ts";
import { StateGraph, Uncheckable } from "./graph/state-graph.ts";
import { memoryMax, type TimedOptions, inPhase } from "./options.ts";
import { BreadthFirst } from "./search/breadth-first.ts";
import { Program } from "./search/program.ts";
import { makeValueLog } from "./states/value-log.ts";
import { makeSharedMemory } from "./storage/shared-memory.ts";
import type { VisitedSet } from "./storage/visited.ts";
import { progressMs, watch } from "./watch-search.ts";

/*
 * An invariant can be checked in each state as the search finds it. Two kinds of property are about paths,
 * and have to wait for the graph of all states: `recoverable` (a goal can always still be reached) and
 * temporal (something eventually happens).
 *
 * The graph is expensive, so it is built only when the first property needs it. If time or memory runs out,
 * `Uncheckable` is thrown. The property is then `WhyUnchecked`, with the reason, and the other verdicts
 * stand.
 */

/** A search that has ended. */
export interface ExploredSpace {
  readonly program: Program;
  readonly visited: VisitedSet;
  /** The number of levels. */
  readonly depth: number;
  /** Whether all states were explored. */
  readonly isComplete: boolean;
  /** Whether it has ended because of `graphMustFit`. */
  readonly isTooLarge: boolean;
  readonly isInMemory: boolean;
}

/**
 * Up to this many states, properties of the whole graph are checked by default. It takes a second pass over
 * all states.
 */
export const graphStatesMax = 1_000_000;

/** What checking a temporal property takes beside the graph, for each state. */
const temporalBytesPerState = 64;

/**
 * An *orbit* is the states that symmetry merges into one. The estimate of the unreduced states assumes at
 * most this many in each orbit, as with three servers.
 */
const assumedOrbitMax = 6;
/**
 * By default, the search of the unreduced states is not even tried if their estimate is above this. In a search
 * of that size, nearly all orbits are full.
 */
const estimatedStatesMax = 1.25 * graphStatesMax;

const timeWasUp = "the time was up; raise --time";

/** The option that switches a kind of property on or off. */
type Switch = "recoverability" | "liveness";

/** The number of states at which `graphMustFit` ends a search. */
export function statesThatFit({ model, fingerprints }: Program, options: TimedOptions): number {
  if (options.graphMustFit === undefined) return Infinity;
  const withoutSymmetry = graphStatesMax / fingerprints.permutations.length;
  const limitOf = (option: Switch, properties: readonly object[] = [], limit: number): readonly number[] => {
    if (properties.length === 0 || options[option] === false) return [];
    return [options[option] === true ? Infinity : limit];
  };
  const limits = [
    ...limitOf("recoverability", model.recoverable, graphStatesMax),
    ...limitOf("liveness", model.temporalProperties, withoutSymmetry),
  ];
  if (limits.length === 0) return withoutSymmetry;
  return options.graphMustFit === "all" && !limits.includes(Infinity)
    ? Math.min(...limits)
    : Math.max(...limits);
}

/**
 * Checks what needs the graph of all states. Each `recoverable` and each temporal property gets one result,
 * in their order.
 */
export async function checkWholeGraph(explored: ExploredSpace, options: TimedOptions): Promise<GraphResults> {
  const { program, visited } = explored;
  const { recoverable = [] } = program.model;
  const throwIfStopped = makeStopCheck(explored, options);
  const graph = once(() => {
    program.catchUp();
    return new StateGraph(program, visited, memoryMax(options), throwIfStopped);
  });
  const recoveries = recoverable.map(
    (each) =>
      whyUnchecked("recoverability", explored, options) ??
      unlessUncheckable(options.deadline, () => checkRecoverable(graph(), each)),
  );
  const temporalResults = await checkTemporalProperties(explored, options, graph, throwIfStopped);

  // Lets a pending signal reach its handler now. Later, without a handler, it would end the command before it
  // has printed.
  if (isEnding()) await new Promise((resolve) => setImmediate(resolve));
  return { recoveries, temporalResults };
}

/**
 * Uses `exploredGraph`, the graph of the first search, unless that search was reduced. Symmetry and
 * views merge states that differ only in which client waits, and would hide one that waits forever. A second
 * search then explores the *unreduced* states.
 */
async function checkTemporalProperties(
  explored: ExploredSpace,
  options: TimedOptions,
  exploredGraph: () => StateGraph,
  throwIfStopped: () => void,
): Promise<GraphResults["temporalResults"]> {
  const { temporalProperties = [] } = explored.program.model;
  if (temporalProperties.length === 0) return [];
  const unchecked = whyUnchecked("liveness", explored, options);
  if (unchecked !== undefined) return temporalProperties.map(() => unchecked);

  const isReduced = explored.program.fingerprints.permutations.length > 1 || options.view === true;
  if (!isReduced) return checkOnGraph(explored.program, exploredGraph, "first-search", options.deadline);

  const unreduced = await exploreUnreduced(explored, options);
  if ("why" in unreduced) return temporalProperties.map(() => unreduced);
  const { program, visited } = unreduced;
  const unreducedGraph = (): StateGraph =>
    new StateGraph(program, visited, memoryMax(options), throwIfStopped);
  const results = checkOnGraph(program, unreducedGraph, "second-search", options.deadline);
  // The second search has its own auditor. The caller finishes that of the first.
  program.auditor.finish(options.deadline);
  return results;
}

/** Checks each temporal property. The results of a second search also say how many states it has found. */
function checkOnGraph(
  program: Program,
  buildGraph: () => StateGraph,
  origin: "first-search" | "second-search",
  deadline: number,
): GraphResults["temporalResults"] {
  const { temporalProperties = [], fairness = [] } = program.model;
  const prepare = once(() => {
    const graph = buildGraph();
    graph.requireMemory(graph.bytes + temporalBytesPerState * graph.states);
    // Building the graph can find new instances, so the fairness conditions are collected after it.
    return { graph, conditions: conditionsOf(fairness, program.transitions.instances) };
  });
  return temporalProperties.map((property) =>
    unlessUncheckable(deadline, (): TemporalResult => {
      const { graph, conditions } = prepare();
      return {
        ...checkTemporalProperty(graph, conditions, property),
        statesUnreduced: origin === "second-search" ? graph.states : undefined,
      };
    }),
  );
}

/** The reason not to check a kind of property; undefined if it can be checked. */
function whyUnchecked(
  option: Switch,
  { visited, isComplete, isTooLarge, isInMemory }: ExploredSpace,
  options: TimedOptions,
): WhyUnchecked | undefined {
  if (options[option] === false) return { why: "switched off", option };
  if (isTooLarge) return tooMany(option);
  if (!isComplete) return { why: "incomplete" };
  if (options.joins !== undefined)
    return { why: "postponed", reason: "it needs single steps; use --unreduced" };
  if (!isInMemory) return { why: "impossible", reason: "the states did not fit into memory; raise --memory" };
  const isForced = options[option] === true;
  return isForced || visited.distinct <= graphStatesMax ? undefined : tooMany(option);
}

function tooMany(option: Switch, how: "" | " without a view" | " without symmetry" = ""): WhyUnchecked {
  const reason = `there are more than ${formatCount(graphStatesMax)} states${how}; use --${option} to check it anyway, or --no-${option} to leave it out`;
  return { why: "postponed", reason };
}

/**
 * A function that throws Uncheckable once the time is up or the user has interrupted the command. It also
 * reports progress, because no timer runs while the graph is checked.
 */
function makeStopCheck(
  { visited, depth }: ExploredSpace,
  { deadline, signal, onProgress }: TimedOptions,
): () => void {
  let reportedAtMs = performance.now();
  return () => {
    if (performance.now() - reportedAtMs > progressMs) {
      reportedAtMs = performance.now();
      onProgress?.({
        phase: "checking the graph",
        distinct: visited.distinct,
        level: depth,
        waiting: 0,
        bytes: process.memoryUsage.rss(),
      });
    }
    if (isEnding() || signal?.aborted === true)
      throw new Uncheckable("a signal, such as Ctrl-C, stopped zabcheck");
    if (performance.now() > deadline) throw new Uncheckable(timeWasUp);
  };
}

/** Explores all states once more, without symmetry and without a view. */
async function exploreUnreduced(
  explored: ExploredSpace,
  options: TimedOptions,
): Promise<ExploredSpace | WhyUnchecked> {
  const how = options.view === true ? " without a view" : " without symmetry";
  const orbit = Math.min(explored.program.fingerprints.permutations.length, assumedOrbitMax);
  const estimatedStates = explored.visited.distinct * orbit;
  const isForced = options.liveness === true;
  if (!isForced && estimatedStates > estimatedStatesMax) return tooMany("liveness", how);

  const values = makeValueLog();
  const program = unreducedProgram(explored.program.model, values, options);
  const memory = makeSharedMemory(values, program.knowledge.buffer);
  const search = new BreadthFirst(program, memory, {
    deadlock: false,
    worker: 0,
    workers: 1,
    memoryBytesMax: memoryMax(options),
    spill: null,
    deadline: options.deadline,
    depthMax: Number.POSITIVE_INFINITY,
    statesMax: isForced ? Infinity : graphStatesMax,
  });

  const left = inPhase(`for liveness${how}`, options);
  const stopWatching = watch(search, memory, left);
  try {
    await search.begin();
    await search.run();
  } finally {
    stopWatching();
    search.close();
  }
  if (!search.control.isStopped) return { ...explored, program, visited: search.visited };
  if (search.control.stopReason === "depth") return tooMany("liveness", how);
  return { why: "impossible", reason: `not all states were explored${how}; raise --time or --memory` };
}

function unreducedProgram(
  model: Model<unknown>,
  values: SharedArrayBuffer,
  { audit }: TimedOptions,
): Program {
  // The first search has checked these already.
  const withoutSafety: Model<unknown> = { ...model, invariants: [], stepProperties: [], witnesses: [] };
  return new Program(withoutSafety, values, { view: false, permutations: [], audit: audit ?? "sample" });
}

/** Computes a result when it is first needed. If that fails, it fails again without a second try. */
function once<T>(compute: () => T): () => T {
  let result: { readonly value: T } | { readonly error: unknown } | undefined;
  return () => {
    try {
      result ??= { value: compute() };
    } catch (error) {
      result = { error };
    }
    if ("error" in result) throw result.error;
    return result.value;
  };
}

function unlessUncheckable<T>(deadline: number, evaluate: () => T): T | WhyUnchecked {
  try {
    const result = performance.now() > deadline ? terminated : runModelUntil(deadline, evaluate);
    return result === terminated ? { why: "impossible", reason: timeWasUp } : result;
  } catch (error) {
    if (error instanceof Uncheckable) return { why: "impossible", reason: error.message };
    throw error;
  }
}
