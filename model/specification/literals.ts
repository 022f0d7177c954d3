/** A value that has no parts. */
export type Atom = undefined | null | boolean | number | bigint | string;

/** An atom as JavaScript writes it. Unlike JSON, this keeps `undefined`, `1n`, `NaN`, `Infinity` and `-0`. */
export function literalOf(atom: Atom): string {
  if (typeof atom === "string") return JSON.stringify(atom);
  if (typeof atom === "bigint") return `${atom}n`;
  return Object.is(atom, -0) ? "-0" : String(atom);
}

/** The inverse of `literalOf`. Throws SyntaxError for other texts. */
export function parseLiteral(literal: string): Atom {
  if (literal === "undefined") return undefined;
  if (literal.endsWith("n")) return BigInt(literal.slice(0, -1));
  return /^(?:NaN|-?Infinity)$/.test(literal) ? Number(literal) : (JSON.parse(literal) as Atom);
}
