import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { readManifest, runFiles } from "../../results/index.ts";

/** The exit codes of a run that has reached a verdict. */
export const anyVerdict: readonly number[] = [0, 1, 2, 3];

/**
 * Asserts the exit code of the latest run in the folder `results`. A real run cannot be repeated, so a failure
 * names the verdicts that did not hold. They come first, because the gate's summary shows only the beginning.
 */
export function expectRunExit(
  { code, stderr }: { readonly code: number | null; readonly stderr: string },
  results: string,
  expected: readonly number[],
): void {
  if (code !== null && expected.includes(code)) return;
  const head = `exit code ${code} instead of ${expected.join(" or ")}`;
  expect.fail([head, ...problemsOf(join(results, "latest")), stderr].join("\n"));
}

function problemsOf(directory: string): readonly string[] {
  if (!existsSync(join(directory, runFiles.manifest))) return ["no run was stored"];
  const { command, verdicts } = readManifest(directory);
  const problems = verdicts
    .filter(({ verdict }) => verdict !== "holds")
    .toSorted((one, other) => Number(one.vacuous === true) - Number(other.vacuous === true))
    .map(({ verdict, name, detail }) => `${verdict} ${name}: ${detail}`);
  return [...problems, `the run: ${command}`];
}
