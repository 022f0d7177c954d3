import { describePath, traceOf } from "../../../checkers/exploration/index.ts";
import type { Model } from "../../../model/index.ts";
import { ExplorationLog, renderRun, storeExploration, type KeptExploration } from "../../../results/index.ts";
import { shellQuote } from "../../terminal/command-line.ts";
import { hostOf } from "../../terminal/host.ts";
import { version } from "../../terminal/version.ts";
import type { Flags } from "./flags.ts";
import {
  historyFiles,
  keptHistories,
  withItsGuarantees,
  writeHistories,
  type ShownExploration,
} from "./histories.ts";
import type { FoundModel } from "./load-model.ts";
import { labelSteps } from "./step-labels.ts";
import { sampleWalk } from "./written-files.ts";

/** Stores an exploration: its progress while it runs, and its result at the end. */
export interface ExplorationStore {
  readonly log: ExplorationLog;
  /** Stores the result with its report, and returns the directory. */
  finish(explored: ShownExploration): Promise<string>;
}

/** Call it when the exploration starts. `words` are the arguments after `zabcheck explore`. */
export function startStoring(
  found: FoundModel,
  model: Model<unknown>,
  flags: Flags,
  words: readonly string[],
): ExplorationStore {
  const startedAt = new Date().toISOString();
  const command = ["zabcheck", "explore", ...words].map(shellQuote).join(" ");
  const log = new ExplorationLog(flags.results, {
    model: found.definition.name,
    variant: flags.variant ?? null,
    startedAt,
    command,
    zabcheck: version(),
    host: hostOf(),
    seed: flags.seed,
  });
  return { log, finish: (explored) => keep(found, model, explored, flags, { startedAt, command, log }) };
}

async function keep(
  { definition, module }: FoundModel,
  model: Model<unknown>,
  explored: ShownExploration,
  flags: Flags,
  { startedAt, command, log }: { startedAt: string; command: string; log: ExplorationLog },
): Promise<string> {
  const { result } = explored;
  const { counterexample } = result;
  const checking = await withItsGuarantees(model);
  const trace = counterexample === null ? null : traceOf(checking, module, counterexample);
  const described = counterexample === null ? undefined : describePath(checking, counterexample);
  // A simulation that broke nothing shows one of its walks instead.
  const showsWalk = flags.simulate === true && counterexample === null;
  const others = (showsWalk ? sampleWalk(model, flags) : (result.counterexamples ?? []))
    .filter((each) => each.property !== counterexample?.property)
    .map((counterexample) => describePath(checking, counterexample));
  const host = { zabcheck: version(), host: hostOf(), seed: flags.seed };
  const { summary, source, variants } = definition;
  const variant = variants?.[flags.variant ?? ""]?.summary;
  const keptExploration: KeptExploration = {
    result,
    spaceTime: described?.spaceTime ?? null,
    words: described?.words ?? [],
    ...(described === undefined ? {} : { details: described.details }),
    ...(others.length === 0 ? {} : { others }),
    about: {
      summary,
      ...(source === undefined ? {} : { source }),
      ...(variant === undefined ? {} : { variant }),
      isBuiltIn: module === null,
    },
    measures: labelSteps(model, result).measures,
    histories: keptHistories(explored),
    command,
    startedAt,
  };
  const directory = storeExploration(flags.results, keptExploration, trace, host, log.run);
  writeHistories(historyFiles(explored, directory));
  await renderRun(directory);
  return directory;
}
