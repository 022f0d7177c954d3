/*
 * Most states of ZAB differ only in which messages are still under way. So a search interleaves only the
 * steps in which a server connects, proposes, fails, steps down, or writes to its disk as a follower. The
 * other steps follow at once. Each step of the reduced search is a sequence of real steps, so every
 * counterexample is real.
 *
 * The converse is false, because these steps do not commute with failures: no ACK is ever late, and no
 * connection is half open. That can hide a mistake, so zab.ts asks for further searches with single steps.
 */
import type { Server } from "../specification/index.ts";
import type { Zab } from "./protocol/state.ts";
import type { StepName, StepParameters } from "./protocol/steps.ts";

/** Takes a step if it is possible, and says whether it was. */
export type Take = <Name extends StepName>(name: Name, ...parameters: StepParameters[Name]) => boolean;

/** The steps of a leader, and those of a follower, that can follow the step before them at once. */
const ofLeader = ["CountEpoch", "CountPromise", "CountSynced", "CountAck", "LoseFollower"] as const;
const ofFollower = ["StartServing", "Deliver", "LoseLeader"] as const;

export const immediateSteps: readonly StepName[] = [...ofLeader, ...ofFollower];

/** Takes the steps that follow at once, after `actor` has taken one under this leader. */
export function takeImmediate(
  zab: Zab,
  servers: readonly Server[],
  take: Take,
  leader: Server,
  actor: Server,
): void {
  for (const name of ofLeader) take(name, leader, actor);
  // A variant may let servers deliver different transactions, and their names must not decide who does so
  // first. So the leader and the actor come before the others. The Set drops their second occurrences.
  for (const follower of new Set<Server>([leader, actor, ...servers])) {
    // Each of these steps takes a message or ends the connection, so the loop ends.
    let hasStepped = true;
    while (hasStepped && zab.leader[follower] === leader)
      hasStepped = ofFollower.some((name) => take(name, follower));
  }
}
