/**
 * A string is a message of ZooKeeper, as its source has it. It is matched from the start of a text:
 *
 *     {}         any text, so "{}Len error" matches anywhere
 *     {zxid:x}   a field: `x` a hexadecimal number, `d` a decimal one, `w` a word, `s` a string without spaces
 *     {:d}       the same, without a field
 *     ~          nothing: the source joins two strings here
 *     $          at the end: nothing may follow
 *
 * A RegExp is for the text of the JVM, a library or systemd. Its named groups are decimal numbers.
 */
export type Pattern = string | RegExp;

export type Fields = { readonly [name: string]: number | string };

/** A row whose key is `Key` has matched. */
export type Match<Key> = readonly [key: Key, fields: Fields];

const holes = {
  x: { source: "[0-9a-f]+", parse: (text: string): number => Number.parseInt(text, 16) },
  d: { source: String.raw` *-?\d+`, parse: Number },
  w: { source: String.raw`\w+`, parse: String },
  s: { source: "[!-~]{1,300}", parse: String },
} as const;

const hole = /\{(?:(\w*):([xdws]))?\}/g;

/** Rows are looked up by this many characters, because most lines begin differently from most rows. */
const prefixLength = 4;

interface Row<Key> {
  readonly key: Key;
  /** Undefined unless every match begins with these characters. */
  readonly prefix: string | undefined;
  /** Every match contains it. That is tested faster than the expression. */
  readonly needle: string;
  readonly expression: RegExp;
  readonly parsers: ReadonlyMap<string, (text: string) => number | string>;
}

/** Patterns, each under a key. The order of the rows is their precedence. */
export class Table<Key> {
  readonly patterns: readonly Pattern[];
  readonly #all: RowsByPrefix<Key>;
  /** One search for the needles of all rows without a prefix. Without a hit, `#rest` has the candidates. */
  readonly #anyNeedle: RegExp;
  readonly #rest: RowsByPrefix<Key>;

  constructor(entries: Iterable<readonly [Key, readonly Pattern[]]>) {
    const keyed = [...entries].flatMap(([key, patterns]) => patterns.map((pattern) => ({ key, pattern })));
    const rows = keyed.map(({ key, pattern }) => ({ key, ...compile(pattern) }));
    this.patterns = keyed.map(({ pattern }) => pattern);
    const floating = rows.filter(({ prefix, needle }) => prefix === undefined && needle !== "");
    this.#all = byPrefix(rows);
    this.#anyNeedle = new RegExp(floating.map(({ needle }) => RegExp.escape(needle)).join("|"));
    this.#rest = byPrefix(rows.filter((row) => !floating.includes(row)));
  }

  /** The key of the first row that matches. */
  keyOf(text: string): Key | undefined {
    return this.#candidates(text).find((row) => text.includes(row.needle) && row.expression.test(text))?.key;
  }

  /** For each key, its first row that matches. */
  matches(text: string): readonly Match<Key>[] {
    const matches: Match<Key>[] = [];
    for (const { key, needle, expression, parsers } of this.#candidates(text)) {
      if (!text.includes(needle) || matches.at(-1)?.[0] === key) continue;
      const match = expression.exec(text);
      if (match === null) continue;
      const fields: { [name: string]: number | string } = {};
      for (const [name, value] of Object.entries(match.groups ?? {}))
        fields[name] = (parsers.get(name) ?? Number)(value);
      matches.push([key, fields]);
    }
    return matches;
  }

  #candidates(text: string): readonly Row<Key>[] {
    const rows = this.#anyNeedle.test(text) ? this.#all : this.#rest;
    return rows.get(text.slice(0, prefixLength)) ?? rows.get(undefined) ?? [];
  }
}

/** The rows that can match a text with each prefix, and under undefined those for any other text. */
type RowsByPrefix<Key> = ReadonlyMap<string | undefined, readonly Row<Key>[]>;

function byPrefix<Key>(rows: readonly Row<Key>[]): RowsByPrefix<Key> {
  const prefixes = new Set(rows.map(({ prefix }) => prefix));
  return new Map(
    [...prefixes].map((prefix) => [prefix, rows.filter((row) => (row.prefix ?? prefix) === prefix)]),
  );
}

/** The fixed text of a message: for each string that the source joins, the pieces between its holes. */
export function piecesOf(template: string): readonly (readonly string[])[] {
  return template
    .replace(/\$$/, "")
    .split("~")
    .map((part) => part.replaceAll(hole, "\n").split("\n"));
}

function compile(pattern: Pattern): Omit<Row<never>, "key"> {
  const parsers = new Map<string, (text: string) => number | string>();
  if (typeof pattern !== "string") return { prefix: undefined, needle: "", expression: pattern, parsers };

  const template = pattern.replaceAll("~", "");
  const pieces = piecesOf(template)[0]!;
  let source = RegExp.escape(pieces[0]!);
  for (const [at, [, name, type]] of [...template.matchAll(hole)].entries()) {
    const kind = holes[type as keyof typeof holes];
    if (name) parsers.set(name, kind.parse);
    source += type === undefined ? ".*" : `(?${name ? `<${name}>` : ":"}${kind.source})`;
    source += RegExp.escape(pieces[at + 1]!);
  }
  if (template.endsWith("$")) source += " *$";
  return {
    prefix: pieces[0]!.length >= prefixLength ? pieces[0]!.slice(0, prefixLength) : undefined,
    needle: pieces.reduce((longest, piece) => (piece.length > longest.length ? piece : longest)),
    expression: new RegExp(template.startsWith("{}") ? source.slice(".*".length) : `^${source}`),
    parsers,
  };
}
