import { InputError } from "../../../model/errors.ts";
import { byIndex, bystanders, type Event, EventTable } from "../../../model/history/index.ts";
import type { Json } from "../../../model/json.ts";

/**
 * An operation as the checkers of this folder see it: a call with the closed interval in which it took
 * effect.
 *
 * `call` and `return` are ranks in the order of the history's events (equal times: invocations first),
 * `return` is Infinity for an operation that was never answered. Operations that certainly did not happen are
 * not among them.
 */
export interface TimedOperation {
  readonly process: number | string;
  readonly f: string;
  readonly argument: Json;
  /** Undefined when the operation was never answered. */
  readonly result: Json | undefined;
  readonly call: number;
  readonly return: number;
  /** The positions of its events in the history. */
  readonly invokedAt: number;
  readonly completedAt: number | undefined;
}

/** An operation with its events, as proofs and callers of the library get it. */
export interface RecordedOperation extends TimedOperation {
  readonly invocation: Event;
  readonly completion: Event | undefined;
}

/** False if the operation has no end, so that it may have happened at any time after its call, or never. */
export function isAnswered(operation: Pick<TimedOperation, "return">): boolean {
  return operation.return !== Infinity;
}

/** A rank that comes before those of all events. */
export const rankBeforeAll = -1;

/** Inserts an operation into a list that is sorted by return, after those that return at the same rank. */
export function insertByReturn<T extends Pick<TimedOperation, "return">>(sorted: T[], operation: T): void {
  let position = sorted.length;
  while (position > 0 && sorted[position - 1]!.return > operation.return) {
    sorted[position] = sorted[position - 1]!;
    position--;
  }
  sorted[position] = operation;
}

/** How an event is named in messages; readers override it with file and line. */
export type Locate = (event: Event) => string;

/** Stands for the position of a missing event. */
const none = -1;

/**
 * A history whose invocations are paired with their completions. `ok` gives an answered operation, `info` or
 * nothing an unanswered one, `fail` none. An operation is known by the position of its invocation.
 */
export class PairedHistory {
  readonly events: EventTable;
  /** The operations, in call order. */
  readonly invocations: Int32Array;
  /** By the position of an invocation: that of its completion, or `none`. */
  readonly #completions: Int32Array;
  readonly #ranks: Int32Array | undefined;
  readonly #locate: Locate;

  /**
   * Throws InputError for a completion without an invocation, a second open operation of one process, a
   * completion whose function differs from the invocation's, and times that are not finite numbers or that
   * decrease.
   */
  constructor(events: EventTable, locate: Locate = byIndex) {
    validateTimes(events, locate);
    this.events = events;
    this.#locate = locate;
    this.#ranks = rankEvents(events);
    this.#completions = new Int32Array(events.length);
    this.invocations = this.#withoutFailed(this.#pair());
  }

  /** Fills `#completions`, and returns the positions of all invocations. */
  #pair(): Int32Array {
    const { events } = this;
    const isBystander = events.processes.map((process) => bystanders.has(process));
    const openByProcess = new Int32Array(events.processes.length).fill(none);
    const invocations = new Int32Array(events.length);
    let count = 0;

