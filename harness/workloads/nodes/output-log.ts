import { appendFileSync } from "node:fs";
import { redact } from "../../../model/index.ts";

const linesKept = 5;
/** A process that floods its output must not fill the disk. */
const megabytesMax = 200;
const lineCharactersMax = 200;

/** A file with what a user's process has written, without secrets. */
export class OutputLog {
  readonly path: string;
  readonly #now: (() => number) | undefined;
  #lastLines: readonly string[] = [];
  #bytesLeft = megabytesMax * 1e6;

  /** With `now`, each line begins with the history's time in seconds. */
  constructor(path: string, now?: () => number) {
    this.path = path;
    this.#now = now;
  }

  get lastLines(): readonly string[] {
    return this.#lastLines;
  }

  /** Takes whole lines. Throws if the file cannot be written. */
  append(text: string): void {
    if (text === "") return;
    const lines = redact(text).replace(/\n$/, "").split("\n");
    this.#lastLines = lastLinesOf([...this.#lastLines, ...lines]);
    const time = this.#now === undefined ? "" : `${(this.#now() / 1e9).toFixed(3).padStart(8)} `;
    if (this.#bytesLeft <= 0) return;
    const stamped = `${time}${lines.join(`\n${time}`)}\n`;
    this.#bytesLeft -= Buffer.byteLength(stamped);
    const end =
      this.#bytesLeft > 0 ? "" : `zabcheck keeps only the first ${megabytesMax} MB of this output\n`;
    appendFileSync(this.path, stamped + end);
  }
}

/** As much as a message can quote. */
export function lastLinesOf(lines: readonly string[]): readonly string[] {
  return lines
    .filter((line) => line.trim() !== "")
    .slice(-linesKept)
    .map((line) => line.trim().slice(0, lineCharactersMax));
}
