import { type Duplex, PassThrough } from "node:stream";
import { OperationError } from "../../model/index.ts";
import { type Engine, engineFailure } from "../docker/engine.ts";
import { LineBuffer } from "./lines.ts";

const readyTimeoutMs = 20_000;

/** The process of `tools/quorum-messages.pl` beside one server. */
export class Tap {
  readonly #stream: Duplex;
  /** Called with whole lines. */
  readonly #onLines: (lines: string) => void;
  #closed = false;

  private constructor(stream: Duplex, output: PassThrough, onLines: (lines: string) => void) {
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
   * Starts it in a side container, and resolves when it accepts connections. Throws OperationError "messages" if it does not
   * start.
   */
  static async open(
    engine: Engine,
    container: string,
    words: readonly string[],
    onLines: (lines: string) => void,
  ): Promise<Tap> {
    let stream: Duplex;
    const output = new PassThrough();
    try {
      const exec = await engine.getContainer(container).exec({
        Cmd: ["perl", "/zabcheck/quorum-messages.pl", ...words],
        User: "0",
        AttachStdin: true,
        AttachStdout: true,
        AttachStderr: true,
      });
      stream = await exec.start({ hijack: true, stdin: true });
      engine.modem.demuxStream(stream, output, output);
    } catch (error) {
      throw engineFailure(`watch the messages of ${container}`, error);
    }
    return await new Promise((resolve, reject) => {
      let said = "";
      const fail = (): void => {
        stream.destroy();
        reject(
          new OperationError(
            "messages",
            `the messages between servers cannot be watched in ${container}: ${said.trim()}`,
            "leave them out with --no-messages",
          ),
        );
      };
      const timer = setTimeout(fail, readyTimeoutMs);
      let ready = false;
      const tap = new Tap(stream, output, (lines) => {
        if (ready) return onLines(lines);
        said += lines;
        if (!said.includes("ready\n")) return;
        ready = true;
        clearTimeout(timer);
        resolve(tap);
        const rest = said.slice(said.indexOf("ready\n") + 6);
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

  send(text: string): void {
    this.#stream.write(text);
  }

  /** The process keeps running and lets everything pass. It is removed with its container. */
  close(): void {
    this.#stream.destroy();
  }
}
