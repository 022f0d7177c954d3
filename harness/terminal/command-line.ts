import { InvalidArgumentError, Option, type Command } from "commander";
import type { Outcome } from "../../checkers/index.ts";
import { InputError } from "../../model/errors.ts";
import { redact, redactData } from "../../model/secrets.ts";
import { coloured } from "./colour.ts";
import { exitCodeOf } from "./exit-codes.ts";
import { hintOfNames, nearest } from "./names.ts";

/** Options that people look for under another name, such as that of Jepsen or TLC. */
const synonyms: ReadonlyMap<string, string> = new Map([
  ["--duration", "--time"],
  ["--time-limit", "--time"],
  ["--timeout", "--time"],
  ["--nemesis", "--faults"],
  ["--concurrency", "--clients"],
  ["--nodes", "--servers"],
  ["--model", "--as"],
  ["--type", "--as"],
  ["--output", "--results"],
  ["--docker", "--cluster docker"],
  ["--embedded", "--cluster embedded"],
  ["--plain", "--unreduced"],
  ["--defect", "--variant"],
  ["--mistake", "--variant"],
  ["--version", "--release"],
  ["--workers", "--processors"],
  ["--schedule", "--write-schedule"],
]);

/**
 * Makes a command throw InputError for wrong usage instead of printing it and ending the process. `words` is
 * what a user types for the command: "explore zab". `--help` still ends with a CommanderError with exit code
 * 0.
 */
export function throwsWrongUsage(command: Command, words: string = command.name()): Command {
  const see = `see: ${words === "zabcheck" ? words : `zabcheck ${words}`} --help`;
  command.showSuggestionAfterError(false);
  return command.configureOutput({ outputError: () => {} }).exitOverride((error) => {
    if (error.exitCode === 0) throw error;
    const text = error.message.replace(/^error: /, "");
    // "option '--servers <n>' argument '99' is invalid. expected ..."
    const [, value, expected] = /^([^]*? is invalid)(?: for argument '\w*')?\. ([^]*)$/.exec(text) ?? [];
    if (value !== undefined && expected !== undefined) throw new InputError(value, expected, error);
    const unknown = /^unknown option '(--[\w-]+)/.exec(text)?.[1];
    const hint = unknown === undefined ? undefined : suggestOption(command, unknown, see);
    throw new InputError(text, hint ?? suggestList(command, error.code) ?? see, error);
  });
}

/** Commander's own suggestions would miss the options that only `--help-all` shows. */
function suggestOption(command: Command, unknown: string, see: string): string | undefined {
  const flags = command.options.flatMap(({ long, hidden }) => (hidden ? [] : (long ?? [])));
  const synonym = synonyms.get(unknown);
  if (synonym !== undefined && flags.includes(synonym.split(" ")[0]!)) return `use ${synonym}`;
  const withoutDashes = (flag: string): string => flag.replace(/^--/, "");
  const name = nearest(withoutDashes(unknown), flags.map(withoutDashes));
  return name === undefined ? undefined : `did you mean --${name}? ${see}`;
}

/** For a list that was typed with spaces: `--faults partition kill`. */
function suggestList(command: Command, errorCode: string): string | undefined {
  if (errorCode !== "commander.excessArguments") return undefined;
  const typed = command.parent?.args ?? [];
  for (const { long = "", flags } of command.options) {
    if (!flags.endsWith("<list>") || !typed.includes(long)) continue;
    const following = typed.slice(typed.indexOf(long) + 1);
    const end = following.findIndex((word) => word.startsWith("-"));
    const items = end === -1 ? following : following.slice(0, end);
    if (items.length > 1)
      return `use commas without spaces: ${long} ${items.join(",").replaceAll(/,+/g, ",")}`;
  }
  return undefined;
}

/** An option whose default is written as a user would type it, so that `--help` shows valid input. */
export function optionWithDefault<T>(
  flags: string,
  description: string,
  parse: (text: string) => T,
  defaultText: string,
): Option {
  return new Option(flags, description).argParser(parse).default(parse(defaultText), defaultText);
}

export const defaultResults = "zabcheck-results";

