import { InputError } from "../../../model/errors.ts";
import { EventTable, HistoryRules } from "../../../model/history/index.ts";
import type { Event, EventType, Json } from "../../../model/index.ts";
import { inKeyOrder } from "../../../model/key-order.ts";
import { FileClock, type WrittenTime } from "./clock.ts";
import { wasSet } from "./edn.ts";
import { type Format, lineOfIndex, type ParsedHistory } from "./history-reader.ts";

type Mutable<T> = { -readonly [field in keyof T]: T[field] };

/** An event as a foreign file has it. Its index is NaN if the file does not number it. */
export type ForeignEvent = Mutable<Omit<Event, "time">> & { time: WrittenTime | undefined };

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
  /** Until `end`, it has the file's own indexes and the clock's readings, and NaN for missing ones. */
  readonly #table: EventTable = new EventTable();
  readonly #clock: FileClock = new FileClock();

  constructor(file: string) {
    this.#file = file;
  }

  get length(): number {
    return this.#table.length;
  }

  /** It may change the event, and keep it. */
  add(event: ForeignEvent, line: number): void {
    const { time, f, value } = event;
    event.time = time === undefined ? Number.NaN : this.#clock.read(time);
    // A drain that returns a set says nothing about the order of the queue, but a plain array would.
    event.value = inKeyOrder(f === "drain" && wasSet(value) ? { unordered: value } : value);
    this.#table.add(event as Event, line);
  }

  /** Throws InputError for events that break a rule of histories. */
  end(format: Format, readerWarnings: readonly string[]): ParsedHistory {
    const file = this.#file;
    const oddTimes = this.#assignTimes();

    // Only numbers that start at 0 prove that the file has the beginning of the history.
    const firstIndex = firstIndexOf(this.#table);
    const uninvoked = findUninvoked(this.#table, { mayBeginLate: firstIndex !== 0 });
    const table = withMissingInvocations(this.#table, uninvoked);
    const begunBefore = uninvoked.earlyCompletions.length;

    // The inserted invocations need free numbers below the first one. Otherwise all events are renumbered.
    const keepsIndexes = firstIndex !== "unnumbered" && firstIndex >= begunBefore;
    const [renumberedCount, base] = keepsIndexes
      ? [begunBefore, firstIndex - begunBefore]
      : [table.length, 0];
    for (let position = 0; position < renumberedCount; position++) table.setIndex(position, base + position);

    const lineOf = (index: number): number => lineOfIndex(table, index) ?? 0;
    const locate = ({ index }: Pick<Event, "index">): string => `${file}:${lineOf(index)}`;
    validate(table, locate);

    // The file of one key has the numbers of the whole test, so it is complete even if they start above 0.
    const lacksFirstEvents = keepsIndexes && firstIndex > 0 && !fileOfOneKey.test(file);
    // Numbers that are not in the file would not help a user to find an event, so its line names it.
    const namesEventsByLine = !keepsIndexes && hasOneEventPerLine(table);

    const history: Mutable<ParsedHistory> = {
      format,
      table,
      warnings: [...readerWarnings, ...warningsOf(file, oddTimes, uninvoked)],
      isExcerpt: lacksFirstEvents || begunBefore > 0,
      locate,
    };
    if (begunBefore > 0) history.begunBefore = begunBefore;
    if (namesEventsByLine) history.lineOf = lineOf;
    return history;
  }

  /** Gives the events strictly ascending times. */
  #assignTimes(): OddTimes {
    const table = this.#table;
    const inNanoseconds = this.#clock.converter(table.length);
    const jumpLines: number[] = [];
    let tieCount = 0;
    let greatestTime = -Infinity;
    let greatestAt = 0;
    let previous = Number.NaN;

    for (let position = 0; position < table.length; position++) {
      const reading = table.timeAt(position);
      const isTied = reading === previous;
      if (isTied && table.typeAt(position) === "invoke" && table.typeAt(position - 1) !== "invoke")
        tieCount++;
      previous = reading;

      // An event comes at least 1 ns after the one before it, also if the clock is coarse or it has no time.
      const fileTime = Number.isNaN(reading) ? undefined : inNanoseconds(reading);
      const earliestTime = position === 0 ? (fileTime ?? 0) : table.timeAt(position - 1) + 1;
      const time = fileTime ?? earliestTime;
      table.setTime(position, Math.max(time, earliestTime));

      if (time >= greatestTime) {
        greatestTime = time;
        greatestAt = position;
        continue;
      }
      jumpLines.push(table.lineAt(position));
      this.#refuseIfOvertaken(position, greatestAt);
    }
    return { tieCount, jumpLines };
  }

  /**
   * A writer may be late with a line. But if a whole operation comes after an event with a later time, the
   * lines and the times prove opposite orders, and may give opposite verdicts.
   */
  #refuseIfOvertaken(position: number, laterAt: number): void {
    const table = this.#table;
    if (table.typeAt(position) !== "ok") return;
    let invokedAt = position - 1;
    while (invokedAt > laterAt && table.processAt(invokedAt) !== table.processAt(position)) invokedAt--;
    if (invokedAt > laterAt)
      throw new InputError(
        `${this.#file}:${table.lineAt(position)}: this operation ends before the time of line ${table.lineAt(laterAt)}, but begins after that line`,
        "sort the lines by time; if the times are from several clocks, remove them",
      );
  }
}

