/*
 * A step of `npm run build`. It lists in .npmignore files what no entry point reaches, such as most
 * declarations. The files stay in dist, because the tests and our own tools use them.
 */
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/** Threads and processes are started by their paths, and not imported. */
const started = /(?:cli|-main|worker|thread|clients.program)\.js$/;
const ownTools = /(?:bundle|leave-out|track-record)-main\.js$/;
const relativeImport = /(?:from|import)\s*\(?"(\.[^"]+)\.[jt]s"/g;

const modules = ["model", "checkers", "clusters", "results", "harness"];
const files = modules
  .flatMap((name) => readdirSync(join("dist", name), { recursive: true, withFileTypes: true }))
  .filter((entry) => entry.isFile())
  .map(({ parentPath, name }) => join(parentPath, name));

const existing = new Set(files);
const reached = new Set(
  files.filter(
    (file) => /^public\.(?:js|d\.ts)$/.test(basename(file)) || (started.test(file) && !ownTools.test(file)),
  ),
);
// A loop over a set also visits what it adds.
for (const file of reached) {
  for (const [, path] of readFileSync(file, "utf8").matchAll(relativeImport)) {
    const imported = join(dirname(file), path! + (file.endsWith(".js") ? ".js" : ".d.ts"));
    if (existing.has(imported)) reached.add(imported);
  }
}

const leftOut = new Map(files.map((file) => [dirname(file), ""]));
for (const file of files.filter((each) => !reached.has(each)))
  leftOut.set(dirname(file), `${leftOut.get(dirname(file))}/${basename(file)}\n`);
for (const [folder, lines] of leftOut) writeFileSync(join(folder, ".npmignore"), lines);
