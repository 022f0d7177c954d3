import type { ModelDefinition } from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { noProperty } from "./findings/verdicts.ts";
import { buildModel, explore } from "./explore.ts";
import type { Counterexample } from "./findings/counterexample.ts";
import type { ExplorationResult } from "./findings/result.ts";
import { propertiesOf } from "./input/select-properties.ts";
import type { ExplorationOptions } from "./options.ts";

/**
 * Continues after a violation, and finds a shortest counterexample of each property. After each violation the
 * model is explored again without that property: so each path is as short as if the property were the only
 * one. The counts are those of the last exploration.
 */
export async function exploreEach(
  definition: ModelDefinition,
  options: ExplorationOptions,
): Promise<ExplorationResult> {
  const model = buildModel(definition, options);
  const order = options.properties ?? propertiesOf(model);
  const endAtMs = performance.now() + (options.timeMs ?? 0);
  const violatedVerdicts: Verdict[] = [];
  const counterexamples: Counterexample[] = [];
  let { deadlock = false } = options;

  for (;;) {
    const broken = violatedVerdicts.map(({ name }) => name);
    const result = await explore(definition, {
      ...options,
      deadlock,
      properties: order.filter((name) => !broken.includes(name)),
      ...(options.timeMs === undefined ? {} : { timeMs: Math.max(1, endAtMs - performance.now()) }),
    });

    const { counterexample, verdicts } = result;
    const newlyViolated = verdicts.filter(({ name }) => name === counterexample?.property);
    violatedVerdicts.push(...newlyViolated);
    if (counterexample !== null) counterexamples.push(counterexample);
    if (counterexample?.kind === "deadlock") deadlock = false;

    // "No property" is not reported if the properties are gone only because they were violated.
    const otherVerdicts = verdicts.filter(
      (verdict) =>
        !newlyViolated.includes(verdict) && (violatedVerdicts.length === 0 || verdict.name !== noProperty),
    );
    // A complete search can violate several properties of the whole graph, but has only one counterexample.
    const isLast =
      result.ending !== "violation" && otherVerdicts.every(({ verdict }) => verdict !== "violated");
    if (!isLast) continue;

    const position = ({ name }: Verdict): number => order.indexOf(name);
    const allVerdicts = [...violatedVerdicts, ...otherVerdicts].toSorted((a, b) => position(a) - position(b));
    const [first = null] = counterexamples;
    const notChecked = result.notChecked.filter(({ name }) => !broken.includes(name));
    return { ...result, verdicts: allVerdicts, notChecked, counterexample: first, counterexamples };
  }
}