    for (let position = 0; position < events.length; position++) {
      const process = events.processIdAt(position);
      if (isBystander[process]!) continue;
      const open = openByProcess[process]!;
      const type = events.typeAt(position);

      if (type === "invoke") {
        if (open !== none) throw doubleInvocationError(events.at(position), events.at(open), this.#locate);
        openByProcess[process] = position;
        invocations[count++] = position;
        this.#completions[position] = none;
      } else if (open !== none) {
        if (events.functionAt(open) !== events.functionAt(position))
          throw wrongFunctionError(events.at(position), events.at(open), this.#locate);
        this.#completions[open] = position;
        openByProcess[process] = none;
      } else {
        // Clients have numbers. A process with a name may record an `info` event without an invocation.
        const isReport = type === "info" && typeof events.processAt(position) === "string";
        if (!isReport) throw missingInvocationError(events.at(position), this.#locate);
      }
    }
    return invocations.subarray(0, count);
  }

  /** Reuses the list. */
  #withoutFailed(invocations: Int32Array): Int32Array {
    let count = 0;
    for (let at = 0; at < invocations.length; at++)
      if (!this.#endsWith(invocations[at]!, "fail")) invocations[count++] = invocations[at]!;
    return invocations.subarray(0, count);
  }

  #endsWith(invokedAt: number, type: Event["type"]): boolean {
    const completedAt = this.#completions[invokedAt]!;
    return completedAt !== none && this.events.typeAt(completedAt) === type;
  }

  /** How messages name the event at a position. */
  locate(position: number): string {
    return this.#locate(this.events.at(position));
  }

  /** The value of an operation's response; undefined if it was never answered. */
  resultAt(invokedAt: number): Json | undefined {
    return this.#endsWith(invokedAt, "ok") ? this.events.valueAt(this.#completions[invokedAt]!) : undefined;
  }

  /** The positions of all invocations, including those that have failed. */
  *allInvocations(): Generator<number> {
    const { events } = this;
    for (let position = 0; position < events.length; position++)
      if (events.typeAt(position) === "invoke" && !bystanders.has(events.processAt(position))) yield position;
  }

  hasFailed(invokedAt: number): boolean {
    return this.#endsWith(invokedAt, "fail");
  }

  /** The session that an operation's completion names, or else its invocation. */
  sessionAt(invokedAt: number): string | undefined {
    const sessionOf = (position: number): string | undefined =>
      position !== none && this.events.mayHaveEvidenceAt(position)
        ? this.events.at(position).session
        : undefined;
    return sessionOf(this.#completions[invokedAt]!) ?? sessionOf(invokedAt);
  }

  /** With its values as they were recorded. */
  operationAt(invokedAt: number): TimedOperation {
    const { events } = this;
    const completedAt = this.#completions[invokedAt]!;
    // After `info`, the operation may still take effect at any time.
    const isOk = this.#endsWith(invokedAt, "ok");
    return {
      process: events.processAt(invokedAt),
      f: events.functionAt(invokedAt),
      argument: events.valueAt(invokedAt),
      result: isOk ? events.valueAt(completedAt) : undefined,
      call: this.#ranks?.[invokedAt] ?? invokedAt,
      return: isOk ? (this.#ranks?.[completedAt] ?? completedAt) : Infinity,
      invokedAt,
      completedAt: completedAt === none ? undefined : completedAt,
    };
  }

  withEvents(operation: TimedOperation): RecordedOperation {
    const { process, f, argument, result, call, invokedAt, completedAt } = operation;
    const invocation = this.events.at(invokedAt);
    const completion = completedAt === undefined ? undefined : this.events.at(completedAt);
    // A literal is several times as fast as a spread with further fields.
    return {
      process,
      f,
      argument,
      result,
      call,
      return: operation.return,
      invokedAt,
      completedAt,
      invocation,
      completion,
    };
  }
}

/** All operations of a history, in call order. Throws InputError as `PairedHistory` does. */
export function operationsOf(events: readonly Event[]): RecordedOperation[] {
  const history = new PairedHistory(EventTable.of(events));
  return Array.from(history.invocations, (position) => history.withEvents(history.operationAt(position)));
}

function validateTimes(events: EventTable, locate: Locate): void {
  let last = -Infinity;
  for (let position = 0; position < events.length; position++) {
    const time = events.timeAt(position);
    if (!Number.isFinite(time)) {
      throw new InputError(
        `${locate(events.at(position))}: the time ${time} is not a number`,
        "Give each event its time in nanoseconds.",
      );
    }
    if (time < last) {
      throw new InputError(
        `${locate(events.at(position))}: time goes backwards from ${last} to ${time}`,
        "Events must be in the order of their times; a history merged from several machines needs one clock.",
      );
    }
    last = time;
  }
}

/**
 * The rank of each event; undefined if the ranks equal the positions. At equal times, invocations come first.
 * The clock cannot tell which event was earlier, so the operations count as concurrent, which allows both
 * orders.
 */
function rankEvents(events: EventTable): Int32Array | undefined {
  const isInvocation = (position: number): boolean => events.typeAt(position) === "invoke";
  const isTied = (position: number): boolean =>
    position > 0 && events.timeAt(position) === events.timeAt(position - 1);
  if (!events.some((position) => isTied(position) && isInvocation(position) && !isInvocation(position - 1)))
    return undefined;

  const ranks = new Int32Array(events.length);
  for (let begin = 0, end = 1; begin < events.length; begin = end++) {
    while (end < events.length && isTied(end)) end++;
    let rank = begin;
    for (let position = begin; position < end; position++)
      if (isInvocation(position)) ranks[position] = rank++;
    for (let position = begin; position < end; position++)
      if (!isInvocation(position)) ranks[position] = rank++;
  }
  return ranks;
}

function doubleInvocationError(event: Event, earlierEvent: Event, locate: Locate): InputError {
  return new InputError(
    `${locate(event)}: process ${event.process} invokes ${event.f} while its ${earlierEvent.f} (${locate(earlierEvent)}) is open`,
    "A process has one operation at a time; complete the first with ok, fail or info, or give the second another process.",
  );
}

function missingInvocationError(event: Event, locate: Locate): InputError {
  return new InputError(
    `${locate(event)}: process ${event.process} completes ${event.f} (${event.type}) without an open invocation`,
    "Each completion needs an earlier invoke of the same process; is the beginning of the history missing?",
  );
}

function wrongFunctionError(event: Event, invocation: Event, locate: Locate): InputError {
  return new InputError(
    `${locate(event)}: process ${event.process} completes ${event.f}, but it had invoked ${invocation.f} (${locate(invocation)})`,
    "A completion repeats the f of its invocation.",
  );
}
