import type { Event } from "../../../../model/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import type { StatedReading } from "../../linearizability/index.ts";
import { namedChecks } from "../named.ts";
import { checkRecorded } from "../recorded.ts";

/** The verdicts of `zabcheck check --as TYPE`. */
export function checkAs(
  type: string,
  events: readonly Event[],
  reading: StatedReading = {},
): readonly Verdict[] {
  const recipe = namedChecks.find(({ name }) => name === type)!;
  return checkRecorded(recipe, events, { reading }).verdicts;
}
