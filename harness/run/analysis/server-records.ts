import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type EvidenceKinds, Missing } from "../../../checkers/index.ts";
import type { RecordedDiskEvent, RecordedMessages } from "../../../checkers/servers/conformance/index.ts";
import { readMessageRecord } from "../../../clusters/interposer/index.ts";
import { InputError, type ServerName, positionOf } from "../../../model/index.ts";

/** Reads what a run's servers sent each other. `disks` is the file of `--disk-events`, if the run asked for it. */
export function readMessages(
  path: string,
  disks: string | undefined,
): Pick<RecordedMessages, "record" | "disks"> | Missing {
  try {
    return {
      record: readMessageRecord(path),
      disks: disks === undefined ? undefined : readDiskRecord(disks),
    };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return new Missing(`${path}: ${error.message}`);
  }
}

/** Each line has a time in ms, a server and an event, separated by spaces. */
function readDiskRecord(path: string): readonly RecordedDiskEvent[] | "missing" {
  if (!existsSync(path)) return "missing";
  return [...readFileSync(path, "utf8").matchAll(/^([\d.]+) (\S+) (.+)$/gm)].map(
    ([, timeMs, server = "", what = ""]) => ({ timeMs: Number(timeMs), server: positionOf(server), what }),
  );
}

/** Reads the files that `saveWatchLists` has written below this folder. */
export function readWatchLists(folder: string, servers: readonly ServerName[]): EvidenceKinds["watchLists"] {
  const lists = (existsSync(folder) ? readdirSync(folder).toSorted() : []).flatMap((server) => {
    const cons = join(folder, server, "cons.txt");
    const wchc = join(folder, server, "wchc.txt");
    return existsSync(cons) && existsSync(wchc)
      ? [{ server, cons: readFileSync(cons, "utf8"), wchc: readFileSync(wchc, "utf8") }]
      : [];
  });
  return { lists, skipped: servers.filter((name) => !lists.some(({ server }) => server === name)) };
}
