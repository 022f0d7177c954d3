import type { Zxid } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";

/** A snapshot that a server has read from its disk, or received from its leader. */
export interface LoadedSnapshot {
  readonly timeMs: number | undefined;
  readonly zxid: Zxid;
  readonly isReceived: boolean;
  /** The zxid of its digest, at which it was finished. */
  readonly finishedAt?: Zxid;
  /** True if one of its znodes had an ACL that was not in its table. */
  readonly lacksAcl?: true;
}

/** Updates the list of loaded snapshots from one entry of a server's log. */
export function noteLoadedSnapshot(loadedSnapshots: LoadedSnapshot[], { message, timeMs }: LogEntry): void {
  const [, received, hex] =
    /^(?:Reading snapshot .*snapshot\.|(Getting) a snapshot from leader 0x)([0-9a-f]+)/.exec(message) ?? [];
  if (hex !== undefined)
    loadedSnapshots.push({ timeMs, zxid: Number.parseInt(hex, 16), isReceived: received !== undefined });
  if (loadedSnapshots.length === 0) return;
  const [, end] = /^The digest in the snapshot .* with zxid as (0x[0-9a-f]+)/.exec(message) ?? [];
  if (end !== undefined) loadedSnapshots.push({ ...loadedSnapshots.pop()!, finishedAt: Number(end) });
  if (message.startsWith("Ignoring acl "))
    loadedSnapshots.push({ ...loadedSnapshots.pop()!, lacksAcl: true });
}
