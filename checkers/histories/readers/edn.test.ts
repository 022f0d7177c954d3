import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { EdnError, parseEdn } from "./edn.ts";

describe("EDN", () => {
  test.each([
    ["nil", null],
    ["null", null],
    ["[1 -2 3.5 true, false]", [1, -2, 3.5, true, false]],
    ['"a\\n\\"\\u0041"', 'a\n"A'],
    ['{:a 1 :b/c [:x] "k" nil}', { a: 1, "b/c": [":x"], k: null }],
    ["#{2 1}", [1, 2]],
    ["(1 ; one\n 2 #_ 3)", [1, 2]],
    ["\\space", " "],
  ])("%s is read", (text, value) => {
    expect(parseEdn(text)).toEqual(value);
  });

  test.each(["{:a}", "[1", '"a', "{:a 1 :a 2}", "1x", ")", "", "1 2", "\\nothing", "[".repeat(300)])(
    "%s is refused",
    (text) => {
      expect(() => parseEdn(text)).toThrow(EdnError);
    },
  );

  test("any text gives a value or an EdnError", async () => {
    await fc.assert(
      fc.property(
        fc.string({ unit: fc.constantFrom(...'[](){}#\\":;,_ n1a\n'.split("")), maxLength: 40 }),
        (text) => {
          try {
            parseEdn(text);
          } catch (error) {
            expect(error).toBeInstanceOf(EdnError);
          }
        },
      ),
    );
  });

  test.each([
    ["decimal, also with a sign or an N", "[42 +42 -42 42N]", [42, 42, -42, 42]],
    ["hexadecimal", "[0x2A 0X2a -0x2a 0x2aN]", [42, 42, -42, 42]],
    ["octal after a zero", "[052 00 -052]", [42, 0, -42]],
    ["of another radix", "[2r101010 36rZZ 16r2a]", [42, 1295, 42]],
    ["ratios, reduced", "[1/3 2/6 84/2 -3/9]", ["1/3", "1/3", 42, "-1/3"]],
    ["floating", "[1.5 1. 1e3 1.5E-3 1e3M 0.10M]", [1.5, 1, 1000, 0.0015, 1000, 0.1]],
    [
      "beyond 2^53",
      "[9007199254740993 -12345678901234567890N]",
      ["9007199254740993", "-12345678901234567890"],
    ],
    ["beyond 2^53 in hexadecimal", "0xffffffffffffffff", "18446744073709551615"],
    ["decimals of more digits than a number holds", "1234567890.123456789012M", "1234567890.123456789012"],
    ["infinite or none", "[##Inf ##-Inf ##NaN 1e400]", ["Infinity", "-Infinity", "NaN", "1e400"]],
  ])("numbers %s are read as in Clojure", (_, text, value) => {
    expect(parseEdn(text)).toEqual(value);
  });

  test.each([
    ["records", "#jepsen.history.Op{:index 0}", { index: 0 }],
    ["tagged values", '[#inst "2026-03-18" #uuid "f8"]', ["2026-03-18", "f8"]],
    ["objects", '#object[java.lang.Object 0x1f "Object@1f"]', ["java.lang.Object", 31, "Object@1f"]],
    ["objects of old releases", "[#<Object java.lang.Object@1f> 1]", ["<Object java.lang.Object@1f>", 1]],
    ["maps with a namespace", "#:jepsen{:type :ok :x/y 1 :_/z 2}", { "jepsen/type": ":ok", "x/y": 1, z: 2 }],
    ["metadata", "[^:private a ^{:doc {}} {:b 1}]", ["a", { b: 1 }]],
    ["patterns and variables", `[#"a\\d" #'user/x]`, ["a\\d", "user/x"]],
    ["characters", "[\\a \\newline \\u0041 \\o101 \\( \\\\]", ["a", "\n", "A", "A", "(", "\\"]],
    ["octal escapes", '"\\101\\0"', "A\0"],
    ["discarded forms", "[#_ #_ 1 2 3 #_{:a 1}]", [3]],
  ])("%s are read as Clojure prints them", (_, text, value) => {
    expect(parseEdn(text)).toEqual(value);
  });

  test.each(["08", "0x", "0xg", "2r2", "37r1", "1/0", "1/x", "1.2.3", "1NN", "#:a 1", "#<a", "^a", "\\o400"])(
    "%s is refused, as by Clojure",
    (text) => {
      expect(() => parseEdn(text)).toThrow(EdnError);
    },
  );
});

test("tells apart keywords that differ in any one letter", () => {
  const words = [":aaaa", ":baaa", ":abaa", ":aaba", ":aaab", ":aaaa"];
  expect(parseEdn(`[${words.join(" ")}]`)).toEqual(words);
});

test.each(["##constructor", "\\constructor"])("%s does not reach Object.prototype", (text) => {
  expect(() => parseEdn(text)).toThrow(EdnError);
});
