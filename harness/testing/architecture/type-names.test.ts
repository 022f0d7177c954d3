import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const repository = join(import.meta.dirname, "../../..");
/** The models of servers use the same names, taken from their sources. Each model keeps them private. */
const ownWords = /^model\/(?:zab|zab-published|zookeeper)\//;
const moduleNames = ["model", "checkers", "clusters", "results", "harness"];

test("a public type's name has one meaning in all modules", () => {
  const places = new Map<string, string[]>();
  for (const moduleName of moduleNames) {
    for (const path of readdirSync(join(repository, moduleName), { recursive: true, encoding: "utf8" })) {
      if (!path.endsWith(".ts") || path.endsWith(".test.ts") || ownWords.test(join(moduleName, path)))
        continue;
      const text = readFileSync(join(repository, moduleName, path), "utf8");
      for (const [, name = ""] of text.matchAll(/^export (?:abstract )?(?:interface|type|class) (\w+)/gm))
        places.set(name, [...(places.get(name) ?? []), join(moduleName, path)]);
    }
  }
  expect(places.size).toBeGreaterThan(500);
  const publicWords = new Set(
    moduleNames.flatMap((name) => readFileSync(join(repository, name, "public.ts"), "utf8").split(/\W+/)),
  );
  const shared = [...places].filter(([name, files]) => publicWords.has(name) && new Set(files).size > 1);
  expect(Object.fromEntries(shared)).toEqual({});
});
