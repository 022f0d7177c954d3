import { firstAtLeast } from "../../../../model/ascending.ts";
import type { Fifo } from "../../../../model/index.ts";
import { maxBy } from "../../../support/collections.ts";
import { isAnswered, rankBeforeAll, type TimedOperation } from "../operations.ts";
import { ValueIds } from "../value-ids.ts";
import type { Contradiction } from "./contradiction.ts";
import { Places, type Transfer } from "./places.ts";

/*
 * The values that answered calls have taken are those that answered calls have put, in the same order, with two
 * kinds of edits: an unanswered put adds a value, and an unanswered take removes one. Each can do so once, after
 * its call. So this is an edit distance, and for each pair of counts it is enough to know the furthest place that
 * they can explain (Ukkonen, Information and Control 64, 1985).
 *
 * Differs: concurrent calls have several orders. After an edit, the sweep forgets which of them it has placed. It
 * also lets an unanswered put have any value. Both only allow more, so what it refutes has no linearization.
 */

/** A step compares one order with the candidates for one place. After these, the sweep gives up. */
const stepsMax = (operations: number): number => 1000 + 40 * operations;
/** With more orders at one place, the sweep forgets them as after an edit. */
const ordersMax = 16;
/** The first pass drops the counts that are more places behind the best ones. */
const lagMax = 8;

/** Finds the take up to which the taken values need more unanswered calls than there are. */
export function refuteFifo<State>(
  operations: readonly TimedOperation[],
  fifo: Fifo<State>,
  initial: State,
): Contradiction | undefined {
  const alignment = new Alignment(operations, fifo, initial);
  // The first pass proves nothing, but it gets through most legal histories in linear time.
  const end = alignment.stuckAt(lagMax) === undefined ? undefined : alignment.stuckAt(Infinity);
  if (end === undefined) return undefined;

  const takes = [...operations.keys()].filter((at) => {
    const operation = operations[at]!;
    return !fifo.isPut(operation) && isAnswered(operation) && operation.return <= end;
  });
  const last = maxBy(takes, (at) => operations[at]!.return)!;
  const spare = operations.filter((each) => !isAnswered(each) && each.call <= operations[last]!.return);
  const enqueues = spare.filter((each) => fifo.isPut(each)).length;
  return { involved: [last], count: { enqueues, dequeues: spare.length - enqueues } };
}

/** The sets of the puts and of the takes that an order has placed. */
interface Order {
  readonly puts: number;
  readonly takes: number;
}

const forgotten: readonly Order[] = [{ puts: 0, takes: 0 }];

/** A *place* is one among the takes. The put that it is matched with is `shift` places further. */
class Alignment<State> {
  readonly #puts: Places;
  readonly #takes: Places;
  /** The ranks at which the unanswered ones were called. */
  readonly #sparePuts: number[] = [];
  readonly #spareTakes: number[] = [];
  /** For each place, how many puts must be gone before it, because a take has found nothing. */
  readonly #gone: Int32Array;
  #stepsLeft: number;