interface OddTimes {
  /**
   * The invocations that have the time of the response before them. Only such a tie matters, because its
   * order decides whether two operations overlap.
   */
  readonly tieCount: number;
  /** The lines of the events whose own time is before an earlier one's. */
  readonly jumpLines: readonly number[];
}

function* warningsOf(
  file: string,
  { tieCount, jumpLines }: OddTimes,
  { earlyCompletions, strayInfos }: Uninvoked,
): Generator<string> {
  if (tieCount > 0) {
    const problem = `invocations that have the time of the response before them: ${tieCount}`;
    yield `${file}: ${problem}; the order of the lines counts, so it must be that of the events`;
  }

  if (jumpLines.length > 0) {
    const repeats = jumpLines.length > 1 ? ` and ${jumpLines.length - 1} times more` : "";
    const problem = `time goes backwards here${repeats}`;
    yield `${file}:${jumpLines[0]}: ${problem}; the events are taken in the order of their lines`;
  }

  if (strayInfos.size > 0)
    yield `${file}: ${strayInfos.size} info events that complete no operation were left out`;
  if (earlyCompletions.length > 0) {
    const problem = `${earlyCompletions.length} operations have no invocation`;
    yield `${file}: ${problem}: they count as begun before the first event`;
  }
}

/** The index of the first event. A file counts as numbered only if all events have ascending indexes. */
function firstIndexOf(table: EventTable): number | "unnumbered" {
  let leastNextIndex = 0;
  for (let position = 0; position < table.length; position++) {
    const index = table.indexAt(position);
    if (Number.isNaN(index) || index < leastNextIndex) return "unnumbered";
    leastNextIndex = index + 1;
  }
  return table.length > 0 ? table.indexAt(0) : "unnumbered";
}

/** Throws InputError for an event of a client that breaks a rule of histories. */
function validate(table: EventTable, locate: ParsedHistory["locate"]): void {
  const rules = new HistoryRules(locate, () => undefined);
  for (let position = 0; position < table.length; position++) {
    if (table.processAt(position) !== bystander) rules.accept(table.at(position));
  }
}

function hasOneEventPerLine(table: EventTable): boolean {
  return !table.some((position) => position > 0 && table.lineAt(position) === table.lineAt(position - 1));
}

/**
 * The positions of the completions that lack an invocation and are tolerated. `HistoryRules` reports any
 * others as errors.
 */
interface Uninvoked {
  /** Each is the first event of its process, in a file that may begin after its invocation. */
  readonly earlyCompletions: readonly number[];
  /** They are left out, because an `info` may report anything. */
  readonly strayInfos: ReadonlySet<number>;
}

function findUninvoked(table: EventTable, { mayBeginLate }: { mayBeginLate: boolean }): Uninvoked {
  const earlyCompletions: number[] = [];
  const strayInfos = new Set<number>();
  const lastTypeByProcess = table.processes.map((): EventType | undefined => undefined);

  for (let position = 0; position < table.length; position++) {
    const type = table.typeAt(position);
    const previousType = lastTypeByProcess[table.processIdAt(position)];
    lastTypeByProcess[table.processIdAt(position)] = type;
    // This is an invocation, or the completion of one.
    if (type === "invoke" || previousType === "invoke") continue;
    // Named processes may report something that nobody invoked.
    if (type === "info" && typeof table.processAt(position) === "string") continue;

    if (mayBeginLate && previousType === undefined) earlyCompletions.push(position);
    else if (type === "info") strayInfos.add(position);
  }
  return { earlyCompletions, strayInfos };
}

/** The inserted invocations come first, and have no indexes yet. */
function withMissingInvocations(table: EventTable, { earlyCompletions, strayInfos }: Uninvoked): EventTable {
  if (earlyCompletions.length === 0 && strayInfos.size === 0) return table;

  const result = new EventTable();
  const time = table.timeAt(0);
  const examples = firstArguments(table);
  const error = "not in the file, which begins later";
  for (const position of earlyCompletions) {
    const completion = table.at(position);
    const { process, f } = completion;
    const value = guessArgument(completion, examples.get(f));
    result.add({ index: Number.NaN, time, process, type: "invoke", f, value, error }, table.lineAt(position));
  }
  for (let position = 0; position < table.length; position++)
    if (!strayInfos.has(position)) result.add(table.at(position), table.lineAt(position));
  return result;
}

/** The argument of the first invocation of each function. */
function firstArguments(table: EventTable): ReadonlyMap<string, Json> {
  const byFunction = new Map<string, Json>();
  for (let position = 0; position < table.length; position++) {
    const f = table.functionAt(position);
    if (table.typeAt(position) === "invoke" && !byFunction.has(f)) byFunction.set(f, table.valueAt(position));
  }
  return byFunction;
}

/**
 * The completion of a write repeats its argument, but that of a read has a result instead. Another invocation
 * of the same function, the `example`, shows which is the case.
 */
function guessArgument({ f, value }: Event, example: Json | undefined): Json {
  if (example === undefined) return f === "read" ? null : value;
  if (example === null) return null;

  // Jepsen invokes the read of one key with [key, null].
  const isKeyedRead = Array.isArray(example) && example.length === 2 && example[1] === null;
  return isKeyedRead && Array.isArray(value) ? [value[0] as Json, null] : value;
}
