import type { Finding } from "../../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { type Incident, incidentsOf } from "./incident.ts";

/** These doubts are about our own time or the machine's speed. A hindrance, too, is not the servers' doing. */
const doubtsOfTime: ReadonlySet<unknown> = new Set([
  "busy-machine",
  "unmeasured-machine",
  "frequent-faults",
  "many-rounds",
  "search-limit",
  "still-busy",
]);

/**
 * True for an undecided finding that shows something, such as an unexplained exception. The other undecided
 * ones only lack time or exercise.
 */
export function isSymptom({ kind, severity, causes, isUnchecked, details }: Finding): boolean {
  if (severity !== "undecided" || causes !== undefined || isUnchecked === true) return false;
  const doubt = details?.["doubt"];
  const isHindered = typeof doubt === "object" && doubt !== null && "hindrance" in doubt;
  return kind !== "mostly-refused" && !doubtsOfTime.has(doubt) && !isHindered;
}

/** The symptoms in some verdicts, as the incidents that they would be if they were proven. */
export function symptomsOf(verdicts: readonly Verdict[]): readonly Incident[] {
  const proven = verdicts.flatMap(({ name, meaning, findings = [] }): readonly Verdict[] => {
    const symptoms = findings.filter(isSymptom).map((each): Finding => ({ ...each, severity: "anomaly" }));
    if (symptoms.length === 0) return [];
    return [{ name, ...(meaning && { meaning }), verdict: "violated", detail: "", findings: symptoms }];
  });
  return incidentsOf(proven);
}
