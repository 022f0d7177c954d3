import { totalmem } from "node:os";
import type { Model } from "../../model/index.ts";
import type { Promised } from "./findings/summary.ts";
import { conditionsOf, judgePromise } from "./graph/promises.ts";
import { judgeRecoverable, type Recovery } from "./graph/recoverability.ts";
import { StateGraph, Unjudgeable } from "./graph/state-graph.ts";
import type { ExplorationOptions } from "./options.ts";
import { BreadthFirst } from "./search/breadth-first.ts";
import { Program } from "./search/program.ts";
import { symmetriesOf } from "./states/symmetry.ts";
import { isEnding } from "../running-calls.ts";
import { makeValueLog } from "./states/value-log.ts";
import { makeSharedMemory, stopReason, word } from "./storage/shared-memory.ts";
import type { Visited } from "./storage/visited.ts";
import { watch } from "./watch-search.ts";

/** What was judged on the graph of all states. */
export interface GraphResults {
  readonly recoveries: readonly Recovery[];
  readonly promises: readonly Promised[];
  /** Properties that were not to be judged, and why. */
  readonly notJudged: readonly Reason[];
  /** Properties that could not be judged, and why. */
  readonly undecided: readonly Reason[];
}

export interface Reason {
  readonly name: string;
  readonly reason: string;
}

export interface Explored {
  readonly program: Program;
  readonly visited: Visited;
  /** Whether all states were explored. */
  readonly isComplete: boolean;
  readonly isInMemory: boolean;
  /** How long the exploration has taken. */
  readonly elapsedMs: number;
}

/** Up to this many states, properties of the whole graph are judged by default. It takes a second pass over all states. */
const statesMax = 1_000_000;
/** The same if all states must be explored once more for it, without symmetry or a view. */
const statesApartMax = 100_000;

const incomplete = "not all states were explored";

/** What judging a temporal property takes beside the graph, for each state. */
const judgingBytes = 64;

const spilled = "the states did not fit into memory";

/** Judges what needs the graph of all states: the `recoverable` and the temporal properties. */
export async function judgeWholeGraph(
  explored: Explored,
  options: ExplorationOptions,
): Promise<GraphResults> {
  const { program } = explored;
  const { recoverable = [], temporalProperties = [] } = program.model;
  const look = untilEnd(explored, options);
  const kept: { graph?: StateGraph } = {};
  const graph = (): StateGraph => {
    program.catchUp();
    return (kept.graph ??= new StateGraph(program, explored.visited, memoryMax(options), look));
  };
  const whyNot = recoverable.length === 0 ? undefined : whyNotRecoverable(explored, options);
  const recoveries =
    whyNot === undefined
      ? unlessUnjudgeable(() => recoverable.map((each) => judgeRecoverable(graph(), each)))
      : [];
  const { judged, rest } =
    temporalProperties.length === 0 ? noPromises : await promisesOf(explored, options, graph, look);
  const left = temporalProperties.slice(judged.length);
  // The signal is still waiting to be heard. If nobody listened any more, it would end the command before it has printed.
  if (isEnding()) await new Promise((resolve) => setImmediate(resolve));
  const reasons = (properties: readonly { readonly name: string }[], reason: string): readonly Reason[] =>
    properties.map(({ name }) => ({ name, reason }));
  return {
    recoveries: typeof recoveries === "string" ? [] : recoveries,
    promises: judged,
    notJudged: [
      ...(whyNot === undefined ? [] : reasons(recoverable, whyNot)),
      ...(rest?.isChoice === true ? reasons(left, rest.reason) : []),
    ],
    undecided: [
      ...(typeof recoveries === "string" ? reasons(recoverable, recoveries) : []),
      ...(rest?.isChoice === false ? reasons(left, rest.reason) : []),
    ],
  };
}

function whyNotRecoverable(
  { visited, isComplete, isInMemory }: Explored,
  { recoverability }: ExplorationOptions,
): string | undefined {
  if (recoverability === false) return "it was switched off";
  if (!isComplete) return incomplete;
  if (!isInMemory) return spilled;
  if (recoverability === true || visited.distinct <= statesMax) return undefined;
  return `there are more than ${number(statesMax)} states; use --recoverability to judge it anyway`;
}

