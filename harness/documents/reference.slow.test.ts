import { join } from "node:path";
import { expect, test } from "vitest";
import { installed } from "../testing/index.ts";
import { commandsPage, libraryPage } from "./testing/reference.ts";

test("the reference of commands is their help", async () => {
  await expect(await commandsPage()).toMatchFileSnapshot("../../docs/reference/commands.md");
});

test("the reference of the library is its declarations", async () => {
  const dist = join((await installed()).folder, "node_modules", "zabcheck", "dist");
  await expect(libraryPage(dist)).toMatchFileSnapshot("../../docs/reference/library.md");
});
