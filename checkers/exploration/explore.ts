import { rmSync } from "node:fs";
import { totalmem } from "node:os";
import { InputError } from "../../model/errors.ts";
import { ModelError, type Model, type ModelDefinition } from "../../model/specification/index.ts";
import { BreadthFirst, frontierShare, type SearchOptions } from "./search/breadth-first.ts";
import {
  Checkpoints,
  readCheckpoint,
  readCheckpointSplit,
  readCheckpointValues,
} from "./storage/checkpoint.ts";
import { engineVersion, identityOf, type ExplorationIdentity } from "./storage/exploration-identity.ts";
import { runCrew, type ModelReference } from "./search/crew.ts";
import type { ViolatingStep } from "./search/expansion.ts";
import { checkOptions, workersOf, type ExplorationOptions } from "./options.ts";
import { checkModel } from "./input/check-model.ts";
import { checkVariant, completeParameters } from "./input/parameters.ts";
import { defaultProperties, selectProperties } from "./input/select-properties.ts";
import { chunkIntsFor } from "./storage/frontier.ts";
import { Program } from "./search/program.ts";
import type { ExplorationResult } from "./findings/result.ts";
import { makeSharedMemory, stopReason, word, type SharedMemory } from "./storage/shared-memory.ts";
import { DepthFirst, Simulation, type SequentialOptions } from "./search/sequential.ts";
import { makeSpillFolder } from "./storage/spill.ts";
import { chosenViolation, summarise, type Ended } from "./findings/summary.ts";
import { symmetriesOf } from "./states/symmetry.ts";
import { enter, leave } from "../running-calls.ts";
import { sampleSteps } from "./steps/equal-values.ts";
import { listsToSplit, splittableLists } from "./steps/lists-to-split.ts";
import { placeOfError, placeOfFunction } from "./steps/source-place.ts";
import { watch } from "./watch-search.ts";
import { judgeWholeGraph, type GraphResults } from "./whole-graph.ts";
import { makeValueLog } from "./states/value-log.ts";

/**
 * Explores every state that a model can reach, breadth-first by default, and judges the model's properties. Throws
 * InputError if the parameters do not fit or the model cannot be evaluated.
 */
export async function explore(
  subject: ModelDefinition | Model<unknown>,
  options: ExplorationOptions = {},
): Promise<ExplorationResult> {
  try {
    return await exploreAny(subject, options);
  } catch (error) {
    if (error instanceof ModelError) {
      throw inputErrorOf(subject.name, error);
    }
    throw error;
  }
}

/** "lock.js:14: Release(c1): ...", with the state below; the model's name if the place is not known. */
function inputErrorOf(model: string, error: ModelError): InputError {
  const { place, message, state } = error;
  const details = state.length === 0 ? [] : ["the state there:", ...state];
  return new InputError(`${place ?? `the model ${model}`}: ${message}`, "correct the model", error, details);
}

async function exploreAny(
  subject: ModelDefinition | Model<unknown>,
  options: ExplorationOptions,
): Promise<ExplorationResult> {
  const whole = "kind" in subject ? buildModel(subject, options) : subject;
  checkModel(whole);
  const named =
    options.properties ??
    ("kind" in subject ? defaultProperties(subject, whole, options.liveness) : undefined);
  const model = selectProperties(whole, named);
  checkOptions({ ...options, model });
  const split = sampleAndSplit(model, options);
  const spill = options.spill === undefined ? null : makeSpillFolder(options.spill);
  try {
    return await exploreWith(subject, model, options, spill, split);
  } finally {
    if (spill !== null) rmSync(spill, { recursive: true, force: true });
  }
}

/** Chooses the lists to split. Samples the steps of a model that has short lists or comes from a user's file. */
function sampleAndSplit(
  model: Model<unknown>,
  { module, depthMax, resume }: ExplorationOptions,
): readonly string[] {
  const lists = splittableLists(model);
  const sample = module !== undefined || lists.length > 0 ? sampleSteps(model, depthMax) : [];
  if (resume === undefined) return listsToSplit(model, sample);
  // The sample depends on the depth and on a time limit, so it could choose other lists now.
  const before = readCheckpointSplit(resume);
  return lists.filter((name) => before.includes(name));
}

