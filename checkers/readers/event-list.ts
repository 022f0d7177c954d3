import { HistoryRules } from "../../model/history/index.ts";
import type { Event, Evidence, EventType, Json } from "../../model/index.ts";
import { firstAtLeast } from "../ascending.ts";
import { inNanoseconds, type WrittenTime } from "./clock.ts";
import { wasSet } from "./edn.ts";
import type { Format, ParsedHistory } from "./history-reader.ts";
import { inKeyOrder } from "./key-order.ts";

/** An event as a foreign format represents it. */
export interface ForeignEvent extends Evidence {
  readonly process: number | string;
  readonly type: EventType;
  readonly f: string;
  readonly value: Json;
}

type MutableEvent = { -readonly [field in keyof Event]: Event[field] };

/** The location of an event. */
interface Place {
  readonly line: number;
  /** Its number in the file, if it has one. */
  readonly index: number | undefined;
  readonly time: WrittenTime;
}

/** A process that reports faults, and whose events belong to no client's operation. */
const bystander = "nemesis";
/** Jepsen keeps the events of each key in a separate file, which begins at the key's first use. */
const fileOfOneKey = /[/\\]independent[/\\][^/\\]+[/\\]history\.[^/\\]+$/;

/**
 * Collects the events of a foreign history. Their order is that of the lines, as in Jepsen. If the clock goes
 * backwards, an event counts as slightly later than the previous one, with a warning.
 *
 * An excerpt begins in the middle, so it has completions whose invocations are missing. Each of these
 * operations had begun earlier, so an invocation is put before the first event.
 *
 *     in the file:                       40 ok write    41 invoke read
 *     in the result:  39 invoke write    40 ok write    41 invoke read
 */
export class EventList {
  readonly #file: string;
  #events: MutableEvent[] = [];
  /** The place of each event, at the same position. */
  #places: Place[] = [];

  constructor(file: string) {
    this.#file = file;
  }

  get length(): number {
    return this.#events.length;
  }

  add(event: ForeignEvent, place: Place): void {
    // A drain that returns a set says nothing about the order of the queue, but a plain array would.
    const value = inKeyOrder(
      event.f === "drain" && wasSet(event.value) ? { unordered: event.value } : event.value,
    );
    const { process, type, f } = event;
    // With a small integer as its first time, V8 would rebuild each event when it gets the real one.
    const copy = { index: 0, time: Number.NaN, process, type, f, value };
    for (const field in event)
      if (!(field in copy)) Object.assign(copy, { [field]: event[field as keyof Evidence] });
    this.#events.push(copy);
    this.#places.push(place);
  }

