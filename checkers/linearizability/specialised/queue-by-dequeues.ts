import type { Json } from "../../../model/index.ts";
import { partOfDrain } from "../../../model/sequential/data-types/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedAlgorithm } from "./algorithm.ts";
import { decideByOrder, type Ordering } from "./order-search.ts";
import { Remaining } from "./remaining.ts";

const stepsMax = 100_000;

/**
 * Queues whose values may repeat. The search orders the dequeues, and only then decides which enqueue each of them took its
 * value from, so that the order of enqueues stays open until it matters. Each operation takes effect as early as those
 * before it allow: that leaves the most room for the others.
 *
 * Among equal operations that are possible at the time reached, the one that returns first goes first; any linearization can
 * be rearranged that way. An unanswered dequeue takes a value only if that value blocks others, and then the one whose
 * enqueue returns first: any other can be taken later as well.
 */
export const queueByDequeues: SpecialisedAlgorithm = {
  name: "queue by dequeues",
  source: "after Wing & Gong, JPDC 1993, and Lowe, Concurrency & Computation 29, 2017",
  decide: (operations, initial) => {
    if ((initial as readonly Json[]).length > 0 || operations.some((each) => partOfDrain(each)?.place === -1))
      return undefined;
    const order = new DequeueOrder(operations, (dequeue) => partOfDrain(dequeue)?.drain);
    return decideByOrder(order, operations.length, stepsMax);
  },
};

/** A dequeue and the enqueue of its value; -1 where it found the queue empty. */
interface Choice {
  readonly dequeue: number;
  readonly enqueue: number;
}

/** A choice that was made, and the ranks that enqueues and dequeues had reached before. */
interface Step extends Choice {
  readonly put: number;
  readonly taken: number;
}

/** Puts the operations on a queue in order. Answered dequeues with the same `sequenceOf` keep their order. */
export class DequeueOrder implements Ordering<Choice> {
  readonly #operations: readonly TimedOperation[];
  readonly #enqueues: Remaining;
  readonly #dequeues: Remaining;
  /** Unanswered dequeues. */
  readonly #open: Remaining;
  /** The ranks that the last enqueue and the last dequeue have reached. */
  #put: number = -1;
  #taken: number = -1;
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
    this.#open = new Remaining(operations, {
      wants: (operation) => isOpen(operation) && operation.result !== null,
      valueOf,
    });
  }

  get isComplete(): boolean {
    return this.#dequeues.deadline === Infinity;
  }

  get key(): string {
    return `${this.#put} ${this.#taken} ${this.#dequeues.key} ${this.#enqueues.key} ${this.#open.key}`;
  }

  steps(): readonly Choice[] {
    const steps: Choice[] = [];
    for (const dequeue of this.#dequeues.possible(this.#taken)) {
      const value = this.#dequeues.valueOf(dequeue);
      if (value === "null") {
        // If the queue is already empty, nothing changes, so no other step needs to be tried.
        if (this.#at(dequeue).call <= this.#taken && this.#enqueues.deadline >= this.#taken)
          return [{ dequeue, enqueue: -1 }];
        steps.push({ dequeue, enqueue: -1 });
      } else
        for (const enqueue of this.#enqueues.possible(this.#put, value)) steps.push({ dequeue, enqueue });
    }
    const blocking = this.#enqueues.next;
    if (blocking === undefined || this.#enqueues.deadline === Infinity) return steps;
    for (const value of ["null", this.#enqueues.valueOf(blocking)]) {
      const [dequeue] = this.#open.possible(this.#taken, value);
      if (dequeue !== undefined) steps.push({ dequeue, enqueue: blocking });
    }
    return steps;
  }

  take({ dequeue, enqueue }: Choice): boolean {
    const put = enqueue === -1 ? this.#put : Math.max(this.#put, this.#at(enqueue).call);
    const taken = Math.max(this.#taken, this.#at(dequeue).call, put);
    if (taken > this.#dequeues.deadline) return false;
    this.#path.push({ dequeue, enqueue, put: this.#put, taken: this.#taken });
    (this.#isOpen(dequeue) ? this.#open : this.#dequeues).take(dequeue);
    if (enqueue !== -1) this.#enqueues.take(enqueue);
    this.#taken = taken;
    // A value that is enqueued after the queue was found empty takes effect after that moment.
    this.#put = enqueue === -1 ? taken : put;
    if (this.#enqueues.deadline >= this.#put) return true;
    this.undo();
    return false;
  }

  undo(): void {
    const step = this.#path.pop();
    if (step === undefined) return;
    const { dequeue, enqueue, put, taken } = step;
    (this.#isOpen(dequeue) ? this.#open : this.#dequeues).giveBack(dequeue);
    if (enqueue !== -1) this.#enqueues.giveBack(enqueue);
    [this.#put, this.#taken] = [put, taken];
  }

  /** The order found, as indexes, followed by the enqueues of values that were never taken. */
  linearization(): number[] {
    const points: (readonly [rank: number, phase: number, operation: number])[] = [];
    let [put, taken, phase] = [-1, -1, 0];
    for (const { dequeue, enqueue } of this.#path) {
      if (enqueue !== -1) points.push([(put = Math.max(put, this.#at(enqueue).call)), phase, enqueue]);
      taken = Math.max(taken, this.#at(dequeue).call, put);
      points.push([taken, phase + 1, dequeue]);
      if (enqueue !== -1) continue;
      put = taken;
      phase += 2;
    }
    const done = new Set(points.map(([, , operation]) => operation));
    for (const [at, { f, call, return: end }] of this.#operations.entries())
      if (f === "enqueue" && end !== Infinity && !done.has(at)) points.push([Math.max(put, call), phase, at]);
    // Sorting keeps the order of the path where ranks and phases are equal.
    return points.sort((a, b) => a[0] - b[0] || a[1] - b[1]).map(([, , operation]) => operation);
  }

  #isOpen(dequeue: number): boolean {
    return this.#at(dequeue).return === Infinity;
  }

  #at(operation: number): TimedOperation {
    return this.#operations[operation] as TimedOperation;
  }
}
