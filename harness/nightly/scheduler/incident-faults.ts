import { minBy } from "../../../checkers/support/collections.ts";
import { nsPerMs } from "../../../checkers/support/time-units.ts";
import type { Incident } from "../../../checkers/verdicts/incidents/index.ts";
import { type FaultKind, traitsOf } from "../../../model/index.ts";
import type { FaultEvidence } from "../../../results/index.ts";
import { parseInjection } from "../../schedules/failpoints/injection.ts";
import { failpointFamily } from "../../schedules/faults/failpoints.ts";
import { type Schedule, kindsOfFaults } from "../../schedules/schedule.ts";

/**
 * The faults that may have brought an incident about, as a triage entry names them. Two bugs can have the same
 * symptom, but then they need different faults.
 *
 * The first is the one that began nearest to the incident. It may be a later one, because a write is
 * acknowledged before it is lost. A power cut always counts, because what it loses can be of any age.
 */
export function faultsOfIncident(
  { startNs = Infinity }: Pick<Incident, "startNs">,
  faults: readonly FaultEvidence[],
  schedule: Schedule,
): string {
  const applied = faults.filter(({ outcome }) => outcome === "applied");
  // An incident without a time was found at the end.
  const startMs = Math.min(startNs / nsPerMs, Number.MAX_SAFE_INTEGER);
  const nearest = minBy(applied, ({ fromMs = 0 }) => Math.abs(fromMs - startMs));
  if (nearest === undefined) return "none";
  const isStep = nearest.id >= schedule.faults.length;
  const first = isStep ? (kindsAt(schedule, nearest.id)[0] ?? nearest.family) : nearest.family;
  const kinds = applied.flatMap(({ id }) => kindsAt(schedule, id));
  return [...new Set([first, ...kinds.filter((kind) => traitsOf(kind).disk === "loses-unsynced")])].join(",");
}

/** An id is a position in the schedule, with the timed faults first. */
function kindsAt({ faults, steps }: Schedule, id: number): readonly FaultKind[] {
  const fault = faults[id];
  if (fault === undefined)
    return kindsOfFaults({ faults: [], steps: steps.slice(id - faults.length).slice(0, 1) });
  const cutsPower =
    fault.family === failpointFamily.name && parseInjection(fault.plan).action === "power-cut";
  return cutsPower ? ["power-cut"] : kindsOfFaults({ faults: [fault], steps: [] });
}
