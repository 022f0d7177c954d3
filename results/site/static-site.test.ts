import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { nightlyFiles } from "../nightly/index.ts";
import { manifestFor } from "../page/testing/store.ts";
import { writeSite } from "./static-site.ts";
import { StoreReader } from "./store-reader.ts";

let folder = "";
let store = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zabcheck-site-"));
  store = join(folder, "results");
  const run = join(store, "register", "1");
  mkdirSync(run, { recursive: true });
  writeFileSync(join(run, "manifest.json"), JSON.stringify(manifestFor()));
  writeFileSync(join(folder, "secret"), "secret");
  symlinkSync(join(folder, "secret"), join(run, "link"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const write = (to: string): void =>
  writeSite(new StoreReader(store, "0.1.0"), to, { script: "script", style: "style" });

test("writes the page and the files of every entry, and can write them again", () => {
  const site = join(folder, "site");
  write(site);
  write(site);
  expect(readFileSync(join(site, "index.html"), "utf8")).toContain('data-holder="files"');
  expect(existsSync(join(site, "store/register/1/manifest.json"))).toBe(true);
  expect(existsSync(join(site, "listing/register/1.json"))).toBe(true);
  expect(existsSync(join(site, "store/register/1/link"))).toBe(false);
});

test("never writes into the results or into a folder with other files", () => {
  expect(() => write(join(store, "site"))).toThrow("is inside the results folder");
  expect(() => write(store)).toThrow("is inside the results folder");
  expect(() => write(folder)).toThrow("holds other files");
});

test("does not overwrite somebody else's site that has an index.json, too", () => {
  const site = join(folder, "blog");
  mkdirSync(site);
  writeFileSync(join(site, "index.json"), "[]");
  expect(() => write(site)).toThrow("holds other files");
  writeFileSync(join(site, "index.html"), "<html>my blog</html>");
  expect(() => write(site)).toThrow("holds other files");
  expect(readFileSync(join(site, "index.html"), "utf8")).toBe("<html>my blog</html>");
});

test("a nightly run whose journal is a loop of links does not spoil the list of entries", () => {
  const nightlyRun = join(store, "nightly", "1");
  mkdirSync(nightlyRun, { recursive: true });
  writeFileSync(join(nightlyRun, nightlyFiles.nightlyRun), "{}");
  symlinkSync(nightlyFiles.journal, join(nightlyRun, nightlyFiles.journal));
  expect(new StoreReader(store, "0.1.0").index().entries).toHaveLength(2);
});
