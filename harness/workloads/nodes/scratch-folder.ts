import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startWatchdog } from "./process-tree.ts";

/** A temporary folder that is removed even if zabcheck dies. */
export function createScratchFolder(prefix: string): { readonly path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), prefix));
  // The processes that write to it must die first.
  const watchdog = startWatchdog('read line || { sleep 1; rm -rf "$1"; }', path);
  return {
    path,
    remove() {
      watchdog.end("\n");
      rmSync(path, { recursive: true, force: true });
    },
  };
}
