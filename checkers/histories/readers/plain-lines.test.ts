import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { InputError } from "../../../model/index.ts";
import type { Format } from "./history-reader.ts";
import { notPlain, PlainLines } from "./plain-lines.ts";
import { readPieces } from "./testing/pieces.ts";

/** The events with their lines and the warnings, or why the text is refused. */
function outcomeOf(format: Format, text: string, size: number): unknown {
  try {
    const history = readPieces(format, new TextEncoder().encode(text), size, "file");
    return { ...history, locate: history.events.map((event) => history.locate(event)), lineOf: undefined };
  } catch (error) {
    if (error instanceof InputError) return error.message;
    throw error;
  }
}

const first = { index: "0", time: "0", process: "1", type: "invoke", f: "read", value: "null" };
type Fields = typeof first;

/** Mostly one of the usual texts, so that most lines have at most one oddity. */
function mostly(usual: readonly string[], odd: readonly string[]): fc.Arbitrary<string> {
  return fc.oneof({ arbitrary: fc.constantFrom(...usual), weight: 6 }, fc.constantFrom(...odd));
}

const number = mostly(["1", "20", "4000"], ["0", "010", "-1", "1.5", "9007199254740993", "", '"7"']);
const usualValues = ["null", "1", "-2", '"a, b}"', "[3,[4,null]]", "[3 [4 nil]]", ":b"];
const oddValues = [
  "0x1f",
  "07",
  "1N",
  "1e999",
  "a",
  " ",
  "[",
  "]",
  "}",
  "{}",
  '"',
  '"\\""',
  '"é"',
  "#{1}",
  ";",
];
const value = mostly(usualValues, [...oddValues, "9007199254740993", `[${"1,".repeat(60)}1]`]);
const fields = fc.record({
  index: number,
  time: number,
  process: number,
  type: mostly(["invoke", "ok", "info"], ["OK", ":ok", "begin"]),
  f: mostly(["read", "delete-min"], [":read", "", "a/b", "drain"]),
  value: fc.oneof(
    value,
    fc.tuple(value, value).map((parts) => parts.join("")),
  ),
});
const order = fc.shuffledSubarray(Object.keys(first) as (keyof Fields)[], { minLength: 5 });
/** What stands before, between and after the two lines. */
const frame = fc.oneof(
  fc.constant(["", "", ""]),
  fc.constantFrom(["[", "", "]"], ["[", "]", ""], ["", "#_", ""], ["", '{:a "', '"}']),
);

const isName = (name: string): boolean => name === "type" || name === "f";
const inJson = (name: string, text: string): string => `"${name}":${isName(name) ? `"${text}"` : text}`;
const inEdn = (name: string, text: string): string => `:${name} ${isName(name) ? ":" : ""}${text}`;

test.each([
  ["jepsen-edn", "", inEdn],
  ["jepsen-json", "", inJson],
  ["zabcheck", '{"format":"zabcheck-history","version":1}\n', inJson],
] as const)("the shortcut reads a line of %s as the parser does", async (format, header, entryOf) => {
  using shortcut = vi.spyOn(PlainLines.prototype, "read");
  const ending = fc.constantFrom("\n", "\r\n", ",\n");
  const property = fc.property(
    order,
    fields,
    frame,
    ending,
    (names, second, [before, between, after], end) => {
      const line = (event: Fields): string =>
        `{${names.map((name) => entryOf(name, event[name])).join(", ")}}${end}`;
      const text = `${header}${before}\n${line(first)}${between}\n${line(second)}${after}`;
      const fast = outcomeOf(format, text, 50);
      using _off = vi.spyOn(PlainLines, "like").mockReturnValue(undefined);
      expect(fast).toEqual(outcomeOf(format, text, 50));
    },
  );
  await fc.assert(property, { numRuns: 700, seed: 1 });
  expect(shortcut.mock.results.filter((result) => result.value !== notPlain).length).toBeGreaterThan(10);
});

test("more different values than the shortcut remembers are all read", () => {
  const values = Array.from({ length: 10_000 }, (_, at) => [at % 7001, at % 3]);
  const lines = values.map((each, process) =>
    JSON.stringify({ process, type: "invoke", f: "write", value: each }),
  );
  const { events } = readPieces("jepsen-json", new TextEncoder().encode(lines.join("\n")), 4096);
  expect(events.map((event) => event.value)).toEqual(values);
});
