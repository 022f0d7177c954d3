import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";

/**
 * Unpacks an archive of `recordings/` into a folder that is removed after the tests, and returns its path.
 */
export function unpackRecordings(
  name: "broken-ensembles" | "known-defects" | "links" | "long-runs" | "outages" | "running",
): string {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-recordings-"));
  afterAll(() => rmSync(folder, { recursive: true }));
  execFileSync("tar", ["-xzf", join(import.meta.dirname, "recordings", `${name}.tar.gz`), "-C", folder]);
  // Some recorded folders are read-only, and only root could remove their files.
  execFileSync("chmod", ["-R", "u+w", folder]);
  return folder;
}
