import { Learner, type LearnerProcess } from "./learner.ts";
import type { LearnerLink } from "./learner-link.ts";
import { positionUpTo, applySynchronization } from "./learner-sync.ts";
import type { LinkMessage, ZabMessage } from "./messages.ts";
import type { CountSurvivors } from "./replica.ts";
import { lastZxid, type HistoryEntry, type ServerId } from "./zab-state.ts";

const dialMs = 100;

type NewLeader = Extract<ZabMessage, { type: "NEWLEADER" }>;

/** The messages whose content must be on disk before the follower replies. */
type DurableMessage = Extract<ZabMessage, { type: "NEWLEADER" | "PROPOSE" }>;

type Disk = { readonly state: "idle" } | { readonly state: "writing"; readonly message: DurableMessage };

const idle: Disk = { state: "idle" };

/**
 * The follower's side of discovery, synchronization and broadcast (model/zab, DSN 2011 §IV). Each method
 * named after an action in the model does exactly that step.
 *
 *   the leader sends   the follower                             and replies
 *                      connects                                 CEPOCH
 *   NEWEPOCH           promises to refuse older epochs          ACKEPOCH
 *   NEWLEADER          writes the leader's epoch and history    ACKLD
 *   COMMITLD           applies that history, and serves
 *   PROPOSE            writes transactions to its log           ACK
 *   COMMIT             applies them
 *
 * `server.variant` names a bug that was seeded on purpose. It is undefined in a correct server.
 *
 * Messages are processed strictly in order. While one is being written to disk, those after it wait. So the
 * action AcceptProposal is the moment at which the transaction is on disk, and the acknowledgement is sent
 * then.
 */
export class Follower extends Learner {
  #disk: Disk = idle;

  constructor(server: LearnerProcess, leaderId: ServerId) {
    super(server, leaderId, dialMs);
  }

  protected override get isSynchronized(): boolean {
    return this.server.zab.zabState === "BROADCAST";
  }

  protected override introduce(link: LearnerLink): void {
    const { zab } = this.server;
    link.toLeader.send({ type: "CEPOCH", epoch: zab.acceptedEpoch });
  }

  protected override process(message: LinkMessage): void {
    if (this.#disk.state === "idle") this.#step(message);
    else this.link?.inbox.push(message);
  }

  /** Only followers are servers of the model, so only they report this step. */
  protected override leave(): void {
    super.leave();
    this.server.traceStep("leaves", this.server.id);
  }

  /** An unfinished NEWLEADER is lost. Of an unfinished PROPOSE, the surviving transactions are accepted. */
  protected override endWrite(countSurvivors: CountSurvivors): void {
    const disk = this.#disk;
    this.#disk = idle;
    const batch =
      disk.state === "writing" && disk.message.type === "PROPOSE" ? disk.message.transactions : [];
    this.#acceptProposals(batch.slice(0, countSurvivors(batch.length)));
  }

  #step(message: LinkMessage): void {
    switch (message.type) {
      case "NEWEPOCH":
        return this.#acceptEpoch(message.epoch);
      case "NEWLEADER":
        return this.#beginNEWLEADER(message);
      case "COMMITLD":
        return this.#startServing(message.zxid);
      case "PROPOSE":
        return this.#beginPROPOSE(message.transactions);
      case "COMMIT":
        return this.#deliver(message.transactions);
      default:
        return this.processCommon(message);
    }
  }

