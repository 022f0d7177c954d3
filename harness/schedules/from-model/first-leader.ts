import * as step from "../build-steps.ts";
import type { ScheduleStep } from "../step.ts";

/*
 * The steps that a schedule takes before a counterexample's path begins, so that the real ensemble matches
 * the model's first state. L is the server that the ensemble has elected, and A and B are its followers.
 * Two things may have to change:
 *
 * - The leader. An election prefers the newest history, and then the highest id. B's id is higher than A's,
 *   and L's is almost always the highest. The fault `reset` cuts a server off, so it cannot take part.
 * - The leader's *committed log*: the recent transactions that it keeps in memory, to send them as a DIFF to
 *   a follower that lags. Some paths need a leader that has none to send.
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
 * A running server keeps at least 500 transactions in its committed log. A restarted server has only those
 * that are newer than its last snapshot. L takes a snapshot when it is elected after the first restart, so
 * its committed log is empty after the second.
 */
const clearCommittedLog: readonly ScheduleStep[] = [...restartAll, ...restartAll];

const awaitQuiet: ScheduleStep = { do: "await quiet" };

/** B wins a tie against A, so A needs a write that B lacks. */
const electA: readonly ScheduleStep[] = [
  // While B is cut off, L and A commit a write. It is the schedule's operation number 1.
  step.fault("reset", "B"),
  { do: "write", server: "L" },
  step.awaitResponse(1),
  // Now A and B hold an election without L.
  step.fault("reset", "L"),
  step.undo("reset", "B"),
  step.awaitRole("A", "leads"),
];

/** Without L, B wins by its id. It takes a snapshot then, so one restart empties its committed log. */
function electB(needsEmptyCommittedLog: boolean): readonly ScheduleStep[] {
  const steps = [step.fault("reset", "L"), step.awaitRole("B", "leads")];
  if (needsEmptyCommittedLog) steps.push(step.kill("B"), step.start("B"), step.awaitRole("B", "leads"));
  return steps;
}

/**
 * The steps after which the server with this letter leads, and all servers have the same history.
 * Differs: if the leader is A, `needsEmptyCommittedLog` is ignored, and A keeps its committed log.
 */
export function stepsToElect(leader: string, needsEmptyCommittedLog: boolean): readonly ScheduleStep[] {
  if (leader === "L") return [...(needsEmptyCommittedLog ? clearCommittedLog : []), awaitQuiet];
  const election = leader === "A" ? electA : electB(needsEmptyCommittedLog);
  return [awaitQuiet, ...election, step.undo("reset", "L"), step.awaitRole("L", "follows"), awaitQuiet];
}
