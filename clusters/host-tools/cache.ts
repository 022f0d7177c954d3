import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

/** Where zabcheck keeps what it can make again. It may not exist yet. */
export function cacheDirectory(): string {
  return join(process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"), "zabcheck");
}

/** A folder in the user's cache. It gets its name only when it is complete. */
export async function cachedFolder(
  name: string,
  onProgress: (line: string) => void,
  fill: (into: string) => Promise<void>,
): Promise<string> {
  const cache = cacheDirectory();
  const folder = join(cache, name);
  if (existsSync(folder)) return folder;
  onProgress(`installing ${name} in ${cache}`);
  mkdirSync(cache, { recursive: true });
  const partial = mkdtempSync(`${folder}-partial-`);
  try {
    await fill(partial);
    // Another process may have installed it in the meantime.
    if (!existsSync(folder)) renameSync(partial, folder);
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
  return folder;
}
