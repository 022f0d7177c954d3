import type { Model, ModelDefinition } from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { noProperty } from "./findings/verdicts.ts";
import { buildModel, explore } from "./explore.ts";
import type { Counterexample } from "./findings/counterexample.ts";
import type { ExplorationResult } from "./findings/result.ts";
import { propertiesOf } from "./input/select-properties.ts";
import { withDeadline, type ExplorationOptions } from "./options.ts";

/** What the explorations so far have found, in the order in which they found it. */
interface Violations {
  readonly verdicts: Verdict[];
  readonly counterexamples: Counterexample[];
}

/**
 * Continues after a violation, and finds a shortest counterexample of each property. After each violation the
 * model is explored again without that property: so each path is as short as if the property were the only
 * one. The counts are those of the last exploration.
 */
export async function exploreEach(
  subject: ModelDefinition | Model<unknown>,
  options: ExplorationOptions,
): Promise<ExplorationResult> {
  const model = "kind" in subject ? buildModel(subject, options) : subject;
  const properties = options.properties ?? propertiesOf(model);
  const timed = withDeadline(options);
  const found: Violations = { verdicts: [], counterexamples: [] };

  for (;;) {
    const hasFoundDeadlock = found.counterexamples.some(({ kind }) => kind === "deadlock");
    const result = await explore(subject, {
      ...timed,
      deadlock: options.deadlock === true && !hasFoundDeadlock,
      properties: properties.filter((name) => !isViolated(name, found)),
    });

    const { counterexample, verdicts, ending } = result;
    if (counterexample !== null) {
      found.counterexamples.push(counterexample);
      found.verdicts.push(...verdicts.filter(({ name }) => name === counterexample.property));
    }

    const otherVerdicts = verdicts.filter(({ name }) => name !== counterexample?.property);
    // A complete search can violate several properties of the whole graph, but has only one counterexample.
    const lacksCounterexample = otherVerdicts.some(({ verdict }) => verdict === "violated");
    if (ending !== "violation" && !lacksCounterexample)
      return withViolations({ ...result, verdicts: otherVerdicts }, found, properties);
  }
}

function isViolated(property: string, found: Violations): boolean {
  return found.verdicts.some(({ name }) => name === property);
}

/** Adds all violations to the last result, and sorts the verdicts in the order of `properties`. */
function withViolations(
  last: ExplorationResult,
  found: Violations,
  properties: readonly string[],
): ExplorationResult {
  // "No property" is not reported if the properties are gone only because they were violated.
  const lastVerdicts = last.verdicts.filter(({ name }) => name !== noProperty || found.verdicts.length === 0);
  const position = ({ name }: Verdict): number => properties.indexOf(name);
  return {
    ...last,
    verdicts: [...found.verdicts, ...lastVerdicts].toSorted((a, b) => position(a) - position(b)),
    // The last exploration lists the properties that were violated earlier as not selected.
    notChecked: last.notChecked.filter(({ name }) => !isViolated(name, found)),
    counterexample: found.counterexamples[0] ?? null,
    counterexamples: found.counterexamples,
  };
}
