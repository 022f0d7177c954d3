import { LogStream, type TransactionLog, type ZookeeperHistory } from "../../../checkers/index.ts";
import { readLogRecords, readServerDisks } from "../../../clusters/index.ts";
import { type Event, InputError, isResponse } from "../../../model/index.ts";

/**
 * The folders of `--logs`. The log is read only as far as responses show it, because what follows may never
 * have been committed. Throws InputError if it cannot be compared with the history.
 */
export class GivenLogs {
  readonly #folders: string;
  readonly #stream: LogStream;
  readonly #window: number;
  readonly #disguise: TransactionLog["disguise"];
  /** The position in the log at which the current window began. */
  #windowStart: number | undefined;
  #sharesSession = false;

  /** `window` is the number of transactions that one check may span. */
  constructor(folders: readonly string[], window: number, disguise: TransactionLog["disguise"]) {
    this.#folders = folders.join(", ");
    this.#stream = new LogStream(readServerDisks(folders, { recordsMax: 0 }), readLogRecords);
    this.#window = window;
    this.#disguise = disguise;
    if (this.#stream.isEmpty)
      throw new InputError(
        `--logs: ${this.#folders} has no transactions`,
        "give the dataLogDir of a server, which holds version-2/log.*",
      );
  }

  /** True if the window would span too many transactions with this event. */
  overflowsWith(event: Event): boolean {
    return (this.#positionOf(event) ?? 0) - (this.#windowStart ?? Infinity) > this.#window / 2;
  }

  add(event: Event): void {
    const position = this.#positionOf(event);
    if (position === undefined) return;
    this.#stream.readUpTo(position, this.#window);
    this.#windowStart ??= this.#stream.position;
  }

  /** Begins a new window. The newest events of the last one stay, and so do their transactions. */
  forget(): void {
    this.#stream.keep(Math.ceil(this.#window / 4));
    this.#windowStart = this.#stream.position || undefined;
  }

  /** The log for the events that were added. */
  logFor({ writesWithZxid }: ZookeeperHistory): TransactionLog {
    const log = this.#stream.current;
    if (!this.#sharesSession) {
      // Another ensemble can have the same zxids, but they belong to other sessions. We reject the log only
      // if there are several writes and all of them disagree. Any other mismatch is left to the checks.
      const sessions = new Map(log.transactions.map(({ header }) => [header.zxid, header.session]));
      const writes = writesWithZxid.filter(
        ({ zxid, session }) => session.startsWith("0x") && sessions.has(zxid),
      );
      this.#sharesSession = writes.some(({ zxid, session }) => sessions.get(zxid) === session);
      if (writes.length > 1 && !this.#sharesSession) throw this.#unrelatedError();
    }
    return { ...log, disguise: this.#disguise };
  }

  /** Call it after the last event. */
  end(): void {
    this.#stream.close();
    if (this.#stream.position === 0) throw this.#unrelatedError();
  }

  #positionOf(event: Event): number | undefined {
    return isResponse(event) ? this.#stream.positionOf(event.zxid ?? 0) : undefined;
  }

  #unrelatedError(): InputError {
    return new InputError(
      `--logs: ${this.#folders} has none of the history's transactions`,
      "copy the data of a server of this ensemble after the capture has ended",
    );
  }
}

export function hashedPathsError(): InputError {
  return new InputError("--logs: hashed paths do not match a log", "check the capture without --hash-paths");
}