async function exploreWith(
  subject: ModelDefinition | Model<unknown>,
  model: Model<unknown>,
  options: ExplorationOptions,
  spill: string | null,
  split: readonly string[],
): Promise<ExplorationResult> {
  const workers = workersOf(options);
  const reference = workers === 1 ? undefined : await referenceOf(subject, model, options);
  const view = options.view === true;
  const symmetry = options.symmetry === true;
  const identity = (): ExplorationIdentity =>
    identityOf(model, { ...options, symmetry, view, split, deadlock: options.deadlock === true });
  const values = makeValueLog();
  if (options.resume !== undefined) readCheckpointValues(options.resume, identity(), values);
  const program = new Program(model, values, {
    view,
    split,
    permutations: symmetry ? symmetriesOf(model) : [],
    isShared: workers > 1 || options.checkpoint !== undefined,
    unpacked: options.mode === "depth-first" || options.mode === "simulation",
  });
  const memory = makeSharedMemory(values, program.knowledge.buffer);
  const memoryBytesMax = options.memoryBytesMax ?? totalmem() / 2;
  const secondsBefore =
    options.resume === undefined
      ? 0
      : readCheckpoint(options.resume, identity(), memory, chunkIntsFor(program.strideMax), {
          folder: spill,
          frontierBytesMax: frontierShare * memoryBytesMax,
        });
  const started = performance.now();
  const checkpoints =
    options.checkpoint === undefined
      ? undefined
      : new Checkpoints(options.checkpoint, identity(), memory, spill, secondsBefore);
  const searchOptions: SearchOptions = {
    deadlock: options.deadlock === true,
    worker: 0,
    workers,
    memoryBytesMax,
    spill,
    depthMax: options.depthMax ?? Number.POSITIVE_INFINITY,
    betweenLevels: (frontier) => checkpoints?.consider(frontier, (performance.now() - started) / 1000),
  };
  const setting: Setting = { program, memory, view, options };
  if (options.mode === "simulation") return simulate(setting);
  if (options.mode === "depth-first") return depthFirst(setting);
  // This thread adds the initial states. With several workers it does nothing else.
  const first = new BreadthFirst(program, memory, { ...searchOptions, workers: 1 });
  if (options.resume === undefined) first.begin();
  const release = watch(first, memory, options);
  let findings: readonly ViolatingStep[];
  try {
    findings =
      reference === undefined
        ? await alone(first)
        : await together(first, {
            reference,
            memory,
            view,
            split,
            identity,
            searchOptions,
            secondsBefore,
            options,
          });
  } finally {
    release();
    first.close();
  }
  const seconds = secondsBefore + (performance.now() - started) / 1000;
  first.visited.refresh();
  const isComplete = first.control[word.stop] === stopReason.none;
  // Reads values that only workers have met. They are needed only to show what was found.
  if (findings.length > 0) program.catchUp();
  const { visited, control } = first;
  const isInMemory = control[word.runs] === 0;
  const elapsedMs = performance.now() - started;
  const explored = { program, visited, isComplete, isInMemory, elapsedMs };
  const judged = await judgeWholeGraph(explored, options);
  return summarise({
    program,
    memory,
    mode: "breadth-first",
    violation: chosenViolation(program, memory, findings, first.frontier.unexpanded),
    view,
    symmetry,
    workers,
    seconds,
    unexpanded: first.frontier.unexpanded,
    visitedBytes: first.visited.bytes + first.parentBytes,
    frontierBytes: first.frontier.bytes,
    ...judged,
  });
}

interface Setting {
  readonly program: Program;
  readonly memory: SharedMemory;
  readonly view: boolean;
  readonly options: ExplorationOptions;
}

/** The default length of a random walk, in steps. */
const walkStepsMax = 200;
const walksMaxDefault = 1000;

async function simulate({ program, memory, view, options }: Setting): Promise<ExplorationResult> {
  const depthMax = options.depthMax ?? walkStepsMax;
  const seed = options.seed ?? 0;
  const walksMax =
    options.walksMax ?? (options.timeMs === undefined ? walksMaxDefault : Number.POSITIVE_INFINITY);
  const search = new Simulation(program, memory, sequentialOptions(options, depthMax));
  const started = performance.now();
  const release = watch(search, memory, options);
  try {
    await search.run(seed, walksMax);
  } finally {
    release();
  }
  const seconds = (performance.now() - started) / 1000;
  const common = sequentialEnding(search, { program, memory, view, options }, seconds);
  const { visited } = search;
  const explored = { program, visited, isComplete: false, isInMemory: true, elapsedMs: 1000 * seconds };
  return summarise({
    ...common,
    ...(await judgeWholeGraph(explored, options)),
    mode: "simulation",
    unexpanded: 0,
    frontierBytes: 0,
    walks: { count: search.walks, depthMax, seed },
  });
}

