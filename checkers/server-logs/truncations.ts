import { type TriggerKind, type Zxid, counterOf, epochOf } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent, ZxidRange } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/** Finds each TRUNC after which a server's memory, log and snapshots disagree. The patterns come from logs of 3.9.6. */
export class Truncations {
  readonly all: LoggedTrigger[] = [];
  #timeMs: number | undefined;
  #startMs: number | undefined;
  /** Where its log ends after a TRUNC, until it has taken the snapshot that completes the synchronization. */
  #end: Zxid | undefined;
  /** What it applied in such a synchronization. Only its snapshots have that. */
  #unlogged: ZxidRange | undefined;
  /** What the TRUNC of this term has removed. */
  #removed: ZxidRange | undefined;
  /** Those of them that are its leader's open proposals, until UPTODATE. */
  #open: ZxidRange | undefined;
  /** What its last SNAP brought. */
  #received: ZxidRange | undefined;
  /** The snapshots that it read last, that it is writing, and that it was writing when a term ended. */
  #read: Zxid = 0;
  #writing: Zxid | undefined;
  #late: Zxid | undefined;

  /** `events` are those that this entry reports. */
  take({ message, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    this.#timeMs = timeMs;
    for (const event of events) this.#takeEvent(event);
    this.#takeSnapshot(message);
    this.#takeEndOfSync(message);
    if (this.#end !== undefined) this.#takeInSync(message, this.#end);
  }

  #takeEvent({ kind, zxids }: ServerEvent): void {
    if (kind === "starts") [this.#end, this.#writing, this.#startMs] = [undefined, undefined, this.#timeMs];
    if (this.#open !== undefined) this.#add("open-proposals-truncated", this.#open);
    [this.#removed, this.#open] = [undefined, undefined];
    if (kind === "SNAP") this.#received = zxids;
    if (kind !== "TRUNC" || zxids === undefined) return;
    this.#end = zxids.to;
    this.#removed = { after: zxids.to, to: zxids.after };
    if (this.#received !== undefined && this.#received.after < zxids.to && zxids.to < this.#received.to)
      this.#add("trunc-into-snap");
  }

  #takeSnapshot(message: string): void {
    this.#writing = zxidIn(message, /^Snapshotting: 0x([0-9a-f]+)/) ?? this.#writing;
    this.#read = zxidIn(message, /^Reading snapshot \S*\bsnapshot\.([0-9a-f]+)/) ?? this.#read;
    if (message === "Shutting down") this.#late = this.#writing ?? this.#late;
    if (message.startsWith("Snapshot taken in ")) {
      const [after = Infinity, to = 0] = [this.#end, this.#writing];
      if (after < to) this.#unlogged = { after, to };
      [this.#end, this.#writing] = [undefined, undefined];
    }
    if (
      message.startsWith("Snapshot loaded in ") &&
      this.#end === undefined &&
      this.#read < (this.#unlogged?.to ?? 0)
    ) {
      this.all.push({ kind: "snapshot-lost", timeMs: this.#startMs, zxids: this.#unlogged });
      this.#unlogged = undefined;
    }
  }

  /** A follower logs open proposals again only after UPTODATE. Those that were committed before NEWLEADER are in its snapshot. */
  #takeEndOfSync(message: string): void {
    if (this.#removed === undefined) return;
    const { after, to } = this.#removed;
    if (message === `Set the current epoch to ${epochOf(to)}`)
      this.#open = { after: Math.max(after, this.#unlogged?.to ?? 0), to };
    if (message.startsWith("Learner received UPTODATE")) this.#open = undefined;
  }

  #takeInSync(message: string, end: Zxid): void {
    const digested = zxidIn(message, /^The digest in the snapshot .* with zxid as 0x([0-9a-f]+)/) ?? 0;
    const loaded = zxidIn(message, /^Snapshot loaded in .* highest zxid is 0x([0-9a-f]+)/);
    const vote = zxidIn(message, /^New election\. .* proposed zxid=0x([0-9a-f]+)/);
    // A snapshot with a newer name is ZOOKEEPER-1549.
    if (this.#read <= end) {
      if (digested > end && this.#read === this.#late) this.#add("snapshot-outlives-term");
      if (counterOf(end) === 0 && loaded === end + 1)
        this.#add("trunc-to-epoch-start", { after: end, to: loaded });
    }
    if (vote === undefined) return;
    if (vote > end) this.#add("trunc-interrupted", { after: end, to: vote });
    this.#end = undefined;
  }

  #add(kind: TriggerKind, zxids?: ZxidRange): void {
    this.all.push({ kind, timeMs: this.#timeMs, zxids });
  }
}

function zxidIn(message: string, pattern: RegExp): Zxid | undefined {
  const [, hex] = pattern.exec(message) ?? [];
  return hex === undefined ? undefined : Number.parseInt(hex, 16);
}
