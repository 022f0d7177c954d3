import type { ModelDefinition } from "../../../model/index.ts";
import { omitUndefined } from "../../support/collections.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { withDefects } from "./defects-behind.ts";
import { exploreEach } from "./explore-each.ts";
import { explore } from "./explore.ts";
import type { Counterexample } from "./findings/counterexample.ts";
import type { ExplorationResult } from "./findings/result.ts";
import { completeParameters } from "./input/parameters.ts";
import { withDeadline, type ExplorationOptions } from "./options.ts";

/**
 * Continues after a violation, with the known defect behind it patched, and finds a shortest counterexample
 * for each defect. After a violation that no known defect explains, it continues without that property.
 * The counts are those of the last exploration.
 */
export async function exploreEachDefect(
  definition: ModelDefinition,
  options: ExplorationOptions,
): Promise<ExplorationResult> {
  const initialParameters = completeParameters(definition, options.parameters ?? {}, options.variant);
  const timed = withDeadline(options);
  const { signal, deadline } = timed;
  const counterexamples: Counterexample[] = [];
  const violatedVerdicts: Verdict[] = [];
  let parameters = initialParameters;
  for (;;) {
    const unattributed = await explore(definition, { ...timed, parameters });
    const { result, defects } = await withDefects(
      definition,
      unattributed,
      omitUndefined({ signal, deadline }),
    );
    const { counterexample } = result;
    if (counterexample !== null) {
      counterexamples.push(counterexample);
      violatedVerdicts.push(...result.verdicts.filter(({ name }) => name === counterexample.property));
    }

    const [defectToPatch] = defects;
    if (defectToPatch === undefined || options.signal?.aborted === true) {
      // No patch removes this violation, so the other properties are decided without its property.
      const properties = result.verdicts
        .map(({ name }) => name)
        .filter((name) => name !== counterexample?.property);
      const left = { ...timed, parameters, properties };
      const rest = counterexample === null ? result : await exploreEach(definition, left);
      const latest = (verdict: Verdict): Verdict =>
        rest.verdicts.find(({ name }) => name === verdict.name) ?? verdict;
      return {
        ...rest,
        parameters: initialParameters,
        verdicts: result.verdicts.map((last) => overallVerdict(latest(last), violatedVerdicts)),
        notChecked: rest.notChecked.filter(({ name }) => name !== counterexample?.property),
        counterexample: counterexamples[0] ?? null,
        counterexamples: [...counterexamples, ...(rest.counterexamples ?? [])],
      };
    }
    // These are the current parameters with one more patch, so the earlier patches stay.
    parameters = defectToPatch.patched;
  }
}

/**
 * A property's verdict over all explorations. If any has violated it, that is the first violation, with the
 * defects behind all of them. Otherwise it is the verdict of the last exploration.
 */
function overallVerdict(last: Verdict, violatedVerdicts: readonly Verdict[]): Verdict {
  const violations = violatedVerdicts.filter(({ name }) => name === last.name);
  const [first] = violations;
  if (first === undefined) return last;
  const issues = violations.flatMap((verdict) => verdict.issues ?? []);
  return issues.length === 0 ? first : { ...first, issues };
}
