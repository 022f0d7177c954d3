import { join } from "node:path";
import { writeOutput } from "../../../results/store/index.ts";
import type { Counterexample, ExplorationResult } from "../../../checkers/models/exploration/index.ts";
import type { HistoryExample, HistoryExploration } from "../../../checkers/models/model-histories/index.ts";
import {
  encodeEvent,
  encodeHeader,
  type DeclaredType,
  type Event,
  type Model,
} from "../../../model/index.ts";
import type { KeptExploration } from "../../../results/index.ts";

/** An exploration, with the histories that are worth showing, if the model records any. */
export interface ShownExploration extends Pick<HistoryExploration, "result" | "examples"> {
  /** For a variant that holds: a shortest path on which it departs, and the model of that search. */
  readonly departure?: { readonly model: Model<unknown>; readonly path: Counterexample };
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

/** The histories as a report shows them. */
export function keptHistories({ examples }: ShownExploration): NonNullable<KeptExploration["histories"]> {
  return examples.map(({ guarantee, kind, events }) => ({
    property: guarantee.name,
    kind,
    anomaly: guarantee.anomaly ?? null,
    events,
  }));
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
  const { withGuarantees } = await import("../../../checkers/models/model-histories/index.ts");
  return withGuarantees(model);
}
