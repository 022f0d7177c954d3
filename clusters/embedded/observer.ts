import { Learner, type LearnerProcess } from "./learner.ts";
import type { LearnerLink } from "./learner-link.ts";
import { applySynchronization } from "./learner-sync.ts";
import type { LinkMessage } from "./messages.ts";
import type { HistoryEntry, ServerId } from "./zab-state.ts";

const dialMs = 200;

/**
 * A server without a vote. It receives committed transactions and serves clients like a follower. It
 * acknowledges nothing, and the leader does not count it. Differs: model/zab has no observers.
 */
export class Observer extends Learner {
  #hasHistory = false;

  constructor(server: LearnerProcess, leaderId: ServerId) {
    super(server, leaderId, dialMs);
  }

  protected override get isSynchronized(): boolean {
    return this.server.service.serving;
  }

  protected override introduce(link: LearnerLink): void {
    link.toLeader.send({ type: "OBSERVE", history: this.server.zab.currentHistory });
  }

  protected override process(message: LinkMessage): void {
    switch (message.type) {
      case "OBSERVED":
        return this.#synchronize(message);
      case "INFORM":
        return this.#inform(message.transactions);
      default:
        return this.processCommon(message);
    }
  }

  #synchronize({ epoch, sync }: Extract<LinkMessage, { type: "OBSERVED" }>): void {
    const { zab, service } = this.server;
    // A leader that does not yet know that it was deposed would give the observer an old history.
    if (epoch < zab.acceptedEpoch) return this.shutdown(`epoch ${epoch} is over`);
    zab.acceptedEpoch = zab.currentEpoch = epoch;
    this.#hasHistory = true;
    this.server.adopt(applySynchronization(zab.history, sync));
    if (sync.kind === "SNAP") this.server.restore(sync);
    this.server.count(sync.kind);
    zab.zabState = "BROADCAST";
    this.#commitAll();
    this.server.note(`observes ${this.server.nameOf(this.leaderId)}, synchronized by ${sync.kind}`);
    service.start();
  }

  #inform(transactions: readonly HistoryEntry[]): void {
    // Transactions that were committed before the leader synchronized this observer come with the history.
    if (!this.#hasHistory) return;
    this.server.zab.history.push(...transactions);
    this.#commitAll();
  }

  #commitAll(): void {
    const { zab } = this.server;
    zab.lastCommitted = zab.history.length;
    this.server.applyCommitted();
  }
}
