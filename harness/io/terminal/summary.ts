import { relative, resolve } from "node:path";
import { type Command, Option } from "commander";
import type { Outcome } from "../../../checkers/index.ts";
import { print } from "./command-line.ts";
import { shellQuote } from "../../../model/command-words.ts";

/** What a command prints at its end, in this order: what happened, the verdict, and what to do next. */
export interface TerminalSummary {
  /** About a dozen lines that fit the screen. They name everything that was not examined. */
  readonly brief: () => readonly string[];
  /** Everything, for `--verbose`. Lines are not wrapped, so that grep finds them whole. */
  readonly full: () => readonly string[];
  readonly outcome: Outcome;
  /** What the outcome is about: "register on embedded, seed 7". */
  readonly about: string;
  /** Lines of `fileLine` and `commandLines`. */
  readonly next: readonly string[];
}

/** How much a command prints. */
export interface Verbosity {
  readonly verbose?: boolean;
  readonly quiet?: boolean;
}

/** Adds `--verbose` and `--quiet`. */
export function addVerbosity(command: Command): Command {
  return command
    .option("-v, --verbose", "print every property, every step and all figures")
    .addOption(new Option("-q, --quiet", "print only the verdict, and no progress").conflicts("verbose"));
}

/** Prints a summary to standard output. */
export function printSummary(
  { brief, full, outcome, about, next }: TerminalSummary,
  { verbose, quiet }: Verbosity,
): void {
  const verdict = `${outcome}: ${about}`;
  if (quiet === true) return print(verdict);
  const lines =
    verbose === true ? [...full(), "", verdict] : [...brief(), "", ...wrap(`${outcome}: `, about)];
  for (const line of [...lines, ...next]) print(line);
}

/** The width of the screen. */
export const columnsMax = 100;

/** Like `wrap`, for a text without a head. */
export function paragraph(text: string): readonly string[] {
  return wrap("", text);
}

/**
 * Breaks a text into lines that fit the screen. The first begins with `head`, and the others are indented as
 * far. Text beyond `linesMax` is replaced by "…". A word that is longer than a line, such as a path, stays
 * whole. Control characters are data, and must not reach the terminal.
 */
export function wrap(
  head: string,
  text: string,
  { linesMax = Infinity }: { readonly linesMax?: number } = {},
): readonly string[] {
  const room = columnsMax - head.length;
  const printable = text
    .trim()
    .replaceAll(/\s/g, " ")
    .replaceAll(/\p{Cc}/gu, "?");
  const lines = fill(printable.split(" "), room).map((line) => line.trim());
  const kept = lines.slice(0, linesMax);
  if (lines.length > linesMax) {
    // Drop words from the last kept line until the ellipsis fits.
    const ellipsis = " …";
    const [shortened] = fill(kept.pop()!.split(" "), room - ellipsis.length);
    kept.push(`${shortened}${ellipsis}`);
  }
  return kept.map((line, index) => (index === 0 ? head : " ".repeat(head.length)) + line);
}

/** Like `wrap`, for a list with commas: it breaks only between items. */
export function wrapList(head: string, list: string): readonly string[] {
  // The split keeps each comma with its item. `wrap` still breaks a single item that is longer than a line.
  return fill(list.split(/(?<=,) /), columnsMax - head.length).flatMap((line, index) =>
    wrap(index === 0 ? head : " ".repeat(head.length), line),
  );
}

/** Puts as many words on each line as fit into `room` columns. */
function fill(words: readonly string[], room: number): readonly string[] {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last === undefined || last.length + 1 + word.length > room) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}

/** A path as short as it can be typed here. */
export function shortPath(path: string): string {
  const inside = relative(".", path);
  if (inside === "") return ".";
  return inside.startsWith("..") ? resolve(path) : inside;
}

/** "report: zabcheck-results/…/report.html" */
export function fileLine(label: string, path: string): string {
  return `${`${label}:`.padEnd(7)} ${shortPath(path)}`;
}

/** `zabcheck` with these arguments, for a shell. */
export function commandOf(...words: readonly string[]): string {
  return ["zabcheck", ...words].map(shellQuote).join(" ");
}

/** A command after `head`. A long one is continued with backslashes, so that it can still be pasted. */
export function commandLines(command: string, head: string = "next:   "): readonly string[] {
  if (head.length + command.length <= columnsMax) return [head + command];
  const indent = `${" ".repeat(head.length)}  `;
  const continuation = " \\";
  const lines = fill(unbreakableParts(command), columnsMax - indent.length - continuation.length);
  return lines.map((line, index) => {
    const isLast = index === lines.length - 1;
    return (index === 0 ? head : indent) + line + (isLast ? "" : continuation);
  });
}

/** A word for the shell. A space in single quotes, or after a backslash, does not end it. */
const shellWord = /(?:'[^']*'|\\.|\S)+/g;

/** The words of a command, in which each option is joined with its value. */
function unbreakableParts(command: string): readonly string[] {
  const words = command.match(shellWord) ?? [];
  const parts: string[] = [];
  for (const [index, word] of words.entries()) {
    const isValue = words[index - 1]?.startsWith("-") === true && !word.startsWith("-");
    parts.push(isValue ? `${parts.pop()} ${word}` : word);
  }
  return parts;
}
