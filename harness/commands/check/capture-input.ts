import { setImmediate } from "node:timers/promises";
import { SortedCursor, minBy } from "../../../checkers/support/collections.ts";
import { endPipes, isPipe, unpackedChunksOf } from "../../../checkers/histories/readers/index.ts";
import {
  CaptureReader,
  type CaptureSpan,
  type CapturedEvent,
  type Disguise,
  ProxyLegs,
  type SeenBytes,
  TrafficAccount,
  joinRotated,
  spanOf,
} from "../../../clusters/index.ts";
import { type Event, InputError } from "../../../model/index.ts";

interface InputOptions {
  /** Hides the data of znodes. */
  readonly disguise: Disguise | undefined;
  /** Hides the names in their paths. */
  readonly disguiseName: Disguise | undefined;
  readonly servers: readonly string[] | undefined;
}

type OnEvent = (event: Event, messageBytes: number) => void;

/** The files that one capture was rotated into, in order. All their packets have times of the same clock. */
type CaptureFiles = readonly string[];

/** Groups files by capture. A pipe can be read only once, so it is not inspected, and stands alone. */
export async function capturesIn(files: readonly string[]): Promise<readonly CaptureFiles[]> {
  if (files.length === 1) return [files];

  // The same warnings come again when the files are read for their events.
  const ignoredWarnings: string[] = [];
  const spans: CaptureSpan[] = [];
  for (const file of files) {
    if (!isPipe(file)) spans.push(await spanOf(file, readChunks(file, ignoredWarnings)));
  }
  return [...joinRotated(spans), ...files.filter(isPipe).map((pipe) => [pipe])];
}

async function* readChunks(file: string, warnings: string[]): AsyncGenerator<Uint8Array> {
  let hasBegun = false;
  try {
    for await (const chunk of unpackedChunksOf(file)) {
      hasBegun = true;
      yield chunk;
      // Files are read synchronously, which would keep signals waiting.
      await setImmediate();
    }
  } catch (error) {
    // The packets that were read from a truncated compressed file are still valid, so that is only a warning.
    if (!(error instanceof InputError) || !hasBegun) throw error;
    warnings.push(error.message);
  }
}

/** A capture during the merge. */
interface MergeSource {
  readonly batches: AsyncGenerator<readonly CapturedEvent[], undefined>;
  /** The rest of its current batch. */
  events: SortedCursor<CapturedEvent>;
}

function cursorOver(batch: readonly CapturedEvent[]): SortedCursor<CapturedEvent> {
  return new SortedCursor(batch, ({ timeUs }) => timeUs);
}

/** Merges captures into one history, by the times of their packets. */
export class CaptureInput {
  readonly account: TrafficAccount = new TrafficAccount();
  readonly warnings: string[] = [];
  /** The files that were not read to their end. */
  readonly unfinishedFiles: string[] = [];
  readonly #sources: readonly { readonly files: readonly string[]; readonly reader: CaptureReader }[];
  readonly #onEvent: OnEvent;
  #index = 0;
  /** The time of the first event, which becomes the history's time 0. */
  #zeroUs: number | undefined;
  #isStopped = false;

  constructor(captures: readonly CaptureFiles[], options: InputOptions, onEvent: OnEvent) {
    // Several captures may contain the same connection. Their readers share which bytes they have seen.
    const shared: SeenBytes | undefined = captures.length === 1 ? undefined : new Map();
    const common = { ...options, shared, account: this.account, legs: new ProxyLegs() };
    this.#sources = captures.map((files, first) => {
      // No process number may be used twice. Of two captures, one uses 0, 2, 4 and the other 1, 3, 5.
      const processes = { first, step: captures.length };
      return { files, reader: new CaptureReader({ ...common, file: files[0]!, processes }) };
    });
    this.#onEvent = onEvent;
  }

  /** Passes on all events, up to the end of the input or to `stop`. */
  async read(): Promise<void> {
    let sources = this.#sources.map(({ files, reader }): MergeSource => ({
      batches: this.#readBatches(files, reader),
      events: cursorOver([]),
    }));
    // An event can be passed on only when every capture has one waiting to compare it with.
    while (sources.length > 0) {
      const drained = sources.find(({ events }) => events.isDone);
      if (drained === undefined) {
        const earliestSource = minBy(sources, ({ events }) => events.nextKey)!;
        this.#emit(earliestSource.events.take());
        continue;
      }

      const batch = await drained.batches.next();
      if (batch.done) sources = sources.filter((source) => source !== drained);
      else drained.events = cursorOver(batch.value);
    }
    this.warnings.push(...this.account.warnings);
  }

  /**
   * Passes on the newest events without waiting for more packets. With several captures it does nothing,
   * because another capture may still bring earlier events.
   */
  flush(): void {
    if (this.#sources.length !== 1) return;
    for (const event of this.#sources[0]!.reader.flush()) this.#emit(event);
  }

  /** Ends the input early. Files are cut short; pipes are ended, and what they have delivered is read. */
  stop(): void {
    this.#isStopped = true;
    endPipes();
  }

  #emit({ timeUs, event, messageBytes }: CapturedEvent): void {
    this.#zeroUs ??= timeUs;
    // A corrupt timestamp can be far in the future, but an event's time in ns must be a safe integer.
    const time = Math.min(Number.MAX_SAFE_INTEGER, Math.round(1000 * (timeUs - this.#zeroUs)));
    this.#onEvent({ index: this.#index++, time, ...event }, messageBytes);
  }

  async *#readBatches(
    files: readonly string[],
    reader: CaptureReader,
  ): AsyncGenerator<readonly CapturedEvent[], undefined> {
    for (const file of files) {
      for await (const chunk of readChunks(file, this.warnings)) {
        const isCutShort = this.#isStopped && !isPipe(file);
        if (!isCutShort) yield reader.write(chunk);
        if (isCutShort || reader.isBroken) {
          this.unfinishedFiles.push(file);
          break;
        }
      }
      for (const warning of reader.endFile()) this.warnings.push(`${file}: ${warning}`);
    }
    yield reader.end();
  }
}
