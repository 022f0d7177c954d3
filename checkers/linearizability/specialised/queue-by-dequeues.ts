import type { Json } from "../../../model/index.ts";
import { partOfDrain } from "../../../model/sequential/data-types/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedAlgorithm } from "./algorithm.ts";
import { decideByOrder, type Ordering } from "./order-search.ts";
import { orderByPoints, type Point } from "./points.ts";
import { Remaining } from "./remaining.ts";

const stepsMax = 100_000;

/**
 * Queues whose values may repeat. The search orders the dequeues, and only then decides which enqueue each of
 * them took its value from, so that the order of enqueues stays open until it matters. Each operation takes
 * effect as early as those before it allow: that leaves the most room for the others.
 *
 * Among equal operations that are possible at the time reached, the one that returns first goes first; any
 * linearization can be rearranged that way. An unanswered dequeue takes a value only if that value blocks
 * others, and then the one whose enqueue returns first: any other can be taken later as well.
 */
export const queueByDequeues: SpecialisedAlgorithm = {
  name: "queue by dequeues",
  source: "after Wing & Gong, JPDC 1993, and Lowe, Concurrency & Computation 29, 2017",
  decide: (operations, initial) => {
    const hasUnorderedDrain = operations.some((operation) => partOfDrain(operation)?.place === -1);
    if ((initial as readonly Json[]).length > 0 || hasUnorderedDrain) return undefined;
    const order = new DequeueOrder(operations, (dequeue) => partOfDrain(dequeue)?.drain);
    return decideByOrder(order, operations.length, stepsMax);
  },
};

/** The `enqueue` of a dequeue that found the queue empty. */
const noEnqueue = -1;

/** Values are compared as JSON. This is that of a dequeue that found nothing, or whose result is unknown. */
const noValue = "null";

/** A dequeue and the enqueue of its value. */
interface Choice {
  readonly dequeue: number;
  readonly enqueue: number;
}

/** A choice that was made, and the ranks that enqueues and dequeues had reached before. */
interface Step extends Choice {
  readonly enqueueRank: number;
  readonly dequeueRank: number;
}

/**
 * Puts the operations on a queue in order. Answered dequeues with the same `sequenceOf` keep their order.
 *
 * Operations are given by their indexes, and times as ranks in the order of the history's events. The
 * `deadline` of the remaining operations is their earliest return. No step may move their rank past it.
 *
 * In a FIFO queue, values come out in the order in which they went in. So each step appends one dequeue to
 * the order of dequeues, and the enqueue of its value to the order of enqueues:
 *
 *     rank          0   1   2   3   4   5
 *     enqueue a     |-------|
 *     enqueue b         |-------|
 *     dequeue: b                    |---|
 *
 * This step puts `enqueue b` at rank 1 and the dequeue at rank 4. `enqueue a` must follow, and it can,
 * because its deadline is 2. Had it returned before `enqueue b` was called, `take` would refuse the step.
 */
export class DequeueOrder implements Ordering<Choice> {
  readonly #operations: readonly TimedOperation[];
  readonly #enqueues: Remaining;
  readonly #dequeues: Remaining;
  /** Unanswered dequeues. */
  readonly #unanswered: Remaining;
  /** The ranks that the last enqueue and the last dequeue have reached. */
  #enqueueRank: number = -1;
  #dequeueRank: number = -1;
  readonly #path: Step[] = [];

