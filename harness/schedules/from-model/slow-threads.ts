import type { Server } from "../../../model/index.ts";
import type { ZooKeeperState } from "../../../model/zookeeper/index.ts";
import * as step from "../build-steps.ts";
import type { ScheduleStep } from "../step.ts";
import type { Letters } from "./letters.ts";
import { type PathTransition, breakpointOf } from "./transitions.ts";

/** The wait for something that a server does without sending a message. */
export const shortPause: ScheduleStep = step.sleep(500);

type Peer = ZooKeeperState["peer"][Server];

/** The actions of the model for which `SlowThreads` can make a real thread wait. */
type DelayedAction =
  | "LeaderSyncRequestProcessor"
  | "LeaderCommitProcessor"
  | "PrepRequestProcessor"
  | "FollowerRequestProcessor"
  | "CommitProcessor"
  | "QueueNewLeader"
  | "ProposeInStartZkServer"
  | "StartSnapshotThread";

/** A thread of a server that works through a queue of requests. */
interface RequestProcessor {
  /** The action in which the model's thread works. */
  readonly action: DelayedAction;
  readonly queueLength: (peer: Peer) => number;
}

const processors: readonly RequestProcessor[] = [
  {
    action: "LeaderSyncRequestProcessor",
    queueLength: (peer) => (peer.state === "LEADING" ? peer.queuedRequests.length : 0),
  },
  {
    action: "LeaderCommitProcessor",
    queueLength: (peer) => (peer.state === "LEADING" ? peer.toBeApplied.length : 0),
  },
  {
    action: "PrepRequestProcessor",
    queueLength: (peer) => (peer.state === "LEADING" ? peer.session.requests.length : 0),
  },
  {
    action: "FollowerRequestProcessor",
    queueLength: (peer) => (peer.state === "FOLLOWING" ? peer.session.requests.length : 0),
  },
  {
    action: "CommitProcessor",
    queueLength: (peer) => (peer.state === "FOLLOWING" ? peer.committedRequests.length : 0),
  },
];

/**
 * Makes the threads of real servers as slow as those in a path of the model. The model's thread works only
 * when the path takes its action, which may be many transitions after the work has arrived. A real thread
 * would do the work at once. So the schedule stops it at a breakpoint until the path takes that action.
 *
 * The methods record at once that a thread waits or continues, so the caller must emit the returned steps.
 *
 * The imitation is not exact. The step `continue` removes all breakpoints of a server, and each of its
 * stopped threads then does all of its work at once.
 */
export class SlowThreads {
  readonly #letters: Letters;
  /** For each server with a stopped thread: the action at which the server continues. */
  readonly #continuesAt = new Map<Server, DelayedAction>();

  constructor(letters: Letters) {
    this.#letters = letters;
  }

  /**
   * Stops the thread that takes this action. If another thread of the server is stopped already, that thread
   * no longer waits for its own action: both continue at this one. It stops at the breakpoint of `place`.
   */
  stopUntil(server: Server, action: DelayedAction, place: PathTransition["action"] = action): ScheduleStep {
    this.#continuesAt.set(server, action);
    return step.breakAt(breakpointOf(place), this.#letters.get(server)!);
  }

  /** Stops the processor that gets work in this transition, unless it does that work in the next one. */
  stopLateProcessor(
    { action, before, after, servers: [server] }: PathTransition,
    next: PathTransition | undefined,
  ): readonly ScheduleStep[] {
    // A second stopped thread could not continue separately from the first.
    if (server === undefined || this.#continuesAt.has(server)) return [];
    // The threads of a follower that synchronizes do not exist yet.
    if (action === "SyncWithLeader") return [];

    const processor = processors.find(
      ({ queueLength }) => queueLength(before.peer[server]) === 0 && queueLength(after.peer[server]) > 0,
    );
    if (processor === undefined) return [];
    const worksNext = next?.action === processor.action && next.servers[0] === server;
    return worksNext ? [] : [this.stopUntil(server, processor.action)];
  }

  waitsFor(server: Server, action: PathTransition["action"]): boolean {
    return this.#continuesAt.get(server) === action;
  }

  /** Lets the server's threads continue, if they wait for this action. */
  resumeAt(server: Server, action: PathTransition["action"]): readonly ScheduleStep[] {
    return this.waitsFor(server, action) ? this.resumeAll(server) : [];
  }

  /** Lets the server's threads continue, whatever they wait for. */
  resumeAll(server: Server): readonly ScheduleStep[] {
    const wasStopped = this.#continuesAt.delete(server);
    return wasStopped ? [step.continueOn(this.#letters.get(server)!)] : [];
  }

  /**
   * Lets a stopped processor continue when its server stops leading or following. A server that shuts down
   * waits for its processors or drops their work, so the schedule has no reason to delay them any longer.
   */
  endTerm(server: Server, { orphanedCommit }: ZooKeeperState): readonly ScheduleStep[] {
    // An orphaned CommitProcessor applies its commit after the term has ended, so it stays stopped.
    if (this.waitsFor(server, "CommitProcessor") && orphanedCommit[server] !== null) return [];
    const isProcessorStopped = processors.some(({ action }) => this.waitsFor(server, action));
    return isProcessorStopped ? this.resumeAll(server) : [];
  }
}
