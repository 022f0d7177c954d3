import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkRows } from "../../../checkers/index.ts";
import { repository } from "./sessions.ts";
import { toleranceList } from "./reference/tolerances/index.ts";

test("each tolerance names checks that exist, and tests of its count and of both sides of its bound", () => {
  const missing = Object.values(toleranceList)
    .flatMap((rows) => Object.entries(rows))
    .flatMap(([name, { checks, tests }]) => {
      const [file, ...sides] = tests;
      const text = readFileSync(join(repository, file), "utf8");
      return [
        ...checks.split(" ").filter((check) => !checkRows.has(check)),
        ...[name, ...sides].filter((piece) => !text.includes(piece)),
      ].map((piece) => `${name}: ${piece}`);
    });
  expect(missing).toEqual([]);
});

test("each bound in time was tried with a violation that is cut into short pieces", () => {
  const hasTime = /\b\d[\d,.]* (?:ms|s|minutes?|hours?)\b|timeout/;
  const untried = Object.values(toleranceList)
    .flatMap((rows) => Object.entries(rows))
    .filter(([, { bound, inPieces }]) => {
      if (inPieces === undefined) return hasTime.test(bound);
      return (
        inPieces !== "instant" && !readFileSync(join(repository, inPieces[0]), "utf8").includes(inPieces[1])
      );
    });
  expect(untried.map(([name]) => name)).toEqual([]);
});
