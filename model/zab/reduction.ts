/*
 * Most states of ZAB differ only in which messages are still under way. So a search interleaves only the
 * steps in which a server connects, proposes, fails, steps down, or writes to its disk as a follower. The
 * other steps follow at once (Lipton, "Reduction", CACM 18(12), 1975). Each merged step is a sequence of real
 * steps, so every counterexample is real. reduction.slow.test.ts compares the disks, deliveries and histories
 * that both ways reach, in small bounds. `--no-merge` explores every step by itself.
 */
import type { Server } from "../specification/index.ts";
import type { Zab } from "./protocol/state.ts";
import type { StepName, StepParameters } from "./protocol/steps.ts";

/** Takes a step if it is possible, and says whether it was. */
export type Take = <Name extends StepName>(name: Name, ...parameters: StepParameters[Name]) => boolean;

/** The steps of a leader, and those of a follower, that can be merged into the step before them. */
const ofLeader = ["CountEpoch", "CountPromise", "CountSynced", "CountAck", "LoseFollower"] as const;
const ofFollower = ["StartServing", "Deliver", "LoseLeader"] as const;

/** Which steps follow at once. */
export interface Merged {
  readonly ofLeader: readonly (typeof ofLeader)[number][];
  readonly ofFollower: readonly (typeof ofFollower)[number][];
}

/** The steps to merge, for the model's parameters `merge` and `reads`. */
export function mergedSteps(merge: boolean, reads: number): Merged {
  if (!merge) return { ofLeader: [], ofFollower: [] };
  // A client that reads can tell when a follower delivers and when it stops serving.
  if (reads !== 0) return { ofLeader, ofFollower: [] };
  return { ofLeader, ofFollower };
}

/** Takes the steps that follow at once, after `actor` has taken one under this leader. */
export function takeMerged(
  zab: Zab,
  servers: readonly Server[],
  merged: Merged,
  take: Take,
  leader: Server,
  actor: Server,
): void {
  for (const name of merged.ofLeader) take(name, leader, actor);
  if (merged.ofFollower.length === 0) return;
  // A variant may let servers deliver different transactions, and their names must not decide who does so
  // first. So the leader and the actor come before the others. The Set drops their second occurrences.
  for (const follower of new Set<Server>([leader, actor, ...servers])) {
    // Each of these steps takes a message or ends the connection, so the loop ends.
    let hasStepped = true;
    while (hasStepped && zab.leader[follower] === leader)
      hasStepped = merged.ofFollower.some((name) => take(name, follower));
  }
}
