import type { CopyFault } from "../../schedules/program-steps.ts";
import type { FaultTrial } from "./trials.ts";

/**
 * The *kind* of a failure: what went wrong, after which faults. `--continue` confirms one failure of each.
 * Kinds are only compared, never parsed.
 *
 * The first result is the failure's own kind. A pair counts by its second fault, because the first was
 * survived. The kinds of its single faults follow: if one fails in the same way alone, the pair is nothing new.
 */
export function kindsOfFailure(
  { scenario, faults }: Pick<FaultTrial, "scenario" | "faults">,
  symptom: string,
): readonly [own: string, ...simpler: string[]] {
  const causes = faults.map(causeOf);
  const kindOf = (cause: string): string => `${symptom} after ${cause}`;
  if (causes.length === 0) return [kindOf(scenario)];
  if (causes.length === 1) return [kindOf(causes[0]!)];
  return [kindOf(`a fault and ${causes[1]}`), ...causes.map(kindOf)];
}

/**
 * A brief fault tests the code around one request. A long fault or an expiry tests the recovery of a
 * session, wherever it begins.
 */
function causeOf({ act, packet, length }: CopyFault): string {
  return act === "expire" ? act : `${act} ${length ?? packet ?? "between steps"}`;
}