  /** Throws InputError for events that break a rule of histories. */
  end(format: Format, readerWarnings: readonly string[]): ParsedHistory {
    const warnings = [...readerWarnings];
    const firstIndex = this.#places[0]?.index ?? 0;
    const hasIndexes = this.length > 0 && this.#hasIndexes();
    this.#setTimes(warnings);
    // Only numbers that start at 0 prove that the file has the beginning of the history.
    const mayBeginLate = !hasIndexes || firstIndex > 0;
    const begunBefore = this.#insertMissingInvocations(mayBeginLate, warnings);
    // The inserted invocations need free numbers below the first one. Otherwise all events are renumbered.
    const keepsIndexes = hasIndexes && firstIndex >= begunBefore;
    const firstInsertedIndex = firstIndex - begunBefore;
    this.#events.forEach((event, at) => {
      if (keepsIndexes) event.index = this.#places[at]?.index ?? firstInsertedIndex + at;
      else event.index = at;
    });

    const indexes = this.#events.map(({ index }) => index);
    const lineOf = (index: number): number => this.#places[firstAtLeast(indexes, index)]?.line ?? 0;
    const locate = ({ index }: Pick<Event, "index">): string => `${this.#file}:${lineOf(index)}`;
    const rules = new HistoryRules(locate);
    for (const event of this.#events) if (event.process !== bystander) rules.check(event);
    const lacksFirstEvents = keepsIndexes && firstIndex > 0 && !fileOfOneKey.test(this.#file);
    const isExcerpt = begunBefore > 0 || lacksFirstEvents;
    // Numbers that are not in the file would not help a user to find an event.
    const namesEventsByLine = !keepsIndexes && this.#hasOneEventPerLine();
    return {
      format,
      events: this.#events,
      warnings,
      isExcerpt,
      ...(begunBefore === 0 ? {} : { begunBefore }),
      locate,
      ...(namesEventsByLine ? { lineOf } : {}),
    };
  }

  /** Whether the file numbers its events, in ascending order. */
  #hasIndexes(): boolean {
    let last = -1;
    return this.#places.every(({ index }) => {
      const isNext = index !== undefined && index > last;
      last = index ?? last;
      return isNext;
    });
  }

  #hasOneEventPerLine(): boolean {
    return this.#places.every(({ line }, at) => line !== this.#places[at - 1]?.line);
  }

  /** Gives the events strictly ascending times, and warns if the file's times do not confirm their order. */
  #setTimes(warnings: string[]): void {
    const times = inNanoseconds(this.#places.map(({ time }) => time));
    let greatestRead = -Infinity;
    let lastAssigned = -Infinity;
    let backwardJumps = 0;
    let firstJumpLine = 0;
    let ties = 0;
    this.#events.forEach((event, at) => {
      // An event without a time comes 1 ns after the one before it.
      const time = times[at] ?? (at === 0 ? 0 : lastAssigned + 1);
      if (time < greatestRead) {
        if (backwardJumps === 0) firstJumpLine = this.#places[at]?.line ?? 0;
        backwardJumps++;
      }
      if (times[at] !== undefined && this.#isTiedWithResponse(at)) ties++;
      greatestRead = Math.max(greatestRead, time);
      // A coarse clock gives several events one time; their lines still give their order.
      event.time = time <= lastAssigned ? lastAssigned + 1 : time;
      lastAssigned = event.time;
    });

    if (ties > 0) {
      const problem = `invocations that have the time of the response before them: ${ties}`;
      warnings.push(
        `${this.#file}: ${problem}; the order of the lines counts, so it must be that of the events`,
      );
    }
    if (backwardJumps === 0) return;
    const repeats = backwardJumps > 1 ? ` and ${backwardJumps - 1} times more` : "";
    warnings.push(
      `${this.#file}:${firstJumpLine}: time goes backwards here${repeats}; the events are taken in the order of their lines`,
    );
  }

  /**
   * True for an invocation with the time of the response before it. Only such a tie matters, because its
   * order decides whether two operations overlap.
   */
  #isTiedWithResponse(at: number): boolean {
    const followsResponse = this.#events[at]?.type === "invoke" && this.#events[at - 1]?.type !== "invoke";
    return followsResponse && this.#places[at]?.time === this.#places[at - 1]?.time;
  }

  /**
   * Inserts the missing invocations before all events, and returns their number. An `info` that completes
   * nothing is skipped, because it may report anything.
   */
  #insertMissingInvocations(mayBeginLate: boolean, warnings: string[]): number {
    const { begunBefore, stray } = findUninvoked(this.#events, mayBeginLate);
    if (stray.size > 0) {
      const problem = `${stray.size} info events that complete no operation were left out`;
      warnings.push(`${this.#file}: ${problem}`);
    }
    if (begunBefore.size > 0) {
      const problem = `${begunBefore.size} operations have no invocation: they count as begun before the first event`;
      warnings.push(`${this.#file}: ${problem}`);
    }
    if (stray.size + begunBefore.size === 0) return 0;

    const isKept = (_: unknown, at: number): boolean => !stray.has(at);
    const time = this.#events[0]?.time ?? 0;
    const exampleArguments = firstArguments(this.#events);
    const invocations = [...begunBefore].map((at) => {
      const completion = this.#events[at] as MutableEvent;
      return invocationOf(completion, exampleArguments.get(completion.f), time);
    });
    const places = [...begunBefore].map((at): Place => ({
      ...(this.#places[at] as Place),
      index: undefined,
    }));
    this.#events = invocations.concat(this.#events.filter(isKept));
    this.#places = places.concat(this.#places.filter(isKept));
    return begunBefore.size;
  }
}

/**
 * The positions of completions that lack an invocation. If the file may begin late, the first event of a
 * process was `begunBefore`. Any other `info` is `stray`. The rest are errors, which `HistoryRules` reports.
 */
function findUninvoked(
  events: readonly Event[],
  mayBeginLate: boolean,
): { begunBefore: ReadonlySet<number>; stray: ReadonlySet<number> } {
  const open = new Set<number | string>();
  const seen = new Set<number | string>();
  const begunBefore = new Set<number>();
  const stray = new Set<number>();
  events.forEach(({ process, type }, at) => {
    // Named processes may report something that nobody invoked.
    const isReport = type === "info" && typeof process === "string";
    if (type !== "invoke" && !open.has(process) && !isReport) {
      if (mayBeginLate && !seen.has(process)) begunBefore.add(at);
      else if (type === "info") stray.add(at);
    }
    if (type === "invoke") open.add(process);
    else open.delete(process);
    seen.add(process);
  });
  return { begunBefore, stray };
}

/** The argument of the first invocation of each function. */
function firstArguments(events: readonly Event[]): ReadonlyMap<string, Json> {
  const byFunction = new Map<string, Json>();
  for (const { type, f, value } of events)
    if (type === "invoke" && !byFunction.has(f)) byFunction.set(f, value);
  return byFunction;
}

/**
 * Builds the missing invocation of a completion, modelled on another invocation's argument. A result, such as
 * the value of a read, is not an argument.
 */
function invocationOf(
  { process, f, value }: MutableEvent,
  example: Json | undefined,
  time: number,
): MutableEvent {
  // Jepsen invokes the read of one key with [key, null].
  const isKeyed =
    Array.isArray(example) && example.length === 2 && example[1] === null && Array.isArray(value);
  const asksForValue = example === undefined ? f === "read" : example === null;
  let argument = value;
  if (isKeyed) argument = [value[0] as Json, null];
  else if (asksForValue) argument = null;
  const error = "not in the file, which begins later";
  return { index: 0, time, process, type: "invoke", f, value: argument, error };
}
