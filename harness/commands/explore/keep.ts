import {
  type Counterexample,
  type DescribedPath,
  type ExplorationResult,
  describePath,
  nextStepsOn,
} from "../../../checkers/models/index.ts";
import { runModelUntil } from "../../../checkers/support/running-calls.ts";
import { terminated } from "../../../checkers/support/watchdog.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import { thisOwner } from "../../../clusters/process-owner.ts";
import { equal, type Model } from "../../../model/index.ts";
import { ExplorationLog, renderRun, storeExploration, type KeptExploration } from "../../../results/index.ts";
import { shellQuote } from "../../../model/command-words.ts";
import { hostOf } from "../../io/terminal/host.ts";
import { version } from "../../io/terminal/version.ts";
import type { Flags } from "./flags.ts";
import {
  historyFiles,
  keptHistories,
  withItsGuarantees,
  writeHistories,
  type ShownExploration,
} from "./histories.ts";
import { traceFor, type FoundModel } from "./load-model.ts";
import { labelSteps } from "./step-labels.ts";
import { lateMs, sampleWalk } from "./written-files.ts";

const choicesMsMax = 2000;

/** Stores an exploration: its progress while it runs, and its result at the end. */
export interface ExplorationStore {
  readonly log: ExplorationLog;
  /** Stores the result with its report, and returns the directory. */
  finish(model: Model<unknown>, explored: ShownExploration, deadline: number): Promise<string>;
}

/** Call it when the exploration starts. `words` are the arguments after `zabcheck explore`. */
export function startStoring(found: FoundModel, flags: Flags, words: readonly string[]): ExplorationStore {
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
    writer: { ...thisOwner() },
  });
  const started = { found, flags, startedAt, command, log };
  return {
    log,
    finish: (model, explored, deadline) => storeResult({ ...started, model, deadline }, explored),
  };
}

/** What is known about an exploration besides its result. */
interface StartedExploration {
  readonly found: FoundModel;
  readonly model: Model<unknown>;
  readonly flags: Flags;
  readonly deadline: number;
  readonly startedAt: string;
  readonly command: string;
  readonly log: ExplorationLog;
}

async function storeResult(started: StartedExploration, explored: ShownExploration): Promise<string> {
  const { found, model, flags, startedAt, command, log } = started;
  const { result, departure } = explored;
  const { counterexample } = result;
  // A counterexample may break a guarantee about histories, which is not a property of the plain model.
  const fullModel = await withItsGuarantees(model);
  const trace = counterexample === null ? null : traceFor(found, fullModel, counterexample);
  const about = aboutModel(started, explored);
  const describe = about.isBuiltIn ? describePath : describeWithChoices;
  const described = counterexample === null ? undefined : describe(fullModel, counterexample);
  const others = otherPaths(started, result, (path) => describe(fullModel, path));
  if (departure !== undefined) others.push(describe(departure.model, departure.path));

  const keptExploration: KeptExploration = {
    result,
    spaceTime: described?.spaceTime ?? null,
    words: described?.words ?? [],
    ...omitUndefined({ details: described?.details, others: others.length === 0 ? undefined : others }),
    about,
    measures: labelSteps(model, result).measures,
    histories: await keptHistories(model, explored),
    command,
    startedAt,
  };
  const host = { zabcheck: version(), host: hostOf(), seed: flags.seed };
  const directory = storeExploration(flags.results, keptExploration, trace, host, log.run);
  writeHistories(historyFiles(explored, directory));
  await renderRun(directory);
  return directory;
}

/** The page does not run a user's code, so it gets the possible steps of each state with the path. */
function describeWithChoices(model: Model<unknown>, path: Counterexample): DescribedPath {
  const described = describePath(model, path);
  try {
    const next = runModelUntil(performance.now() + choicesMsMax, () => nextStepsOn(model, path));
    return next === terminated ? described : { ...described, details: { ...described.details, next } };
  } catch {
    // The model may fail beyond the counterexample, which must not be lost.
    return described;
  }
}

/** The paths that the report shows besides the first counterexample. */
function otherPaths(
  { model, flags, deadline }: StartedExploration,
  { counterexample, counterexamples = [], ending }: ExplorationResult,
  describe: (path: Counterexample) => DescribedPath,
): DescribedPath[] {
  if (flags.simulate !== true || counterexample !== null || ending === "memory")
    return counterexamples.filter(({ property }) => property !== counterexample?.property).map(describe);
  // A simulation that broke nothing shows one of its walks instead.
  const walks = runModelUntil(deadline + lateMs, () => sampleWalk(model, flags, deadline).map(describe));
  return walks === terminated ? [] : walks;
}

function aboutModel(
  { found, flags }: StartedExploration,
  { result, departure }: ShownExploration,
): NonNullable<KeptExploration["about"]> {
  const { summary, source, variants } = found.definition;
  const variant = variants?.[flags.variant ?? ""]?.summary || undefined;
  // The page builds such a model again, with the result's parameters, to offer other steps.
  const isBuiltIn =
    found.module === null &&
    found.variantFile === undefined &&
    equal(departure?.model.parameters ?? result.parameters, result.parameters);
  return { summary, ...omitUndefined({ source, variant }), isBuiltIn };
}
