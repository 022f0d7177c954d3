import { type TriggerKind, type Zxid, counterOf, epochOf } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent, ZxidRange } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/**
 * Finds each TRUNC after which a server's memory, log and snapshots disagree. The patterns come from logs of
 * 3.9.6, and `triggerKinds` in model/defects says what each kind means.
 *
 * A TRUNC normally logs these steps: the server cuts its log, reloads its database ("Reading snapshot",
 * "Snapshot loaded"), applies the leader's transactions, writes a snapshot ("Snapshotting", "Snapshot
 * taken"), sets its current epoch, and receives UPTODATE. The fields say how far it has come.
 *
 * For example, a log ends at 9, the leader cuts it to 5, and its transactions bring the server to 7. Then
 * `#truncatedTo` is 5, `#removed` is 6 to 9, `#unlogged` is 6 to 7, and `#openProposals` is 8 to 9.
 *
 *     trunc-into-snap            the cut lies within what an earlier SNAP has transferred
 *     snapshot-outlives-term     the reload reads a snapshot of an ended term that reaches beyond the cut
 *     trunc-to-epoch-start       the cut is at counter 0, but the reload still finds counter 1
 *     trunc-interrupted          before its snapshot, the server votes with a zxid beyond the cut
 *     open-proposals-truncated   the synchronization ends after the epoch was set, and before UPTODATE
 *     snapshot-lost              a later load reads a snapshot that lacks the unlogged transactions
 */
export class Truncations {
  readonly all: LoggedTrigger[] = [];
  /** The time of the current entry. */
  #timeMs: number | undefined;
  /** The time of the server's last start. */
  #startMs: number | undefined;
  /** Where the log ends after a TRUNC, until the snapshot that completes the synchronization. */
  #truncatedTo: Zxid | undefined;
  /**
   * The transactions that such a synchronization applied. They are only in snapshots, and not in the log.
   */
  #unlogged: ZxidRange | undefined;
  /** The transactions that the TRUNC of this term has removed. */
  #removed: ZxidRange | undefined;
  /** The removed transactions that the leader has not committed yet. UPTODATE clears them. */
  #openProposals: ZxidRange | undefined;
  /** The transactions that the last SNAP transferred. */
  #received: ZxidRange | undefined;
  #lastReadSnapshot: Zxid = 0;
  #snapshotInProgress: Zxid | undefined;
  /** The snapshot that was in progress when a term ended. */
  #lateSnapshot: Zxid | undefined;

  /** `events` are those that this entry reports. */
  take({ message, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    this.#timeMs = timeMs;
    for (const event of events) this.#takeEvent(event);
    this.#takeSnapshot(message);
    this.#takeEndOfSync(message);
    if (this.#truncatedTo !== undefined) this.#takeInSync(message, this.#truncatedTo);
  }

  #takeEvent({ kind, zxids }: ServerEvent): void {
    if (kind === "starts") {
      this.#truncatedTo = undefined;
      this.#snapshotInProgress = undefined;
      this.#startMs = this.#timeMs;
    }
    // Any event ends the synchronization, so these proposals were not logged again.
    if (this.#openProposals !== undefined) this.#add("open-proposals-truncated", this.#openProposals);
    this.#removed = undefined;
    this.#openProposals = undefined;
    if (kind === "SNAP") this.#received = zxids;
    if (kind !== "TRUNC" || zxids === undefined) return;
    this.#truncatedTo = zxids.to;
    // The range of a TRUNC runs backwards, from the end of the server's log to the leader's zxid.
    this.#removed = { after: zxids.to, to: zxids.after };
    const cutsIntoSnap =
      this.#received !== undefined && this.#received.after < zxids.to && zxids.to < this.#received.to;
    if (cutsIntoSnap) this.#add("trunc-into-snap");
  }

  #takeSnapshot(message: string): void {
    this.#snapshotInProgress = zxidIn(message, /^Snapshotting: 0x([0-9a-f]+)/) ?? this.#snapshotInProgress;
    this.#lastReadSnapshot =
      zxidIn(message, /^Reading snapshot \S*\bsnapshot\.([0-9a-f]+)/) ?? this.#lastReadSnapshot;
    if (message === "Shutting down") this.#lateSnapshot = this.#snapshotInProgress ?? this.#lateSnapshot;
    if (message.startsWith("Snapshot taken in ")) this.#finishSnapshot();
    if (message.startsWith("Snapshot loaded in ") && this.#truncatedTo === undefined)
      this.#reportLostSnapshot();
  }

  /** After a TRUNC, only the new snapshot has the transactions between the cut and its own zxid. */
  #finishSnapshot(): void {
    const after = this.#truncatedTo;
    const to = this.#snapshotInProgress;
    if (after !== undefined && to !== undefined && after < to) this.#unlogged = { after, to };
    this.#truncatedTo = undefined;
    this.#snapshotInProgress = undefined;
  }

  /** If the server has loaded an older snapshot than that one, its log cannot supply the rest. */
  #reportLostSnapshot(): void {
    if (this.#unlogged === undefined || this.#lastReadSnapshot >= this.#unlogged.to) return;
    this.all.push({ kind: "snapshot-lost", timeMs: this.#startMs, zxids: this.#unlogged });
    this.#unlogged = undefined;
  }

  /**
   * A follower logs open proposals again only after UPTODATE. Those that were committed before NEWLEADER are
   * in its snapshot.
   */
  #takeEndOfSync(message: string): void {
    if (this.#removed === undefined) return;
    const { after, to } = this.#removed;
    if (message === `Set the current epoch to ${epochOf(to)}`)
      this.#openProposals = { after: Math.max(after, this.#unlogged?.to ?? 0), to };
    if (message.startsWith("Learner received UPTODATE")) this.#openProposals = undefined;
  }

  /** Looks for signs that the server still has transactions after `end`, where it has cut its log. */
  #takeInSync(message: string, end: Zxid): void {
    const digested = zxidIn(message, /^The digest in the snapshot .* with zxid as 0x([0-9a-f]+)/) ?? 0;
    const loaded = zxidIn(message, /^Snapshot loaded in .* highest zxid is 0x([0-9a-f]+)/);
    const vote = zxidIn(message, /^New election\. .* proposed zxid=0x([0-9a-f]+)/);
    // A snapshot with a newer name is ZOOKEEPER-1549.
    if (this.#lastReadSnapshot <= end) {
      if (digested > end && this.#lastReadSnapshot === this.#lateSnapshot)
        this.#add("snapshot-outlives-term");
      if (counterOf(end) === 0 && loaded === end + 1)
        this.#add("trunc-to-epoch-start", { after: end, to: loaded });
    }
    if (vote === undefined) return;
    if (vote > end) this.#add("trunc-interrupted", { after: end, to: vote });
    this.#truncatedTo = undefined;
  }

  #add(kind: TriggerKind, zxids?: ZxidRange): void {
    this.all.push({ kind, timeMs: this.#timeMs, zxids });
  }
}

function zxidIn(message: string, pattern: RegExp): Zxid | undefined {
  const [, hex] = pattern.exec(message) ?? [];
  return hex === undefined ? undefined : Number.parseInt(hex, 16);
}
