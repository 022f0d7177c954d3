import type { Server } from "../../../model/index.ts";
import type { ZooKeeperState } from "../../../model/zookeeper/index.ts";
import * as step from "../build-steps.ts";
import { awaitResponses } from "./client-steps.ts";
import {
  type ActionTranslations,
  type LocatedTransition,
  type TranslationContext,
  awaitState,
  noSteps,
} from "./context.ts";
import { Obstacle, breakpointOf, endsUnlogged, isLooking, serversIn, serves } from "./transitions.ts";
import { shortPause } from "./slow-threads.ts";

/*
 * In the model, a thread does nothing until the path takes its action. A real thread runs as soon as it has
 * work. So where a path needs a thread to be late, one step of the schedule stops it, and the thread's action
 * becomes the step that releases it. `out` collects the steps.
 */

const logThread = "SyncThread";

/**
 * Long enough to kill a server before it writes. A server that correctly waits for its disk continues after
 * twice this time.
 */
export const lateMs = 10_000;

/** The actions of a server's threads. Most of them release a thread that an earlier step has stopped. */
export const threadActions: ActionTranslations = {
  SyncRequestProcessor: noSteps,
  OrphanedSyncRequestProcessor({ out }, { actor }) {
    out.emit({ do: "release thread", thread: logThread, server: out.name(actor) }, shortPause);
  },
  StartSnapshotThread({ out }, { action, actor }) {
    // `beginSchedule` has stopped this thread in advance, and `finishSnapshots` releases it.
    if (!out.threads.waitsFor(actor, action))
      throw new Obstacle("a server cannot be made to take a snapshot after its restart");
  },
  FinishSnapshotThread: noSteps,
  LeaderCommitProcessor: resumeLeaderThread,
  LeaderSyncRequestProcessor: resumeLeaderThread,
  CommitProcessor: resumeCommitProcessor,
  OrphanedCommitProcessor: resumeCommitProcessor,
  FollowerRequestProcessor: resumeThread,
  PrepRequestProcessor: resumeThread,
};

function resumeThread({ out }: TranslationContext, { action, actor }: LocatedTransition): void {
  out.emit(...out.threads.resumeAt(actor, action), shortPause);
}

function resumeLeaderThread(context: TranslationContext, transition: LocatedTransition): void {
  const { out, busy } = context;
  out.emit(...out.threads.resumeAt(transition.actor, transition.action));
  busy.add(transition.actor);
  awaitResponses(context, transition);
}

/** `passToFollower` either holds this thread or stops it at a breakpoint, so both are undone. */
function resumeCommitProcessor({ out }: TranslationContext, { actor }: LocatedTransition): void {
  out.emit({ do: "release thread", thread: "CommitProcessor", server: out.name(actor) });
  out.emit(...out.threads.resumeAt(actor, "CommitProcessor"), shortPause);
}

/** Releases the thread of each snapshot that reaches the disk in this transition. */
export function finishSnapshots(
  { out }: TranslationContext,
  { action, before, after }: LocatedTransition,
): void {
  // A crash ends the snapshot's thread too, but does not finish the snapshot.
  if (action === "Crash") return;
  for (const server of serversIn(before)) {
    const hasEnded = before.snapshotThread[server] !== null && after.snapshotThread[server] === null;
    if (hasEnded && after.disk[server] !== before.disk[server])
      out.emit(...out.threads.resumeAt(server, "StartSnapshotThread"), shortPause);
  }
}

/**
 * The transition that ends a follower's term before it logs what it receives in `transition`. Undefined if it
 * receives nothing, if it logs in time, or if the path ends first.
 */
function findEndBeforeLogging(
  { transitions }: TranslationContext,
  transition: LocatedTransition,
): TranslationContext["transitions"][number] | undefined {
  const { action, index, actor: follower, before, after } = transition;
  // CrashInNewLeader receives and dies in one transition. Its `after` shows no queue, and the search for the
  // end of the term must include the transition itself.
  const crashesAtOnce = action === "CrashInNewLeader";
  const receivesTransaction =
    crashesAtOnce || unloggedCount(after, follower) > unloggedCount(before, follower);
  if (!receivesTransaction) return undefined;

  // What comes first: does the follower log, or does its term end?
  const next = transitions.slice(crashesAtOnce ? index : index + 1).find((laterTransition) => {
    const logs = laterTransition.action === "SyncRequestProcessor" && laterTransition.servers[0] === follower;
    return logs || isLooking(laterTransition.after, follower);
  });
  if (next === undefined || next.action === "SyncRequestProcessor") return undefined;
  if (next.action === "CrashInNewLeader") return next;
  // A server that ends its term in an orderly way logs what is left.
  const logsAtEnd = next.after.disk[follower].log.length > next.before.disk[follower].log.length;
  return logsAtEnd ? undefined : next;
}

/**
 * Keeps a real follower from logging what it receives in this transition, if the model's never logs it:
 *
 * - If its disk is going to fail, the log thread waits at a breakpoint.
 * - If it serves, the log thread is held.
 * - If it still synchronizes, it has no log thread yet, so its disk is slowed down instead.
 */
export function keepFromLogging(context: TranslationContext, transition: LocatedTransition): void {
  const { out } = context;
  const { actor: follower, before } = transition;
  const termEnd = findEndBeforeLogging(context, transition);
  if (termEnd === undefined) return;

  const name = out.name(follower);
  if (termEnd.action === "DiskError" && termEnd.servers[0] === follower) {
    // A thread that waits with an earlier transaction does not get to this one.
    if (unloggedCount(before, follower) > 0) return;
    awaitState(context, before);
    out.emit(step.breakAt(breakpointOf("SyncRequestProcessor"), name));
  } else if (serves(before, follower)) {
    awaitState(context, before);
    out.emit({ do: "hold thread", thread: logThread, server: name });
  } else if (endsUnlogged(termEnd, follower)) {
    out.slowDownDisk(follower, lateMs);
  }
}

/** How many transactions a follower has yet to log. */
function unloggedCount(state: ZooKeeperState, server: Server): number {
  const peer = state.peer[server];
  return peer.state === "FOLLOWING" ? peer.queuedRequests.length : 0;
}
