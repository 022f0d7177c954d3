import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkRows, toleranceGroups } from "../../../checkers/index.ts";
import { repository } from "./sessions.ts";

function textOf(file: string): string {
  const path = file.includes("/") ? file : `checkers/histories/zookeeper/testing/rules/${file}.txt`;
  return readFileSync(join(repository, path), "utf8");
}

test("each tolerance names checks that exist, and tests of its count and of both sides of its bound", () => {
  const missing = Object.values(toleranceGroups)
    .flatMap((rows) => Object.entries(rows))
    .flatMap(([name, { checks, tests }]) => {
      const [file, ...sides] = tests;
      const text = textOf(file);
      return [
        ...checks.split(" ").filter((check) => !checkRows.has(check)),
        ...[name, ...sides].filter((piece) => !text.includes(piece)),
      ].map((piece) => `${name}: ${piece}`);
    });
  expect(missing).toEqual([]);
});

test("each bound in time was tried with a violation that is cut into short pieces", () => {
  const hasTime = /\b\d[\d,.]* (?:ms|s|minutes?|hours?)\b|timeout/;
  const untried = Object.values(toleranceGroups)
    .flatMap((rows) => Object.entries(rows))
    .filter(([, { bound, inPieces }]) => {
      if (inPieces === undefined) return hasTime.test(bound);
      return inPieces !== "instant" && !textOf(inPieces[0]).includes(inPieces[1]);
    });
  expect(untried.map(([name]) => name)).toEqual([]);
});