/** `--results`, for every command that reads or writes results. */
export function resultsOption(description = "folder with the results"): Option {
  return new Option("--results <folder>", description).default(defaultResults);
}

/**
 * Parsers of option values, for commander's `.option(flags, text, parser)`. Their errors become wrong usage
 * (exit code 64).
 */

const durationUnitsMs: { readonly [unit: string]: number } = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

const durationMsMax = 1000 * durationUnitsMs["h"]!;

/** Converts a number with a unit, such as "1.5h", to a whole number of base units. NaN for any other text. */
function parseQuantity(text: string, units: { readonly [unit: string]: number }): number {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?)([a-z]+)$/.exec(text) ?? [];
  return Object.hasOwn(units, unit) ? Math.round(Number(number) * units[unit]!) : Number.NaN;
}

/** Converts "250ms", "60s", "5m" or "1.5h" to milliseconds. Must be more than 0. */
export function parseDurationMs(text: string): number {
  const durationMs = parseQuantity(text, durationUnitsMs);
  if (!Number.isSafeInteger(durationMs) || durationMs <= 0 || durationMs > durationMsMax) {
    throw new InvalidArgumentError("expected a duration such as 500ms, 60s, 5m or 1h");
  }
  return durationMs;
}

/** The inverse of `parseDurationMs`: "60s", "1500ms". */
export function formatDuration(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

/** An argument, quoted for a shell if necessary. */
export function quoted(word: string): string {
  return /^[\w.,:/=@+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

const sizeUnitsBytes: { readonly [unit: string]: number } = { k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 };

/** Converts "512m" or "4g" to bytes. Must be more than 0. */
export function parseSizeBytes(text: string): number {
  // "4GB" means "4g".
  const sizeBytes = parseQuantity(text.toLowerCase().replace(/b$/, ""), sizeUnitsBytes);
  if (!Number.isSafeInteger(sizeBytes) || sizeBytes <= 0) {
    throw new InvalidArgumentError("expected a size such as 512m or 4g");
  }
  return sizeBytes;
}

/** A parser of whole numbers from `min` to `max`. */
export function integerBetween(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^-?\d+$/.test(text) || value < min || value > max) {
      throw new InvalidArgumentError(`expected a whole number from ${min} to ${max}`);
    }
    return value;
  };
}

/** Seeds are 32-bit whole numbers. */
export const parseSeed: (text: string) => number = integerBetween(0, 2 ** 32 - 1);

/** A parser of one of `names`. */
export function oneOf(what: string, names: readonly string[]): (text: string) => string {
  return (text) => {
    if (!names.includes(text)) throw new InvalidArgumentError(unknownName(what, text, names));
    return text;
  };
}

function unknownName(what: string, name: string, names: readonly string[]): string {
  return `unknown ${what} '${name}'; ${hintOfNames(name, names)}`;
}

/** Writes an error to standard error as one readable line, whatever the message contains. */
export function complain(message: string, hint: string): void {
  const line = (text: string): string => text.replaceAll(/\s*[\r\n]+\s*/g, " ").trim();
  printNote(`zabcheck: ${line(message)}${hint === "" ? "" : ` (${line(hint)})`}`);
}

/** Writes a line to standard error. Like all output, it is redacted. */
export function printNote(line: string): void {
  process.stderr.write(`${redact(line)}\n`);
}

/** Writes a line of results to standard output. */
export function print(line: string): void {
  process.stdout.write(`${coloured(redact(line), process.stdout)}\n`);
}

/** Writes the object of `--json` to standard output. */
export function printJson(output: object): void {
  process.stdout.write(`${JSON.stringify(redactData(output))}\n`);
}

/** Sets the exit code. Each command calls it once, with its verdict. */
export function exitWith(outcome: Outcome): void {
  process.exitCode = exitCodeOf(outcome);
}

/** The option for a key: "--upgrade-to" for `upgradeTo`. */
export function flagOf(key: string): string {
  return `--${key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/** Throws InvalidArgumentError unless the path is absolute and has no empty name. */
export function parseZnodePath(text: string): string {
  if (!/^(?:\/|(?:\/[^/]+)+)$/.test(text))
    throw new InvalidArgumentError("expected the path of a znode, such as /app/leader");
  return text;
}
