import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedAlgorithm } from "./algorithm.ts";
import { decideByOrder, type Ordering } from "./order-search.ts";
import { Remaining } from "./remaining.ts";

/** The general search takes over after this many steps. Long histories get fewer, because each step takes longer. */
const [stepsMax, stepsTimesOperations] = [50_000, 1e7];

/**
 * Stacks whose values may repeat. The search orders the pops, each as early as those before it allow, and only then decides
 * which push of its value each one removed. A push takes effect as late as possible: at its return, or together with the
 * pop. Any value that had been pushed by then and would be above it is still on the stack. So that value was pushed earlier,
 * and from then on counts as pushed at that moment. If its push was called later, the pop is impossible. One rank, the
 * `height`, therefore describes each remaining push.
 *
 * Unanswered pops remove only the values that block the next answered pop.
 */
export const stackByPops: SpecialisedAlgorithm = {
  name: "stack by pops",
  source: "after Wing & Gong, JPDC 1993; Lowe, Concurrency & Computation 29, 2017 (memory of what was tried)",
  decide: (operations, initial) => {
    // A pop that is known only by its answer in a longer history is left to the general search.
    const isOdd = operations.some(
      ({ f, result, return: end }) => f === "pop" && end === Infinity && result !== undefined,
    );
    if (isOdd || (initial as readonly Json[]).length > 0) return undefined;
    return decideByOrder(
      new PopOrder(operations),
      operations.length,
      Math.min(stepsMax, stepsTimesOperations / operations.length),
    );
  },
};

interface Choice {
  readonly pop: number;
  /** -1 if the stack was empty. */
  readonly push: number;
}

/** A choice that was made, with all that has to be undone. */
interface Step extends Choice {
  /** The rank at which the pop takes effect, and the rank that earlier pops had reached. */
  readonly now: number;
  readonly before: number;
  /** Pushes that unanswered pops took out of the way, the highest first. */
  readonly removed: readonly number[];
  /** Pushes that had to move below it, with their previous heights. */
  readonly lowered: readonly (readonly [push: number, height: number])[];
  readonly top: number;
}

class PopOrder implements Ordering<Choice> {
  readonly #operations: readonly TimedOperation[];
  readonly #pops: Remaining;
  readonly #pushes: Remaining;
  /** Unanswered pops in call order. The first `#used` of them have taken a value. */
  readonly #open: readonly number[];
  #used: number = 0;
  readonly #height: Float64Array;
  /** The remaining pushes, linked in return order. `#bottom` is the sentinel at both ends. */
  readonly #bottom: number;
  readonly #down: Int32Array;
  readonly #up: Int32Array;
  /** The last of them that returned before `#now`, or `#bottom`. */
  #top: number;
  /** Pushes whose height is not that of their return. */
  readonly #low: Set<number> = new Set();
  /** The rank that the pops have reached. */
  #now: number = -1;
  readonly #path: Step[] = [];

