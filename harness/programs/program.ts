import { appendFileSync } from "node:fs";
import { OperationError, type Json, redact } from "../../model/index.ts";
import { type Body, type BodyOptions, startBody } from "./body.ts";
import {
  expectedLine,
  isProgramNotification,
  parseProgramLine,
  type ProgramResponse,
  type ProgramNotification,
  type ProgramRequest,
} from "./lines.ts";
import { readWholeLines } from "./whole-lines.ts";

/** The longest line that a program may write, in characters. */
const lineMax = 1_000_000;
/** A program that writes more lines per second than this is flooding the harness. */
const linesPerSecondMax = 10_000;
/** How long a program may take to end after its standard input was closed. */
const farewellMs = 3_000;
/** How much of a wrong line a message shows. */
const shownMax = 120;
/** How much one copy may write to standard error. A program that logs in an endless loop must not fill the disk. */
const transcriptMebibytesMax = 64;

export interface ProgramProcessOptions extends BodyOptions {
  /** A file that records everything the program writes and everything it was sent. */
  readonly transcript: string;
  /** The time of the history in ns, with which each line of the transcript begins. */
  readonly now: () => number;
  readonly onEvent: (event: ProgramNotification) => void;
  /** Called once if the program ends without being asked to, or breaks the contract. */
  readonly onFailure: (error: OperationError, hasEnded: boolean) => void;
}

/** One running copy of the program under test. It answers requests line by line. */
export class ProgramProcess {
  readonly #options: ProgramProcessOptions;
  readonly #body: Body;
  readonly #ended: Promise<void>;
  readonly #waiting = new Map<
    number,
    { readonly line: string; resolve(response: ProgramResponse | undefined): void }
  >();
  #requests = 0;
  #rest = "";
  #logged = 0;
  /** The end of its standard error. */
  #complaints = "";
  #second = { begunMs: 0, lines: 0 };
  /** True if its exit is expected. */
  #isOver = false;

  private constructor(options: ProgramProcessOptions, body: Body) {
    this.#options = options;
    this.#body = body;
    body.stdin.on("error", () => {});
    body.stdout.setEncoding("utf8").on("data", (text: string) => this.#read(text));
    readWholeLines(body.stderr, (lines) => {
      const text = redact(lines);
      this.#complaints = (this.#complaints + text).slice(-shownMax);
      this.#logged += text.length;
      if (this.#logged <= transcriptMebibytesMax * 2 ** 20) return this.#note(text);
      this.#fail(`it logged more than ${transcriptMebibytesMax} MiB${this.#lastWords()}`, "let it log less");
    });
    this.#ended = body.ended.then((how) =>
      this.#fail(`it ended with ${how}${this.#lastWords()}`, "start it by hand to see why", true),
    );
  }

  static async start(options: ProgramProcessOptions): Promise<ProgramProcess> {
    return new ProgramProcess(options, await startBody(options));
  }

  /**
   * Resolves to undefined if the program ends before it answers, or if `isOver` becomes true. `onResponse` gets the response before
   * any later line of the program takes effect.
   */
  async request(
    op: string,
    value?: Json,
    onResponse?: (response: ProgramResponse) => void,
  ): Promise<ProgramResponse | undefined> {
    if (this.#isOver) return undefined;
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
      this.#note(`> ${line}`);
      this.#body.stdin.write(line);
    });
  }

  /** The oldest request without a response, as it was sent. */
  get unanswered(): string | undefined {
    return this.#waiting.values().next().value?.line;
  }

  freeze(): void {
    this.#body.freeze();
  }

  thaw(): void {
    this.#body.thaw();
  }

  /** As if its machine died. */
  async kill(): Promise<void> {
    this.#end();
    this.#body.kill();
    await this.#ended;
  }

  /** Closes its standard input, and kills it if it does not end. */
  async close(): Promise<void> {
    this.#end();
    this.thaw();
    this.#body.stdin.end();
    const timer = setTimeout(() => this.#body.kill(), farewellMs);
    await this.#ended;
    clearTimeout(timer);
    // Processes that the program started may keep running without it.
    this.#body.kill();
  }

  #lastWords(): string {
    const line = this.#complaints.trim().split("\n").at(-1);
    return line === "" ? "" : `, and its last error was ${JSON.stringify(line)}`;
  }

  #note(text: string): void {
    if (text === "") return;
    const time = (this.#options.now() / 1e9).toFixed(3).padStart(8);
    const lines = redact(text).replace(/\n$/, "").split("\n").join(`\n${time} `);
    try {
      appendFileSync(this.#options.transcript, `${time} ${lines}\n`);
    } catch (error) {
      this.#fail(`its output cannot be stored: ${String(error)}`, "free some disk space");
    }
  }

  #end(): void {
    this.#isOver = true;
    this.#note(this.#rest);
    this.#rest = "";
    for (const { resolve } of this.#waiting.values()) resolve(undefined);
    this.#waiting.clear();
  }

  #read(text: string): void {
    if (this.#isOver) return;
    const lines = (this.#rest + text).split("\n");
    this.#rest = lines.pop() ?? "";
    this.#note(lines.join("\n"));
    if (this.#rest.length > lineMax)
      return this.#fail("it wrote a line of over a million characters", expected);
    for (const line of lines) {
      if (this.#isFlooded()) return;
      if (line.trim() !== "") this.#take(line);
    }
  }

  #isFlooded(): boolean {
    const nowMs = performance.now();
    if (nowMs - this.#second.begunMs > 1000) this.#second = { begunMs: nowMs, lines: 0 };
    if (++this.#second.lines <= linesPerSecondMax) return false;
    this.#fail(`it wrote more than ${linesPerSecondMax} lines in a second`, expected);
    return true;
  }

  #take(line: string): void {
    const parsed = parseProgramLine(line);
    if (parsed === undefined) {
      const shown = JSON.stringify(line.slice(0, shownMax));
      return this.#fail(`it wrote ${shown}, which is not a response`, expected);
    }
    if (isProgramNotification(parsed)) return this.#options.onEvent(parsed);
    const resolve = this.#waiting.get(parsed.id)?.resolve;
    if (resolve === undefined) {
      return this.#fail(
        `it answered the request ${parsed.id}, which is not open`,
        "answer each request once",
      );
    }
    this.#waiting.delete(parsed.id);
    resolve(parsed);
  }

  #fail(what: string, hint: string, hasEnded = false): void {
    if (this.#isOver) return;
    this.#end();
    this.#body.kill();
    const { command, transcript, onFailure } = this.#options;
    const error = new OperationError(
      "program",
      `'${command}' failed: ${what}`,
      `${hint}; all that it wrote is in ${transcript}`,
    );
    onFailure(error, hasEnded);
  }
}

const expected = `expected ${expectedLine}; write anything else to standard error`;
