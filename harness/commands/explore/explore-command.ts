import { Command } from "commander";
import { GrowthNote } from "./growth-note.ts";
import {
  blameModel,
  buildModel,
  OutdatedCheckpoint,
  discardOutdated,
  type Counterexample,
  type ExplorationOptions,
} from "../../../checkers/models/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import { outcomeOf } from "../../../checkers/verdicts/verdict.ts";
import { InputError, type Model, type Parameters } from "../../../model/index.ts";
import { describeProgress, type ExplorationLog, ProgressMeter } from "../../../results/index.ts";
import { exitWith } from "../../io/terminal/command-line.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { hintOfNames } from "../../io/terminal/names.ts";
import { refuseHarmfulOutputs } from "../../io/terminal/output-option.ts";
import { makeProgress } from "../../io/terminal/progress.ts";
import { printSummary } from "../../io/terminal/summary.ts";
import { throwsWrongUsage } from "../../io/terminal/wrong-usage.ts";
import { printVerdictsAsJson } from "../../io/terminal/verdicts.ts";
import { commandFor, type Flags, refuseIgnored } from "./flags.ts";
import { withItsGuarantees, type ShownExploration } from "./histories.ts";
import type { ThreadInput } from "./in-thread.ts";
import { chooseDefect, withKnownDefects } from "./known-defects.ts";
import { loadModel, withVariantFile, type FoundModel } from "./load-model.ts";
import { memoryLeft } from "./memory-left.ts";
import { outputOf } from "./output.ts";
import { parametersFrom } from "./parameter-options.ts";
import { exploreSelected } from "./selection.ts";
import { explorationTerminalSummary, type ExplorationView } from "./summary.ts";
import type { ShownDetails } from "./text.ts";
import { labelSteps, withSentences, type StepLabels } from "./step-labels.ts";
import { watchOf } from "./watched.ts";
import { type ViolationReason, whyBroken } from "./why-broken.ts";
import { writeFiles } from "./written-files.ts";

/** `--time` includes the loading of the model, but that leaves the search at least this long. */
const searchMsMin = 500;

type Start = Pick<ThreadInput, "startedAtMs" | "hasFilledHeap">;

/**
 * Runs `zabcheck explore`. The options depend on the model's parameters, so the model must be named first,
 * and the other words are parsed only after it is loaded. With `hasFilledHeap`, it only reports that memory
 * has run out. Throws InputError.
 */
export async function exploreCommand(
  words: readonly string[],
  start: Start = { startedAtMs: Date.now(), hasFilledHeap: false },
): Promise<void> {
  const [name = "", ...rest] = words;
  if (name.startsWith("-")) {
    // For --help, `parse` prints the help and does not return. Any other option is in the wrong place.
    generalCommand().parse(words, { from: "user" });
    throw new InputError(`expected a model before '${name}'`, "such as: zabcheck explore zab --servers 3");
  }
  try {
    await exploreAndReport(await parseRequest(name, rest), start);
  } catch (error) {
    throw blameModel(name, error);
  }
}

/** A parsed command line, and the model that it selects. */
interface ExplorationRequest extends Pick<ExplorationView, "model" | "choice" | "commandArguments"> {
  readonly foundModel: FoundModel;
  readonly flags: Flags;
  readonly parameters: Parameters;
  readonly watch: ShownDetails["watch"];
}

async function parseRequest(name: string, rest: readonly string[]): Promise<ExplorationRequest> {
  const named = await loadModel(name);
  const command = commandFor(name, named.definition);
  command.parse(rest, { from: "user" });
  refuseIgnored(command);
  refuseHarmfulOutputs(command);
  const flags = command.opts<Flags>();
  const foundModel = await withVariantFile(named, flags.variant);
  const { definition } = foundModel;

  const givenParameters = parametersFrom(definition, flags);
  // Only the model `zookeeper` has a choice: it may take the bounds that show one known defect.
  const choice = chooseDefect(definition, givenParameters, flags);
  const parameters = choice?.parameters ?? givenParameters;
  const model = buildModel(definition, { parameters, ...omitUndefined({ variant: flags.variant }) });
  const watch = watchOf(model, flags.watch ?? []);
  return { foundModel, flags, choice, parameters, model, watch, commandArguments: [name, ...rest] };
}

