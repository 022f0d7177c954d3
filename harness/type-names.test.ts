import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const repository = join(import.meta.dirname, "..");
/** The models of servers use the same names, taken from their sources. Each model keeps them private. */
const ownWords = /^model\/(?:zab|zab-published|zookeeper)\//;
const rooms = ["model", "checkers", "clusters", "results", "harness"];

test("an exported type's name has one meaning in all rooms", () => {
  const places = new Map<string, string[]>();
  for (const room of rooms) {
    for (const path of readdirSync(join(repository, room), { recursive: true, encoding: "utf8" })) {
      if (!path.endsWith(".ts") || path.endsWith(".test.ts") || ownWords.test(join(room, path))) continue;
      const text = readFileSync(join(repository, room, path), "utf8");
      for (const [, name = ""] of text.matchAll(/^export (?:abstract )?(?:interface|type|class) (\w+)/gm))
        places.set(name, [...(places.get(name) ?? []), join(room, path)]);
    }
  }
  expect(places.size).toBeGreaterThan(500);
  const shared = [...places].filter(([, files]) => new Set(files).size > 1);
  expect(Object.fromEntries(shared)).toEqual({});
});
