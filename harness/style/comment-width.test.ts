import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const repository = join(import.meta.dirname, "../..");
const columnsMax = 110;
const commentLine = /^\s*(?:\/\/|\/\*|\* )/;
const unbreakable = /lint-disable|@ts-|https:/;

// The formatter wraps code, but leaves comments as they are.
test.each(["model", "checkers", "clusters", "results", "harness"])(
  "comments in %s fit the formatter's width",
  (name) => {
    const folder = join(repository, name);
    const paths = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) =>
      /\.tsx?$/.test(path),
    );
    const tooWide = paths.flatMap((path) =>
      readFileSync(join(folder, path), "utf8")
        .split("\n")
        .filter((line) => line.length > columnsMax && commentLine.test(line) && !unbreakable.test(line))
        .map((line) => `${path}: ${line.trim()}`),
    );
    expect(tooWide).toEqual([]);
  },
);
