import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import type { ModelDefinition } from "../../../../model/index.ts";
import { explore } from "../explore.ts";

const built = (path: string): string =>
  JSON.stringify(new URL(`../../../../dist/${path}`, import.meta.url).href);
const size = 60;

/**
 * A walk on a torus, which often returns to states on disk. In workers, the table of visited states cannot
 * grow.
 */
const torus = `import { isMainThread } from "node:worker_threads";
import { vocabulary } from ${built("model/index.js")};
import { VisitedSet } from ${built("checkers/models/exploration/storage/visited.js")};
if (!isMainThread) Object.defineProperty(VisitedSet.prototype, "bytesGrown", { value: Infinity });
const step = (name) => vocabulary().action(name, [[1], [${size - 1}]], (now, next, far) => {
  next[name] = (now[name] + far) % ${size};
});
export const torus = { kind: "model", name: "torus", summary: "a walk", parameters: {}, build: () => ({
  name: "torus", parameters: {}, identities: [], initial: [{ x: 0, y: 0, z: 0 }], actions: ["x", "y", "z"].map(step),
}) };`;

it("counts exactly if several workers write states to disk", async () => {
  const spill = mkdtempSync(join(tmpdir(), "zabcheck-spill-"));
  onTestFinished(() => rmSync(spill, { recursive: true }));
  const module = pathToFileURL(join(spill, "torus.mjs"));
  writeFileSync(module, torus);
  const loaded = (await import(module.href)) as { torus: ModelDefinition };
  const options = { module: module.href, workers: 3 };
  expect((await explore(loaded.torus, options)).ending).toBe("memory");
  const { ending, generated, distinct, actions } = await explore(loaded.torus, { ...options, spill });
  expect([ending, generated, distinct]).toEqual(["complete", 1 + 6 * size ** 3, size ** 3]);
  expect(actions.reduce((sum, action) => sum + action.distinct, 1)).toBe(distinct);
});
