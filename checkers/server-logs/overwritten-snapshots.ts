import type { Zxid } from "../../model/index.ts";
import { hexIn } from "./hex-in.ts";
import type { LogEntry } from "./log-entries.ts";
import type { LoggedTrigger } from "./triggers.ts";

/**
 * Finds a server that wrote a snapshot over one with the same zxid, died, and started again with less than
 * that snapshot had:
 *
 *     Reading snapshot .../snapshot.9
 *     Snapshotting: 0x9 to .../snapshot.9           overwrites it, and no "Snapshot taken in" follows
 *     Snapshot loaded in ... highest zxid is 0x5    the next start: a trigger for 6 to 9
 */
export class OverwrittenSnapshots {
  readonly triggers: LoggedTrigger[] = [];
  /** The zxid of the last snapshot that the server read or wrote. */
  #lastSnapshot: Zxid | undefined;
  /** The zxid of the snapshot that the server has begun to overwrite, and has not finished. */
  #halfOverwritten: Zxid | undefined;

  read({ message, timeMs }: LogEntry): void {
    const readZxid = hexIn(message, /^Reading snapshot .*snapshot\.([0-9a-f]+)/);
    if (readZxid !== undefined) this.#lastSnapshot = readZxid;

    const writtenZxid = hexIn(message, /^Snapshotting: .*snapshot\.([0-9a-f]+)/);
    if (writtenZxid !== undefined) this.#beginSnapshot(writtenZxid);
    if (message.startsWith("Snapshot taken in ")) this.#halfOverwritten = undefined;

    const loadedZxid = hexIn(message, /^Snapshot loaded in .* highest zxid is 0x([0-9a-f]+)/);
    if (loadedZxid !== undefined) this.#takeLoad(loadedZxid, timeMs);
  }

  #beginSnapshot(zxid: Zxid): void {
    this.#halfOverwritten = zxid === this.#lastSnapshot ? zxid : undefined;
    this.#lastSnapshot = zxid;
  }

  #takeLoad(loadedZxid: Zxid, timeMs: number | undefined): void {
    const snapshotZxid = this.#halfOverwritten;
    this.#halfOverwritten = undefined;
    if (snapshotZxid === undefined || loadedZxid >= snapshotZxid) return;
    const zxids = { after: loadedZxid, to: snapshotZxid };
    this.triggers.push({ kind: "snapshot-overwritten", timeMs, zxids });
  }
}