  constructor(
    operations: readonly TimedOperation[],
    sequenceOf: (dequeue: TimedOperation) => number | undefined = () => undefined,
  ) {
    this.#operations = operations;
    const valueOf = ({ f, argument, result }: TimedOperation): string =>
      JSON.stringify(f === "enqueue" ? argument : (result ?? null));
    const isOpen = ({ f, return: end }: TimedOperation): boolean => f === "dequeue" && end === Infinity;
    this.#enqueues = new Remaining(operations, { wants: ({ f }) => f === "enqueue", valueOf });
    this.#dequeues = new Remaining(operations, {
      wants: (operation) => operation.f === "dequeue" && !isOpen(operation),
      valueOf,
      sequenceOf,
    });
    this.#unanswered = new Remaining(operations, {
      wants: (operation) => isOpen(operation) && operation.result !== null,
      valueOf,
    });
  }

  get isComplete(): boolean {
    return this.#dequeues.deadline === Infinity;
  }

  get key(): string {
    return `${this.#enqueueRank} ${this.#dequeueRank} ${this.#dequeues.key} ${this.#enqueues.key} ${this.#unanswered.key}`;
  }

  steps(): readonly Choice[] {
    const steps: Choice[] = [];
    for (const dequeue of this.#dequeues.possible(this.#dequeueRank)) {
      const value = this.#dequeues.valueOf(dequeue);
      if (value !== noValue) {
        for (const enqueue of this.#enqueues.possible(this.#enqueueRank, value))
          steps.push({ dequeue, enqueue });
        continue;
      }
      if (this.#canFindEmptyNow(dequeue)) return [{ dequeue, enqueue: noEnqueue }];
      steps.push({ dequeue, enqueue: noEnqueue });
    }
    return this.#addUnansweredDequeues(steps);
  }

  /**
   * True if the dequeue has been called, and all remaining enqueues can come after it. It then removes no
   * value and delays no other dequeue, so no other step is tried.
   */
  #canFindEmptyNow(dequeue: number): boolean {
    return this.#operation(dequeue).call <= this.#dequeueRank && this.#enqueues.deadline >= this.#dequeueRank;
  }

  /** Adds the steps in which an unanswered dequeue removes the value whose enqueue returns first. */
  #addUnansweredDequeues(steps: Choice[]): readonly Choice[] {
    const blocking = this.#enqueues.next;
    if (blocking === undefined || this.#enqueues.deadline === Infinity) return steps;
    for (const value of [noValue, this.#enqueues.valueOf(blocking)]) {
      const [dequeue] = this.#unanswered.possible(this.#dequeueRank, value);
      if (dequeue !== undefined) steps.push({ dequeue, enqueue: blocking });
    }
    return steps;
  }

  /** Returns false, and changes nothing, if a remaining operation would miss its deadline. */
  take({ dequeue, enqueue }: Choice): boolean {
    const enqueueRank =
      enqueue === noEnqueue ? this.#enqueueRank : Math.max(this.#enqueueRank, this.#operation(enqueue).call);
    // A dequeue follows the previous dequeue, its own call, and the enqueue of its value.
    const dequeueRank = Math.max(this.#dequeueRank, this.#operation(dequeue).call, enqueueRank);
    if (dequeueRank > this.#dequeues.deadline) return false;
    this.#path.push({ dequeue, enqueue, enqueueRank: this.#enqueueRank, dequeueRank: this.#dequeueRank });
    this.#poolOf(dequeue).take(dequeue);
    if (enqueue !== noEnqueue) this.#enqueues.take(enqueue);
    this.#dequeueRank = dequeueRank;
    // A value that is enqueued after the queue was found empty takes effect after that moment.
    this.#enqueueRank = enqueue === noEnqueue ? dequeueRank : enqueueRank;
    if (this.#enqueues.deadline >= this.#enqueueRank) return true;
    this.undo();
    return false;
  }

  undo(): void {
    const step = this.#path.pop();
    if (step === undefined) return;
    const { dequeue, enqueue, enqueueRank, dequeueRank } = step;
    this.#poolOf(dequeue).restore(dequeue);
    if (enqueue !== noEnqueue) this.#enqueues.restore(enqueue);
    this.#enqueueRank = enqueueRank;
    this.#dequeueRank = dequeueRank;
  }

  /** The order found, as indexes, followed by the enqueues of values that were never taken. */
  linearization(): number[] {
    const points: Point[] = [];
    // This repeats the ranks of `take`. Phases order the points of one rank: an enqueue (even phase) comes
    // before the dequeues (odd phase), but after an earlier dequeue that found the queue empty.
    let enqueueRank = -1;
    let dequeueRank = -1;
    let phase = 0;
    for (const { dequeue, enqueue } of this.#path) {
      if (enqueue !== noEnqueue) {
        enqueueRank = Math.max(enqueueRank, this.#operation(enqueue).call);
        points.push({ rank: enqueueRank, phase, operation: enqueue });
      }
      dequeueRank = Math.max(dequeueRank, this.#operation(dequeue).call, enqueueRank);
      points.push({ rank: dequeueRank, phase: phase + 1, operation: dequeue });
      if (enqueue !== noEnqueue) continue;
      enqueueRank = dequeueRank;
      phase += 2;
    }

    const done = new Set(points.map(({ operation }) => operation));
    for (const [at, { f, call, return: end }] of this.#operations.entries())
      if (f === "enqueue" && end !== Infinity && !done.has(at))
        points.push({ rank: Math.max(enqueueRank, call), phase, operation: at });
    return orderByPoints(points);
  }

  #poolOf(dequeue: number): Remaining {
    return this.#operation(dequeue).return === Infinity ? this.#unanswered : this.#dequeues;
  }

  #operation(operation: number): TimedOperation {
    return this.#operations[operation]!;
  }
}
