import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { bundleModule } from "./bundle.ts";

test.each([
  ["uses __dirname", ""],
  ["defines __dirname itself", "const __dirname = import.meta.dirname;"],
])("a module that %s gets its own folder", async (_, declaration) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "zabcheck-bundle-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "model.js");
  writeFileSync(file, `${declaration} export const folder = __dirname;`);
  const { code } = await bundleModule(file, "a folder");
  expect(await import(code)).toMatchObject({ folder });
});
