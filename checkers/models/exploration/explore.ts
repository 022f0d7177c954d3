import { rmSync } from "node:fs";
import { InputError, messageOf } from "../../../model/errors.ts";
import { equal, withJoins, type Model, type ModelDefinition } from "../../../model/specification/index.ts";
import { enterCall, leaveCall } from "../../support/running-calls.ts";
import { auditAllIfCheap } from "./audit-all.ts";
import type { EndedExploration } from "./findings/ended.ts";
import type { ExplorationResult } from "./findings/result.ts";
import { shortenPath } from "./findings/shorten.ts";
import { chosenViolation, summarise } from "./findings/summary.ts";
import { checkDefinition, checkModel } from "./input/check-model.ts";
import { checkVariant, completeParameters } from "./input/parameters.ts";
import { propertiesOf, selectProperties } from "./input/select-properties.ts";
import { inSingleSteps, searchJoined } from "./joined-search.ts";
import {
  checkOptions,
  memoryMax,
  withDeadline,
  workersOf,
  type ExplorationOptions,
  type TimedOptions,
} from "./options.ts";
import { BreadthFirst, frontierShare, type SearchOptions } from "./search/breadth-first.ts";
import { runWorkers, type ModelReference } from "./search/run-workers.ts";
import type { ViolatingStep } from "./search/expansion.ts";
import { Program } from "./search/program.ts";
import { Simulation } from "./search/simulation.ts";
import { depthsAvoiding, tableDepths, tableDepthsOf, type TableDepths } from "./states/layout.ts";
import { symmetriesOf } from "./states/symmetry.ts";
import { makeValueLog, unlockValueLog } from "./states/value-log.ts";
import { blameModel } from "./steps/attempt.ts";
import { placeOfError, placeOfFunction } from "./steps/source-place.ts";
import { Checkpoints, refuseReplacing } from "./storage/checkpoint.ts";
import { ControlBlock } from "./storage/control.ts";
import { identityOf, type ExplorationIdentity } from "./storage/exploration-identity.ts";
import { chunkIntsFor } from "./storage/frontier.ts";
import { CheckpointReader } from "./storage/resume.ts";
import { makeSharedMemory, type SharedMemory } from "./storage/shared-memory.ts";
import { makeSpillFolder } from "./storage/spill.ts";
import { watch } from "./watch-search.ts";
import { checkWholeGraph, statesThatFit, type ExploredSpace } from "./whole-graph.ts";

/*
 * The phases of an exploration:
 *
 * 1. `exploreWithTableDepths` builds and validates the model.
 * 2. `runSearch` turns it into a `Program`, which packs states and caches what the model's functions
 *    do. It also allocates the memory that threads share.
 * 3. `searchBreadthFirst` or `simulate` visits the states. Meanwhile the *audit* runs the model as plain
 *    JavaScript on a sample of them, to confirm the cached results.
 * 4. `conclude` checks the properties that need the graph of all states, and builds the result.
 */

/**
 * Explores every state that a model can reach, breadth-first by default, and checks the model's properties.
 * Throws InputError if the parameters do not fit or the model cannot be evaluated.
 *
 * @example
 * import { explore } from "zabcheck/checkers";
 * import { models } from "zabcheck/model";
 *
 * const zab = models.find(({ name }) => name === "zab")!;
 * const { verdicts, counterexample } = await explore(zab, { variant: "half-quorum" });
 */
export async function explore(
  subject: ModelDefinition | Model<unknown>,
  options: ExplorationOptions = {},
): Promise<ExplorationResult> {
  const timed = withDeadline(options);
  try {
    const search = async (own: TimedOptions): Promise<ExplorationResult> =>
      continueToHarm(subject, own, await exploreWithTableDepths(subject, own));
    if (options.joinsSteps !== true) return await search(timed);
    return await searchJoined("kind" in subject ? buildModel(subject, timed) : subject, timed, search);
  } catch (error) {
    throw blameModel(subject.name, error, options.variantModule && options.variant);
  }
}