  constructor(operations: readonly TimedOperation[], fifo: Fifo<State>, initial: State) {
    const ids = new ValueIds();
    const puts = fifo.valuesIn(initial).map((value, at, { length }): Transfer => {
      const rank = rankBeforeAll - length + at;
      return { value: ids.idOf(value), call: rank, return: rank };
    });
    const takes: Transfer[] = [];
    const empties: TimedOperation[] = [];
    for (const operation of operations) {
      const { argument, result, call, return: end } = operation;
      const isPut = fifo.isPut(operation);
      const value = isPut ? argument : result;
      if (!isAnswered(operation) || value === undefined)
        (isPut ? this.#sparePuts : this.#spareTakes).push(call);
      else if (value === null && !isPut) empties.push(operation);
      else (isPut ? puts : takes).push({ value: ids.idOf(value), call, return: end });
    }
    this.#puts = new Places(puts, ids.size);
    this.#takes = new Places(takes, ids.size);
    this.#stepsLeft = stepsMax(operations.length);

    const gone = (this.#gone = new Int32Array(takes.length + 1));
    for (const { call, return: end } of empties)
      gone[firstAtLeast(this.#takes.calls, end + 1)] = firstAtLeast(this.#puts.returns, call);
    for (let place = 1; place < gone.length; place++) gone[place] = Math.max(gone[place]!, gone[place - 1]!);
  }

  /** The rank up to which the takes cannot all be explained; undefined if they can, or if it gives up. */
  stuckAt(lag: number): number | undefined {
    const [putsBy, takesBy] = [this.#puts.returns, this.#takes.returns];
    let furthest = 0;
    /** By the number of takes among the edits, the place after the last edit. */
    let starts = new Map([[0, 0]]);
    for (let edits = 0; starts.size > 0; edits++) {
      const next = new Map<number, number>();
      const reach = (usedTakes: number, place: number): unknown =>
        next.set(usedTakes, Math.max(place, next.get(usedTakes) ?? 0));
      const behind = furthest - lag;
      for (const [usedTakes, start] of starts) {
        if (start < behind) continue;
        const usedPuts = edits - usedTakes;
        const shift = usedTakes - usedPuts;
        const place = this.#matchFrom(start, shift);
        const mayTake = place + shift >= this.#gone[place]!;
        if ((mayTake && place === takesBy.length) || --this.#stepsLeft < 0) return undefined;
        furthest = Math.max(furthest, place);

        const takeBy = takesBy[place] ?? Infinity;
        const putBy = Math.min(takeBy, putsBy[place + shift] ?? Infinity);
        // Where no take may follow, the edit can still have come earlier.
        if (usedPuts < this.#sparePuts.length && this.#sparePuts[usedPuts]! <= putBy)
          reach(usedTakes, mayTake ? place + 1 : place);
        if (usedTakes < this.#spareTakes.length && this.#spareTakes[usedTakes]! <= takeBy)
          reach(usedTakes + 1, place);
      }
      starts = next;
    }
    return takesBy[furthest] ?? Infinity;
  }

  /** The first place that no order fills without a further edit. */
  #matchFrom(from: number, shift: number): number {
    const end = Math.min(this.#takes.returns.length, this.#puts.returns.length - shift);
    let [place, start, orders] = [from, from, forgotten];
    for (; place < end && place + shift >= this.#gone[place]!; place++) {
      const next = this.#extend(orders, place, start, shift);
      if (next?.length === 0) break;
      if (next === undefined) start = place + 1;
      orders = next ?? forgotten;
    }
    return place;
  }

  /** The orders with a put and a take of one value in this place; undefined if there are too many. */
  #extend(orders: readonly Order[], place: number, start: number, shift: number): Order[] | undefined {
    const [puts, takes, putPlace] = [this.#puts, this.#takes, place + shift];
    const [putters, takers] = [puts.candidates[putPlace], takes.candidates[place]];
    this.#stepsLeft -= orders.length;
    if (putters === undefined || takers === undefined || this.#stepsLeft < 0) return undefined;
    const next: Order[] = [];
    for (const order of orders) {
      const putChoices = puts.choices(putPlace, start + shift, order.puts, takes.returns[place]!);
      const takeChoices = takes.choices(place, start, order.takes, Infinity);
      for (const take of takers) {
        if ((take.bit & takeChoices) === 0) continue;
        for (const put of putters) {
          if (put.value !== take.value || (put.bit & putChoices) === 0) continue;
          const placedPuts = (order.puts | put.bit) & ~puts.ending[putPlace]!;
          const placedTakes = (order.takes | take.bit) & ~takes.ending[place]!;
          if (next.some((other) => other.puts === placedPuts && other.takes === placedTakes)) continue;
          if (next.push({ puts: placedPuts, takes: placedTakes }) > ordersMax) return undefined;
        }
      }
    }
    return next;
  }
}
