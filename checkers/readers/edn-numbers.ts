import { exactInteger } from "../../model/history/index.ts";

/** The patterns of clojure.lang.EdnReader. */
// Its groups are the sign, then one of 42, 0x2A, 052, or the radix and the digits of 2r101010.
const integer =
  /^([-+]?)(?:(0|[1-9][0-9]*)|0[xX]([0-9A-Fa-f]+)|0([0-7]+)|([1-9][0-9]?)[rR]([0-9A-Za-z]+))N?$/;
const ratio = /^([-+]?[0-9]+)\/([0-9]+)$/;
const float = /^(?![-+]?0[0-9]+M?$)([-+]?[0-9]+(?:\.[0-9]*)?(?:[eE][-+]?[0-9]+)?)(M?)$/;
/** The longest integer that is read. More digits would take too long. */
const digitsMax = 10_000;
/** A double holds every decimal of this many digits. */
const exactDigits = 15;

/**
 * A number as Clojure reads it: 42, -7N, 0x2A, 052, 2r101010, 4/2, 1.5, 1e3M. A value that a JavaScript
 * number cannot hold becomes text: integers beyond 2^53 in decimal digits, other ratios as "1/3", long
 * decimals as they are written. Undefined if the text is not a number.
 */
export function readNumber(token: string): number | string | undefined {
  const whole = integer.exec(token);
  if (whole !== null) {
    const [, sign, decimal, hex, octal, radix, digits] = whole;
    if (token.length > digitsMax) return undefined;
    let size: bigint | undefined;
    if (decimal !== undefined) size = BigInt(decimal);
    else if (hex !== undefined) size = BigInt(`0x${hex}`);
    else if (octal !== undefined) size = BigInt(`0o${octal}`);
    else size = inRadix(digits as string, Number(radix));
    return size === undefined ? undefined : exactInteger(sign === "-" ? -size : size);
  }

  const [, numerator, denominator] = token.length > digitsMax ? [] : (ratio.exec(token) ?? []);
  if (numerator !== undefined)
    return reduceRatio(BigInt(numerator.replace("+", "")), BigInt(denominator as string));

  const [, decimal, isExact] = float.exec(token) ?? [];
  if (decimal === undefined) return undefined;
  const value = Number(decimal);
  const significant = decimal
    .replace(/[eE].*/, "")
    .replaceAll(/\D/g, "")
    .replace(/^0+/, "")
    .replace(/0+$/, "");
  const isRepresentable = Number.isFinite(value) && (isExact === "" || significant.length <= exactDigits);
  return isRepresentable ? value : decimal;
}

function inRadix(digits: string, radix: number): bigint | undefined {
  let value = 0n;
  for (const digit of digits) {
    const worth = Number.parseInt(digit, 36);
    if (radix > 36 || worth >= radix) return undefined;
    value = value * BigInt(radix) + BigInt(worth);
  }
  return value;
}

function reduceRatio(numerator: bigint, denominator: bigint): number | string | undefined {
  if (denominator === 0n) return undefined;
  let divisor = denominator;
  let rest = numerator < 0n ? -numerator : numerator;
  while (rest !== 0n) [divisor, rest] = [rest, divisor % rest];
  const above = numerator / divisor;
  const below = denominator / divisor;
  return below === 1n ? exactInteger(above) : `${above}/${below}`;
}
