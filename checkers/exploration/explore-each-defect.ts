import type { ModelDefinition } from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { withDefects } from "./defects-behind.ts";
import { explore } from "./explore.ts";
import type { Counterexample } from "./findings/counterexample.ts";
import type { ExplorationResult } from "./findings/result.ts";
import { completeParameters } from "./input/parameters.ts";
import type { ExplorationOptions } from "./options.ts";

/**
 * Continues after a violation, with the known defect behind it repaired, and finds a shortest counterexample
 * for each defect. Ends when nothing is violated any more, or with a violation that no known defect explains.
 * The counts are those of the last exploration.
 */
export async function exploreEachDefect(
  definition: ModelDefinition,
  options: ExplorationOptions,
): Promise<ExplorationResult> {
  const initialParameters = completeParameters(definition, options.parameters ?? {}, options.variant);
  const endAtMs = performance.now() + (options.timeMs ?? Number.POSITIVE_INFINITY);
  const counterexamples: Counterexample[] = [];
  const violatedVerdicts: Verdict[] = [];
  let parameters = initialParameters;
  for (;;) {
    const timeLeft = options.timeMs === undefined ? {} : { timeMs: Math.max(1, endAtMs - performance.now()) };
    const unattributed = await explore(definition, { ...options, ...timeLeft, parameters });
    const { result, defects } = await withDefects(definition, unattributed, options);
    const { counterexample } = result;
    if (counterexample !== null) {
      counterexamples.push(counterexample);
      violatedVerdicts.push(...result.verdicts.filter(({ name }) => name === counterexample.property));
    }

    const [defectToRepair] = defects;
    if (defectToRepair !== undefined && options.signal?.aborted !== true) {
      parameters = defectToRepair.repaired;
      continue;
    }

    const verdicts = result.verdicts.map((last): Verdict => {
      const violations = violatedVerdicts.filter(({ name }) => name === last.name);
      const issues = violations.flatMap((verdict) => verdict.issues ?? []);
      if (violations.length === 0) return last;
      return issues.length === 0 ? violations[0]! : { ...violations[0]!, issues };
    });
    return {
      ...result,
      parameters: initialParameters,
      verdicts,
      counterexample: counterexamples[0] ?? null,
      counterexamples,
    };
  }
}
