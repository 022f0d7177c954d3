import type { Duplex, Readable } from "node:stream";
import { OperationError } from "../../model/index.ts";
import { LineBuffer } from "./lines.ts";
import type { RelayCommand } from "./relay.ts";

const readyTimeoutMs = 20_000;

/** A process in a container. `stream` is its input, and closes when it ends. */
export interface AttachedProcess {
  readonly stream: Duplex;
  readonly output: Readable;
}

/** The connection to the relay beside one server. */
export class Tap {
  readonly #stream: Duplex;
  /** Called with whole lines. */
  readonly #onLines: (lines: string) => void;
  #closed = false;

  private constructor(stream: Duplex, output: Readable, onLines: (lines: string) => void) {
    this.#stream = stream;
    this.#onLines = onLines;
    const buffer = new LineBuffer();
    output.setEncoding("utf8");
    output.on("data", (text: string) => {
      const lines = buffer.add(text);
      if (lines !== "") this.#onLines(lines);
    });
    const close = (): void => {
      this.#closed = true;
    };
    stream.on("close", close);
    stream.on("end", close);
    stream.on("error", close);
  }

  /**
   * Resolves when the relay accepts connections. Throws OperationError "messages" if it does not
   * start.
   */
  static async open(
    server: string,
    { stream, output }: AttachedProcess,
    onLines: (lines: string) => void,
  ): Promise<Tap> {
    return await new Promise((resolve, reject) => {
      let startupOutput = "";
      const fail = (): void => {
        stream.destroy();
        reject(
          new OperationError(
            "messages",
            `the messages between servers cannot be watched beside ${server}: ${startupOutput.trim()}`,
            "leave them out with --no-messages",
          ),
        );
      };
      const timer = setTimeout(fail, readyTimeoutMs);
      let ready = false;
      const tap = new Tap(stream, output, (lines) => {
        if (ready) return onLines(lines);
        startupOutput += lines;
        if (!startupOutput.includes("ready\n")) return;
        ready = true;
        clearTimeout(timer);
        resolve(tap);
        const rest = startupOutput.slice(startupOutput.indexOf("ready\n") + "ready\n".length);
        if (rest !== "") onLines(rest);
      });
      stream.once("end", () => {
        clearTimeout(timer);
        if (!ready) fail();
      });
    });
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
