import type { ServerName } from "../../model/server-names.ts";
import type { Host } from "./event-queue.ts";
import { wireTypesOf, type LinkMessage, type ZabMessage } from "./messages.ts";
import { Pipe, type Route } from "./network.ts";
import type { VirtualClock } from "./virtual-clock.ts";
import type { ServerId } from "./zab-state.ts";

/** A server, as its connections use it. */
export interface LinkEnd {
  readonly id: ServerId;
  readonly name: ServerName;
  readonly host: Host;
  /** A message arrives at the leader. It is ignored if the leader has closed its end. */
  receiveFromLearner(link: LearnerLink, message: LinkMessage): void;
  /** A message arrives at the learner. It is ignored if the learner has closed its end. */
  receiveFromLeader(link: LearnerLink, message: LinkMessage): void;
  /** The network has reset the learner's connection. */
  resetFromLeader(link: LearnerLink): void;
  /** The network has reset the leader's connection with a learner. */
  resetFromLearner(link: LearnerLink): void;
  /** Called on the learner just before the leader closes its end, while the link still has its messages. */
  linkBreaks(link: LearnerLink): void;
}

/** Called when a message between two servers arrives, or is held. */
export type SeeMessage = (
  from: ServerId,
  to: ServerId,
  message: LinkMessage,
  action: "pass" | "hold",
) => void;

/**
 * The connection between one learner and its leader. Each end closes by itself. The first one to close
 * drops the messages in both directions, as a TCP reset does, and sends CLOSE. The other end notices when
 * CLOSE arrives, or after a period of silence.
 *
 * Differs from TCP, where data that has arrived can still be read after the peer has closed: here, it never
 * arrived. An asynchronous network can behave like that.
 */
export class LearnerLink {
  readonly leader: LinkEnd;
  readonly learner: LinkEnd;
  readonly toLeader: Pipe<LinkMessage>;
  readonly toLearner: Pipe<LinkMessage>;
  leaderOpen = true;
  learnerOpen = true;
  /**
   * The message that the learner is writing to disk. It has left the pipe, but has not been processed yet.
   */
  processing: ZabMessage | undefined;
  /** Messages that have reached the learner after that one. */
  inbox: LinkMessage[] = [];
  /** Messages that have reached the leader before it was ready for them. */
  deferred: LinkMessage[] = [];
  /** The number of whole ticks since the leader last heard from the learner. */
  silentTicks = 0;

  constructor(
    clock: VirtualClock,
    leader: LinkEnd,
    learner: LinkEnd,
    routes: { readonly toLeader: Route; readonly toLearner: Route },
    latency: () => number,
    onMessage: SeeMessage | undefined,
  ) {
    this.leader = leader;
    this.learner = learner;
    this.toLeader = new Pipe<LinkMessage>({
      clock,
      host: leader.host,
      route: routes.toLeader,
      typesOf: wireTypesOf,
      onMessage: onMessage && ((message, action) => onMessage(learner.id, leader.id, message, action)),
      latency,
      receive: (message) => leader.receiveFromLearner(this, message),
      reset: () => clock.schedule(latency(), { fire: () => learner.resetFromLeader(this) }, learner.host),
    });
    this.toLearner = new Pipe<LinkMessage>({
      clock,
      host: learner.host,
      route: routes.toLearner,
      typesOf: wireTypesOf,
      onMessage: onMessage && ((message, action) => onMessage(leader.id, learner.id, message, action)),
      latency,
      receive: (message) => learner.receiveFromLeader(this, message),
      reset: () => clock.schedule(latency(), { fire: () => leader.resetFromLearner(this) }, leader.host),
    });
  }

  closeByLeader(): void {
    if (!this.leaderOpen) return;
    // The learner finishes its current write first, because that message is about to be dropped.
    if (this.learnerOpen) this.learner.linkBreaks(this);
    this.leaderOpen = false;
    this.#dropMessages();
    this.toLeader.block();
    if (this.learnerOpen) this.toLearner.send({ type: "CLOSE" });
  }

  closeByLearner(): void {
    if (!this.learnerOpen) return;
    this.learnerOpen = false;
    this.#dropMessages();
    this.toLearner.block();
    if (this.leaderOpen) this.toLeader.send({ type: "CLOSE" });
  }

  #dropMessages(): void {
    this.toLeader.clear();
    this.toLearner.clear();
    this.processing = undefined;
    this.inbox = [];
    this.deferred = [];
  }
}
