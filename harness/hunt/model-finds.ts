import {
  buildModel,
  exploreEachDefect,
  wordsOf,
  type Counterexample,
} from "../../checkers/exploration/index.ts";
import { defects, nameOfDefect, type Parameters } from "../../model/index.ts";
import { zookeeperModel } from "../../model/zookeeper/index.ts";
import type { Progress } from "../terminal/progress.ts";
import type { ExploredRung, Find } from "./journal.ts";
import type { Rung } from "./rungs.ts";

/** A broken promise that the model shows. */
export interface ModelFind {
  readonly name: string;
  readonly issues: readonly string[] | null;
  readonly parameters: Parameters;
  readonly counterexample: Counterexample;
  /** The steps in words, in order. */
  readonly steps: readonly string[];
  /** What the broken property promises. */
  readonly meaning: string;
}

interface Limits {
  readonly timeMs: number;
  readonly memoryBytesMax?: number;
  readonly signal: AbortSignal;
}

/**
 * Explores the model of a release within the bounds of a rung. Known defects that were found before are repaired, so that they
 * do not hide others.
 */
export async function exploreRung(
  release: string,
  rung: Rung,
  found: readonly Find[],
  limits: Limits,
  progress: Progress,
): Promise<{ readonly explored: ExploredRung; readonly finds: readonly ModelFind[] }> {
  const names = new Set(found.flatMap(({ issues }) => issues ?? []));
  const repaired = defects.filter(({ id }) => names.has(nameOfDefect(id))).map(({ id }) => id);
  const parameters = { ...rung.bounds, release, with: repaired.join(",") };
  progress.stage(`exploring the model of ${release}: ${rung.name}`);
  const result = await exploreEachDefect(zookeeperModel, {
    ...{ parameters, symmetry: true, ...limits },
    onProgress: ({ distinct, level }) =>
      progress.update(null, `${distinct.toLocaleString("en-US")} states, depth ${level}`),
  });
  const model = buildModel(zookeeperModel, { parameters });
  const finds = (result.counterexamples ?? []).map((counterexample): ModelFind => {
    const { property, issues = null, steps } = counterexample;
    const words = wordsOf(model, counterexample);
    const promises = [...(model.invariants ?? []), ...(model.recoverable ?? [])];
    return {
      name: issues?.[0] ?? `unexplained-${property}`,
      issues,
      parameters: result.parameters,
      counterexample,
      steps: steps.map(({ action }, index) => words[index] ?? action),
      meaning: promises.find(({ name }) => name === property)?.meaning ?? property,
    };
  });
  const { ending, distinct, seconds } = result;
  return { explored: { name: rung.name, ending, states: distinct, seconds }, finds };
}
