import * as step from "../../faults/build-steps.ts";
import type { ScheduleStep } from "../../faults/step.ts";

/*
 * A counterexample may need another first leader than the one that the ensemble has elected. These steps
 * change the leader before the path begins. L is the elected leader, and A and B are its followers.
 */

const restartAll: readonly ScheduleStep[] = [
  step.kill("A"),
  step.kill("B"),
  step.kill("L"),
  step.start("L"),
  step.start("A"),
  step.start("B"),
  step.awaitRole("L", "leads"),
  step.awaitRole("A", "serves"),
  step.awaitRole("B", "serves"),
];

/**
 * A leader remembers at least 500 transactions. After a restart, these are the ones after its newest
 * snapshot. It takes that snapshot when it is elected, so after a second restart it remembers none.
 */
const clearCommittedLog: readonly ScheduleStep[] = [...restartAll, ...restartAll];

const awaitQuiet: ScheduleStep = { do: "await quiet" };

/** B wins a tie against A, so A needs a write that B lacks. */
const electA: readonly ScheduleStep[] = [
  step.fault("reset", "B"),
  { do: "write", server: "L" },
  step.awaitResponse(1),
  step.fault("reset", "L"),
  step.undo("reset", "B"),
  step.awaitRole("A", "leads"),
];

function electB(needsEmptyCommittedLog: boolean): readonly ScheduleStep[] {
  const steps = [step.fault("reset", "L"), step.awaitRole("B", "leads")];
  if (needsEmptyCommittedLog) steps.push(step.kill("B"), step.start("B"), step.awaitRole("B", "leads"));
  return steps;
}

/**
 * The steps after which the server with this letter leads, and all servers are equal. With
 * `needsEmptyCommittedLog`, it has no transactions to send with a DIFF. Differs: A still has them.
 */
export function stepsToElect(leader: string, needsEmptyCommittedLog: boolean): readonly ScheduleStep[] {
  if (leader === "L") return [...(needsEmptyCommittedLog ? clearCommittedLog : []), awaitQuiet];
  const election = leader === "A" ? electA : electB(needsEmptyCommittedLog);
  return [awaitQuiet, ...election, step.undo("reset", "L"), step.awaitRole("L", "follows"), awaitQuiet];
}
