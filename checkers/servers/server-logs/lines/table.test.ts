import * as fc from "fast-check";
import { expect, test } from "vitest";
import { eventsIn } from "./event-table.ts";
import { type Fields, Table, piecesOf } from "./table.ts";

test.for<readonly [string, string, Fields | undefined]>([
  ["Got 0x{zxid:x} of {id:d}", "Got 0x1f of  12, and more", { zxid: 31, id: 12 }],
  ["Got 0x{zxid:x}", "path /Got 0x1f", undefined],
  ["{}Got 0x{zxid:x}", "path /Got 0x1f", { zxid: 31 }],
  ["LOOKING$", "LOOKING", {}],
  ["LOOKING$", "LOOKING x", undefined],
  ["Reading ~{}snapshot.{zxid:x}", "Reading /snapshot.d/snapshot.10", { zxid: 16 }],
  [
    "(a.b) {role:w} {:d} {address:s}",
    "(a.b) leading -1 /10.0.0.1:2 x",
    { role: "leading", address: "/10.0.0.1:2" },
  ],
  ["(a.b)", "(axb)", undefined],
])("the row %j finds in %j the fields %j", ([pattern, text, fields]) => {
  expect(new Table([["key", [pattern]]]).matches(text)[0]?.[1]).toEqual(fields);
});

test("the named groups of an expression are numbers", () => {
  expect(new Table([["key", [/is (?<bytes>\d+)/]]]).matches("it is 12")).toEqual([["key", { bytes: 12 }]]);
});

test("the pieces of a message leave out its holes", () => {
  expect(piecesOf("a {id:d} b~c{}$")).toEqual([
    ["a ", " b"],
    ["c", ""],
  ]);
});

test("the index of a table finds what its rows find one by one", async () => {
  const words = (...choices: readonly string[]): fc.Arbitrary<string> =>
    fc.array(fc.constantFrom(...choices), { minLength: 1, maxLength: 4 }).map((each) => each.join(""));
  const rows = fc.array(fc.array(words("aa", "aab", "b", "{}", "{:d}"), { maxLength: 2 }), { maxLength: 6 });
  await fc.assert(
    fc.property(rows, words("aa", "b", "1"), (patterns, text) => {
      const matches = (pattern: string): boolean =>
        new RegExp(`^${pattern.replaceAll("{}", ".*").replaceAll("{:d}", "1+")}`).test(text);
      const expected = patterns.flatMap((each, key) => (each.some(matches) ? [key] : []));
      const table = new Table(patterns.entries());
      expect(table.matches(text).map(([key]) => key)).toEqual(expected);
      expect(table.keyOf(text)).toBe(expected[0]);
    }),
    { numRuns: 500 },
  );
});

test.each([
  ["zookeeper.service: Deactivated successfully.", "stops"],
  ["zk-2 exited with code 0", "stops"],
  ["zk-2 exited with code 137", "fails"],
  ["STDOUT: # java.lang.OutOfMemoryError: Java heap space", "jvmError"],
  ['zk1: #   Executing /bin/sh -c "kill -9 41"...', "jvmKillsItself"],
  ["Out of memory: Killed process 41 (java)", "jvmError"],
])("a supervisor or collector that writes %s says %s", (line, event) => {
  expect(eventsIn(line)).toHaveProperty(event);
});