async function exploreAndReport(
  request: ExplorationRequest,
  { startedAtMs, hasFilledHeap }: Start,
): Promise<void> {
  const { foundModel, flags, choice, commandArguments } = request;
  const { definition } = foundModel;

  // Storing begins before the search, because the stored log follows its progress. With --no-keep, the code
  // for that is not even loaded.
  const store = flags.keep
    ? (await import("./keep.ts")).startStoring(foundModel, flags, commandArguments)
    : undefined;
  const { time = Infinity } = flags;
  const deadline =
    performance.now() + Math.max(time - (Date.now() - startedAtMs), Math.min(time, searchMsMin));
  const limits = { deadline, ...memoryLimit(flags, hasFilledHeap) };
  const searched = await withKnownDefects(
    definition,
    await exploreWithProgress(request, limits, store?.log),
    deadline,
  );
  const model = modelBehind(searched, request);
  // The user has also waited for the model to load, and for the audit. A resumed search has begun earlier still.
  const seconds = Math.max(searched.result.seconds, (Date.now() - startedAtMs) / 1000);
  const explored = { ...searched, result: { ...withSentences(model, searched.result), seconds } };
  // Only with its guarantees can the model tell which departure a history's violation needs.
  const labels = labelSteps(await withItsGuarantees(model), explored.result);
  // A graph or a walk would fill the heap again.
  const { lines: writtenFileLines, history } = await writeFiles(
    foundModel,
    model,
    explored,
    flags,
    hasFilledHeap ? null : deadline,
  );
  const directory =
    (await store?.finish(model, { ...explored, ...(history && { history }) }, deadline)) ?? null;

  if (flags.json === true)
    printVerdictsAsJson(outputOf(explored, labels, (path) => explain(model, path), directory));
  else {
    const shown = detailsToShow({ ...request, model }, labels);
    const wantsValues = (flags.changes ?? flags.watch ?? flags.hide) !== undefined;
    const view = {
      definition,
      model,
      explored,
      shown,
      wantsValues,
      writtenFileLines,
      directory,
      commandArguments,
      choice,
    };
    printSummary(explorationTerminalSummary(view), flags);
  }
  exitWith(outcomeOf(explored.result.verdicts));
}

/** A further search, or one within smaller bounds, may have found the counterexample. */
function modelBehind(
  { result }: ShownExploration,
  { foundModel: { definition }, model, flags }: ExplorationRequest,
): Model<unknown> {
  if ((definition.furtherSearches ?? definition.bounds) === undefined) return model;
  return buildModel(definition, omitUndefined({ parameters: result.parameters, variant: flags.variant }));
}

function memoryLimit({ memory }: Flags, hasFilledHeap: boolean): { readonly memoryBytesMax?: number } {
  // The process still holds the dead thread's memory, which `memoryLeft` would blame on the model's size.
  if (hasFilledHeap) return { memoryBytesMax: 0 };
  return memory === undefined ? {} : { memoryBytesMax: memoryLeft(memory) };
}

function detailsToShow(
  { foundModel, model, flags, watch }: ExplorationRequest,
  labels: StepLabels,
): ShownDetails {
  return {
    ...labels,
    changes: flags.changes === true,
    hidden: hiddenVariables(model, flags.hide ?? []),
    watch,
    whyOf: (path) => explain(model, path),
    variant: foundModel.definition.variants?.[flags.variant ?? ""]?.summary || undefined,
    hasSeveralStarts: model.initial.length > 1,
  };
}

