import { HistoryLines, HistoryRules } from "../../../model/history/index.ts";
import type { Event } from "../../../model/index.ts";
import { normalizeEvent } from "../../../model/sequential/znodes/index.ts";
import { searchIndex } from "../../support/ascending.ts";
import { omitUndefined } from "../../support/collections.ts";
import { EventList } from "./event-list.ts";
import { tornWarnings, type ParsedHistory, type HistoryReader } from "./history-reader.ts";

/** Turns the events of a file into a history. */
interface Collector {
  add(event: Event, line: number): void;
  end(warnings: readonly string[]): ParsedHistory;
}

/**
 * Reads this project's own JSON lines. A torn last line, left by a writer that was cut off, is a warning. A
 * file whose first index is not 0 is an excerpt: it is read as a foreign history is.
 */
export class ZabcheckReader implements HistoryReader {
  readonly #file: string;
  readonly #lines: HistoryLines;
  /** The first event chooses it. */
  #collector: Collector | undefined;

  constructor(file: string) {
    this.#file = file;
    this.#lines = new HistoryLines(
      { file, normalize: normalizeEvent },
      { take: (event) => this.#addEvent(event) },
    );
  }

  write(chunk: Uint8Array): void {
    this.#lines.write(chunk);
  }

  end(): ParsedHistory {
    const warnings = tornWarnings(this.#file, this.#lines.end());
    // A file without events is a whole history.
    const history = (this.#collector ?? new WholeHistory(this.#file)).end(warnings);
    const { partial, declared } = this.#lines;
    return { ...history, ...omitUndefined({ partial, declared }) };
  }

  #addEvent(event: Event): void {
    this.#collector ??= event.index > 0 ? new Excerpt(this.#file) : new WholeHistory(this.#file);
    this.#collector.add(event, this.#lines.line);
  }
}

/** Keeps the events as they are. `add` throws InputError for one that breaks a rule of histories. */
class WholeHistory implements Collector {
  readonly #file: string;
  readonly #events: Event[] = [];
  /** The line of each event. */
  readonly #lineNumbers: number[] = [];
  readonly #rules: HistoryRules;

  constructor(file: string) {
    this.#file = file;
    this.#rules = new HistoryRules(() => `${file}:${this.#lineNumbers.at(-1)}`);
  }

  add(event: Event, line: number): void {
    this.#events.push(event);
    this.#lineNumbers.push(line);
    this.#rules.accept(event);
  }

  end(warnings: readonly string[]): ParsedHistory {
    const locate = ({ index }: Pick<Event, "index">): string => {
      const position = searchIndex(this.#events, (event) => event.index >= index);
      return `${this.#file}:${this.#lineNumbers[position] ?? "?"}`;
    };
    return { format: "zabcheck", events: this.#events, warnings, isExcerpt: false, locate };
  }
}

/** An excerpt may have completions without invocations. `EventList` adds those invocations. */
class Excerpt implements Collector {
  readonly #list: EventList;

  constructor(file: string) {
    this.#list = new EventList(file);
  }

  add({ index, time, ...event }: Event, line: number): void {
    this.#list.add(event, { line, index, time });
  }

  end(warnings: readonly string[]): ParsedHistory {
    return this.#list.end("zabcheck", warnings);
  }
}