/**
 * If a lemma is broken, searches again without it, for a path to the harm. The lemma's own counterexample
 * stays if no other safety property fails.
 */
async function continueToHarm(
  subject: ModelDefinition | Model<unknown>,
  options: TimedOptions,
  first: ExplorationResult,
): Promise<ExplorationResult> {
  if (first.counterexample?.kind !== "invariant") return first;
  const model = "kind" in subject ? buildModel(subject, options) : subject;
  const { invariants = [], stepProperties = [] } = selectProperties(model, options.properties);
  const lemmas = invariants.filter(({ isLemma }) => isLemma).map(({ name }) => name);
  const properties = [...invariants, ...stepProperties]
    .map(({ name }) => name)
    .filter((name) => !lemmas.includes(name));
  if (!lemmas.includes(first.counterexample.property) || properties.length === 0) return first;

  const { checkpoint: _checkpoint, resume: _resume, ...rest } = options;
  const second = await exploreWithTableDepths(subject, { ...rest, properties });
  if (second.counterexample === null) return first;
  const verdicts = first.verdicts.map((old) => second.verdicts.find(({ name }) => name === old.name) ?? old);
  return { ...second, verdicts, notChecked: first.notChecked, seconds: first.seconds + second.seconds };
}

/**
 * The engine stores a record whose keys are identities as a *table*: each entry is packed by itself, and the
 * first initial state fixes the keys. If an action later adds or removes a key, the search throws. This
 * function then calls itself again, with `depths` that make the engine store that record as one value.
 */
async function exploreWithTableDepths(
  subject: ModelDefinition | Model<unknown>,
  userOptions: TimedOptions,
  depths: TableDepths = {},
): Promise<ExplorationResult> {
  const isDefinition = "kind" in subject;
  const fullModel = isDefinition ? buildModel(subject, userOptions) : subject;
  checkModel(fullModel);
  // A default for symmetry is left to the caller, because symmetry changes the counts.
  const { symmetry: _, ...defaults } = (isDefinition ? subject.exploration : undefined) ?? {};
  const options = { ...defaults, ...userOptions };
  const single = { ...selectProperties(fullModel, options.properties), [tableDepths]: depths };
  checkOptions({ ...options, model: single });

  if (options.checkpoint !== undefined) refuseReplacing(options.checkpoint, options.resume);
  const spill = options.spill === undefined ? null : makeSpillFolder(options.spill);
  try {
    const result = await runSearch(subject, single, options, spill);
    const unselected = propertiesOf(fullModel).filter((name) => options.properties?.includes(name) === false);
    return { ...result, notChecked: [...unselected.map(notSelected), ...result.notChecked] };
  } catch (error) {
    // `depthsAvoiding` adds nothing unless the error is about such a table. So any other error is rethrown.
    const lowerDepths = { ...depths, ...depthsAvoiding(error) };
    // A checkpoint does not record the depths, so with checkpoints they cannot change.
    const usesCheckpoints = (options.checkpoint ?? options.resume) !== undefined;
    if (equal(lowerDepths, depths) || usesCheckpoints) throw error;
    return await exploreWithTableDepths(subject, userOptions, lowerDepths);
  } finally {
    if (spill !== null) rmSync(spill, { recursive: true, force: true });
  }
}

/** The entry for a property that was left out because others were asked for. */
export function notSelected(name: string): ExplorationResult["notChecked"][number] {
  return { name, reason: "not selected" };
}

/** The options that all threads and the result must agree on, with their defaults. */
interface Settings {
  readonly view: boolean;
  readonly symmetry: boolean;
  readonly deadlock: boolean;
  readonly workers: number;
  /**
   * The audit during the search. If the option was omitted, `completeAudit` may audit the rest afterwards.
   */
  readonly audit: "sample" | "all";
}

function settingsOf(options: TimedOptions): Settings {
  return {
    view: options.view === true,
    symmetry: options.symmetry === true,
    deadlock: options.deadlock === true,
    workers: workersOf(options),
    audit: options.audit ?? "sample",
  };
}

