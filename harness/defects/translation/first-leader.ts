import * as step from "../../faults/build-steps.ts";
import type { ScheduleStep } from "../../faults/step.ts";

const restart: readonly ScheduleStep[] = [
  ...[step.kill("A"), step.kill("B"), step.kill("L")],
  ...[step.start("L"), step.start("A"), step.start("B")],
  ...[step.awaitRole("L", "leads"), step.awaitRole("A", "serves"), step.awaitRole("B", "serves")],
];

/**
 * A leader remembers at least 500 transactions. After a restart, these are the ones after its newest snapshot. It takes that
 * snapshot when it is elected, so after a second restart it remembers none.
 */
const forgetting: readonly ScheduleStep[] = [...restart, ...restart];

const quiet: ScheduleStep = { do: "await quiet" };

/**
 * The steps after which the server with this letter leads, and all servers are equal. With `forgets`, it has no transactions to
 * send with a DIFF. Differs: A still has them.
 */
export function stepsUntilItLeads(leader: string, forgets: boolean): readonly ScheduleStep[] {
  if (leader === "L") return [...(forgets ? forgetting : []), quiet];
  const leads = step.awaitRole(leader, "leads");
  const deposing: readonly ScheduleStep[] =
    leader === "A"
      ? // A wins only with a write that B lacks.
        [
          step.fault("reset", "B"),
          { do: "write", server: "L" },
          step.awaitResponse(1),
          step.fault("reset", "L"),
          step.undo("reset", "B"),
          leads,
        ]
      : [step.fault("reset", "L"), leads, ...(forgets ? [step.kill("B"), step.start("B"), leads] : [])];
  return [quiet, ...deposing, step.undo("reset", "L"), step.awaitRole("L", "follows"), quiet];
}
