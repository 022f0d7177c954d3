import { Command } from "commander";
import {
  blameModel,
  buildModel,
  type Counterexample,
  type ExplorationOptions,
} from "../../../checkers/exploration/index.ts";
import { worst } from "../../../checkers/verdict.ts";
import { InputError, type Model, type Parameters } from "../../../model/index.ts";
import type { ExplorationLog } from "../../../results/index.ts";
import { exitWith, print, printJson, throwsWrongUsage } from "../../terminal/command-line.ts";
import { withInterruption } from "../../terminal/interruption.ts";
import { hintOfNames } from "../../terminal/names.ts";
import { makeProgress } from "../../terminal/progress.ts";
import { printSummary } from "../../terminal/summary.ts";
import { commandFor, type Flags, refuseIgnored } from "./flags.ts";
import type { ShownExploration } from "./histories.ts";
import { chooseDefect, withKnownDefects } from "./known-defects.ts";
import { listModels } from "./list-models.ts";
import { loadModel, type FoundModel } from "./load-model.ts";
import { memoryLeft } from "./memory-left.ts";
import { outputOf } from "./output.ts";
import { parametersFrom } from "./parameter-options.ts";
import { progressOf } from "./progress-text.ts";
import { exploreSelected } from "./selection.ts";
import { explorationTerminalSummary } from "./summary.ts";
import { labelSteps } from "./step-labels.ts";
import { watchOf } from "./watched.ts";
import { type Why, whyBroken } from "./why-broken.ts";
import { writeFiles, writeTests } from "./written-files.ts";

/** Runs `zabcheck explore` with its own arguments. Throws InputError. */
export async function exploreCommand(words: readonly string[]): Promise<void> {
  const [name, ...rest] = words;
  if (name === undefined || words.join() === "--json") return listModels(name !== undefined);
  if (name.startsWith("-")) {
    generalCommand().parse(words, { from: "user" });
    throw new InputError(`expected a model before '${name}'`, "such as: zabcheck explore zab --servers 3");
  }
  try {
    await exploreNamed(name, rest);
  } catch (error) {
    throw blameModel(name, error);
  }
}

async function exploreNamed(name: string, rest: readonly string[]): Promise<void> {
  const words = [name, ...rest];
  const found = await loadModel(name);
  const command = commandFor(name, found.definition);
  command.parse(rest, { from: "user" });
  refuseIgnored(command, found.definition);
  const flags = command.opts<Flags>();
  const given = parametersFrom(found.definition, flags);
  const choice = chooseDefect(found.definition, given, flags);
  const parameters = choice?.parameters ?? given;
  const model = buildModel(found.definition, {
    parameters,
    ...(flags.variant === undefined ? {} : { variant: flags.variant }),
  });
  const watch = watchOf(model, flags.watch ?? []);
  const { tests } = flags;
  if (tests !== undefined) {
    for (const line of await writeTests(found, model, { ...flags, tests })) print(line);
    return;
  }
  const keeping = flags.keep
    ? (await import("./keep.ts")).startStoring(found, model, flags, words)
    : undefined;
  const explored = await withKnownDefects(
    found.definition,
    await exploreWithProgress(found, model, parameters, flags, keeping?.log),
  );
  const { result } = explored;
  const labels = labelSteps(model, result);
  const whyOf = (counterexample: Counterexample): Why | undefined => explain(model, counterexample);
  const written = await writeFiles(found, model, explored, flags);
  const directory = (await keeping?.finish(explored)) ?? null;
  if (flags.json === true) printJson(outputOf(explored, labels, whyOf, directory));
  else {
    const variant = found.definition.variants?.[flags.variant ?? ""]?.summary;
    const hidden = hiddenVariables(model, flags.hide ?? []);
    const shown = {
      ...labels,
      changes: flags.changes === true,
      hidden,
      watch,
      whyOf,
      variant,
      hasSeveralStarts: model.initial.length > 1,
    };
    const wantsValues = (flags.changes ?? flags.watch ?? flags.hide) !== undefined;
    const { definition } = found;
    printSummary(
      explorationTerminalSummary({
        definition,
        model,
        explored,
        shown,
        wantsValues,
        written,
        directory,
        words,
        choice,
      }),
      flags,
    );
  }
  exitWith(worst(result.verdicts.map(({ verdict }) => verdict)));
}

async function exploreWithProgress(
  found: FoundModel,
  model: Model<unknown>,
  parameters: Parameters,
  flags: Flags,
  log: ExplorationLog | undefined,
): Promise<ShownExploration> {
  const progress = await makeProgress(flags);
  const { definition, code, sourceText = "" } = found;
  progress.stage(`exploring ${definition.name}`);
  const timeMs = flags.time;
  const show = progressOf(progress, timeMs);
  const startMs = performance.now();
  const options: ExplorationOptions = {
    parameters,
    ...(flags.variant === undefined ? {} : { variant: flags.variant }),
    ...(code === null ? {} : { module: code }),
    sourceText,
    mode: flags.simulate === true ? "simulation" : "breadth-first",
    symmetry: flags.symmetry ?? definition.exploration?.symmetry ?? false,
    view: flags.view === true,
    deadlock: flags.deadlock === true,
    workers: flags.processors,
    seed: flags.seed,
    ...(flags.audit === undefined ? {} : { audit: flags.audit }),
    ...(flags.memory === undefined ? {} : { memoryBytesMax: memoryLeft(flags.memory) }),
    ...(timeMs === undefined ? {} : { timeMs }),
    ...(flags.depth === undefined ? {} : { depthMax: flags.depth }),
    ...(flags.walks === undefined ? {} : { walksMax: flags.walks }),
    ...(flags.checkpoint === undefined ? {} : { checkpoint: flags.checkpoint }),
    ...(flags.resume === undefined ? {} : { resume: flags.resume }),
    ...(flags.spill === undefined ? {} : { spill: flags.spill }),
    ...(flags.recoverability === undefined ? {} : { recoverability: flags.recoverability }),
    ...(flags.liveness === undefined ? {} : { liveness: flags.liveness }),
    onProgress(now) {
      show(now);
      log?.add(now, performance.now() - startMs);
    },
  };
  try {
    return await withInterruption(
      (signal) => exploreSelected(definition, model, flags, { ...options, signal }),
      progress.note,
      "showing what was found so far",
    );
  } catch (error) {
    log?.discard();
    throw error;
  } finally {
    progress.done();
  }
}

function explain(model: Model<unknown>, counterexample: Counterexample): Why | undefined {
  try {
    return whyBroken(model, counterexample);
  } catch {
    // The counterexample says enough, and must not be lost.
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
