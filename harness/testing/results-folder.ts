import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

/** A new folder for the current test. It stays if the test fails, because a real run cannot be repeated. */
export function resultsFolder(): string {
  const folder = mkdtempSync(join(process.env["ZABCHECK_SOAK_FOLDER"] ?? tmpdir(), "zabcheck-large-"));
  onTestFinished(({ task }) => {
    if (task.result?.state === "fail") process.stderr.write(`The results are kept in ${folder}\n`);
    else rmSync(folder, { recursive: true, force: true });
  });
  return folder;
}
