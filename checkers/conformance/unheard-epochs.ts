/**
 * Epochs that servers may have accepted without a message that says so: a leader writes its new epoch before it sends it,
 * and the connection can end in between.
 */
export class UnheardEpochs {
  /** For each server: the highest such epoch since it last reported its own. */
  readonly #highest = new Map<number, number>();

  /** A learner that has accepted `learned` connects. The leader, which had accepted `known`, never answers. */
  unanswered(leader: number, known: number, learned: number): void {
    this.#highest.set(leader, Math.max(known, learned, this.#highest.get(leader) ?? 0) + 1);
  }

  /** True if the server may have accepted this epoch. It reports its epoch now, so earlier possibilities no longer count. */
  explains(server: number, epoch: number): boolean {
    const highest = this.#highest.get(server) ?? 0;
    this.#highest.delete(server);
    return epoch <= highest;
  }
}
