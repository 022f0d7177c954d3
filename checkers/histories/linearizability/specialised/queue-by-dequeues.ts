import type { Json } from "../../../../model/index.ts";
import { isInUnorderedDrain, partOfDrain } from "../../../../model/sequential/data-types/index.ts";
import { isAnswered, rankBeforeAll, type TimedOperation } from "../operations.ts";
import { canonicalJson } from "../../../../model/key-order.ts";
import type { SpecialisedAlgorithm } from "./algorithm.ts";
import { decideByOrder, type Ordering } from "./order-search.ts";
import { orderByPoints, type Point } from "./points.ts";
import { Remaining } from "./remaining.ts";

/** A search that never backtracks needs one step for each dequeue. */
const stepsMax = (operations: number): number => Math.max(100_000, 5 * operations);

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
  decide: (operations, initial, deadline) => {
    if ((initial as readonly Json[]).length > 0 || operations.some(isInUnorderedDrain)) return undefined;
    // A *drain* empties the queue, and was split into dequeues. Those of one drain keep their order.
    const order = new DequeueOrder(operations, (dequeue) => partOfDrain(dequeue)?.drain);
    return decideByOrder(order, operations.length, stepsMax(operations.length), deadline);
  },
};

/** The value of an operation, as JSON: what an enqueue has put in, or a dequeue has returned. */
function valueOf({ f, argument, result }: TimedOperation): string {
  return canonicalJson(f === "enqueue" ? argument : (result ?? null));
}

// `valueOf` gives "null" for two kinds of dequeue. They cannot be confused, because `DequeueOrder` keeps
// answered and unanswered dequeues in separate pools. No enqueue has that value: the queue refuses null.
/** The value of an answered dequeue that found the queue empty. */
const foundEmpty = "null";
/** The value of an unanswered dequeue whose result is unknown. */
const unknownResult = "null";

/** A dequeue and the enqueue of its value. */
interface Choice {
  readonly dequeue: number;
  /** Undefined if the dequeue found the queue empty. */
  readonly enqueue: number | undefined;
}

/** A choice that was made, and the ranks that enqueues and dequeues have reached with it. */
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
 * because its deadline is 2. Had it returned before `enqueue b` was called, `tryStep` would refuse the step.
 */
export class DequeueOrder implements Ordering<Choice> {
  readonly #operations: readonly TimedOperation[];
  readonly #enqueues: Remaining;
  /** The answered dequeues, which must all be ordered. */
  readonly #dequeues: Remaining;
  /** The unanswered dequeues, which a step may use to remove a value. */
  readonly #unanswered: Remaining;
  readonly #path: Step[] = [];

