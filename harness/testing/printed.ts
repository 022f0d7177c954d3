import { afterEach, beforeEach, vi, expect } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import { readRunManifest } from "../../results/index.ts";
import { main } from "../main.ts";
import { exitCodeOf } from "../io/terminal/exit-codes.ts";

/** What this process has printed since the test began, or since the last `forgetPrinted`. */
export let stdout: string = "";
export let stderr: string = "";

export function forgetPrinted(): void {
  stdout = stderr = "";
}

/** Captures each test's output separately, and resets the exit codes that commands set. */
export function catchPrinted(): void {
  beforeEach(() => {
    forgetPrinted();
    vi.spyOn(process.stdout, "write").mockImplementation((text) => ((stdout += String(text)), true));
    vi.spyOn(process.stderr, "write").mockImplementation((text) => ((stderr += String(text)), true));
  });
  afterEach(() => {
    vi.restoreAllMocks();
    process.exitCode = 0;
  });
}

/**
 * Asserts that `zabcheck check RUN` gives the verdicts and the exit code that the run gave. Needs
 * `catchPrinted`.
 */
export async function expectSameWhenChecked(directory: string): Promise<void> {
  const { outcome, verdicts } = readRunManifest(directory);
  forgetPrinted();
  const code = await main(["check", directory, "--json"]);
  const { checks } = JSON.parse(stdout) as { readonly checks: readonly Verdict[] };
  // A search reports how long it took, and on a busy machine another strategy may finish first.
  const comparable = ({ name, verdict, vacuous, detail, issues, violation }: Verdict) => ({
    name,
    verdict,
    vacuous,
    detail: detail.replace(/was found \(.*?\)/, "was found"),
    issues,
    violation,
  });
  expect(checks.map(comparable)).toEqual(verdicts.map(comparable));
  expect(code).toBe(exitCodeOf(outcome!));
}