/** Why temporal properties were not judged, and whether somebody chose that. */
interface Unjudged {
  readonly reason: string;
  readonly isChoice: boolean;
}

/** The first temporal properties, and why the others were not judged. */
interface Promises {
  readonly judged: readonly Promised[];
  readonly rest?: Unjudged;
}

const noPromises: Promises = { judged: [] };

async function promisesOf(
  { program, visited, isComplete, isInMemory, elapsedMs }: Explored,
  options: ExplorationOptions,
  graph: () => StateGraph,
  look: () => void,
): Promise<Promises> {
  const { model } = program;
  const none = (reason: string, isChoice = false): Promises => ({ judged: [], rest: { reason, isChoice } });
  if (options.liveness === false) return none("it was switched off", true);
  if (!isComplete) return none(incomplete);
  if (!isInMemory) return none(spilled);
  // Symmetry merges states that differ only in which client waits, and would hide one that waits forever.
  const permutations = options.symmetry === true ? symmetriesOf(model).length + 1 : 1;
  const isApart = permutations > 1 || options.view === true;
  const most = isApart ? statesApartMax : statesMax;
  if (options.liveness !== true && visited.distinct * permutations > most) {
    const without = isApart ? " without symmetry" : "";
    return none(
      `there are more than ${number(most)} states${without}; use --liveness to judge it anyway`,
      true,
    );
  }
  const { timeMs } = options;
  const rest = timeMs === undefined ? options : { ...options, timeMs: Math.max(1, timeMs - elapsedMs) };
  const apart = isApart ? await exploreApart(model, rest) : undefined;
  if (typeof apart === "string") return none(apart);
  const judged: Promised[] = [];
  const reason = unlessUnjudgeable(() => {
    const states =
      apart === undefined ? graph() : new StateGraph(apart.program, apart.visited, memoryMax(options), look);
    states.require(states.bytes + judgingBytes * states.states);
    const conditions = conditionsOf(model.fairness ?? [], states.program.transitions.instances);
    const statesApart = apart === undefined ? undefined : states.states;
    for (const each of model.temporalProperties ?? [])
      judged.push({ ...judgePromise(states, conditions, each), statesApart });
    return undefined;
  });
  return reason === undefined ? { judged } : { judged, rest: { reason, isChoice: false } };
}

/** A function that throws Unjudgeable once the time is up or the user has interrupted the command. */
function untilEnd({ elapsedMs }: Explored, { timeMs, signal }: ExplorationOptions): () => void {
  const endMs = performance.now() + (timeMs ?? Number.POSITIVE_INFINITY) - elapsedMs;
  return () => {
    if (isEnding() || signal?.aborted === true) throw new Unjudgeable("it was interrupted");
    if (performance.now() > endMs) throw new Unjudgeable("the time was up");
  };
}

/** Explores all states once more, without symmetry and without a view. Returns a reason if that is not possible. */
async function exploreApart(
  model: Model<unknown>,
  options: ExplorationOptions,
): Promise<Pick<Explored, "program" | "visited"> | string> {
  const values = makeValueLog();
  const bare = { ...model, invariants: [], stepProperties: [], witnesses: [] };
  const program = new Program(bare, values, { view: false, permutations: [] });
  const memory = makeSharedMemory(values, program.knowledge.buffer);
  const search = new BreadthFirst(program, memory, {
    deadlock: false,
    worker: 0,
    workers: 1,
    memoryBytesMax: memoryMax(options),
    spill: null,
    depthMax: Number.POSITIVE_INFINITY,
  });
  search.begin();
  const release = watch(search, memory, options);
  try {
    await search.run();
  } finally {
    release();
    search.close();
  }
  const isComplete = search.control[word.stop] === stopReason.none;
  return isComplete ? { program, visited: search.visited } : `${incomplete} without symmetry`;
}

function memoryMax({ memoryBytesMax }: ExplorationOptions): number {
  return memoryBytesMax ?? totalmem() / 2;
}

/** The result, or the reason why there is none. */
function unlessUnjudgeable<T>(judge: () => T): T | string {
  try {
    return judge();
  } catch (error) {
    if (error instanceof Unjudgeable) return error.message;
    throw error;
  }
}

function number(value: number): string {
  return value.toLocaleString("en");
}
