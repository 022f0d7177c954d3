import { EventTable, HistoryLines, HistoryRules } from "../../../model/history/index.ts";
import type { Event } from "../../../model/index.ts";
import { normalizeEvent } from "../../../model/sequential/znodes/index.ts";
import { omitUndefined } from "../../support/collections.ts";
import { EventList } from "./event-list.ts";
import { lineOfIndex, tornWarnings, type ParsedHistory, type HistoryReader } from "./history-reader.ts";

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
    this.#lines = new HistoryLines({ file, normalize: normalizeEvent }, (event) => this.#addEvent(event));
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
  readonly #table: EventTable = new EventTable();
  readonly #rules: HistoryRules;

  constructor(file: string) {
    this.#file = file;
    this.#rules = new HistoryRules(() => `${file}:${this.#table.lineAt(this.#table.length - 1)}`);
  }

  add(event: Event, line: number): void {
    this.#table.add(event, line);
    this.#rules.accept(event);
  }

  end(warnings: readonly string[]): ParsedHistory {
    const table = this.#table;
    const locate = ({ index }: Pick<Event, "index">): string =>
      `${this.#file}:${lineOfIndex(table, index) ?? "?"}`;
    return { format: "zabcheck", table, warnings, isExcerpt: false, locate };
  }
}

/** An excerpt may have completions without invocations. `EventList` adds those invocations. */
class Excerpt implements Collector {
  readonly #list: EventList;

  constructor(file: string) {
    this.#list = new EventList(file);
  }

  add(event: Event, line: number): void {
    this.#list.add(event, line);
  }

  end(warnings: readonly string[]): ParsedHistory {
    return this.#list.end("zabcheck", warnings);
  }
}
