import { OperationError, type Json, redact } from "../../../model/index.ts";
import { launchOnce, shutDown } from "../nodes/launch.ts";
import type { LaunchOptions, ProcessHandle } from "../nodes/process-handle.ts";
import { type OutputLog, lastErrorIn } from "../nodes/output-log.ts";
import {
  expectedLine,
  isProgramNotification,
  parseProgramLine,
  type ProgramResponse,
  type ProgramNotification,
  type ProgramRequest,
} from "./lines.ts";
import { readWholeLines } from "../../../clusters/index.ts";

/** The longest line that a program may write, in characters. */
const lineMax = 1_000_000;
/** A program that writes more lines per second than this is flooding the harness. */
const linesPerSecondMax = 10_000;
/** How long a program may take to end after its standard input was closed. */
const shutdownGraceMs = 3_000;
/** How much of a wrong line a message shows. */
const shownMax = 120;

export interface ProgramProcessOptions extends LaunchOptions {
  readonly command: string;
  /** Gets everything the program writes and everything it was sent. */
  readonly transcript: OutputLog;
  readonly onEvent: (event: ProgramNotification) => void;
  /**
   * Called once if the program ends without being asked to, or breaks the contract. `exit` is "exit code 1".
   */
  readonly onFailure: (error: OperationError, exit?: string) => void;
}

/**
 * One running copy of the program under test. It reads requests from standard input, and writes responses and
 * notifications to standard output, each as a line of JSON.
 *
 * It ends by `close`, by `kill` or by a failure. Then all open requests resolve to undefined, and later
 * failures are ignored. So an exit is reported only if nobody asked for it.
 */
export class ProgramProcess {
  readonly #options: ProgramProcessOptions;
  readonly #process: ProcessHandle;
  readonly #exited: Promise<void>;
  readonly #transcript: OutputLog;
  /** The requests without a response, by id. */
  readonly #waiting = new Map<
    number,
    { readonly line: string; resolve(response: ProgramResponse | undefined): void }
  >();
  #requests = 0;
  #partialLine = "";
  /** Of its standard error. A stack trace often ends with a line that says nothing. */
  #lastError: string | undefined;
  #lastLine: string | undefined;
  #rateWindow = { begunMs: 0, lines: 0 };
  /** "ending" after `close`, `kill` or a failure. The process may still exist. */
  #phase: "running" | "ending" = "running";

  private constructor(options: ProgramProcessOptions, child: ProcessHandle) {
    this.#options = options;
    this.#process = child;
    this.#transcript = options.transcript;
    // A write to a program that has exited fails. The exit itself is reported below.
    child.stdin.on("error", () => {});
    child.stdout.setEncoding("utf8").on("data", (text: string) => this.#readStdout(text));
    readWholeLines(child.stderr, (lines) => this.#readStderr(lines));
    // Every exit goes to `fail`, which ignores it if we have asked for it.
    this.#exited = child.ended.then((how) =>
      this.fail(`it ended with ${how}${this.#describeLastError()}`, "start it by hand to see why", how),
    );
  }

  static async start(options: ProgramProcessOptions): Promise<ProgramProcess> {
    return new ProgramProcess(options, await launchOnce(options));
  }

  /**
   * Resolves to undefined if the program ends before it answers. `onResponse` gets the response before any
   * later line of the program takes effect.
   */
  async request(
    op: string,
    value?: Json,
    onResponse?: (response: ProgramResponse) => void,
  ): Promise<ProgramResponse | undefined> {
    if (this.#phase === "ending") return undefined;
    const request: ProgramRequest = { id: ++this.#requests, op, ...(value === undefined ? {} : { value }) };
    const line = `${JSON.stringify(request)}\n`;
    return new Promise((resolve) => {
      this.#waiting.set(request.id, {
        line: line.trim(),
        resolve(response) {
          if (response !== undefined) onResponse?.(response);
          resolve(response);
        },
      });
      this.#transcript.append(`> ${line}`);
      this.#process.stdin.write(line);
    });
  }

  /** The oldest request without a response, as it was sent. */
  get oldestOpenRequest(): string | undefined {
    return this.#waiting.values().next().value?.line;
  }

  /** 0 if it cannot be measured, for example because it has just ended. */
  residentBytes(): Promise<number> {
    return this.#process.residentBytes().catch(() => 0);
  }

  freeze(): void {
    this.#process.freeze();
  }

  thaw(): void {
    this.#process.thaw();
  }

  /** As if its machine died. */
  async kill(): Promise<void> {
    this.#beginEnding();
    await this.#process.kill();
    await this.#exited;
  }

  /** Closes its standard input, and kills it if it does not end. */
  async close(): Promise<void> {
    this.#beginEnding();
    await shutDown(this.#process, () => this.#process.stdin.end(), shutdownGraceMs);
    await this.#exited;
  }

  #readStderr(lines: string): void {
    this.#transcript.append(lines);
    if (lines.trim() !== "") this.#lastLine = this.#transcript.lastLines.at(-1)?.slice(-shownMax);
    this.#lastError = lastErrorIn(redact(lines).split("\n"))?.slice(0, shownMax) ?? this.#lastError;
  }

  #describeLastError(): string {
    const last = this.#lastError ?? this.#lastLine;
    return last === undefined ? "" : `, and its last error was ${JSON.stringify(last)}`;
  }

  /** Stops the exchange of lines, and resolves all open requests to undefined. */
  #beginEnding(): void {
    this.#phase = "ending";
    this.#transcript.append(this.#partialLine);
    this.#partialLine = "";
    for (const { resolve } of this.#waiting.values()) resolve(undefined);
    this.#waiting.clear();
  }

  #readStdout(text: string): void {
    if (this.#phase === "ending") return;
    const lines = (this.#partialLine + text).split("\n");
    this.#partialLine = lines.pop() ?? "";
    this.#transcript.append(lines.join("\n"));
    if (this.#partialLine.length > lineMax)
      return this.fail("it wrote a line of over a million characters", protocolHint);
    for (const line of lines) {
      this.#countLine();
      if (this.#rateWindow.lines > linesPerSecondMax)
        return this.fail(`it wrote more than ${linesPerSecondMax} lines in a second`, protocolHint);
      if (line.trim() !== "") this.#handleLine(line);
    }
  }

  #countLine(): void {
    const nowMs = performance.now();
    if (nowMs - this.#rateWindow.begunMs > 1000) this.#rateWindow = { begunMs: nowMs, lines: 0 };
    this.#rateWindow.lines++;
  }

  #handleLine(line: string): void {
    const parsed = parseProgramLine(line);
    if (parsed === undefined) {
      const shown = JSON.stringify(line.slice(0, shownMax));
      return this.fail(`it wrote ${shown}, which is not a response`, protocolHint);
    }
    if (isProgramNotification(parsed)) return this.#options.onEvent(parsed);
    const resolve = this.#waiting.get(parsed.id)?.resolve;
    if (resolve === undefined) {
      return this.fail(`it answered the request ${parsed.id}, which is not open`, "answer each request once");
    }
    this.#waiting.delete(parsed.id);
    resolve(parsed);
  }

  /** Kills the copy and reports the failure, unless the copy is already ending. */
  fail(what: string, hint: string, exit?: string): void {
    if (this.#phase === "ending") return;
    this.#beginEnding();
    void this.#process.kill();
    const { command, transcript, onFailure } = this.#options;
    const error = new OperationError(
      "program",
      `'${command}' failed: ${what}`,
      `${hint}; all that it wrote is in ${transcript.path}`,
    );
    onFailure(error, exit);
  }
}

const protocolHint = `expected ${expectedLine}; write anything else to standard error`;
