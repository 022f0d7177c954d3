/**
 * Integers that a JavaScript number cannot hold, which is most of those beyond 2^53. A history keeps them as
 * decimal text, so each equals only itself. An integer stays a number if that number prints with the same
 * digits.
 */

/** 2^53 has 16 digits, so every shorter integer fits into a number. */
const longInteger = /^-?[1-9]\d{15,}$/;

/** Whether a value is such an integer, kept as text. */
export function isLongInteger(value: unknown): value is string {
  return typeof value === "string" && longInteger.test(value) && String(Number(value)) !== value;
}

/** The integer as a number if that keeps its digits, otherwise as its decimal text. */
export function exactInteger(value: bigint): number | string {
  const text = String(value);
  return isLongInteger(text) ? text : Number(text);
}

/** The value as an integer of any size; undefined if it is not one. */
export function integerOf(value: number | string): bigint | undefined {
  const text = String(value);
  return /^-?\d+$/.test(text) ? BigInt(text) : undefined;
}

/** A time that a number may not hold, such as nanoseconds since 1970, in two exact parts. */
export class LongTime {
  static readonly lowDigits = 9;
  readonly #high: number;
  readonly #low: number;

  constructor(high: number, low: number) {
    this.#high = high;
    this.#low = low;
  }

  static of(time: number | string | LongTime): LongTime {
    if (time instanceof LongTime) return time;
    const exact = integerOf(time);
    if (exact === undefined) return new LongTime(0, Number(time));
    return new LongTime(Number(exact / 1_000_000_000n), Number(exact % 1_000_000_000n));
  }

  /** Exact up to 2^53, which is 104 days in nanoseconds. */
  since(origin: LongTime): number {
    return 1e9 * (this.#high - origin.#high) + (this.#low - origin.#low);
  }

  /** The nearest number. */
  valueOf(): number {
    return 1e9 * this.#high + this.#low;
  }
}

/**
 * Negative, zero or positive if the first number is less than, equal to or greater than the second. Long
 * integers count as numbers.
 */
export function compareNumbers(a: number | string, b: number | string): number {
  const difference = Number(a) - Number(b);
  // Rounding never reverses an order, so a difference between the rounded values has the right sign.
  if (difference !== 0 || (typeof a === "number" && typeof b === "number")) return difference;
  // Different long integers can round to the same number.
  const exactDifference = (integerOf(a) ?? 0n) - (integerOf(b) ?? 0n);
  return Math.sign(Number(exactDifference));
}

/** The sum of two numbers; exact if both are integers. */
export function sumOf(a: number | string, b: number | string): number | string {
  if (Number.isSafeInteger(a) && Number.isSafeInteger(b)) {
    const sum = (a as number) + (b as number);
    if (Number.isSafeInteger(sum)) return sum;
  }
  const left = integerOf(a);
  const right = integerOf(b);
  return left === undefined || right === undefined ? Number(a) + Number(b) : exactInteger(left + right);
}

/**
 * Numbers that `JSON.parse` may change: integers of 16 digits or more, and powers of ten that may be
 * infinite.
 */
function mayChange(text: string): boolean {
  return sixteenDigits.test(text) || /[eE][+\d]\d\d/.test(text);
}

/** V8 finds this six times faster than `\d{16}`. */
const sixteenDigits = new RegExp("\\d".repeat(16));
/** A number such as -1.5e3, exactly at `lastIndex`. */
const jsonNumber = /-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/y;
const quote = '"'.charCodeAt(0);
const backslash = "\\".charCodeAt(0);
const minus = "-".charCodeAt(0);
const digit0 = "0".charCodeAt(0);
const digit9 = "9".charCodeAt(0);

/** Like `JSON.parse`, but long integers keep their value, as text. Throws SyntaxError for invalid JSON. */
export function parseExactJson(text: string): unknown {
  // `mayChange` also matches within strings. Such a match only costs the time of the scan.
  return JSON.parse(mayChange(text) ? withLongNumbersQuoted(text) : text) as unknown;
}

/** Turns `[1, 9007199254740993]` into `[1, "9007199254740993"]`. Digits within strings stay as they are. */
function withLongNumbersQuoted(text: string): string {
  const parts: string[] = [];
  let copiedUpTo = 0;
  let at = 0;
  while (at < text.length) {
    const literal = numberAt(text, at);
    if (literal === undefined) {
      at = text.charCodeAt(at) === quote ? skipString(text, at) : at + 1;
      continue;
    }

    if (isChangedByParsing(literal)) {
      parts.push(text.slice(copiedUpTo, at), `"${literal}"`);
      copiedUpTo = at + literal.length;
    }
    at += literal.length;
  }
  return parts.join("") + text.slice(copiedUpTo);
}

/** Returns the text of the number that begins at a position, if one does. */
function numberAt(text: string, at: number): string | undefined {
  const code = text.charCodeAt(at);
  const beginsNumber = code === minus || (code >= digit0 && code <= digit9);
  if (!beginsNumber) return undefined;
  jsonNumber.lastIndex = at;
  return jsonNumber.exec(text)?.[0];
}

/** Returns the position after the string's closing quote. */
function skipString(text: string, openingQuoteAt: number): number {
  let at = openingQuoteAt + 1;
  while (at < text.length && text.charCodeAt(at) !== quote) {
    const isEscape = text.charCodeAt(at) === backslash;
    at += isEscape ? 2 : 1;
  }
  return at + 1;
}

function isChangedByParsing(digits: string): boolean {
  return isLongInteger(digits) || !Number.isFinite(Number(digits));
}
