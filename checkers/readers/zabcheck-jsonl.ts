import { HistoryLines, HistoryRules } from "../../model/history/index.ts";
import type { Event } from "../../model/index.ts";
import { firstThat } from "../ascending.ts";
import { EventList } from "./event-list.ts";
import { tornWarnings, type ParsedHistory, type HistoryReader } from "./history-reader.ts";

/**
 * Reads this project's own JSON lines. A torn last line, left by a writer that was cut off, is a warning. A
 * file whose first index is not 0 is an excerpt: it is read as a foreign history is.
 */
export class ZabcheckReader implements HistoryReader {
  readonly #file: string;
  readonly #lines: HistoryLines;
  readonly #events: Event[] = [];
  /** The line of each event. */
  readonly #lineNumbers: number[] = [];
  #excerpt: EventList | undefined;

  constructor(file: string) {
    this.#file = file;
    const rules = new HistoryRules(() => this.#lines.location);
    this.#lines = new HistoryLines(
      { file },
      {
        take: (event) => {
          if (this.#events.length === 0 && event.index > 0) this.#excerpt ??= new EventList(file);
          if (this.#excerpt !== undefined) {
            const { index, time, ...rest } = event;
            this.#excerpt.add(rest, { line: this.#lines.line, index, time });
            return;
          }
          rules.accept(event);
          this.#events.push(event);
          this.#lineNumbers.push(this.#lines.line);
        },
      },
    );
  }

  write(chunk: Uint8Array): void {
    this.#lines.write(chunk);
  }

  end(): ParsedHistory {
    const warnings = tornWarnings(this.#file, this.#lines.end());
    const { partial, declared } = this.#lines;
    const more = { ...(partial && { partial }), ...(declared && { declared }) };
    if (this.#excerpt !== undefined) return { ...this.#excerpt.end("zabcheck", warnings), ...more };
    const events = this.#events;
    const places = this.#lineNumbers;
    const locate = ({ index }: Pick<Event, "index">): string => {
      const at = firstThat(events.length, (other) => (events[other] as Event).index >= index);
      return `${this.#file}:${places[at] ?? "?"}`;
    };
    return { format: "zabcheck", events, warnings, isExcerpt: false, locate, ...more };
  }
}