  constructor(operations: readonly TimedOperation[]) {
    this.#operations = operations;
    const valueOf = ({ f, argument, result }: TimedOperation): string =>
      JSON.stringify(f === "push" ? argument : (result ?? null));
    this.#pushes = new Remaining(operations, { wants: ({ f }) => f === "push", valueOf });
    this.#pops = new Remaining(operations, {
      wants: ({ f, return: end }) => f === "pop" && end !== Infinity,
      valueOf,
    });
    this.#open = [...operations.keys()].filter(
      (at) => this.#at(at).f === "pop" && this.#at(at).return === Infinity,
    );
    this.#height = Float64Array.from(operations, (operation) => operation.return);
    this.#bottom = this.#top = operations.length;
    this.#down = new Int32Array(operations.length + 1).fill(this.#bottom);
    this.#up = new Int32Array(operations.length + 1).fill(this.#bottom);
    let below = this.#bottom;
    for (const push of this.#pushes.byReturn) {
      this.#up[below] = push;
      this.#down[push] = below;
      below = push;
    }
  }

  get isComplete(): boolean {
    return this.#pops.deadline === Infinity;
  }

  get key(): string {
    const low = [...this.#low].sort((a, b) => a - b).map((push) => `${push}/${this.#height[push]}`);
    return `${this.#now} ${this.#used} ${this.#pops.key} ${this.#pushes.key} ${low.join()}`;
  }

  /** Pops the chosen value, if possible. */
  take({ pop, push }: Choice): boolean {
    const top = this.#top;
    let now = Math.max(this.#now, this.#at(pop).call, push === -1 ? -1 : this.#at(push).call);
    let above: number[];
    let removed: number[];
    for (;;) {
      const isMomentary = push !== -1 && this.#at(push).return >= now;
      const height = push === -1 ? -1 : isMomentary ? Infinity : (this.#height[push] as number);
      above = this.#above(height, now).filter((other) => other !== push);
      removed = above.filter((other) => this.#at(other).call > height);
      const last = this.#open[this.#used + removed.length - 1];
      if (removed.length > this.#open.length - this.#used) return this.#restore(top);
      if (removed.length === 0 || this.#at(last as number).call <= now) break;
      now = this.#at(last as number).call;
    }
    if (now > this.#pops.deadline) return this.#restore(top);
    const staying = above.filter((other) => !removed.includes(other));
    const lowered = staying.map((other) => [other, this.#height[other] as number] as const);
    for (const other of staying) {
      this.#height[other] = this.#height[push] as number;
      this.#low.add(other);
    }
    this.#pops.take(pop);
    for (const other of push === -1 ? removed : [...removed, push]) this.#unlink(other);
    this.#used += removed.length;
    this.#path.push({ pop, push, now, before: this.#now, removed, lowered, top });
    this.#now = now;
    return true;
  }

  undo(): void {
    const step = this.#path.pop();
    if (step === undefined) return;
    const { pop, push, before, removed, lowered, top } = step;
    for (const other of (push === -1 ? removed : [...removed, push]).toReversed()) this.#link(other);
    this.#pops.giveBack(pop);
    this.#used -= removed.length;
    for (const [other, height] of lowered) {
      this.#height[other] = height;
      if (height === this.#at(other).return) this.#low.delete(other);
    }
    this.#now = before;
    this.#top = top;
  }

  #restore(top: number): false {
    this.#top = top;
    return false;
  }

  /** Pushes above a height that had returned before a rank, the highest first. */
  #above(height: number, now: number): number[] {
    for (let next = this.#up[this.#top] as number; next !== this.#bottom; next = this.#up[next] as number) {
      if (this.#at(next).return >= now) break;
      this.#top = next;
    }
    const above: number[] = [];
    let push = this.#top;
    for (
      ;
      push !== this.#bottom && (this.#height[push] as number) > height;
      push = this.#down[push] as number
    )
      above.push(push);
    return above;
  }

  #unlink(push: number): void {
    this.#pushes.take(push);
    const [down, up] = [this.#down[push] as number, this.#up[push] as number];
    this.#up[down] = up;
    this.#down[up] = down;
    if (this.#top === push) this.#top = down;
  }

  /** Puts back what was taken out last. */
  #link(push: number): void {
    this.#pushes.giveBack(push);
    this.#up[this.#down[push] as number] = push;
    this.#down[this.#up[push] as number] = push;
  }

  steps(): readonly Choice[] {
    const steps = this.#pops.possible(this.#now).flatMap((pop): readonly Choice[] => {
      const value = this.#pops.valueOf(pop);
      return value === "null"
        ? [{ pop, push: -1 }]
        : this.#takenBy(pop, value).map((push) => ({ pop, push }));
    });
    const free = steps.find((step) => this.#isFree(step));
    if (free !== undefined) return [free];
    // The earliest first. Ties go to the step that moves the fewest pushes.
    const nowAfter = ({ pop, push }: Choice): number =>
      Math.max(this.#now, this.#at(pop).call, push === -1 ? -1 : this.#at(push).call);
    const heightOf = (step: Choice): number => {
      const isMomentary = step.push === -1 || this.#at(step.push).return >= nowAfter(step);
      return isMomentary ? Number.MAX_SAFE_INTEGER : (this.#height[step.push] as number);
    };
    return steps.sort((a, b) => nowAfter(a) - nowAfter(b) || heightOf(b) - heightOf(a));
  }

  /** True if the step can happen immediately and does not affect the others. Then no other step needs to be tried. */
  #isFree({ pop, push }: Choice): boolean {
    if (this.#at(pop).call > this.#now) return false;
    if (push === -1) return this.#above(-1, this.#now).length === 0;
    const { call, return: end } = this.#at(push);
    if (call > this.#now || end < this.#now) return false;
    return this.#pushes.left(this.#pops.valueOf(pop), Infinity).length === 1;
  }

  /** The pushes whose value a pop may have removed. Omits those that an equal push can replace. */
  #takenBy(pop: number, value: string): readonly number[] {
    const now = Math.max(this.#now, this.#at(pop).call);
    const isLasting = (push: number): boolean => this.#at(push).return < now;
    const standsIn = (one: number, other: number): boolean => {
      if (this.#at(one).call > now || this.#at(one).call < this.#at(other).call) return false;
      if (isLasting(one) !== isLasting(other)) return false;
      const [height, others] = [this.#height[one] as number, this.#height[other] as number];
      return isLasting(one) ? height >= others : height <= others;
    };
    const found: number[] = [];
    for (const push of this.#pushes.left(value, this.#pops.deadline).toReversed())
      if (!found.some((other) => standsIn(other, push))) found.push(push);
    return found;
  }

  /** The path as a linearization, including the pushes that were never popped. */
  linearization(): number[] {
    const points: (readonly [rank: number, turn: number, operation: number])[] = [];
    const popped = new Set<number>();
    let turn = 0;
    let used = 0;
    const place = (pop: number, push: number, now: number): void => {
      turn++;
      points.push([now, turn, pop]);
      if (push === -1) return;
      popped.add(push);
      const isMomentary = this.#at(push).return >= now;
      // Among values pushed at the same moment, the first to be popped comes last.
      points.push(isMomentary ? [now, turn - 0.5, push] : [this.#height[push] as number, -turn, push]);
    };
    for (const { pop, push, now, removed } of this.#path) {
      for (const other of removed) place(this.#open[used++] as number, other, now);
      place(pop, push, now);
    }
    for (const push of this.#pushes.byReturn) {
      if (this.#at(push).return !== Infinity && !popped.has(push))
        points.push([this.#height[push] as number, -turn - 1, push]);
    }
    return points.sort((a, b) => a[0] - b[0] || a[1] - b[1]).map(([, , operation]) => operation);
  }

  #at(operation: number): TimedOperation {
    return this.#operations[operation] as TimedOperation;
  }
}
