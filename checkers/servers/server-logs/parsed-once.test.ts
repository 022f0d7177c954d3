import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

test("only the folder `lines` searches the text of a log", () => {
  const searchesText = /\.(test|exec|match|matchAll|search|startsWith|endsWith)\(|\.includes\(["`]/;
  const sources = readdirSync(import.meta.dirname).filter((name) => /^[\w-]+\.ts$/.test(name));
  expect(sources).toContain("complaints.ts");
  expect(
    sources.filter((name) => searchesText.test(readFileSync(join(import.meta.dirname, name), "utf8"))),
  ).toEqual([]);
});
