import type { Server } from "../../../model/index.ts";
import { breakpoints, type ZooKeeperState } from "../../../model/zookeeper/index.ts";
import * as step from "../../faults/build-steps.ts";
import type { ScheduleStep } from "../../faults/step.ts";
import type { Letters } from "./letters.ts";
import type { PathTransition } from "./transitions.ts";

/** The wait for something that a server does without sending a message. */
export const shortPause: ScheduleStep = step.sleep(500);

type Peer = ZooKeeperState["peer"][Server];

/** For the action of each thread that the model can delay: how much work that thread has. */
const queues: { readonly [action: string]: (peer: Peer) => number } = {
  LeaderSyncRequestProcessor: (peer) => (peer.state === "LEADING" ? peer.queuedRequests.length : 0),
  LeaderCommitProcessor: (peer) => (peer.state === "LEADING" ? peer.toBeApplied.length : 0),
  PrepRequestProcessor: (peer) => (peer.state === "LEADING" ? peer.session.requests.length : 0),
  FollowerRequestProcessor: (peer) => (peer.state === "FOLLOWING" ? peer.session.requests.length : 0),
  CommitProcessor: (peer) => (peer.state === "FOLLOWING" ? peer.committedRequests.length : 0),
};

/**
 * Makes the threads of real servers as slow as those in a path of the model. In the model, a thread is an
 * action of the same name, and it may leave its work undone for many steps. A real thread would do the work
 * at once, so the schedule stops it at a breakpoint until the path takes that action.
 *
 * The methods record at once that a thread waits or continues, so the caller must emit the returned steps.
 *
 * The imitation is not exact: a real thread that continues does all of its work at once, and so does every
 * other thread of its server.
 */
export class SlowThreads {
  readonly #letters: Letters;
  /** For each server: the action that its waiting thread will take. */
  readonly #waiting = new Map<Server, string>();

  constructor(letters: Letters) {
    this.#letters = letters;
  }

  /** Sets the breakpoint for a thread. It then counts as waiting. */
  stop(server: Server, action: string): ScheduleStep {
    this.#waiting.set(server, action);
    return step.breakAt(breakpoints[action]!, this.#letters.get(server)!);
  }

  /** The breakpoint for the thread that gets work in this step, unless it does that work in the next one. */
  stopFor(
    { action, before, after, servers: [server] }: PathTransition,
    next: PathTransition | undefined,
  ): readonly ScheduleStep[] {
    // Only one thread of a server is stopped at a time, because a step that continues it would continue all.
    if (server === undefined || this.#waiting.has(server)) return [];
    // The threads of a follower that synchronizes do not exist yet.
    if (action === "SyncWithLeader") return [];

    const getsWork = (thread: string): boolean => {
      const workOf = queues[thread]!;
      return workOf(before.peer[server]) === 0 && workOf(after.peer[server]) > 0;
    };
    const thread = Object.keys(queues).find(getsWork);
    if (thread === undefined) return [];
    const isNext = next?.action === thread && next.servers[0] === server;
    return isNext ? [] : [this.stop(server, thread)];
  }

  waits(server: Server, action: string): boolean {
    return this.#waiting.get(server) === action;
  }

  /** Lets the server's thread continue, if it waits to take one of these actions. By default, any. */
  resume(server: Server, ...actions: readonly string[]): readonly ScheduleStep[] {
    const waiting = this.#waiting.get(server);
    if (waiting === undefined) return [];
    if (actions.length > 0 && !actions.includes(waiting)) return [];

    this.#waiting.delete(server);
    return [step.continueOn(this.#letters.get(server)!)];
  }

  /**
   * Lets the server's thread continue, because the server stops leading or following. It then waits for the
   * threads in `queues`, or drops their work. The exception is a CommitProcessor that is "orphaned" in the
   * model: it applies its commit after the term has ended, so the real one stays stopped.
   */
  endTerm(server: Server, { orphanedCommit }: ZooKeeperState): readonly ScheduleStep[] {
    const outlives = (action: string): boolean =>
      action === "CommitProcessor" && orphanedCommit[server] !== null;
    return this.resume(server, ...Object.keys(queues).filter((action) => !outlives(action)));
  }
}
