/**
 * The reasons for an audit. Each has its own budget.
 *
 * - `first`: a function has done something for the first time.
 * - `near`: the function has read new values soon after a first.
 * - `new`: it has read new values at another time.
 * - `caught`: it may have caught an error.
 * - `wide`: a state is audited in further orders and permutations.
 * - `state`: a whole state is audited.
 */
export type AuditReason = "first" | "near" | "new" | "caught" | "wide" | "state";

/**
 * Each account has some work for free (see `PlainRun.work`), so small models are audited in the same way on
 * any machine. After that it has a share of the elapsed time. Firsts are always audited, and each account is
 * charged `shareOfFirsts` of their work and time.
 */
const allowances = {
  near: { work: 30_000, share: 0.02, shareOfFirsts: 0.5 },
  new: { work: 20_000, share: 0.02, shareOfFirsts: 0.5 },
  caught: { work: 1_000_000, share: 0.02, shareOfFirsts: 0 },
  wide: { work: 30_000, share: 0.01, shareOfFirsts: 1 },
  state: { work: 15_000, share: 0.04, shareOfFirsts: 0 },
} as const;

/** An account's free work ends after this time, because a model's functions may be very slow. */
const freeMaxMs = 5000;

/**
 * If a whole state takes at most `workEach`, this much more is free. It is enough to audit a model of some
 * thousand states completely.
 */
const cheapStates = { workEach: 150, work: 135_000 } as const;

/** Keeps the audit to about a tenth of the time. */
export class AuditBudget {
  readonly #startMs: number = performance.now();
  readonly #work: Record<AuditReason, number> = { first: 0, near: 0, new: 0, caught: 0, wide: 0, state: 0 };
  readonly #spentMs: Record<AuditReason, number> = {
    first: 0,
    near: 0,
    new: 0,
    caught: 0,
    wide: 0,
    state: 0,
  };
  #states = 0;

  /** Runs an audit, which returns its work, if the account allows it. Returns false if it does not. */
  spend(account: AuditReason, audit: () => number): boolean {
    const nowMs = performance.now();
    if (account !== "first" && !this.#allows(account, nowMs)) return false;
    this.#work[account] += audit();
    if (account === "state") this.#states++;
    this.#spentMs[account] += performance.now() - nowMs;
    return true;
  }

  #allows(account: keyof typeof allowances, nowMs: number): boolean {
    const { work, share, shareOfFirsts } = allowances[account];
    const spentMs = this.#spentMs[account];
    const areCheap = account === "state" && this.#work.state <= cheapStates.workEach * this.#states;
    const free = work + (areCheap ? cheapStates.work : 0) - shareOfFirsts * this.#work.first;
    if (this.#work[account] < free && spentMs < freeMaxMs) return true;
    return spentMs + shareOfFirsts * this.#spentMs.first < share * (nowMs - this.#startMs);
  }
}
