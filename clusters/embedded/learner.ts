import type { LearnerLink } from "./learner-link.ts";
import type { LinkMessage } from "./messages.ts";
import { allSurvive, type CountSurvivors, type Replica } from "./replica.ts";
import type { ServerId } from "./zab-state.ts";

/** The parts of a server that a learner uses. */
export interface LearnerProcess extends Replica {
  /** Connects to a leader. If the leader accepts, it calls `onConnected`. */
  dial(leader: ServerId, caller: Learner): void;
}

/**
 * A server that follows or observes a leader: its connection, and the requests of its clients to the leader.
 */
export abstract class Learner {
  readonly leaderId: ServerId;
  protected readonly server: LearnerProcess;
  readonly #dialMs: number;
  #link: LearnerLink | undefined;
  #silentTicks = 0;
  #isOver = false;

  /** Tries to connect to the leader every `dialMs`. */
  constructor(server: LearnerProcess, leaderId: ServerId, dialMs: number) {
    this.server = server;
    this.leaderId = leaderId;
    this.#dialMs = dialMs;
    this.#dial();
  }

  get link(): LearnerLink | undefined {
    return this.#link;
  }

  /** True while it tries to connect. */
  get dialling(): boolean {
    return !this.#isOver && this.#link === undefined;
  }

  protected get isOver(): boolean {
    return this.#isOver;
  }

  /** The leader has accepted the connection. */
  onConnected(link: LearnerLink): void {
    this.#link = link;
    this.#silentTicks = 0;
    this.introduce(link);
  }

  receive(message: LinkMessage): void {
    this.#silentTicks = 0;
    this.process(message);
  }

  /** Called once per tick. */
  tick(): void {
    const { timing } = this.server;
    const limit = this.isSynchronized ? timing.syncLimitTicks : timing.initLimitTicks;
    if (++this.#silentTicks > limit) this.shutdown("the leader timed out");
  }

  /** Returns to the election. */
  shutdown(reason: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.leave();
    this.server.lookForLeader(reason);
  }

  /** The server has crashed, possibly during a write to its log. */
  crash(countSurvivors: CountSurvivors): void {
    this.#isOver = true;
    this.endWrite(countSurvivors);
    this.#link?.closeByLearner();
  }

  /** The leader has closed its end. Messages in transit are lost. */
  linkBreaks(): void {
    this.endWrite(allSurvive);
  }

  protected abstract readonly isSynchronized: boolean;

  /** Sends the first message to the leader. */
  protected abstract introduce(link: LearnerLink): void;

  protected abstract process(message: LinkMessage): void;

  /** Ends the current write to the log at once. Only a follower waits for writes, and overrides this. */
  protected endWrite(_countSurvivors: CountSurvivors): void {}

  protected leave(): void {
    this.endWrite(allSurvive);
    this.#link?.closeByLearner();
  }

  /** Processes the messages that every learner receives. */
  protected processCommon(message: LinkMessage): void {
    const { service, name } = this.server;
    switch (message.type) {
      case "PING":
        this.#link?.toLeader.send({ type: "PONG", sessions: service.takeActiveSessions() });
        return;
      case "SYNC":
        return service.onSynced(message.request, message.error);
      case "REVALIDATED":
        return service.onRevalidated(message.token, message.valid);
      case "CLOSE":
        return this.shutdown("the leader closed the connection");
      default:
        throw new Error(`${name} learns from a leader and received ${message.type}`);
    }
  }

  #dial(): void {
    if (!this.dialling) return;
    this.server.dial(this.leaderId, this);
    this.server.after(this.#dialMs, () => this.#dial());
  }
}
