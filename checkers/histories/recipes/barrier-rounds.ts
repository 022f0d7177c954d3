import type { Event, Operation } from "../../../model/index.ts";
import { MinHeap } from "../../../model/min-heap.ts";

/** One participant's stay at the entry or the exit of a barrier. Times are indexes of events. */
export interface Arrival {
  readonly operation: Operation;
  /** From its invocation until this time, the others may count it. */
  readonly until: number;
  /** It has met no participant whose stay had ended by this time. */
  readonly since: number;
  /** How many participants it waits for. */
  readonly size: number;
  /** Only one that has passed needs a round. One that is lost stands in for the exit of its participant. */
  readonly outcome: "passed" | "not passed" | "lost";
}

/** The participants with whom an arrival has passed. */
export interface Round {
  readonly pass: Arrival;
  readonly size: number;
  readonly count: number;
  /** How many of those are lost. */
  readonly lostCount: number;
}

/**
 * Assigns arrivals to rounds, greedily: one that passes without a round takes those that have begun and end
 * soonest. That is the best choice, because the others can also fill a later round. For example, with size 2:
 * A, B and C begin, and A returns. It takes B, which returns next. If C then returns before a fourth
 * participant has begun, it has passed too early.
 *
 * An arrival that has not passed is a spare: it may fill a place, but needs none. If a round takes a spare
 * in place of one that passes, either choice may be right, so that one becomes a spare. Sound, and complete
 * if no process tries again after an arrival that has not passed. O(n log n).
 */
export class Rounds {
  /** In call order. */
  readonly #arrivals: readonly Arrival[];
  readonly #passing = new MinHeap<Arrival>(byEnd);
  readonly #spares = new MinHeap<Arrival>(byEnd);
  /** Those that need no round of their own. */
  readonly #placed = new Set<Arrival>();
  /** For each process: the end of its last stay that has begun. */
  readonly #lastEnds = new Map<Event["process"], number>();
  #begunCount = 0;

  constructor(arrivals: readonly Arrival[]) {
    this.#arrivals = arrivals;
  }

  /** The rounds in the order of their first return. One whose count is below its size was passed too early. */
  *[Symbol.iterator](): Generator<Round> {
    const passes = this.#arrivals.filter(({ outcome }) => outcome === "passed").sort(byEnd);
    // For each pass: the least `since` of it and the later ones. No round can use a spare that ends by then.
    const horizons = passes.map(({ since }) => since);
    for (let at = passes.length - 2; at >= 0; at--) horizons[at] = Math.min(horizons[at]!, horizons[at + 1]!);

    for (const [at, pass] of passes.entries()) {
      if (this.#placed.has(pass)) continue;
      this.#admitUpTo(pass.until);
      while (this.#spares.popIf(({ until }) => until <= horizons[at]!) !== undefined);
      yield this.#takeRound();
    }
  }

  /** Those that had not begun when the last round was passed, and are not excused. */
  get latecomers(): readonly Arrival[] {
    const later = this.#arrivals.slice(this.#begunCount);
    return later.filter((each) => each.outcome !== "lost" && !this.#placed.has(each));
  }

  /** The number of processes that had begun when the last round was passed. */
  get processCount(): number {
    return this.#lastEnds.size;
  }

  /** Counts a latecomer to the last round. */
  excuse(latecomer: Arrival): void {
    this.#placed.add(latecomer);
  }

  #admitUpTo(time: number): void {
    for (; this.#begunCount < this.#arrivals.length; this.#begunCount++) {
      const next = this.#arrivals[this.#begunCount]!;
      const { process, invocation } = next.operation;
      if (invocation.index > time) return;
      if (!this.#placed.has(next)) (next.outcome === "passed" ? this.#passing : this.#spares).push(next);
      this.#lastEnds.set(process, next.until);
    }
  }

  #takeRound(): Round {
    // All that returned earlier have their rounds.
    const pass = this.#passing.pop()!;
    const others: Arrival[] = [];
    let { size } = pass;
    for (let next; others.length < size - 1 && (next = this.#passing.pop()) !== undefined;) {
      others.push(next);
      this.#placed.add(next);
      // The participant with the least size opens the barrier for all.
      size = Math.min(size, next.size);
    }

    const spares: Arrival[] = [];
    while (others.length + spares.length < size - 1) {
      const spare = this.#spares.pop();
      if (spare === undefined) break;
      spares.push(spare);
    }
    for (let last = others.at(-1); last !== undefined; last = others.at(-1)) {
      const { until } = last;
      const spare = this.#spares.popIf((first) => first.until < until);
      if (spare === undefined) break;
      others.pop();
      this.#spares.push(last);
      // It was not needed, so it does not count as lost.
      spares.push({ ...spare, outcome: "not passed" });
    }

    const lostCount = spares.filter(({ outcome }) => outcome === "lost").length;
    return { pass, size, count: this.#countProcesses([pass, ...others, ...spares]), lostCount };
  }

  /** If a round has a process twice, another assignment may give it any other process that was there. */
  #countProcesses(round: readonly Arrival[]): number {
    if (new Set(round.map(({ operation }) => operation.process)).size === round.length) return round.length;
    const present = this.#lastEnds.values().filter((until) => until > round[0]!.since);
    return present.take(round.length).toArray().length;
  }
}

function byEnd(one: Arrival, other: Arrival): number {
  return one.until === other.until ? 0 : one.until - other.until;
}
