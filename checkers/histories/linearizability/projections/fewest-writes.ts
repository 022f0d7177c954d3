import type { LastWrite } from "../../../../model/index.ts";
import { isAnswered, type TimedOperation } from "../operations.ts";
import { type Contradiction, timelineOf } from "./contradiction.ts";

/*
 * For a register: the fewest writes without a response that any order needs, if each of them
 * could write any value. Only their number then matters, so the sweep can follow all orders of the other calls.
 *
 *     p1 write 1, read 2, read 1      needs two, unless writes of other processes fit between these calls
 *
 * An operation is *open* from its call to its return. But if reads may be stale, they open with the last write of
 * their process. Leaving out a read only allows more orders.
 */

/** An open operation. Values are numbers from 0 on. */
interface Step {
  readonly bit: number;
  /** The bit of the operation before it in its process, while that is open. */
  after: number;
  readonly seen: number;
  readonly written: number;
}

/** The end of some orders: the bits of the open operations in them, and how many unanswered writes they need. */
interface Configuration {
  done: number;
  readonly value: number;
  readonly cost: number;
}

/** In place of a value: a write sees none, and a read writes none. At first the register may have any. */
const none = -1;
/** Reads leave the last bits to the writes. */
const openMax = { reads: 22, writes: 30 };
/** With many clients there are too many orders, and the sweep gives up. */
const workMax = { atFirst: 10_000, perEvent: 100 };

/** Finds the first response that needs more writes without a response than had been called. */
export function refuteFewestWrites<State>(
  operations: readonly TimedOperation[],
  projection: LastWrite<State>,
): Contradiction[] {
  if (projection.writtenBy === undefined) return [];
  const ids = new Map<string | number, number>();
  const idOf = (value: string | number | undefined): number =>
    value === undefined ? none : ids.getOrInsert(value, ids.size);
  const nextInProcess = projection.hasStaleReads ? successorsInProcesses(operations) : [];
  const steps = new Map<number, Step>();
  const orders = new Orders();
  let changes = 0;

  for (const [time, entry] of timelineOf(operations, [...operations.keys()]).entries()) {
    if (entry < 0) {
      if (!steps.has(~entry)) continue;
      const cost = orders.close(steps.get(~entry)!, workMax.atFirst + workMax.perEvent * time);
      if (cost === undefined) return [];
      if (cost > changes) return [{ involved: [~entry], count: { changes } }];
      steps.delete(~entry);
      continue;
    }
    const operation = operations[entry]!;
    if (!projection.isWrite(operation)) {
      const isRead =
        !projection.hasStaleReads && isAnswered(operation) && projection.readBy(operation) !== undefined;
      if (isRead && orders.openCount < openMax.reads)
        steps.set(entry, orders.open(0, idOf(projection.seenBy!(operation)), none));
      continue;
    }
    const [seen, written] = [idOf(projection.seenBy!(operation)), idOf(projection.writtenBy(operation))];
    if (!isAnswered(operation)) {
      if (seen !== written) changes++;
      continue;
    }
    if (orders.openCount === openMax.writes) return [];
    let last = orders.open(0, seen, written);
    steps.set(entry, last);
    for (let at = nextInProcess[entry]; at !== undefined; at = nextInProcess[at]) {
      if (projection.isWrite(operations[at]!) || orders.openCount >= openMax.reads) break;
      const read = idOf(projection.seenBy!(operations[at]!));
      // A read of what its process has just seen costs nothing.
      if (read === (last.written === none ? last.seen : last.written)) continue;
      steps.set(at, (last = orders.open(last.bit, read, none)));
    }
  }
  return [];
}

/** For each answered operation, the next answered one of its process. */
function successorsInProcesses(operations: readonly TimedOperation[]): readonly (number | undefined)[] {
  const latest = new Map<TimedOperation["process"], number>();
  const successors: (number | undefined)[] = operations.map(() => undefined);
  operations.forEach((operation, at) => {
    if (!isAnswered(operation)) return;
    if (latest.has(operation.process)) successors[latest.get(operation.process)!] = at;
    latest.set(operation.process, at);
  });
  return successors;
}

/** The orders of the operations so far. They are extended only when a return demands it. */
class Orders {
  /** In the order of opening, so each read comes after what it waits for. */
  #steps: Step[] = [];
  #writeBits = 0;
  #seeingBits = 0;
  /** The cheapest comes first. */
  #configurations: readonly Configuration[] = [{ done: 0, value: none, cost: 0 }];
  #work = 0;

  get openCount(): number {
    return this.#steps.length;
  }

  open(after: number, seen: number, written: number): Step {
    const taken = this.#writeBits | this.#seeingBits;
    const step = { bit: ~taken & (taken + 1), after, seen, written };
    if (written !== none) this.#writeBits |= step.bit;
    if (seen !== none) this.#seeingBits |= step.bit;
    this.#steps.push(step);
    return step;
  }

  /** The least cost of an order with this operation; undefined if the work so far exceeds the limit. */
  close(step: Step, workLimit: number): number | undefined {
    if (this.#configurations.some(({ done }) => (done & step.bit) === 0)) {
      const extended = this.#extendTo(step, workLimit);
      if (extended === undefined) return undefined;
      const kept: Configuration[] = [];
      for (const each of extended.sort((a, b) => a.cost - b.cost))
        if (!kept.some((other) => this.#canImitate(other, each))) kept.push(each);
      this.#configurations = kept;
    }
    this.#steps = this.#steps.filter((other) => other !== step);
    for (const other of this.#steps) other.after &= ~step.bit;
    for (const each of this.#configurations) each.done &= ~step.bit;
    this.#writeBits &= ~step.bit;
    this.#seeingBits &= ~step.bit;
    return this.#configurations[0]!.cost;
  }

  #extendTo(due: Step, workLimit: number): Configuration[] | undefined {
    const cheapest = new Map<number, Configuration>();
    const pending: Configuration[] = [];
    const add = (next: Configuration): void => {
      const key = next.value * 2 ** openMax.writes + next.done;
      if ((cheapest.get(key)?.cost ?? Infinity) <= next.cost) return;
      cheapest.set(key, next);
      if ((next.done & due.bit) === 0) pending.push(next);
    };
    this.#configurations.forEach(add);
    for (const { done, value, cost } of pending) {
      for (const { bit, after, seen, written } of this.#steps) {
        if ((done & bit) !== 0 || (done & after) !== after) continue;
        if (++this.#work > workLimit) return undefined;
        const fits = seen === none || seen === value || value === none;
        const next = written === none ? seen : written;
        add({ done: this.#withReads(done | bit, next), value: next, cost: fits ? cost : cost + 1 });
      }
    }
    return [...cheapest.values()].filter(({ done }) => (done & due.bit) !== 0);
  }

  /** A process reads as early as it can, which leaves it the most choice. */
  #withReads(done: number, value: number): number {
    let bits = done;
    for (const { bit, after, seen, written } of this.#steps)
      if (seen === value && written === none && (bits & after) === after) bits |= bit;
    return bits;
  }

  /**
   * Whether `a` can do all that `b` can, at no more cost. It needs one unanswered write for each value that it has
   * yet to see, one for each write that only `b` has left, and one to get to the value of `b`.
   */
  #canImitate(a: Configuration, b: Configuration): boolean {
    const behind = b.done & ~a.done;
    let cost = a.cost + Number(behind !== 0 || a.value !== b.value);
    let bits = (behind & this.#seeingBits) | (a.done & ~b.done & this.#writeBits);
    for (; bits !== 0 && cost <= b.cost; bits &= bits - 1) cost++;
    return cost <= b.cost;
  }
}
