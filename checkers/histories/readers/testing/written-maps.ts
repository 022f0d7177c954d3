import * as fc from "fast-check";

/* Histories as text, with one map for each event, in many layouts. Some have a mistake. */

export type MapFormat = "jepsen-edn" | "jepsen-json" | "zabcheck";

function mostly<T>(usual: fc.Arbitrary<T>, odd: fc.Arbitrary<T>, weight: number): fc.Arbitrary<T> {
  return fc.oneof({ arbitrary: usual, weight }, odd);
}

function oneOf(words: string): fc.Arbitrary<string> {
  return fc.constantFrom(...words.split(" "));
}

const digits = fc.stringMatching(/^-?[1-9]\d{0,23}$/);
const commonAtoms = fc.oneof(
  digits,
  oneOf(`0 -0 7 1.5 0.25e3 1e999 9007199254740991 9007199254740992 9007199254740993 true null "" "a" "é😀"`),
  fc.constantFrom('"a, b}"', '"\\"]\\\\"', '"\\u00e9\\n"', '"\ufeffa"', `"${"long ".repeat(14)}"`),
  fc.stringMatching(/^"[a-c/]{0,20}"$/),
);
const ednAtoms = fc.oneof(
  oneOf('nil :a :a/b a.b$c - 010 0x1f 1N 1. 1.5M 4/2 \\a \\} ##Inf #\'a #"a" #inst"1" :a#b :é'),
  fc.constantFrom('#uuid "1"', "^:a b", "#_ 1 2", '"a\nb"', '"a\tb"', "; }\n1", "#a #b 1"),
);
const brokenAtoms = fc.constantFrom(
  ...`08 1x 1.2.3 - : [ ] } ) " "\\x" "\\u12" # #1 , 1,2 "a""b"`.split(" "),
  "",
);

interface Syntax {
  readonly atom: fc.Arbitrary<string>;
  readonly key: (name: string) => fc.Arbitrary<string>;
  readonly name: (name: string) => string;
  readonly separator: fc.Arbitrary<string>;
  readonly brackets: fc.Arbitrary<string>;
  readonly opening: fc.Arbitrary<string>;
}

function syntaxOf(format: MapFormat): Syntax {
  const blanks = format === "zabcheck" ? [" ", "\t "] : [" ", "\t ", "\n ", "\r\n", "\r"];
  const blank = mostly(fc.constant(""), fc.constantFrom(...blanks), 12);
  if (format !== "jepsen-edn")
    return {
      atom: mostly(commonAtoms, fc.oneof(brokenAtoms, ednAtoms), 60),
      key: (name) => fc.tuple(blank, blank).map(([before, after]) => `"${name}"${before}:${after}`),
      name: (name) => `"${name}"`,
      separator: fc.tuple(blank, blank).map((both) => both.join(",")),
      brackets: blank.map((inside) => `[${inside}@${inside}]`),
      opening: blank.map((after) => `{${after}`),
    };
  return {
    atom: mostly(mostly(commonAtoms, ednAtoms, 3), brokenAtoms, 60),
    key: (name) =>
      fc
        .tuple(mostly(fc.constant(`:${name}`), fc.constantFrom(`"${name}"`, name), 20), blank)
        .map((both) => both.join(" ")),
    name: (name) => `:${name}`,
    separator: fc.tuple(fc.constantFrom(", ", " ", ","), blank).map((both) => both.join("")),
    brackets: fc.constantFrom("[@]", "[@]", "[ @,]", "(@)", "#{@}", "#a[@]"),
    opening: mostly(fc.constantFrom("{", "{ ", "#a.Op{"), fc.constantFrom("#:a{", "^:a {", "#_{} {"), 20),
  };
}

type Field = readonly [name: string, value: fc.Arbitrary<string>];

function mapOf(syntax: Syntax, fields: readonly Field[]): fc.Arbitrary<string> {
  const entries = fields.map(([name, value]) =>
    fc.tuple(syntax.key(name), value).map((both) => both.join("")),
  );
  return fc
    .tuple(
      syntax.opening,
      fc.tuple(...entries),
      syntax.separator,
      mostly(fc.constant("}"), fc.constant(" }"), 9),
    )
    .map(([opening, texts, separator, closing]) => opening + texts.join(separator) + closing);
}

