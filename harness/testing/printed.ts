import { afterEach, beforeEach, vi } from "vitest";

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
