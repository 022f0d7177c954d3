import { closeSync, openSync, writeSync } from "node:fs";
import { encodeEvent, encodeHeader, type DeclaredType, type Event } from "../../model/index.ts";
import { whileWriting } from "./folders.ts";

/** An event without its index, which the recorder adds. */
export type Recorded = Omit<Event, "index">;

/** The number of events that may wait in memory if `through` is false (see `HistoryRecorder`). */
const batchEventsMax = 256;

/**
 * Appends a history to its file, event by event, and keeps none of them.
 *
 * With `through`, every event has been passed to the kernel with write(2) when `append` returns. So it
 * survives a kill of this process, but not a crash of the machine. Use this before requests to other
 * processes are sent. Without it, events are written in batches. That is sufficient for an ensemble that
 * lives and dies with this process.
 */
export class HistoryRecorder {
  readonly path: string;
  readonly #descriptor: number;
  readonly #writesThrough: boolean;
  #count = 0;
  #pending = "";
  #pendingEvents = 0;
  #closed = false;

  /** Throws OperationError if the file cannot be created. Does not overwrite an existing file. */
  constructor(path: string, through: boolean, type?: DeclaredType) {
    this.path = path;
    this.#writesThrough = through;
    this.#descriptor = this.#attempt(() => openSync(path, "ax"));
    this.#write(encodeHeader(undefined, type));
  }

  append(recorded: Recorded): Event {
    const event: Event = { index: this.#count++, ...recorded };
    this.#pending += encodeEvent(event);
    this.#pendingEvents++;
    if (this.#writesThrough || this.#pendingEvents >= batchEventsMax) this.flush();
    return event;
  }

  flush(): void {
    const text = this.#pending;
    this.#pending = "";
    this.#pendingEvents = 0;
    if (text !== "") this.#write(text);
  }

  /** Idempotent. */
  close(): void {
    if (this.#closed) return;
    this.flush();
    this.#closed = true;
    this.#attempt(() => closeSync(this.#descriptor));
  }

  #write(text: string): void {
    const bytes = Buffer.from(text, "utf8");
    let written = 0;
    while (written < bytes.length) {
      written += this.#attempt(() => writeSync(this.#descriptor, bytes, written));
    }
  }

  #attempt<T>(step: () => T): T {
    return whileWriting(this.path, "free disk space or choose another folder with --results DIR", step);
  }
}