async function exploreWithProgress(
  request: ExplorationRequest,
  limits: { readonly deadline: number; readonly memoryBytesMax?: number },
  log: ExplorationLog | undefined,
): Promise<ShownExploration> {
  const { foundModel, flags } = request;
  const { definition } = foundModel;
  const progress = await makeProgress(flags);
  progress.phase(`exploring ${definition.name}`);
  const meter = new ProgressMeter();
  const startMs = performance.now();
  // The built-in models are finite, and random walks need no end.
  const mayGrow = (foundModel.module ?? foundModel.variantFile ?? null) !== null && flags.simulate !== true;
  const growth =
    mayGrow && limits.memoryBytesMax !== 0
      ? new GrowthNote(request.model, limits.deadline, progress.note)
      : undefined;
  const options: ExplorationOptions = {
    ...engineOptions(request),
    ...limits,
    onProgress(now) {
      const elapsedMs = performance.now() - startMs;
      const line = meter.measure(now, elapsedMs);
      // How much is left is known only if there is a time limit.
      progress.update(flags.time === undefined ? null : elapsedMs / flags.time, describeProgress(line));
      growth?.update(elapsedMs);
      log?.add(line);
    },
  };

  try {
    const explored = await withInterruption(
      (signal) => resumeOrStartOver(request, { ...options, signal }, progress.note),
      progress.note,
      "showing what was found so far",
    );
    if (["time", "memory"].includes(explored.result.ending)) growth?.update(Infinity);
    return explored;
  } catch (error) {
    log?.discard();
    throw error;
  } finally {
    progress.done();
  }
}

/**
 * A built-in model may have changed since its checkpoint. The states in there were then not checked for
 * today's properties, so only a new search is sound.
 */
async function resumeOrStartOver(
  { foundModel: { definition, module }, model, flags }: ExplorationRequest,
  options: ExplorationOptions,
  note: (text: string) => void,
): Promise<ShownExploration> {
  try {
    return await exploreSelected(definition, model, flags, options);
  } catch (error) {
    if (!(error instanceof OutdatedCheckpoint) || module !== null) throw error;
    const { resume, ...fresh } = options;
    note(`${resume}: the model has changed since this checkpoint, so the search starts over`);
    discardOutdated(resume!, fresh.checkpoint);
    return exploreSelected(definition, model, flags, fresh);
  }
}

/** The engine spreads these options over its defaults, so a flag that was not given must be absent. */
function engineOptions({ foundModel, flags, parameters }: ExplorationRequest): ExplorationOptions {
  const { definition, code, variantFile, sourceText = "" } = foundModel;
  return omitUndefined({
    parameters,
    variant: flags.variant,
    module: code ?? undefined,
    variantModule: variantFile?.code,
    sourceText: sourceText + (variantFile?.hash ?? ""),
    mode: flags.simulate === true ? "simulation" : "breadth-first",
    symmetry: flags.symmetry ?? definition.exploration?.symmetry ?? false,
    view: flags.view === true,
    deadlock: flags.deadlock === true,
    workers: flags.processors,
    seed: flags.seed,
    audit: flags.audit,
    depthMax: flags.depth,
    walksMax: flags.walks,
    checkpoint: flags.checkpoint,
    resume: flags.resume,
    spill: flags.spill,
    recoverability: flags.recoverability,
    liveness: flags.liveness,
  });
}

function explain(model: Model<unknown>, counterexample: Counterexample): ViolationReason | undefined {
  try {
    return whyBroken(model, counterexample);
  } catch {
    // Explaining runs the model's own code again, which may throw. The counterexample must still be shown.
    return undefined;
  }
}

/** Throws InputError for a variable that the model does not have. */
function hiddenVariables(model: Model<unknown>, names: readonly string[]): readonly string[] {
  const variables = Object.keys(model.initial[0] as object);
  const unknown = names.find((name) => !variables.includes(name));
  if (unknown === undefined) return names;
  throw new InputError(`the model has no variable '${unknown}'`, hintOfNames(unknown, variables));
}

function generalCommand(): Command {
  return throwsWrongUsage(new Command("zabcheck explore <model>"), "explore")
    .allowUnknownOption()
    .allowExcessArguments()
    .description(
      "explore every state of a model within its bounds; to see all options, name a model: zabcheck explore zab --help",
    )
    .addHelpText(
      "after",
      "\nWithout a model, it lists the built-in ones. A model of your own: zabcheck explore ./my-model.js",
    );
}
