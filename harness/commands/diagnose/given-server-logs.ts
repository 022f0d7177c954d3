import { readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { readServerLog, type LogPattern, type ReadServerLog } from "../../../checkers/index.ts";
import { InputError } from "../../../model/index.ts";

/** The depth at which to look for a server's folders for data and logs. */
const depthMax = 4;

/**
 * Reads the message logs that a user named, and those in the directories that a user named. Skips files in
 * directories that are not such logs. Throws InputError for a named file that is not one.
 */
export async function readGivenServerLogs(
  directories: readonly string[],
  files: readonly string[],
  patterns: readonly LogPattern[],
): Promise<readonly ReadServerLog[]> {
  const found = directories.flatMap((directory) => logFiles(directory, depthMax));
  const paths = [...new Set([...files, ...found])];
  const logs: ReadServerLog[] = [];
  for (const path of paths) {
    const log = await readServerLog(path, { server: serverOf(path, paths), patterns });
    if (log !== undefined) logs.push(log);
    else if (files.includes(path))
      throw new InputError(
        `${path}: expected the log of a ZooKeeper server, whose lines begin with date and time`,
        "use the server's console output or its zookeeper.log",
      );
  }
  return logs;
}

/** Files that may be message logs. Transaction logs are named log.N and are in version-2. */
function logFiles(directory: string, depth: number): readonly string[] {
  return readdirSync(directory, { withFileTypes: true })
    .toSorted((a, b) => a.name.localeCompare(b.name))
    .flatMap((entry) => {
      const path = join(directory, entry.name);
      if (entry.isDirectory())
        return depth > 1 && entry.name !== "version-2" ? logFiles(path, depth - 1) : [];
      return /\.(log|out)(\.\d+)?$/.test(entry.name) && statSync(path).isFile() ? [path] : [];
    });
}

/** The file's name if it is different for each server; otherwise the folder's name, or else the whole path. */
function serverOf(path: string, paths: readonly string[]): string {
  const named = (nameOf: (path: string) => string): boolean =>
    paths.filter((other) => nameOf(other) === nameOf(path)).length === 1;
  const folder = (each: string): string => basename(dirname(each));
  const isGeneral = /^(server|zookeeper|console|stdout)\b/.test(basename(path));
  if (isGeneral && folder(path) !== "." && named(folder)) return folder(path);
  return named(basename) ? basename(path) : path;
}
