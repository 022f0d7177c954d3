import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const root = join(dirname(fileURLToPath(import.meta.url)), "../../..");

type Import = readonly [from: string, to: string];

/**
 * Every import between two files of the product, including those of types and those that are loaded later.
 */
function imports(folder: string): readonly Import[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry): readonly Import[] => {
    const path = posix.join(folder, entry.name);
    if (entry.isDirectory())
      return /^results\/(runs|cache|worker)$|\/testing$/.test(path) ? [] : imports(path);
    if (!/^[^.]+\.tsx?$/.test(entry.name)) return [];
    const specifiers = readFileSync(join(root, path), "utf8").matchAll(/(?:from |import\()"(\.[^"]+)"/g);
    return [...specifiers].map(([, specifier]) => [path, posix.join(folder, specifier!)]);
  });
}

/**
 * The imports that lie on a cycle between folders with the same parent. An import counts for each folder that
 * it leaves.
 */
function importsOnCycles(all: readonly Import[]): readonly string[] {
  const edges = all.flatMap(([from, to]) => {
    const [source, target] = [from, to].map((file) => posix.dirname(file).split("/")) as [string[], string[]];
    const fork = source.findIndex((name, depth) => name !== target[depth]);
    if (fork === -1 || fork >= target.length) return [];
    return [
      {
        from: source.slice(0, fork + 1).join("/"),
        to: target.slice(0, fork + 1).join("/"),
        text: `${from} -> ${to}`,
      },
    ];
  });
  const reached = (start: string): ReadonlySet<string> => {
    const seen = new Set([start]);
    for (const folder of seen) for (const { from, to } of edges) if (from === folder) seen.add(to);
    return seen;
  };
  return edges.filter(({ from, to }) => reached(to).has(from)).map(({ text }) => text);
}

test("no folder imports itself through its siblings", () => {
  const all = ["model", "checkers", "clusters", "results", "harness"].flatMap(imports);
  expect(all.length).toBeGreaterThan(1000);
  expect(importsOnCycles(all)).toEqual([]);
});

test("a cycle through three folders is found, whichever files make it", () => {
  const chain: readonly Import[] = [
    ["module/a/one.ts", "module/b/inner/one.ts"],
    ["module/b/two.ts", "module/c/one.ts"],
  ];
  expect(importsOnCycles(chain)).toEqual([]);
  expect(importsOnCycles([...chain, ["module/c/two.ts", "module/a/two.ts"]])).toHaveLength(3);
});