function valueOf(syntax: Syntax, depth: number): fc.Arbitrary<string> {
  if (depth === 0) return syntax.atom;
  const inner = valueOf(syntax, depth - 1);
  const list = fc
    .tuple(syntax.brackets, fc.array(inner, { maxLength: 3 }), syntax.separator)
    .map(([brackets, items, separator]) => brackets.replace("@", () => items.join(separator)));
  const map = fc.array(oneOf("path stat version op time a b 1 __proto__"), { maxLength: 3 }).chain((names) =>
    mapOf(
      syntax,
      names.map((name) => [name, inner]),
    ),
  );
  return fc.oneof(syntax.atom, syntax.atom, list, map);
}

/** The text of a history in which each process has one operation. */
export function writtenMaps(format: MapFormat): fc.Arbitrary<string> {
  const syntax = syntaxOf(format);
  const value = valueOf(syntax, 2);
  const orOdd = (text: string): fc.Arbitrary<string> => mostly(fc.constant(text), value, 80);
  const further = fc.subarray("node debug key error zxid session a/f value".split(" "), { maxLength: 2 });
  const event = (index: number, origin: bigint, f: string): fc.Arbitrary<string> =>
    further
      .chain((names) => {
        const fields: Field[] = [
          ["index", orOdd(String(index))],
          ["time", orOdd(String(origin + BigInt(index)))],
          ["process", orOdd(String(index >> 1))],
          ["type", orOdd(syntax.name(index % 2 === 0 ? "invoke" : "ok"))],
          ["f", orOdd(syntax.name(f))],
          ["value", value],
          ...names.map((name): Field => [name, name === "zxid" ? digits : value]),
        ];
        const orders = fc.shuffledSubarray(fields, { minLength: fields.length });
        return mostly(fc.constant(fields), mostly(orders, fc.subarray(fields), 20), 2);
      })
      .chain((fields) => mapOf(syntax, fields));

  const frames: readonly (readonly [string, string, string])[] =
    format === "zabcheck"
      ? ["\n", "\r\n", " \n\n"].map((end) => ['{"format":"zabcheck-history","version":1}\n', end, end])
      : [
          ["", "\n", "\n"],
          ["", "\r\n", ""],
          ["[", ",", "]"],
          ["[\n", ",\n ", "]\n"],
          ["; {\r", "", " ; }"],
        ];
  const origins = fc.constantFrom(
    0n,
    1_700_000_000_000n,
    2n ** 53n - 2n,
    1_700_000_000_999_999_998n,
    10n ** 22n,
  );
  return fc
    .tuple(
      fc.constantFrom(...frames),
      origins,
      oneOf("read exists multi drain"),
      fc.integer({ min: 1, max: 4 }),
    )
    .chain(([[before, between, after], origin, f, length]) =>
      fc
        .tuple(...Array.from({ length }, (_, index) => event(index, origin, f)))
        .map((maps) => before + maps.join(between) + after),
    );
}

/** Mostly the text as it is. Otherwise one byte is changed, added or left out, or the end is cut off. */
export function withDamage(texts: fc.Arbitrary<string>): fc.Arbitrary<Uint8Array> {
  const inserted = fc.array(fc.oneof(fc.nat(255), fc.constantFrom(...Buffer.from('{}[]",:\\\n\r #0'))), {
    maxLength: 1,
  });
  const damage = fc.tuple(fc.noBias(fc.nat(10_000)), fc.constantFrom(0, 1, 1, Infinity), inserted);
  return fc.tuple(texts, mostly(fc.constant(undefined), damage, 2)).map(([text, how]) => {
    const bytes = [...Buffer.from(text)];
    if (how !== undefined) bytes.splice(how[0] % bytes.length, how[1], ...how[2]);
    return Uint8Array.from(bytes);
  });
}
