import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const repository = fileURLToPath(new URL("../../..", import.meta.url));

/** The linter's complaints about these files, with this repository's configuration. */
function lint(files: { readonly [path: string]: string }): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-lint-"));
  try {
    writeFileSync(join(folder, ".oxlintrc.json"), readFileSync(join(repository, ".oxlintrc.json")));
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    const oxlint = join(repository, "node_modules", ".bin", "oxlint");
    return spawnSync(oxlint, ["-f", "unix"], { cwd: folder, encoding: "utf8" }).stdout.split("\n");
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The imports that the linter refuses in a module. */
function refused(moduleName: string, specifiers: readonly string[]): readonly string[] {
  const probes = specifiers.map((specifier, at) => [
    `${moduleName}/part/probe-${at}.ts`,
    `import { x } from "${specifier}";\nexport const y = x;\n`,
  ]);
  const lines = lint(Object.fromEntries(probes) as { readonly [path: string]: string }).filter((line) =>
    line.includes("restricted"),
  );
  return specifiers.filter((_, at) => lines.some((line) => line.includes(`probe-${at}.ts`)));
}

const below: { readonly [moduleName: string]: readonly string[] } = {
  model: [],
  checkers: ["model"],
  clusters: ["model"],
  results: ["model", "checkers"],
  harness: ["model", "checkers", "clusters", "results"],
};

test.each(Object.entries(below))("%s/ sees only the doors of the modules below it", (moduleName, seen) => {
  const others = Object.keys(below).filter((other) => other !== moduleName);
  const doors = (other: string): string[] =>
    ["index.ts", "thing.ts", "part/index.ts", "part/inner/index.ts"].map((file) => `../../${other}/${file}`);
  const inside = (other: string): string[] =>
    ["public.ts", "part/thing.ts", "part/inner/thing.ts"].map((file) => `../../${other}/${file}`);
  const own = ["./sibling.ts", "../other-part/thing.ts"];
  expect(
    refused(moduleName, [...own, ...others.flatMap((other) => [...doors(other), ...inside(other)])]),
  ).toEqual(
    others.flatMap((other) => (seen.includes(other) ? inside(other) : [...doors(other), ...inside(other)])),
  );
});

test("model/ has no I/O", () => {
  expect(refused("model", ["node:fs"])).toEqual(["node:fs"]);
  expect(refused("checkers", ["node:fs"])).toEqual([]);
});

test("the page runs in a browser", () => {
  expect(refused("results/page/run", ["node:fs", "../../../harness/index.ts", "../common/data.ts"])).toEqual([
    "node:fs",
    "../../../harness/index.ts",
  ]);
});

test("a run does not know that nightly runs exist", () => {
  expect(refused("harness", ["../nightly/index.ts", "../../harness/nightly/nightly/plan.ts"])).toHaveLength(
    2,
  );
});

test("no file may import itself through others, not even for a type", () => {
  const circle = (own: string, other: string): string =>
    `import type { ${other} } from "./${other.toLowerCase()}.ts";\nexport type ${own} = { readonly next?: ${other} };\n`;
  const lines = lint({ "results/one.ts": circle("One", "Two"), "results/two.ts": circle("Two", "One") });
  expect(lines.filter((line) => line.includes("cycle"))).toHaveLength(2);
});
