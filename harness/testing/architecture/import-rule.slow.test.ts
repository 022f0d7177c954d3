import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const repository = fileURLToPath(new URL("../../..", import.meta.url));

/** The linter's complaints about these files, with this repository's configuration. */
function lint(files: { readonly [path: string]: string }): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-lint-"));
  try {
    copyFileSync(join(repository, "oxlint.config.ts"), join(folder, "oxlint.config.ts"));
    writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
    symlinkSync(join(repository, "node_modules"), join(folder, "node_modules"));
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
function refused(
  moduleName: string,
  specifiers: readonly string[],
  { file = "part/probe-N.ts", source = 'import { x } from "PATH";\nexport const y = x;\n' } = {},
): readonly string[] {
  const probes = specifiers.map((specifier, at) => [
    `${moduleName}/${file.replace("N", String(at))}`,
    source.replace("PATH", specifier),
  ]);
  const lines = lint(Object.fromEntries(probes) as { readonly [path: string]: string }).filter((line) =>
    line.includes("restricted"),
  );
  return specifiers.filter((_, at) => lines.some((line) => line.includes(`probe-${at}.`)));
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

const sealedEntries = ["models", "histories/linearizability", "histories/readers", "servers/diagnosis"].map(
  (folder) => `../../checkers/${folder}/index.ts`,
);
const insideOfSealed = sealedEntries.flatMap((entry) =>
  ["thing.ts", "part/index.ts", "part/thing.ts"].map((file) => entry.replace("index.ts", file)),
);

test.each([
  ["model", { file: "part/probe-N.test.ts" }],
  ["checkers", {}],
  ["results", {}],
  ["results/page/run", {}],
  ["harness", {}],
  ["harness/nightly", {}],
  ["harness", { source: 'export const y = await import("PATH");\n' }],
  ["harness", { source: 'export type { X } from "PATH";\n' }],
])("%s/ sees only the entries of the sealed parts: %j", (folder, probe) => {
  expect(refused(folder, [...sealedEntries, ...insideOfSealed], probe)).toEqual(insideOfSealed);
});

test.each(["model", "clusters"])("an entry does not open a sealed part to %s/", (moduleName) => {
  expect(refused(moduleName, sealedEntries)).toEqual(sealedEntries);
});

test("a sealed part is sealed for its neighbours too", () => {
  const inside = ["../linearizability/search.ts", "../readers/edn.ts", "../diagnosis/start.ts"];
  expect(refused("checkers", [...inside, "../diagnosis/testing/index.ts"])).toEqual(inside);
  expect(refused("harness", ["../diagnose/diagnose.ts", "../diagnose/text.ts"])).toEqual([
    "../diagnose/text.ts",
  ]);
});

test("the peers take only containers from docker/", () => {
  const specifiers = ["index.ts", "engine/attach.ts", "images/pull.ts"].map((file) => `../docker/${file}`);
  expect(refused("clusters/peers", specifiers, { file: "probe-N.ts" })).toEqual(specifiers.slice(2));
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