  /** Processes the messages that have arrived in the meantime. */
  #drain(): void {
    while (this.#disk.state === "idle" && !this.isOver) {
      const message = this.link?.inbox.shift();
      if (message === undefined) return;
      this.#step(message);
    }
  }

  /** Accepts the new epoch, and sends its own last epoch and history. */
  #acceptEpoch(epoch: number): void {
    const { zab } = this.server;
    if (epoch < zab.acceptedEpoch) return this.shutdown(`epoch ${epoch} is older than ${zab.acceptedEpoch}`);
    // Two leaders can propose the same epoch. This server answers both, but its answer is a *promise* only
    // for the one that has raised its accepted epoch. Only promises count for a quorum, so at most one of
    // them gets one.
    const isPromise = epoch > zab.acceptedEpoch || this.server.variant === "reused-epoch";
    zab.acceptedEpoch = epoch;
    zab.zabState = "SYNCHRONIZATION";
    this.link?.toLeader.send({
      type: "ACKEPOCH",
      epoch: zab.currentEpoch,
      history: zab.currentHistory,
      isPromise,
    });
    this.server.traceStep("AcceptEpoch", this.server.id);
  }

  #beginNEWLEADER(message: NewLeader): void {
    const { zab } = this.server;
    if (message.epoch !== zab.acceptedEpoch) return this.shutdown(`epoch ${message.epoch} was not accepted`);
    this.#write(message, () => {
      this.#acceptHistory(message);
      this.link?.toLeader.send({ type: "ACKLD", zxid: lastZxid(zab.currentHistory) });
    });
  }

  /** Adopts the leader's epoch and history. Both reach the disk at once. */
  #acceptHistory({ sync }: NewLeader): void {
    const { zab, variant } = this.server;
    zab.currentEpoch = zab.acceptedEpoch;
    if (variant !== "unadopted-history") {
      this.server.adopt(applySynchronization(zab.history, sync));
      if (sync.kind === "SNAP") this.server.restore(sync);
    }
    this.server.count(sync.kind);
    this.server.note(
      `synchronized by ${sync.kind}, epoch ${zab.currentEpoch}, ${zab.history.length} transactions`,
    );
    this.server.traceStep("AcceptHistory", this.server.id);
  }

  #startServing(zxid: number): void {
    const { zab } = this.server;
    zab.lastCommitted = positionUpTo(zab.currentHistory, zxid);
    zab.zabState = "BROADCAST";
    this.server.traceStep("StartServing", this.server.id);
    this.server.applyCommitted();
    this.server.note(`follows ${this.server.nameOf(this.leaderId)} in epoch ${zab.currentEpoch}`);
    this.server.service.start();
  }

  /** Logs the proposal and those after it in one write. */
  #beginPROPOSE(transactions: readonly HistoryEntry[]): void {
    const link = this.link as LearnerLink;
    let batch = transactions;
    for (let next = link.inbox[0]; next?.type === "PROPOSE"; next = link.inbox[0]) {
      batch = [...batch, ...next.transactions];
      link.inbox.shift();
    }
    if (this.server.skipsSync) this.#acceptProposals(batch);
    else this.#write({ type: "PROPOSE", transactions: batch }, () => this.#acceptProposals(batch));
  }

  /** Appends transactions that have reached the disk to the history, and acknowledges them. */
  #acceptProposals(transactions: readonly HistoryEntry[]): void {
    const { zab, id } = this.server;
    for (const transaction of transactions) {
      zab.history.push(transaction);
      this.server.traceStep("AcceptProposal", id);
    }
    if (transactions.length > 0) this.link?.toLeader.send({ type: "ACK", transactions });
  }

  #deliver(transactions: readonly HistoryEntry[]): void {
    const { zab, id } = this.server;
    for (const { zxid } of transactions) {
      // `lastCommitted` is a count, so it is also the index of the first transaction that is not committed.
      if (zab.history[zab.lastCommitted]?.zxid !== zxid) {
        // Without a seeded bug, this can only be a mistake in the simulation.
        if (this.server.variant === undefined) throw new Error(`${this.server.name}: commit out of order`);
        return this.shutdown("a commit out of order");
      }
      zab.lastCommitted++;
      this.server.traceStep("Deliver", id);
    }
    this.server.applyCommitted();
  }

  /** Holds back later messages for the time of an fsync. Then calls `done`, unless `endWrite` came first. */
  #write(message: DurableMessage, done: () => void): void {
    const thisWrite: Disk = { state: "writing", message };
    this.#disk = thisWrite;
    if (this.link !== undefined) this.link.processing = message;
    this.server.fsync(() => {
      if (this.#disk !== thisWrite) return;
      this.#disk = idle;
      if (this.link !== undefined) this.link.processing = undefined;
      done();
      this.#drain();
    });
  }
}
