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
  return onCycles(edges);
}

/** The linter does not follow `import()`, so it misses a cycle of files that has one. */
function importsOnCyclesOfFiles(all: readonly Import[]): readonly string[] {
  return onCycles(all.map(([from, to]) => ({ from, to, text: `${from} -> ${to}` })));
}

function onCycles(edges: readonly { from: string; to: string; text: string }[]): readonly string[] {
  const leaving = Map.groupBy(edges, ({ from }) => from);
  const reached = new Map<string, ReadonlySet<string>>();
  const reachedFrom = (start: string): ReadonlySet<string> => {
    const seen = new Set([start]);
    for (const node of seen) for (const { to } of leaving.get(node) ?? []) seen.add(to);
    return seen;
  };
  return edges
    .filter(({ from, to }) => reached.getOrInsertComputed(to, reachedFrom).has(from))
    .map(({ text }) => text);
}

const all = ["model", "checkers", "clusters", "results", "harness"].flatMap(imports);

test("no file imports itself through others, not even later or for a type", () => {
  expect(importsOnCyclesOfFiles(all)).toEqual([]);
  const planted: Import = [
    "harness/commands/nightly/run-plan.ts",
    "harness/commands/nightly/nightly-command.ts",
  ];
  expect(importsOnCyclesOfFiles([...all, planted])).toContain(planted.join(" -> "));
});

test("no folder imports itself through its siblings", () => {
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