async function runSearch(
  subject: ModelDefinition | Model<unknown>,
  single: Model<unknown>,
  options: TimedOptions,
  spill: string | null,
): Promise<ExplorationResult> {
  const model = withJoins(single, options.joins ?? []);
  const { view, symmetry, deadlock, workers, audit } = settingsOf(options);
  const threads: SearchThreads =
    workers === 1
      ? { kind: "this thread" }
      : { kind: "workers", reference: await referenceOf(subject, model, options) };
  const identity = (): ExplorationIdentity => identityOf(model, { ...options, symmetry, view, deadlock });

  const values = makeValueLog();
  const resumed = options.resume === undefined ? undefined : new CheckpointReader(options.resume, identity());
  resumed?.restoreValues(values);

  const program = new Program(model, values, {
    view,
    audit,
    observe: options.observe,
    permutations: symmetry ? symmetriesOf(model) : [],
    isShared: workers > 1 || options.checkpoint !== undefined,
    unpacked: options.mode === "simulation",
  });
  const memory = makeSharedMemory(values, program.knowledge.buffer);

  if (options.mode === "simulation") return simulate(program, memory, options);

  resumed?.restoreSearch(memory, {
    chunkInts: chunkIntsFor(program.strideMax),
    spillFolder: spill,
    frontierBytesMax: frontierShare * memoryMax(options),
  });
  const secondsBefore = resumed?.seconds ?? 0;
  return searchBreadthFirst({ program, single, memory, identity, threads, spill, secondsBefore }, options);
}

/** Where a search runs. A worker cannot be sent functions, so it builds the model again from `reference`. */
type SearchThreads =
  | { readonly kind: "this thread" }
  | { readonly kind: "workers"; readonly reference: ModelReference };

/** What a breadth-first search needs besides the user's options. */
interface SearchSetup {
  readonly program: Program;
  /** The program's model without joined steps. */
  readonly single: Model<unknown>;
  readonly memory: SharedMemory;
  /** Computed on demand, because only checkpoints need it. */
  readonly identity: () => ExplorationIdentity;
  readonly threads: SearchThreads;
  /** The folder for what does not fit into memory, if there is one. */
  readonly spill: string | null;
  /** The time that a resumed search had taken up to its checkpoint. */
  readonly secondsBefore: number;
}

function checkpointsIn(directory: string | undefined, setup: SearchSetup): Checkpoints | undefined {
  if (directory === undefined) return undefined;
  const { memory, identity, spill, secondsBefore } = setup;
  return new Checkpoints(memory, { directory, identity: identity(), spill, secondsBefore });
}

async function searchBreadthFirst(setup: SearchSetup, options: TimedOptions): Promise<ExplorationResult> {
  const { program, memory, threads, spill, secondsBefore } = setup;
  const started = performance.now();
  const checkpoints = checkpointsIn(options.checkpoint, setup);

  const { deadlock, workers } = settingsOf(options);
  const searchOptions: SearchOptions = {
    deadlock,
    worker: 0,
    workers,
    memoryBytesMax: memoryMax(options),
    spill,
    deadline: options.deadline,
    depthMax: options.depthMax ?? Number.POSITIVE_INFINITY,
    statesMax: statesThatFit(program, options),
    betweenLevels: (frontier) => checkpoints?.consider(frontier, (performance.now() - started) / 1000),
  };

  // This thread adds the initial states. With several workers it does nothing else.
  const mainSearch = new BreadthFirst(program, memory, { ...searchOptions, workers: 1 });
  const stopWatching = watch(mainSearch, memory, options);
  let findings: readonly ViolatingStep[];
  try {
    if (options.resume === undefined) await mainSearch.begin();
    findings =
      threads.kind === "this thread"
        ? await searchOnThisThread(mainSearch)
        : await searchInWorkers(
            mainSearch,
            { ...setup, reference: threads.reference, searchOptions },
            options,
          );
  } finally {
    stopWatching();
    mainSearch.close();
  }

  const seconds = secondsBefore + (performance.now() - started) / 1000;
  mainSearch.visited.refresh(); // Workers may have grown the shared table.
  // Reads values that only workers have met. They are needed only to show what was found.
  if (findings.length > 0 && threads.kind === "workers") program.catchUp();
  const { visited, frontier, parentBytes } = mainSearch;
  const { unexpandedCount } = frontier;
  const violation = chosenViolation(program, memory, findings, unexpandedCount, options.deadline);
  return conclude(options, {
    program,
    memory,
    visited,
    violation:
      violation && options.joins
        ? await inSingleSteps(setup.single, violation, visited.distinct, options)
        : violation,
    seconds,
    unexpanded: unexpandedCount,
    visitedBytes: visited.bytes + parentBytes,
    frontierBytes: frontier.bytes,
  });
}

