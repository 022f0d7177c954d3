import { appendFileSync, closeSync, fstatSync, ftruncateSync, openSync, readSync } from "node:fs";
import { formatCount, redact } from "../../../model/index.ts";

const linesKept = 5;
const lineCharactersMax = 200;
/** A level or the class of an exception, but not the frame of a stack trace. */
const errorLine = /^(?!\s+(?:at|File|raise) ).{0,200}?(?:error|exception|fatal|severe|panic|critical)\b/i;
/** A process that floods its output must not fill the disk. This much of each end of its log is kept. */
const keptBytesDefault = 4 * 2 ** 20;

/**
 * A file with what a user's process has written, without secrets. A long log loses its middle, and a line
 * there says how much. The file is always up to date, so it needs no closing and survives a kill.
 */
export class OutputLog {
  readonly path: string;
  readonly #now: (() => number) | undefined;
  readonly #keptBytes: number;
  #lastLines: readonly string[] = [];
  /** The last line that looks like an error. */
  lastError: string | undefined;
  /** The lengths of the file's beginning, which stays, and of its end, which follows the note on the gap. */
  #headBytes = 0;
  #tailBytes = 0;
  #droppedBytes = 0;

  /** With `now`, each line begins with the history's time in seconds. */
  constructor(path: string, now?: () => number, keptBytes: number = keptBytesDefault) {
    this.path = path;
    this.#now = now;
    this.#keptBytes = keptBytes;
  }

  get lastLines(): readonly string[] {
    return this.#lastLines;
  }

  /** Takes whole lines. */
  append(text: string): void {
    if (text === "") return;
    const lines = redact(text).replace(/\n$/, "").split("\n");
    this.#lastLines = lastLinesOf([...this.#lastLines, ...lines]);
    this.lastError = lastErrorIn(lines) ?? this.lastError;
    const time = this.#now === undefined ? "" : `${(this.#now() / 1e9).toFixed(3).padStart(8)} `;
    const stamped = Buffer.from(`${time}${lines.join(`\n${time}`)}\n`);
    try {
      appendFileSync(this.path, stamped);
      if (this.#headBytes < this.#keptBytes) this.#headBytes += stamped.length;
      else this.#tailBytes += stamped.length;
      if (this.#tailBytes > 2 * this.#keptBytes) this.#dropMiddle();
    } catch {
      // The check matters more than a log.
    }
  }

  #dropMiddle(): void {
    const end = Buffer.alloc(this.#keptBytes);
    const file = openSync(this.path, "r+");
    try {
      readSync(file, end, { position: fstatSync(file).size - end.length });
      ftruncateSync(file, this.#headBytes);
    } finally {
      closeSync(file);
    }
    const tail = end.subarray(end.indexOf("\n") + 1);
    this.#droppedBytes += this.#tailBytes - tail.length;
    this.#tailBytes = tail.length;
    const note = `zabcheck dropped ${formatCount(this.#droppedBytes)} bytes of output here\n`;
    appendFileSync(this.path, Buffer.concat([Buffer.from(note), tail]));
  }
}

export function lastErrorIn(lines: readonly string[]): string | undefined {
  return lastLinesOf(lines.filter((line) => errorLine.test(line))).at(-1);
}

/** As much as a message can quote. */
export function lastLinesOf(lines: readonly string[]): readonly string[] {
  return lines
    .filter((line) => line.trim() !== "")
    .slice(-linesKept)
    .map((line) => line.trim().slice(0, lineCharactersMax));
}

/** The sentence of a violation that `zabcheck check` has printed. Its last lines only name files and commands. */
export function violationIn(text: string): string | undefined {
  const sentence = /^VIOLATED +\S+ +(.*(?:\n {10}(?!expected:).*)*)/m.exec(redact(text))?.[1];
  return sentence?.replaceAll(/\s+/g, " ").slice(0, 2 * lineCharactersMax);
}