async function depthFirst({ program, memory, view, options }: Setting): Promise<ExplorationResult> {
  const depthMax = options.depthMax ?? Number.POSITIVE_INFINITY;
  const search = new DepthFirst(program, memory, sequentialOptions(options, depthMax));
  const started = performance.now();
  const release = watch(search, memory, options);
  try {
    await search.run();
  } finally {
    release();
  }
  const seconds = (performance.now() - started) / 1000;
  const common = sequentialEnding(search, { program, memory, view, options }, seconds);
  const { unexpanded, stackBytes } = search;
  const isComplete = search.control[word.stop] === stopReason.none;
  const { visited } = search;
  const explored = { program, visited, isComplete, isInMemory: true, elapsedMs: 1000 * seconds };
  const judged = await judgeWholeGraph(explored, options);
  return summarise({ ...common, ...judged, mode: "depth-first", unexpanded, frontierBytes: stackBytes });
}

function sequentialOptions(options: ExplorationOptions, depthMax: number): SequentialOptions {
  const memoryBytesMax = options.memoryBytesMax ?? totalmem() / 2;
  return { deadlock: options.deadlock === true, memoryBytesMax, depthMax };
}

function sequentialEnding(
  search: DepthFirst | Simulation,
  { program, memory, view, options }: Setting,
  seconds: number,
): Omit<Ended, "mode" | "unexpanded" | "frontierBytes" | keyof GraphResults> {
  return {
    program,
    memory,
    violation: search.finding,
    view,
    symmetry: options.symmetry === true,
    workers: 1,
    seconds,
    visitedBytes: search.visited.bytes,
  };
}

/** Builds a definition's model. Throws InputError if the parameters do not fit or the model cannot be built. */
export function buildModel(
  definition: ModelDefinition,
  options: Pick<ExplorationOptions, "parameters" | "variant">,
): Model<unknown> {
  checkVariant(definition, options.variant);
  const parameters = completeParameters(definition, options.parameters ?? {}, options.variant);
  enter("build");
  try {
    const model = definition.build(parameters, options.variant);
    checkModel(model);
    // Workers and traces build the model again from its parameters and its variant, so both must be complete.
    const missing = Object.entries(parameters).filter(
      ([name]) => !Object.hasOwn(model.parameters ?? {}, name),
    );
    return {
      ...model,
      parameters: { ...model.parameters, ...Object.fromEntries(missing) },
      ...(options.variant === undefined ? {} : { variant: options.variant }),
    };
  } catch (error) {
    if (error instanceof InputError) throw error;
    const reason = error instanceof Error ? error.message : String(error);
    const place = placeOfError(error) ?? placeOfFunction(definition.build);
    throw new InputError(
      `${place === undefined ? "" : `${place}: `}the model ${definition.name} cannot be built: ${reason}`,
      "correct the model",
      error,
    );
  } finally {
    leave();
  }
}

async function referenceOf(
  subject: ModelDefinition | Model<unknown>,
  model: Model<unknown>,
  { module, properties }: ExplorationOptions,
): Promise<ModelReference> {
  if (module === undefined && !(await isBuiltIn(subject.name))) {
    throw new InputError(
      `several workers cannot find the model ${subject.name}, because it is not built in`,
      "pass the URL of its module, or use one worker",
    );
  }
  return {
    module: module ?? null,
    name: subject.name,
    parameters: model.parameters,
    variant: model.variant ?? null,
    properties,
  };
}

async function isBuiltIn(name: string): Promise<boolean> {
  const { models } = await import("../../model/registry.ts");
  return models.some((each) => each.name === name);
}

async function alone(search: BreadthFirst): Promise<readonly ViolatingStep[]> {
  await search.run();
  return search.findings;
}

interface Together {
  readonly reference: ModelReference;
  readonly memory: SharedMemory;
  readonly view: boolean;
  readonly split: readonly string[];
  readonly identity: () => ExplorationIdentity;
  readonly searchOptions: SearchOptions;
  readonly secondsBefore: number;
  readonly options: ExplorationOptions;
}

async function together(first: BreadthFirst, it: Together): Promise<readonly ViolatingStep[]> {
  if (first.control[word.done] !== 0) return first.findings;
  const { deadlock, workers, memoryBytesMax, depthMax, spill } = it.searchOptions;
  const directory = it.options.checkpoint;
  const orders = Array.from({ length: workers }, (_, worker) => ({
    engine: engineVersion,
    model: it.reference,
    memory: it.memory,
    view: it.view,
    split: it.split,
    symmetry: it.options.symmetry === true,
    deadlock,
    worker,
    workers,
    memoryBytesMax,
    depthMax,
    spill,
    checkpoint:
      directory === undefined
        ? null
        : { directory, identity: it.identity(), secondsBefore: it.secondsBefore },
  }));
  const reports = await runCrew(orders);
  return [...first.findings, ...reports.flatMap(({ findings }) => findings)];
}
