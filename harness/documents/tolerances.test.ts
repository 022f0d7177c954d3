import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkList } from "./testing/check-list.ts";
import { repository } from "./testing/sessions.ts";
import { toleranceList } from "./testing/tolerances/index.ts";

test("each tolerance names checks that exist, and tests of its count and of both sides of its bound", () => {
  const known = Object.values(checkList).flatMap((rows) => rows.flatMap(([names]) => names.split(" ")));
  const missing = Object.values(toleranceList)
    .flatMap((rows) => Object.entries(rows))
    .flatMap(([name, { checks, tests }]) => {
      const [file, ...sides] = tests;
      const text = readFileSync(join(repository, file), "utf8");
      return [
        ...checks.split(" ").filter((check) => !known.includes(check)),
        ...[name, ...sides].filter((piece) => !text.includes(piece)),
      ].map((piece) => `${name}: ${piece}`);
    });
  expect(missing).toEqual([]);
});