/** What a search of either mode leaves behind. */
interface FinishedSearch extends Pick<
  EndedExploration,
  "violation" | "seconds" | "unexpanded" | "visitedBytes" | "frontierBytes" | "walks"
> {
  readonly program: Program;
  readonly memory: SharedMemory;
  readonly visited: ExploredSpace["visited"];
}

/** Completes the audit, checks the graph of all states, and builds the result. */
async function conclude(options: TimedOptions, search: FinishedSearch): Promise<ExplorationResult> {
  const { program, memory, visited, ...searchResult } = search;
  const { view, symmetry, deadlock, workers } = settingsOf(options);
  const { mode = "breadth-first", deadline } = options;
  const control = new ControlBlock(memory.control);
  const explored: ExploredSpace = {
    program,
    visited,
    depth: control.level.value,
    isComplete: !control.isStopped,
    isTooLarge: control.stopReason === "depth" && visited.distinct > statesThatFit(program, options),
    isInMemory: control.runsOnDisk.value === 0,
  };

  const audited = await completeAudit(explored, control, options);
  const checkedResults = await checkWholeGraph(audited, options);
  program.auditor.finish(deadline);
  // A repeated search has its own program, and so its own auditor with checks left to finish.
  if (audited.program !== program) audited.program.auditor.finish(deadline);
  return summarise({
    program,
    memory,
    mode,
    view,
    symmetry,
    deadlock,
    workers,
    deadline,
    isJoined: options.joins !== undefined,
    ...searchResult,
    ...checkedResults,
  });
}

/**
 * Repeats the search with every state audited, if no audit was chosen and that is cheap, and updates the
 * count of audited states in `control`. Returns the repeated search, or else the given one.
 */
async function completeAudit(
  explored: ExploredSpace,
  control: ControlBlock,
  options: TimedOptions,
): Promise<ExploredSpace> {
  const { isComplete, isInMemory, visited, program } = explored;
  if (options.audit !== undefined || options.mode === "simulation") return explored;
  if (!isComplete || !isInMemory) return explored;
  if (control.auditedStates.value >= visited.distinct) return explored;
  // The shipped models are the same for everybody, and their tests audit them.
  const hasOwnCode = (options.module ?? options.variantModule) !== undefined;
  if (!hasOwnCode && (await isBuiltIn(program.model.name))) return explored;

  const repeated = await auditAllIfCheap(explored, options);
  if (repeated === undefined) return explored;
  control.auditedStates.value = repeated.control.auditedStates.value;
  return { ...explored, program: repeated.program, visited: repeated.visited };
}

/** The default length of a random walk, in steps. */
const walkStepsMax = 200;
const walksMaxDefault = 1000;

