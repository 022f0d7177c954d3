import { randomBytes } from "node:crypto";
import { type Duplex, PassThrough } from "node:stream";
import { OperationError } from "../../../model/index.ts";
import { type Engine, engineFailure } from "./engine.ts";

const outputCharsMax = 64 * 1024;
const openMsMax = 60_000;

export interface ShellResult {
  readonly code: number;
  /** Standard output and error. */
  readonly output: string;
}

/**
 * An open shell in a container. A command takes a few milliseconds, whereas a separate exec takes more than a
 * hundred. Commands run one after the other.
 */
export class Shell {
  readonly #stream: Duplex;
  /** What the shell has printed since the current command began. */
  #output = "";
  /** Wakes the current command while it waits in `#awaitOutputOrEnd`. */
  #wake: (() => void) | undefined;
  #closed = false;
  /** The end of the queue of commands. It never rejects, so one failure does not block later commands. */
  #last: Promise<unknown> = Promise.resolve();

  private constructor(stream: Duplex, output: PassThrough) {
    this.#stream = stream;
    output.setEncoding("utf8");
    output.on("data", (text: string) => {
      this.#output = (this.#output + text).slice(-outputCharsMax);
      this.#wake?.();
    });
    const close = (): void => {
      this.#closed = true;
      this.#wake?.();
    };
    stream.on("close", close);
    stream.on("end", close);
    stream.on("error", close);
  }

  /**
   * Opens a shell as root, and waits until it runs. The Engine answers before that, and hangs for good if
   * the container is frozen in between. Throws OperationError if the container is not running.
   */
  static async open(engine: Engine, container: string): Promise<Shell> {
    const { stream, output } = await attachTo(engine, container, ["sh"]);
    const shell = new Shell(stream, output);
    await shell.run("true", "", openMsMax).catch((error: unknown) => {
      shell.close();
      throw error;
    });
    return shell;
  }

  /**
   * Runs a command and returns its result. `input` is its standard input. Throws OperationError "shell" if
   * the shell has ended or if the command takes longer than `timeoutMs`.
   */
  run(command: string, input = "", timeoutMs = 10_000): Promise<ShellResult> {
    const result = this.#last.then(() => this.#run(command, input, timeoutMs));
    this.#last = result.catch(() => undefined);
    return result;
  }

  async #run(command: string, input: string, timeoutMs: number): Promise<ShellResult> {
    const mark = `zabcheck-${randomBytes(8).toString("hex")}`;
    const end = new RegExp(`([^]*)${mark} (\\d+)\\n`);
    this.#output = "";
    const lines = input === "" || input.endsWith("\n") ? input : `${input}\n`;
    // The input is a here-document, which the random mark ends. The shell then prints the mark and the exit
    // code, which is how we know that the command's output is complete.
    const runWithInput = `{ ${command}\n} 2>&1 <<'${mark}'\n${lines}${mark}\n`;
    const printExitCode = `echo ${mark} $?\n`;
    this.#stream.write(runWithInput + printExitCode);

    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const match = end.exec(this.#output);
      if (match !== null) return { output: match[1]!, code: Number(match[2]) };
      const left = deadline - performance.now();
      if (this.#closed || left <= 0) {
        throw new OperationError(
          "shell",
          this.#closed
            ? "the shell in a side container ended"
            : `'${command}' did not end within ${timeoutMs} ms`,
          "did somebody stop the container, or is the machine overloaded?",
        );
      }
      await this.#awaitOutputOrEnd(left);
    }
  }

  /** Resolves when the shell prints something or ends, or else after the time limit. */
  #awaitOutputOrEnd(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        clearTimeout(timer);
        this.#wake = undefined;
        resolve();
      };
      const timer = setTimeout(done, timeoutMs);
      this.#wake = done;
    });
  }

  close(): void {
    this.#stream.destroy();
  }
}

/**
 * Starts a command as root in a container. `stream` is its input, and closes when it ends. Throws
 * OperationError "docker" if the container is not running.
 */
export async function attachTo(
  engine: Engine,
  container: string,
  command: readonly string[],
): Promise<{ readonly stream: Duplex; readonly output: PassThrough }> {
  try {
    const exec = await engine
      .getContainer(container)
      .exec({ Cmd: [...command], User: "0", AttachStdin: true, AttachStdout: true, AttachStderr: true });
    const stream = await exec.start({ hijack: true, stdin: true });
    const output = new PassThrough();
    engine.modem.demuxStream(stream, output, output);
    return { stream, output };
  } catch (error) {
    throw engineFailure(`start ${command[0]} in ${container}`, error);
  }
}
