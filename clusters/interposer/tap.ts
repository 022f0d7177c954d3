import type { Duplex, Readable } from "node:stream";
import { OperationError } from "../../model/index.ts";
import { readWholeLines } from "../host-tools/whole-lines.ts";
import type { RelayCommand } from "./relay.ts";

const readyTimeoutMs = 20_000;
/** A relay prints this when it accepts connections (relay-main.ts). */
const readyLine = "ready\n";

/** A process in a container. `stream` is its input, and closes when it ends. */
export interface AttachedProcess {
  readonly stream: Duplex;
  readonly output: Readable;
}

/** The connection to the relay beside one server. */
export class Tap {
  readonly #stream: Duplex;
  #closed = false;

  private constructor(stream: Duplex) {
    this.#stream = stream;
    const close = (): void => {
      this.#closed = true;
    };
    stream.on("close", close);
    stream.on("end", close);
    stream.on("error", close);
  }

  /**
   * Resolves when the relay accepts connections. `onLines` gets its later output, in whole lines. Throws
   * OperationError "messages" if the relay does not start.
   */
  static async open(server: string, relay: AttachedProcess, onLines: (lines: string) => void): Promise<Tap> {
    const tap = new Tap(relay.stream);
    const start = await awaitStart(relay, onLines);
    if (start.isReady) return tap;
    tap.close();
    throw new OperationError(
      "messages",
      `the messages between servers cannot be watched beside ${server}: ${start.output.trim()}`,
      "leave them out with --no-messages",
    );
  }

  get open(): boolean {
    return !this.#closed;
  }

  send(command: RelayCommand): void {
    this.#stream.write(`${JSON.stringify(command)}\n`);
  }

  /** The process keeps running and lets everything pass. It is removed with its container. */
  close(): void {
    this.#stream.destroy();
  }
}

/** A relay that ends or times out before it is ready may have said why in its output. */
type RelayStart = { readonly isReady: true } | { readonly isReady: false; readonly output: string };

/** Collects a relay's output up to the `readyLine`, and passes all lines after that to `onLines`. */
function awaitStart(
  { stream, output }: AttachedProcess,
  onLines: (lines: string) => void,
): Promise<RelayStart> {
  return new Promise((resolve) => {
    let startupOutput = "";
    let isReady = false;
    // Only the first result counts, so the end of a relay that was ready changes nothing.
    const settle = (start: RelayStart): void => {
      clearTimeout(timer);
      resolve(start);
    };
    const fail = (): void => settle({ isReady: false, output: startupOutput });
    const timer = setTimeout(fail, readyTimeoutMs);
    stream.once("end", fail);

    readWholeLines(output, (lines) => {
      // The relay was killed in the middle of this line.
      if (!lines.endsWith("\n")) return;
      if (isReady) return onLines(lines);
      startupOutput += lines;
      const readyAt = startupOutput.indexOf(readyLine);
      if (readyAt === -1) return;
      isReady = true;
      settle({ isReady: true });
      const rest = startupOutput.slice(readyAt + readyLine.length);
      if (rest !== "") onLines(rest);
    });
  });
}