  constructor(
    operations: readonly TimedOperation[],
    sequenceOf: (dequeue: TimedOperation) => number | undefined,
  ) {
    this.#operations = operations;
    const isOpen = (operation: TimedOperation): boolean =>
      operation.f === "dequeue" && !isAnswered(operation);

    this.#enqueues = new Remaining(operations, { wants: ({ f }) => f === "enqueue", valueOf });
    this.#dequeues = new Remaining(operations, {
      wants: (operation) => operation.f === "dequeue" && !isOpen(operation),
      valueOf,
      sequenceOf,
    });
    this.#unanswered = new Remaining(operations, {
      // The result of an open dequeue is usually undefined. But in a prefix of a history, it is known from
      // the rest. If it is null, the dequeue found nothing, so it cannot remove a value.
      wants: (operation) => isOpen(operation) && operation.result !== null,
      valueOf,
    });
  }

  /** No further enqueue can take effect before this rank. `#dequeueRank` says the same of dequeues. */
  #enqueueRank(): number {
    return this.#path.at(-1)?.enqueueRank ?? rankBeforeAll;
  }

  #dequeueRank(): number {
    return this.#path.at(-1)?.dequeueRank ?? rankBeforeAll;
  }

  /** True once all answered dequeues are in order. The remaining enqueues can simply follow. */
  get isComplete(): boolean {
    return this.#dequeues.deadline === Infinity;
  }

  get key(): string {
    return `${this.#enqueueRank()} ${this.#dequeueRank()} ${this.#dequeues.key} ${this.#enqueues.key} ${this.#unanswered.key}`;
  }

  steps(): readonly Choice[] {
    const steps: Choice[] = [];
    for (const dequeue of this.#dequeues.possible(this.#dequeueRank())) {
      const value = this.#dequeues.valueOf(dequeue);
      if (value !== foundEmpty) {
        for (const enqueue of this.#enqueues.possibleWithValue(this.#enqueueRank(), value))
          steps.push({ dequeue, enqueue });
        continue;
      }

      const findingEmpty = { dequeue, enqueue: undefined };
      if (this.#canFindEmptyNow(dequeue)) return [findingEmpty];
      steps.push(findingEmpty);
    }
    this.#addUnansweredDequeues(steps);
    return steps;
  }

  /**
   * True if the dequeue has been called, and all remaining enqueues can come after it. It then removes no
   * value and delays no other dequeue, so no other step is tried.
   */
  #canFindEmptyNow(dequeue: number): boolean {
    return (
      this.#operation(dequeue).call <= this.#dequeueRank() && this.#enqueues.deadline >= this.#dequeueRank()
    );
  }

  /** Adds the steps in which an unanswered dequeue removes the value whose enqueue returns first. */
  #addUnansweredDequeues(steps: Choice[]): void {
    const blocking = this.#enqueues.firstToReturn;
    // An unanswered enqueue need not have happened, so its value blocks nothing.
    if (blocking === undefined || this.#enqueues.deadline === Infinity) return;
    // The dequeue's result must be unknown, or be this very value.
    for (const value of [unknownResult, this.#enqueues.valueOf(blocking)]) {
      const [dequeue] = this.#unanswered.possibleWithValue(this.#dequeueRank(), value);
      if (dequeue !== undefined) steps.push({ dequeue, enqueue: blocking });
    }
  }

  /** Returns false, and changes nothing, if a remaining operation would miss its deadline. */
  tryStep(choice: Choice): boolean {
    const step = this.#scheduleEarliest(choice);
    // This test precedes `markDone`, so that the deadline includes that of the dequeue itself.
    if (step.dequeueRank > this.#dequeues.deadline) return false;

    this.#path.push(step);
    this.#poolOf(step.dequeue).markDone(step.dequeue);
    if (step.enqueue !== undefined) this.#enqueues.markDone(step.enqueue);
    // This test follows `markDone`, so that the deadline is that of the enqueues which must come later.
    if (step.enqueueRank <= this.#enqueues.deadline) return true;

    this.undo();
    return false;
  }

  #scheduleEarliest({ dequeue, enqueue }: Choice): Step {
    // A dequeue follows its own call, the previous dequeue, and the enqueues so far.
    const dequeueRank = Math.max(this.#operation(dequeue).call, this.#dequeueRank(), this.#enqueueRank());
    // If it finds the queue empty, all remaining enqueues must take effect after that moment.
    if (enqueue === undefined) return { dequeue, enqueue, enqueueRank: dequeueRank, dequeueRank };

    const enqueueRank = Math.max(this.#operation(enqueue).call, this.#enqueueRank());
    return { dequeue, enqueue, enqueueRank, dequeueRank: Math.max(dequeueRank, enqueueRank) };
  }

  undo(): void {
    const step = this.#path.pop();
    if (step === undefined) return;
    this.#poolOf(step.dequeue).restore(step.dequeue);
    if (step.enqueue !== undefined) this.#enqueues.restore(step.enqueue);
  }

  /** The order found, as indexes, followed by the enqueues of values that were never taken. */
  linearization(): number[] {
    // Phases order the points of one rank: an enqueue (even phase) comes before the dequeues (odd phase), but
    // after an earlier dequeue that found the queue empty. For example:
    //
    //     enqueue a: 0,  dequeue a: 1,  dequeue empty: 1,  enqueue b: 2,  dequeue b: 3
    const points: Point[] = [];
    let phase = 0;
    for (const { dequeue, enqueue, enqueueRank, dequeueRank } of this.#path) {
      points.push({ rank: dequeueRank, phase: phase + 1, operation: dequeue });
      if (enqueue === undefined) phase += 2;
      else points.push({ rank: enqueueRank, phase, operation: enqueue });
    }

    const orderedEnqueues = new Set(this.#path.map(({ enqueue }) => enqueue));
    for (const [index, operation] of this.#operations.entries()) {
      const isRequiredEnqueue = operation.f === "enqueue" && isAnswered(operation);
      if (!isRequiredEnqueue || orderedEnqueues.has(index)) continue;
      points.push({ rank: Math.max(this.#enqueueRank(), operation.call), phase, operation: index });
    }
    return orderByPoints(points);
  }

  #poolOf(dequeue: number): Remaining {
    return isAnswered(this.#operation(dequeue)) ? this.#dequeues : this.#unanswered;
  }

  #operation(operation: number): TimedOperation {
    return this.#operations[operation]!;
  }
}
