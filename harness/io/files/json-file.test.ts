import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { parseDurationMs, parseSizeBytes } from "../terminal/command-line.ts";
import { readJsonFile } from "./json-file.ts";
import { parseJson, parseJsonSequence } from "./parse-json.ts";

const folder = mkdtempSync(join(tmpdir(), "zabcheck-json-"));
afterAll(() => rmSync(folder, { recursive: true }));

function read(content: string | Buffer): unknown {
  writeFileSync(join(folder, "a.json"), content);
  return readJsonFile(join(folder, "a.json"), "a hint");
}

test("plain JSON is read as JSON.parse reads it", async () => {
  await fc.assert(
    fc.property(fc.json(), (text) => {
      expect(parseJson(text, "a", "")).toEqual(JSON.parse(text));
    }),
  );
  expect(Object.keys(read('{"__proto__": {"a": 1}}') as object)).toEqual(["__proto__"]);
});

const clean = '{"name": "Zürich // 1", "runs": [1, {"name": 2}]}';

test.each([
  ["a byte order mark", `\uFEFF${clean}`],
  ["UTF-16", Buffer.from(`\uFEFF${clean}\r\n`, "utf16le")],
  ["UTF-16 with the high byte first", Buffer.from(`\uFEFF${clean}`, "utf16le").swap16()],
  ["comments and trailing commas", '// mine\n{"name": "Zürich // 1", /* two */ "runs": [1, {"name": 2,},],}'],
])("a file with %s gives the clean file's value", (_, content) => {
  expect(read(content)).toEqual(JSON.parse(clean));
});

test.each([
  ['{"runs": [],\n "runs": [1]}', ':2:2: the key "runs" is repeated'],
  ['[{"a": {"b": 1, "\\u0062": 2}}]', 'the key "b" is repeated'],
  ["[".repeat(100_000), ":1:1001: has more than 1000 nested"],
  ["{} {}", ":1:4: is not valid JSON"],
  ["", ":1:1: is not valid JSON"],
])("refusal %# names the place and the cause", (content, message) => {
  expect(() => read(content)).toThrow(message);
});

test.each(['{"a": 1}\n{"a": 2', '{"a": 1}\n{"a": 2}]', '[{"a": 1}\n{"a": 2}'])(
  "a sequence with unmatched brackets is refused at its last line: %j",
  (text) => {
    expect(() => parseJsonSequence(text, "a", "")).toThrow(
      "a:2:1: is not valid JSON: its brackets or braces",
    );
  },
);

test("a file without an end is refused", () => {
  expect(() => readJsonFile("/dev/zero", "")).toThrow("is larger than 64 MiB");
});

test.each([
  ["1h30m", 5_400_000],
  ["5 min", 300_000],
  ["2 min 18 s", 138_000],
  ["1.5 Hours", 5_400_000],
  ["250ms", 250],
])("the duration %s has %i ms", (text, ms) => expect(parseDurationMs(text)).toBe(ms));

test.each(["", "60", "1h30", "1,5h", "1.2.3s", "-5s", "0s", "5 months", "1e3s"])(
  "%j is no duration",
  (text) => {
    expect(() => parseDurationMs(text)).toThrow("expected a duration");
  },
);

test("a duration past the limit names it", () => {
  expect(() => parseDurationMs("1001h")).toThrow("at most 1000h");
});

test("a size may have the unit that we print", () => {
  expect(["4g", "4GB", "4 GiB"].map(parseSizeBytes)).toEqual([2 ** 32, 2 ** 32, 2 ** 32]);
});
