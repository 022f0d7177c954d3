import type { Notification, Vote } from "./messages.ts";
import type { Timing } from "./options.ts";
import type { ServerId, ZabState } from "./zab-state.ts";

/** The parts of a server that an election uses. */
export interface ElectingServer {
  readonly id: ServerId;
  readonly zab: ZabState;
  readonly voters: readonly ServerId[];
  readonly timing: Timing;
  isVoter(id: ServerId): boolean;
  /** True if this many voters are a majority. */
  isQuorum(count: number): boolean;
  /** Calls `done` after a delay. A crash cancels the call, but the end of the election does not. */
  after(ms: number, done: () => void): void;
  /** Sends a datagram, which may be lost. */
  notify(to: ServerId, notification: Notification): void;
  /** The election has ended: this server leads, or follows another one. */
  lead(): void;
  follow(leader: ServerId): void;
}

const resendMinMs = 200;
const resendMaxMs = 1600;
/** An observer starts with a vote that loses to any other. */
const noVote: Vote = { leader: -1, epoch: -1, zxid: -1 };

/** totalOrderPredicate: the newest epoch wins, then the longest log, then the highest id. */
function isBetter(vote: Vote, other: Vote): boolean {
  if (vote.epoch !== other.epoch) return vote.epoch > other.epoch;
  if (vote.zxid !== other.zxid) return vote.zxid > other.zxid;
  return vote.leader > other.leader;
}

/**
 * One server's part in an election: ZooKeeper's FastLeaderElection (lookForLeader), driven by events.
 * The model of ZAB allows any result.
 *
 * 1. A voter begins a new round, votes for itself, and tells the other voters.
 * 2. When it hears of a better vote (`isBetter`), it adopts that and tells them again. Only votes of the same
 *    round count together, so it joins any later round that it hears of.
 * 3. When a quorum shares its vote, it waits briefly for a better one, and then leads or follows.
 *
 * A server that comes late gets no votes. The others tell it the outcome instead, and it follows their
 * leader.
 *
 * Differs: notifications are datagrams, which are repeated until the election ends. ZooKeeper keeps the last
 * one for each peer in a queue of length one, and sends it when there is a connection.
 */
export class FastLeaderElection {
  readonly #server: ElectingServer;
  #round = 0;
  #vote: Vote = { leader: 0, epoch: 0, zxid: 0 };
  /** The votes of this round (recvset). */
  #received: Map<ServerId, Vote> = new Map();
  /** The notifications of servers that lead or follow already. */
  #outOfElection: Map<ServerId, Notification> = new Map();
  /** Increases when earlier timers become invalid. */
  #attempt = 0;
  #resendMs = resendMinMs;
  /** True while its vote has a quorum, and it waits for a better one. */
  #finalizing = false;

  constructor(server: ElectingServer) {
    this.#server = server;
  }

  /** The server is LOOKING. An observer asks for votes, but has none. */
  start(): void {
    this.#attempt++;
    this.#round = this.#server.isVoter(this.#server.id) ? this.#round + 1 : 0;
    this.#finalizing = false;
    this.#received.clear();
    this.#outOfElection.clear();
    this.#vote = this.#initialVote();
    this.#resendMs = resendMinMs;
    this.#record(this.#server.id, this.#vote);
    this.#broadcast();
    this.#resendLater(this.#attempt);
    this.#decideSoon();
  }

  stop(): void {
    this.#attempt++;
    this.#finalizing = false;
  }

  /** The server has crashed. Its rounds start from 0 again. */
  forget(): void {
    this.stop();
    this.#round = 0;
  }

  receive(notification: Notification): void {
    if (this.#server.zab.role !== "LOOKING") {
      // This server has already decided. It sends the outcome to each server that is still looking.
      if (notification.role === "LOOKING") this.#send(notification.from);
      return;
    }
    if (notification.role === "LOOKING") this.#receiveVote(notification);
    else this.#receiveOutcome(notification);
  }