async function simulate(
  program: Program,
  memory: SharedMemory,
  options: TimedOptions,
): Promise<ExplorationResult> {
  const { depthMax = walkStepsMax, seed = 0, deadline } = options;
  const { deadlock } = settingsOf(options);
  // A time limit replaces the default number of walks.
  const walksMax = options.walksMax ?? (deadline === Infinity ? walksMaxDefault : Number.POSITIVE_INFINITY);
  const search = new Simulation(program, memory, {
    deadlock,
    deadline,
    depthMax,
    memoryBytesMax: memoryMax(options),
  });
  const stopWatching = watch(search, memory, options);
  const startMs = performance.now();
  await search.run(seed, walksMax).finally(stopWatching);
  const elapsedMs = performance.now() - startMs;
  const { visited, finding } = search;
  return conclude(options, {
    program,
    memory,
    visited,
    violation: finding && (await shortenPath(program.model, finding, options)),
    seconds: elapsedMs / 1000,
    unexpanded: 0,
    visitedBytes: visited.bytes,
    frontierBytes: 0,
    walks: { count: search.walks, depthMax, seed },
  });
}

/**
 * Builds a definition's model. Throws InputError if the parameters do not fit or the model cannot be built.
 */
export function buildModel(
  definition: ModelDefinition,
  options: Pick<ExplorationOptions, "parameters" | "variant">,
): Model<unknown> {
  checkDefinition(definition);
  checkVariant(definition, options.variant);
  const parameters = completeParameters(definition, options.parameters ?? {}, options.variant);

  enterCall("build");
  try {
    const model = definition.build(parameters, options.variant);
    checkModel(model);
    // Workers and traces build the model again from its parameters and its variant, so both must be complete.
    const missing = Object.entries(parameters).filter(
      ([name]) => !Object.hasOwn(model.parameters ?? {}, name),
    );
    const completed = { ...model, parameters: { ...model.parameters, ...Object.fromEntries(missing) } };
    if (options.variant === undefined) return completed;
    return { original: () => definition.build(parameters), ...completed, variant: options.variant };
  } catch (error) {
    if (error instanceof InputError) throw error;
    const reason = messageOf(error);
    const place = placeOfError(error) ?? placeOfFunction(definition.build);
    throw new InputError(
      `${place === undefined ? "" : `${place}: `}the model ${definition.name} cannot be built: ${reason}`,
      "correct the model",
      error,
    );
  } finally {
    leaveCall();
  }
}

async function referenceOf(
  subject: ModelDefinition | Model<unknown>,
  model: Model<unknown>,
  { module, variantModule, properties, joins = [] }: TimedOptions,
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
    variantModule: variantModule ?? null,
    properties,
    joins,
    tableDepths: tableDepthsOf(model),
  };
}

async function isBuiltIn(name: string): Promise<boolean> {
  // The registry loads every shipped model, so it is imported only when this question arises.
  const { models } = await import("../../../model/registry.ts");
  return models.some((definition) => definition.name === name);
}

async function searchOnThisThread(search: BreadthFirst): Promise<readonly ViolatingStep[]> {
  await search.run();
  return search.findings;
}

interface WorkerSetup extends SearchSetup {
  readonly reference: ModelReference;
  readonly searchOptions: SearchOptions;
}

async function searchInWorkers(
  mainSearch: BreadthFirst,
  setup: WorkerSetup,
  options: TimedOptions,
): Promise<readonly ViolatingStep[]> {
  // The initial states alone can end the search, for example if one of them breaks an invariant.
  if (mainSearch.control.isDone) return mainSearch.findings;

  const { workers, memoryBytesMax, depthMax, spill } = setup.searchOptions;
  const directory = options.checkpoint;
  const orders = Array.from({ length: workers }, (_, worker) => ({
    model: setup.reference,
    memory: setup.memory,
    ...settingsOf(options),
    worker,
    memoryBytesMax,
    depthMax,
    endsAtMs: performance.timeOrigin + options.deadline,
    spill,
    checkpoint:
      directory === undefined
        ? null
        : { directory, identity: setup.identity(), secondsBefore: setup.secondsBefore },
  }));
  const reports = await runWorkers(orders);
  // A worker that was terminated may have held the lock.
  unlockValueLog(setup.memory.values);
  return [...mainSearch.findings, ...reports.flatMap(({ findings }) => findings)];
}
