import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startProcess } from "../../../results/testing/index.ts";
import { installed } from "../index.ts";

const root = new URL("../../../", import.meta.url);
const documents = readdirSync(new URL("docs/", root)).map((name) => `docs/${name}`);

test("the models in the documents do what the text beside them says", async () => {
  const { zabcheck } = await installed();
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-documents-"));
  const said: Record<string, string> = {};
  for (const document of documents.filter((path) => path.endsWith(".md"))) {
    const text = readFileSync(new URL(document, root), "utf8");
    for (const [, model = "", name = ""] of text.matchAll(
      /```js\n(\/\/ (\S+)\.js: zabcheck explore [^]*?)```/g,
    )) {
      writeFileSync(join(folder, `${name}.js`), model);
      said[name] = (
        await startProcess(zabcheck, ["explore", `./${name}.js`, "--no-keep", "--verbose"], folder).ended
      ).stdout;
    }
  }
  rmSync(folder, { recursive: true });
  expect(said).toEqual({
    "lost-update": expect.stringContaining("NothingLost is broken by a path of 4 steps"),
  });
});
