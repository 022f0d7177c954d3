import { InvalidArgumentError, Option } from "commander";
import { printable } from "../../../model/printable.ts";
import type { Outcome } from "../../../checkers/index.ts";
import { redactData } from "../../../model/secrets.ts";
import { coloured } from "./colour.ts";
import { exitCodeOf } from "./exit-codes.ts";
import { hintOfNames } from "./names.ts";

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

// The parsers below are for commander's `.option(flags, text, parser)`. Their errors become wrong usage.

type Units = ReadonlyMap<string, number>;

function unitsOf(sizes: { readonly [names: string]: number }): Units {
  return new Map(
    Object.entries(sizes).flatMap(([names, size]) => names.split(" ").map((name) => [name, size])),
  );
}

const durationUnitsMs = unitsOf({
  "ms millisecond milliseconds": 1,
  "s sec secs second seconds": 1000,
  "m min mins minute minutes": 60_000,
  "h hr hrs hour hours": 3_600_000,
});

const hoursMax = 1000;
export const durationMsMax: number = hoursMax * durationUnitsMs.get("h")!;

/** Converts numbers with units, such as "1.5h" or "1 h 30 min", to a positive whole number of base units. */
function parseQuantity(text: string, units: Units): number | undefined {
  let sum = 0;
  const rest = text
    .toLowerCase()
    .replaceAll(/(?<![\d.])(\d+(?:\.\d+)?)\s*([a-z]+)/g, (_, number: string, unit: string) => {
      sum += Number(number) * (units.get(unit) ?? Number.NaN);
      return "";
    });
  const quantity = Math.round(sum);
  return rest.trim() === "" && Number.isSafeInteger(quantity) && quantity > 0 ? quantity : undefined;
}

/** Converts "250ms", "60s", "5 min" or "1h30m" to milliseconds. Must be more than 0. */
export function parseDurationMs(text: string): number {
  const durationMs = parseQuantity(text, durationUnitsMs);
  if (durationMs === undefined)
    throw new InvalidArgumentError("expected a duration such as 500ms, 60s, 5m or 1h30m, and more than 0");
  if (durationMs > durationMsMax)
    throw new InvalidArgumentError(`expected a duration of at most ${hoursMax}h`);
  return durationMs;
}

/** The inverse of `parseDurationMs`: "60s", "1500ms". */
export function formatDuration(ms: number): string {
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

const sizeUnitsBytes = unitsOf({ "k kb kib": 2 ** 10, "m mb mib": 2 ** 20, "g gb gib": 2 ** 30 });

/** Converts "512m" or "4g" to bytes. Must be more than 0. */
export function parseSizeBytes(text: string): number {
  const sizeBytes = parseQuantity(text, sizeUnitsBytes);
  if (sizeBytes === undefined) {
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

/** Writes a line to standard error. Like all output, it is made printable. */
export function printNote(line: string): void {
  process.stderr.write(`${printable(line)}\n`);
}

/** Writes a line of results to standard output. */
export function print(line: string): void {
  process.stdout.write(`${coloured(printable(line), process.stdout)}\n`);
}

/** Writes the object of `--json` to standard output. */
export function printJson(output: object): void {
  process.stdout.write(`${JSON.stringify(redactData(output)).replaceAll(/\p{Cc}/gu, printable)}\n`);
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
