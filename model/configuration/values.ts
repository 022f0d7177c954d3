import { inWords } from "../plural.ts";
import type { ConfigProblem } from "./setting.ts";

/* The kinds of values, as Java and ZooKeeper parse them. */

/** What is wrong with a value. `expected` continues the words "which is not". */
export interface Mismatch {
  readonly kind: ConfigProblem["kind"];
  readonly expected: string;
}

export type ValueKind = (value: string) => Mismatch | undefined;

function kindOf(expected: string, isValid: (value: string) => boolean): ValueKind {
  return (value) => (isValid(value) ? undefined : { kind: "refused", expected });
}

/** For a value on which only some servers fail, or on which they fail only after an election. */
export function doubted(kind: ValueKind): ValueKind {
  return (value) => {
    const mismatch = kind(value);
    return mismatch && { ...mismatch, kind: "suspect" };
  };
}

function fits(text: string, bits: number): boolean {
  return /^[+-]?\d+$/.test(text) && BigInt.asIntN(bits, BigInt(text)) === BigInt(text);
}

/** Integer.parseInt; undefined where that throws. */
export function parseInteger(text: string = ""): number | undefined {
  return fits(text, 32) ? Number(text) : undefined;
}

/** Long.parseLong; undefined where that throws. */
export function parseLong(text: string): number | undefined {
  return fits(text, 64) ? Number(text) : undefined;
}

/** Integer.getInteger; undefined where that takes its default. */
export function decodeInteger(text: string = ""): number | undefined {
  const [, sign, hexadecimal, octal, decimal] =
    /^([+-]?)(?:(?:0x|#)([\da-f]+)|(0[0-7]*)|([1-9]\d*))$/i.exec(text) ?? [];
  if (sign === undefined) return undefined;
  const size = hexadecimal
    ? Number.parseInt(hexadecimal, 16)
    : Number.parseInt(octal ?? decimal!, octal ? 8 : 10);
  return parseInteger(`${sign}${size}`);
}

/** Boolean.parseBoolean. */
export function isTrue(text: string | undefined): boolean {
  return text?.toLowerCase() === "true";
}

const portMax = 65_535;

export function parsePort(text: string | undefined): number | undefined {
  const number = parseInteger(text);
  return number !== undefined && number >= 0 && number <= portMax ? number : undefined;
}

/** String.split, which drops empty parts at the end. */
export function split(text: string, separator: string): readonly string[] {
  const parts = text.split(separator);
  return text === "" ? parts : parts.slice(0, parts.findLastIndex((part) => part !== "") + 1);
}

/** Whether a name service could know it. Java takes an empty name for the loopback address. */
export function isHost(text: string): boolean {
  const isIpv6 = /^\[?[\da-f.]*(:[\da-f.]*){2,}(%[\w.-]+)?\]?$/i.test(text);
  if (/^\d+(\.\d+){3,}$/.test(text))
    return text.split(".").length === 4 && text.split(".").every((part) => Number(part) <= 255);
  return isIpv6 || /^[\w.-]*$/.test(text);
}

export const integer: ValueKind = kindOf("a whole number of 32 bits", (value) => fits(value, 32));
export const long: ValueKind = kindOf("a whole number", (value) => fits(value, 64));
export const port: ValueKind = kindOf("a port number", (value) => parsePort(value) !== undefined);
export const host: ValueKind = kindOf("a host's name or address", isHost);

export const nonZero: ValueKind = kindOf("a number other than 0", (value) => decodeInteger(value) !== 0);

export const decimal: ValueKind = kindOf("a decimal number", (value) =>
  /^\s*[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?[fd]?\s*$/i.test(value),
);

export const interval: ValueKind = kindOf("a whole number, alone or with ms, s, m, h or d", (value) =>
  fits(value.replace(/(ms|MS|[smhdSMHD])$/, ""), 32),
);

/** A folder's name may have any characters, but these show that somebody expected a shell. */
export const path: ValueKind = doubted(
  kindOf("a plain path", (value) => !/^$|^["'~]|\s#|\$[{A-Z]|\p{Cc}/u.test(value)),
);

/** In any case of letters. */
export function oneOf(...words: readonly string[]): ValueKind {
  const expected = inWords(words).replace(" and ", " or ");
  return kindOf(expected, (value) => words.includes(value.toLowerCase()));
}

/** Text that is not a number passes: either another row refuses it, or the server takes its default. */
export function between(least: number, most: number, parse: typeof parseInteger = decodeInteger): ValueKind {
  const range = most === Infinity ? `at least ${least}` : `between ${least} and ${most}`;
  return kindOf(least === most ? String(least) : range, (value) => {
    const number = parse(value) ?? least;
    return number >= least && number <= most;
  });
}

/** One of ZooKeeper's classes, given without its package prefix. A class of another package may be installed. */
export function className(...stock: readonly string[]): ValueKind {
  const prefix = "org.apache.zookeeper.";
  return (value) => {
    if (stock.some((name) => prefix + name === value)) return undefined;
    const isForeign = /^([\w$]+\.)+[\w$]+$/.test(value) && !value.startsWith(prefix);
    return { kind: isForeign ? "suspect" : "refused", expected: "one of ZooKeeper's classes for it" };
  };
}
