import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { hexZxid } from "../../model/zxid.ts";
import { logHeader, logRecord } from "../protocol/disk/index.ts";
import type { EmbeddedServer } from "./server.ts";
import type { HistoryEntry } from "./zab-state.ts";

/** The number of transactions that are written at a time. */
const chunk = 10_000;

/**
 * Writes a server's disk and notes. People can read `log.jsonl` (one transaction on each line, and whether it
 * is known to be committed), `state.json` and `server.log`. For tools that read ZooKeeper's disks,
 * `version-2/` contains the transaction log and the epochs in ZooKeeper's formats.
 */
export async function collectServer(server: EmbeddedServer, folder: string): Promise<void> {
  const { zab, counts, role, name, notes } = server;
  const { history, lastCommitted, acceptedEpoch, currentEpoch, zabState } = zab;
  const state = {
    name,
    role,
    zabState,
    acceptedEpoch,
    currentEpoch,
    lastCommitted,
    logged: history.length,
    counts,
  };
  await writeFile(join(folder, "state.json"), `${JSON.stringify(state, null, 2)}\n`);
  await writeFile(join(folder, "server.log"), notes.map((note) => `${note}\n`).join(""));
  const version2 = join(folder, "version-2");
  await mkdir(version2, { recursive: true });
  await writeFile(join(version2, "acceptedEpoch"), String(acceptedEpoch));
  await writeFile(join(version2, "currentEpoch"), String(currentEpoch));
  const binary = join(version2, `log.${(history[0]?.zxid ?? 0).toString(16)}`);
  const text = join(folder, "log.jsonl");
  await writeFile(text, "");
  if (history.length > 0) await writeFile(binary, logHeader());
  for (let from = 0; from < history.length; from += chunk) {
    const part = history.slice(from, from + chunk);
    const lines = part.map((loggedEntry, i) => line(loggedEntry, from + i < lastCommitted));
    await writeFile(text, lines.join(""), { flag: "a" });
    await writeFile(binary, Buffer.concat(part.map((loggedEntry) => logRecord(loggedEntry))), { flag: "a" });
  }
}

function line({ header, body, zxid }: HistoryEntry, committed: boolean): string {
  return `${JSON.stringify({ ...header, zxid: hexZxid(zxid), committed, body })}\n`;
}
