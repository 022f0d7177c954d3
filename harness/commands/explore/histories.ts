import { join } from "node:path";
import { writeOutput } from "../../../results/store/index.ts";
import {
  decodePath,
  type Counterexample,
  type ExplorationResult,
  type HistoryExample,
  type HistoryExploration,
  loadWithGuarantees,
} from "../../../checkers/models/index.ts";
import {
  encodeEvent,
  encodeHeader,
  eventsOf,
  type DeclaredType,
  type Event,
  type Model,
} from "../../../model/index.ts";
import { type Recipe, scriptOf } from "../../../model/recipes/index.ts";
import type { KeptHistory } from "../../../results/index.ts";

/** An exploration, with the histories that are worth showing, if the model records any. */
export interface ShownExploration extends Pick<HistoryExploration, "result" | "examples"> {
  /** For a variant that holds: a shortest path on which it departs, and the model of that search. */
  readonly departure?: { readonly model: Model<unknown>; readonly path: Counterexample };
  /** The properties that only the variant has. Their verdicts come first. */
  readonly own?: readonly string[];
  /** The history that `--history` has written, unless it is one of the examples. */
  readonly history?: PathHistory;
}

/** What clients see on a path. */
export interface PathHistory {
  /** The path's property. */
  readonly property: string;
  readonly events: readonly Event[];
  readonly type: DeclaredType;
}

export function hasPathHistories({ pathHistory, recipe }: Model<unknown>): boolean {
  return (pathHistory ?? recipe) !== undefined;
}

/** A model either derives the history of a path itself, or has a recipe whose clients can take the path. */
export async function historyOn(model: Model<unknown>, path: Counterexample): Promise<PathHistory> {
  const { property } = path;
  const { states, taken } = decodePath(path);
  if (model.pathHistory !== undefined)
    return { property, events: eventsOf(model.pathHistory.of(states, taken)), type: model.pathHistory };

  // Only the history of a recipe needs this code, so other explorations do not load it.
  const { modelHistory } = await import("../../run/traces/perform.ts");
  const script = scriptOf(model.recipe as Recipe, states, taken);
  // The history names the checks for it: the recipe's own if its clients claim a role, or else ZooKeeper's.
  return {
    property,
    events: await modelHistory(script),
    type: { as: script.recipe.role ? model.name : "zookeeper" },
  };
}

/** An exploration of a model that records no histories. */
export function withoutHistories(result: ExplorationResult): ShownExploration {
  return { result, examples: [] };
}

/** The history of the counterexample; undefined unless that breaks a guarantee about histories. */
export function violatingExample({ result, examples }: ShownExploration): HistoryExample | undefined {
  const property = result.counterexample?.property;
  return examples.find(
    ({ kind, counterexample }) => kind === "violation" && counterexample.property === property,
  );
}

export interface HistoryFile {
  readonly path: string;
  readonly example: HistoryExample;
}

/** The file name for a history of a stored exploration: "history-ReadsLinearizable.jsonl". */
export function historyFiles({ examples }: ShownExploration, directory: string): readonly HistoryFile[] {
  return examples.map((example) => ({
    path: join(
      directory,
      `history-${example.guarantee.name}${example.kind === "anomaly" ? "-anomaly" : ""}.jsonl`,
    ),
    example,
  }));
}

/** The histories as a report shows them: the examples, and what clients see in the counterexample. */
export async function keptHistories(
  model: Model<unknown>,
  explored: ShownExploration,
): Promise<readonly KeptHistory[]> {
  const { examples, result } = explored;
  const kept = examples.map(({ guarantee, kind, events }) => ({
    property: guarantee.name,
    kind,
    anomaly: guarantee.anomaly ?? null,
    events,
  }));
  const path =
    violatingExample(explored) === undefined && hasPathHistories(model) ? result.counterexample : null;
  // Nobody has asked for this one. If a variant's path has none, the report must not be lost.
  const history = explored.history ?? (path && (await historyOn(model, path).catch(() => null)));
  if (history === null) return kept;
  return [{ property: history.property, kind: "path", anomaly: null, events: history.events }, ...kept];
}

/** Throws OperationError if a file cannot be written. */
export function writeHistories(files: readonly HistoryFile[]): void {
  for (const { path, example } of files) writeHistory(path, example.events, example.guarantee);
}

/** Writes a history that names its type, so that `zabcheck check` needs no option. Throws OperationError. */
export function writeHistory(path: string, events: readonly Event[], type: DeclaredType): void {
  writeOutput(
    path,
    "modelHistory",
    encodeHeader(undefined, type, "model") + events.map(encodeEvent).join(""),
  );
}

/**
 * Adds the guarantees about a model's histories to its invariants. Loads the checkers only if there are any.
 */
export async function withItsGuarantees(model: Model<unknown>): Promise<Model<unknown>> {
  if (model.history === undefined) return model;
  const withGuarantees = await loadWithGuarantees();
  return withGuarantees(model);
}
