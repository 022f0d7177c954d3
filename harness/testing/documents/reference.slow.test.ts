import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startProcess } from "../../../results/testing/index.ts";
import { installed } from "../index.ts";
import { checksPage } from "./reference/checks-page.ts";
import { dimensionsPage } from "./reference/dimensions-page.ts";
import { commandsPage, libraryPage } from "./reference/reference.ts";
import { repository } from "./sessions.ts";

test("the reference of commands is their help", async () => {
  await expect(await commandsPage()).toMatchFileSnapshot("../../../docs/reference/commands.md");
});

test("the reference of checks is their table", async () => {
  await expect(checksPage()).toMatchFileSnapshot("../../../docs/reference/checks.md");
});

test("the reference of dimensions is their table", async () => {
  await expect(dimensionsPage()).toMatchFileSnapshot("../../../docs/reference/dimensions.md");
});

test("the reference of the library is its declarations", async () => {
  const dist = join((await installed()).folder, "node_modules", "zabcheck", "dist");
  await expect(libraryPage(dist)).toMatchFileSnapshot("../../../docs/reference/library.md");
});

test("the examples of the library's entry points compile in a user's project", async () => {
  const modules = join((await installed()).folder, "node_modules");
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-examples-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  symlinkSync(modules, join(folder, "node_modules"));
  const page = libraryPage(join(modules, "zabcheck", "dist"));
  const examples = page.matchAll(/@example\n( \* import [^]*?) \*\/\n\w+ (\w+)/g);
  const names = [...examples].map(([, comment, name]) => {
    writeFileSync(join(folder, `${name}.mts`), comment!.replaceAll(/^ \* ?/gm, ""));
    return name;
  });
  expect(names).toEqual(
    expect.arrayContaining([
      "run",
      "startEnsemble",
      "analyzeRun",
      "explore",
      "linearizable",
      "checkZookeeper",
    ]),
  );
  const compilerOptions = {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    module: "nodenext",
    target: "esnext",
    typeRoots: [join(repository, "node_modules", "@types")],
  };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  const compiler = startProcess(join(repository, "node_modules", ".bin", "tsc"), [], folder);
  expect(await compiler.ended).toMatchObject({ code: 0, stdout: "" });
});
