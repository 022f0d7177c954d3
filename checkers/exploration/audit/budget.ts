/**
 * What an audit is for. `first`: a function has done something for the first time. `near`: it has read new values soon after that.
 * `new`: it has read new values at another time. `state`: a whole state is audited.
 */
export type Account = "first" | "near" | "new" | "state";

/**
 * Each account has some work for free (see `PlainRun.work`), so small models are audited in the same way on any machine. After that
 * it has a share of the elapsed time. Firsts are always audited, and `near` and `new` pay for them.
 */
const allowances = {
  near: { work: 30_000, share: 0.025, ofFirsts: 0.5 },
  new: { work: 20_000, share: 0.025, ofFirsts: 0.5 },
  state: { work: 30_000, share: 0.04, ofFirsts: 0 },
} as const;

/** An account's free work ends after this time, because a model's functions may be very slow. */
const freeMaxMs = 1000;

/** Keeps the audit to about a tenth of the time. */
export class AuditBudget {
  readonly #startMs: number = performance.now();
  readonly #work: Record<Account, number> = { first: 0, near: 0, new: 0, state: 0 };
  readonly #spentMs: Record<Account, number> = { first: 0, near: 0, new: 0, state: 0 };

  /** Runs an audit, which returns its work, if the account allows it. Returns false if it does not. */
  spend(account: Account, audit: () => number): boolean {
    const nowMs = performance.now();
    if (account !== "first" && !this.#allows(account, nowMs)) return false;
    this.#work[account] += audit();
    this.#spentMs[account] += performance.now() - nowMs;
    return true;
  }

  #allows(account: keyof typeof allowances, nowMs: number): boolean {
    const { work, share, ofFirsts } = allowances[account];
    const spentMs = this.#spentMs[account];
    if (this.#work[account] + ofFirsts * this.#work.first < work && spentMs < freeMaxMs) return true;
    return spentMs + ofFirsts * this.#spentMs.first < share * (nowMs - this.#startMs);
  }
}
