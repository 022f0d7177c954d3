import { closeSync, ftruncateSync, openSync, writeSync } from "node:fs";
import {
  encodeEvent,
  encodeHeader,
  type DeclaredType,
  type Event,
  type Partiality,
} from "../../model/index.ts";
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
  /** The events and bytes that the file has. */
  #writtenEvents = 0;
  #writtenBytes = 0;
  #pending = "";
  #pendingEvents = 0;
  #closed = false;

  /** Throws OperationError if the file cannot be created. Does not overwrite an existing file. */
  constructor(
    path: string,
    through: boolean,
    { partial, type }: { partial?: Partiality; type?: DeclaredType } = {},
  ) {
    this.path = path;
    this.#writesThrough = through;
    this.#descriptor = this.#attempt(() => openSync(path, "ax"));
    this.#write(encodeHeader(partial, type));
  }

  append(recorded: Recorded): Event {
    const event: Event = { index: this.#writtenEvents + this.#pendingEvents, ...recorded };
    this.#pending += encodeEvent(event);
    this.#pendingEvents++;
    if (this.#writesThrough || this.#pendingEvents >= batchEventsMax) this.flush();
    return event;
  }

  flush(): void {
    const text = this.#pending;
    const events = this.#pendingEvents;
    this.#pending = "";
    this.#pendingEvents = 0;
    if (text !== "") this.#write(text);
    this.#writtenEvents += events;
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
    this.#attempt(() => {
      let written = 0;
      try {
        while (written < bytes.length) written += writeSync(this.#descriptor, bytes, written);
      } catch (error) {
        // Half a line would make the file unreadable if a later write succeeds.
        if (written > 0) ftruncateSync(this.#descriptor, this.#writtenBytes);
        throw error;
      }
    });
    this.#writtenBytes += bytes.length;
  }

  #attempt<T>(step: () => T): T {
    return whileWriting(this.path, "free disk space or choose another folder with --results DIR", step);
  }
}
