import type { LogEntry } from "./log-entries.ts";
import type { LoggedTrigger } from "./triggers.ts";

/**
 * Finds a server that wrote a snapshot over one with the same zxid, died, and started again with less than
 * that snapshot had.
 */
export class OverwrittenSnapshots {
  readonly triggers: LoggedTrigger[] = [];
  /** The zxid of the last snapshot that the server read or wrote. */
  #last: number | undefined;
  /** That zxid, while the server writes a second snapshot with it. */
  #overwriting: number | undefined;

  read({ message, timeMs }: LogEntry): void {
    const [, verb, hex] = /^(Reading snapshot|Snapshotting:) .*snapshot\.([0-9a-f]+)/.exec(message) ?? [];
    if (hex !== undefined) {
      const zxid = Number.parseInt(hex, 16);
      if (verb === "Snapshotting:") this.#overwriting = zxid === this.#last ? zxid : undefined;
      this.#last = zxid;
    }
    if (message.startsWith("Snapshot taken in ")) this.#overwriting = undefined;

    const [, loaded] = /^Snapshot loaded in .* highest zxid is (0x[0-9a-f]+)/.exec(message) ?? [];
    if (loaded === undefined || this.#overwriting === undefined) return;
    const zxids = { after: Number(loaded), to: this.#overwriting };
    if (zxids.after < zxids.to) this.triggers.push({ kind: "snapshot-overwritten", timeMs, zxids });
    this.#overwriting = undefined;
  }
}
