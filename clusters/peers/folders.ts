import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { FileMap } from "./machine.ts";

const dataFolder = "version-2";

/** The files in a server's folder and in its version-2. One that the server removes meanwhile is left out. */
export function readFolder(folder: string): FileMap {
  const files = new Map<string, Buffer>();
  const own = readdirSync(folder).filter((name) => name !== dataFolder);
  for (const name of [
    ...own,
    ...readdirSync(join(folder, dataFolder)).map((each) => `${dataFolder}/${each}`),
  ]) {
    try {
      files.set(name, readFileSync(join(folder, name)));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    }
  }
  return files;
}

export function writeFolder(folder: string, files: FileMap): void {
  mkdirSync(join(folder, dataFolder), { recursive: true });
  for (const [name, bytes] of files) writeFileSync(join(folder, name), bytes);
}
