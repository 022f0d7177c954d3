import { spawnSync } from "node:child_process";
import { closeSync, openSync, writeFileSync } from "node:fs";
import type { Random } from "../../../model/index.ts";

/** The arguments of Node, to be run in the current folder. The package is in its `node_modules`. */
export type Command = readonly string[];

/** One use of zabcheck. */
export interface Row {
  /** Ends with the unit of its size. */
  readonly name: string;
  /** The rows of a family get the same random numbers. Each is compared with the first, and the worst is named. */
  readonly family?: string;
  /** The usual one. Without it, the row is timed once. */
  readonly size?: number;
  /** The right exit codes; by default 0. */
  readonly exits?: readonly number[];
  /** Writes the input into the current folder. Draw its shape first, so that both sizes get the same one. */
  prepare(size: number, random: Random): Command;
  /** The arguments of `$PORCUPINE` for the same input. */
  readonly porcupine?: (command: Command) => readonly string[];
}

export function zabcheck(...words: readonly (string | number)[]): Command {
  return ["../node_modules/zabcheck/dist/harness/cli.js", ...words.map(String)];
}

/** Runs a command whose results a row needs, without timing it. */
export function beforehand(command: Command): void {
  spawnSync(process.execPath, command, { stdio: "ignore" });
}

export function script(source: string): Command {
  return [file("script.mjs", source)];
}

export function file(path: string, content: string | Buffer): string {
  writeFileSync(path, content);
  return path;
}

/** Writes a file that may be too large for one string. */
export function fileInPieces(path: string, fill: (write: (piece: string | Buffer) => void) => void): string {
  const descriptor = openSync(path, "w");
  const pieces: Buffer[] = [];
  const flush = (): void => writeFileSync(descriptor, Buffer.concat(pieces.splice(0)));
  fill((piece) => {
    if (pieces.push(Buffer.from(piece)) >= 1000) flush();
  });
  flush();
  closeSync(descriptor);
  return path;
}

export function upTo(count: number): readonly number[] {
  return Array.from({ length: count }, (_, at) => at);
}
