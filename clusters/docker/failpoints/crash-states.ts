import { existsSync, readFileSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import type { ServerName } from "../../../model/index.ts";
import type { CopiedState } from "../../failpoints.ts";
import { zxidOfLog, zxidOfSnapshot } from "../../protocol/index.ts";

/*
 * A *crash state* is a server's data as a kill at a failpoint would leave it. The server copies it and goes
 * on (`crashStateRules`), and its classes load the copy after the run. So a crash costs no restart, as in
 * ALICE (Pillai et al., OSDI 2014) and CrashMonkey (Mohan et al., OSDI 2018). Differs: no unsynced write is
 * dropped.
 */

/** Where tools/copy-data.sh leaves the copies, within a server's collected folder. */
export const copiesFolder = "logs/crash-states";

/** The crash states in a server's collected folder, the oldest first. */
export function readCopies(server: ServerName, collected: string): readonly CopiedState[] {
  const folder = join(collected, copiesFolder);
  const names = existsSync(folder) ? readdirSync(folder).sort() : [];
  const contents = new Map(names.map((name) => [name, readFileSync(join(folder, name))]));
  return names
    .filter((name) => name.endsWith(".state"))
    .flatMap((name) => {
      const [header = "", ...lines] = String(contents.get(name)).trimEnd().split("\n");
      const [, timeMs, acknowledged, place] = /^(\d+) (\d+) (.+)$/.exec(header) ?? [];
      const versions = new Map(lines.map((line) => [basename(line), line.split(" ")[0]!]));
      // The server may have been copying while its folder was collected.
      if (place === undefined || ![...versions.values()].every((each) => contents.has(each))) return [];
      const files = afterPurge([...versions].map(([file, version]) => [file, contents.get(version)!]));
      const state = { server, timeMs: Number(timeMs), acknowledged: Number(acknowledged), place };
      return { state, files: Object.fromEntries(files) };
    });
}

const snapshotsKept = 10;

type NamedFile = readonly [name: string, bytes: Buffer];

/**
 * Leaves out the old files that autopurge would delete, because a run has hundreds. A power cut empties all
 * recent snapshots, so empty ones do not count.
 */
export function afterPurge(files: readonly NamedFile[]): readonly NamedFile[] {
  const newestFirst = (zxidOf: typeof zxidOfLog): readonly number[] =>
    files.flatMap(([name, bytes]) => (bytes.length > 0 ? (zxidOf(name) ?? []) : [])).sort((a, b) => b - a);
  const firstSnapshot = newestFirst(zxidOfSnapshot)[snapshotsKept - 1] ?? 0;
  const firstLog = newestFirst(zxidOfLog).find((zxid) => zxid <= firstSnapshot) ?? 0;
  // Other files stay, such as the epochs and a snapshot that is not renamed yet.
  return files.filter(
    ([name]) =>
      (zxidOfSnapshot(name) ?? Infinity) >= firstSnapshot && (zxidOfLog(name) ?? Infinity) >= firstLog,
  );
}
