import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { packagePath } from "../../clusters/index.ts";
import { readRunManifest } from "../../results/index.ts";

/** Runs `register` with a small heap. `prelude` is JavaScript that runs first. */
async function run(
  options: string,
  prelude = "",
): Promise<{ code: unknown; stderr: string; results: string }> {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-memory-"));
  onTestFinished(() => rmSync(results, { recursive: true }));
  const node = [
    "--max-old-space-size=96",
    "--import",
    `data:text/javascript,${prelude}`,
    packagePath("dist/harness/cli.js"),
  ];
  const words = [...node, "run", "register", "--seed", "1", "--results", results, ...options.split(" ")];
  return new Promise((resolve) => {
    execFile(process.execPath, words, (error, _, stderr) =>
      resolve({ code: error === null ? 0 : error.code, stderr, results }),
    );
  });
}

test("a run that cannot be checked is refused, and the time that it suggests fits", async () => {
  const { code, stderr, results } = await run("--time 1h");
  expect([code, readdirSync(results)]).toEqual([64, []]);
  expect(stderr).toMatch(/^zabcheck: .* 96 MiB \(use --time \w+, or --rate \d+.*\)\n$/);
  const shorter = await run(/--time \w+/.exec(stderr)![0]);
  expect(shorter.code, shorter.stderr).toBe(0);
  expect(readRunManifest(join(shorter.results, "register/latest")).machineLimits).toBeUndefined();
});

test("the limit of a container counts, if it is below the heap's", async () => {
  const { stderr } = await run("--time 1h", "process.constrainedMemory = () => 100 * 2 ** 20");
  expect(stderr).toContain("this process has 75 MiB");
  expect(stderr).not.toContain("NODE_OPTIONS");
});

test("a run without a rate ends while its check still fits, and says so", { tags: "soak" }, async () => {
  const { code, stderr, results } = await run("--time 1h --rate 0");
  expect(code, stderr).toBe(2);
  expect(readRunManifest(join(results, "register/latest"))).toMatchObject({
    status: "complete",
    machineLimits: [{ name: "the whole run" }],
  });
});
