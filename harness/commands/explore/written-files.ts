import { writeOutput } from "../../../results/store/index.ts";
import {
  dotOf,
  itfOf,
  walksOf,
  type Counterexample,
  type ExplorationResult,
} from "../../../checkers/models/index.ts";
import { runModelUntil } from "../../../checkers/support/running-calls.ts";
import { terminated } from "../../../checkers/support/watchdog.ts";
import { type Model, plural } from "../../../model/index.ts";
import { commandLines, commandOf } from "../../io/terminal/summary.ts";
import { type Flags, traceFiles } from "./flags.ts";
import {
  hasPathHistories,
  historyOn,
  type PathHistory,
  violatingExample,
  writeHistory,
  type ShownExploration,
  withItsGuarantees,
} from "./histories.ts";
import { traceFor, type FoundModel } from "./load-model.ts";

/*
 * The files that options of `zabcheck explore` ask for. Here a `path` is a sequence of a model's steps.
 * The engine gives random walks the type `Counterexample` too, although they need not break anything.
 */

/** The most states in a graph that Graphviz can still draw. */
const dotStatesMax = 2000;
/** The default length of a random walk, in steps. */
const walkStepsMax = 30;
/** How long after `--time` a graph or a walk may be drawn. The search may have left them no time. */
export const lateMs = 400;
const noTimeForWalk = "a limit has left no room for a random walk (raise --time or --memory, or set --walks)";

interface WrittenFiles {
  /** What to print about them. */
  readonly lines: readonly string[];
  /** The history of a path, if one was written. */
  readonly history?: PathHistory;
}

/**
 * Writes the files that were asked for. With null for the deadline, it takes
 * no new step of the model. Throws OperationError.
 */
export async function writeFiles(
  found: FoundModel,
  model: Model<unknown>,
  explored: ShownExploration,
  flags: Flags,
  searchDeadline: number | null,
): Promise<WrittenFiles> {
  const deadline = searchDeadline === null ? -Infinity : Math.max(searchDeadline, performance.now()) + lateMs;
  const { result, departure } = explored;
  const { counterexample } = result;
  const written =
    flags.history === undefined
      ? { lines: [] }
      : await writeShownHistory(model, explored, flags, flags.history, deadline);
  const lines = [...written.lines];
  if (flags.trace !== undefined) {
    const wantsWalk = flags.simulate === true;
    const path =
      counterexample ?? departure?.path ?? (wantsWalk ? drawOneWalk(model, flags, deadline) : undefined);
    const reason = wantsWalk ? noTimeForWalk : "nothing is broken";
    if (path === undefined) lines.push(`no trace was written to ${flags.trace}: ${reason}`);
    else lines.push(writeTrace(found, await withItsGuarantees(departure?.model ?? model), path, flags.trace));
  }
  if (flags.dot !== undefined) lines.push(writeGraph(model, result, flags.dot, deadline));
  return { ...written, lines };
}

function writeGraph(
  model: Model<unknown>,
  { counterexample }: ExplorationResult,
  file: string,
  deadline: number,
): string {
  const { text, states, complete } = dotOf(model, counterexample, dotStatesMax, deadline);
  writeOutput(file, "graph", `${text}\n`);
  return `graph: ${file}, ${complete ? "all" : "the first"} ${plural(states, "state")}`;
}

/** Writes the history of the counterexample; without one, that of a known anomaly or of a random walk. */
async function writeShownHistory(
  model: Model<unknown>,
  explored: ShownExploration,
  flags: Flags,
  file: string,
  deadline: number,
): Promise<WrittenFiles> {
  const { counterexample } = explored.result;
  // The examples are the histories that the search has kept. Without a violation, they show known anomalies.
  const example = counterexample === null ? explored.examples[0] : violatingExample(explored);
  const check = commandLines(commandOf("check", file), "check it: ");
  if (example !== undefined) {
    writeHistory(file, example.events, example.guarantee);
    return { lines: [`history: ${file}, of ${example.guarantee.name}`, ...check] };
  }
  if (!hasPathHistories(model))
    return { lines: [`no history was written to ${file}: the model ${model.name} has none for this result`] };

  const path = counterexample ?? drawOneWalk(model, flags, deadline);
  if (path === undefined) return { lines: [`no history was written to ${file}: ${noTimeForWalk}`] };
  const history = await historyOn(model, path);
  writeHistory(file, history.events, history.type);
  return { lines: [`history: ${file}, of ${path.property}`, ...check], history };
}

/** One random walk, short enough to read on a page. */
export function sampleWalk(
  model: Model<unknown>,
  { seed, depth = walkStepsMax }: Flags,
  deadline: number,
): readonly Counterexample[] {
  try {
    return walksOf(model, { count: 1, seed, depthMax: Math.min(depth, walkStepsMax), deadline });
  } catch {
    // The model may fail in a state that the simulation did not reach. The simulation's result must not be
    // lost.
    return [];
  }
}

function drawOneWalk(
  model: Model<unknown>,
  { seed, depth }: Flags,
  deadline: number,
): Counterexample | undefined {
  if (performance.now() > deadline) return undefined;
  const walks = runModelUntil(deadline, () =>
    walksOf(model, { count: 1, seed, depthMax: depth ?? walkStepsMax, deadline }),
  );
  return walks === terminated ? undefined : walks[0];
}

function writeTrace(found: FoundModel, model: Model<unknown>, path: Counterexample, file: string): string {
  const trace = traceFor(found, model, path);
  const files = traceFiles(file);
  for (const { path: name, kind } of files)
    writeOutput(name, kind, `${JSON.stringify(kind === "itf" ? itfOf(trace) : trace, null, 1)}\n`);
  const names = files.length === 1 ? file : `${file} (zabcheck replay), ${files[1]!.path} (Apalache's form)`;
  return `trace: ${names}, ${plural(path.steps.length, "step")}`;
}