  /** Handles the notification of a server that is LOOKING too. */
  #receiveVote({ from, round, vote }: Notification): void {
    // An observer's vote does not count. It only wants to hear ours.
    if (!this.#server.isVoter(from)) return this.#send(from);
    if (round < this.#round) {
      // Our reply brings the sender into this round.
      if (this.#server.isVoter(this.#server.id)) this.#send(from);
      return;
    }
    if (round > this.#round) this.#joinRound(round, vote);
    else if (isBetter(vote, this.#vote)) this.#changeVote(vote);
    this.#record(from, vote);
    this.#decideSoon();
  }

  /** Drops all votes of the old round, including the one that this server had adopted. */
  #joinRound(round: number, receivedVote: Vote): void {
    this.#round = round;
    this.#received.clear();
    const initialVote = this.#initialVote();
    this.#changeVote(isBetter(receivedVote, initialVote) ? receivedVote : initialVote);
  }

  #changeVote(vote: Vote): void {
    this.#vote = vote;
    this.#finalizing = false;
    this.#broadcast();
  }

  /**
   * Handles the notification of a server that leads or follows. A quorum of these is not enough, because
   * followers may not have noticed that their leader has crashed. The leader itself must say that it leads.
   */
  #receiveOutcome(notification: Notification): void {
    const { from, round, vote } = notification;
    if (!this.#server.isVoter(from)) return;
    if (round === this.#round) this.#record(from, vote);
    this.#outOfElection.set(from, notification);
    // The supporters may be of any round. The leader is one of them, but this server is not.
    const supporters = [...this.#outOfElection.values()].filter((other) => other.vote.leader === vote.leader);
    const hasLeaderConfirmed = this.#outOfElection.get(vote.leader)?.role === "LEADING";
    if (!hasLeaderConfirmed || !this.#server.isQuorum(supporters.length)) return;
    this.#round = round;
    this.#decide(vote);
  }

  #record(from: ServerId, vote: Vote): void {
    if (this.#server.isVoter(from)) this.#received.set(from, vote);
  }

  /** If its vote has a quorum, a server waits briefly for a better one. */
  #decideSoon(): void {
    const { leader, epoch, zxid } = this.#vote;
    // A voter's own vote counts towards the quorum. It is recorded again here, because it may have changed.
    this.#record(this.#server.id, this.#vote);
    const sameVotes = [...this.#received.values()].filter(
      (vote) => vote.leader === leader && vote.epoch === epoch && vote.zxid === zxid,
    );
    if (this.#finalizing || !this.#server.isQuorum(sameVotes.length)) return;
    this.#finalizing = true;
    const attempt = this.#attempt;
    const vote = this.#vote;
    this.#server.after(this.#server.timing.finalizeWaitMs, () => {
      // Timers cannot be cancelled. This one is void if the election has ended, or the vote has changed
      // since.
      const isUnchallenged = attempt === this.#attempt && this.#finalizing && vote === this.#vote;
      if (isUnchallenged) this.#decide(vote);
    });
  }

  #decide(vote: Vote): void {
    this.stop();
    this.#vote = vote;
    if (vote.leader === this.#server.id) this.#server.lead();
    else this.#server.follow(vote.leader);
  }

  #resendLater(attempt: number): void {
    this.#server.after(this.#resendMs, () => {
      if (attempt !== this.#attempt || this.#server.zab.role !== "LOOKING") return;
      this.#resendMs = Math.min(resendMaxMs, this.#resendMs * 2);
      this.#broadcast();
      this.#resendLater(attempt);
    });
  }

  #initialVote(): Vote {
    const { id, zab } = this.#server;
    if (!this.#server.isVoter(id)) return { ...noVote };
    return { leader: id, epoch: zab.currentEpoch, zxid: zab.lastZxid };
  }

  #broadcast(): void {
    for (const id of this.#server.voters) if (id !== this.#server.id) this.#send(id);
  }

  #send(to: ServerId): void {
    const { id, zab } = this.#server;
    this.#server.notify(to, { from: id, role: zab.role, round: this.#round, vote: this.#vote });
  }
}
