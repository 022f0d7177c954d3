import { type TriggerKind, type Zxid, counterOf, epochOf } from "../../model/index.ts";
import { initialZxid } from "../zxids.ts";
import { hexIn } from "./hex-in.ts";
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
 * `#truncatedTo` is 5, `#removedRange` is 6 to 9, `#unloggedRange` is 6 to 7, and `#openProposals` is 8 to 9.
 *
 *     trunc-into-snap            the cut lies within what an earlier SNAP has transferred
 *     snapshot-outlives-term     the reload reads a snapshot of an ended term that reaches beyond the cut
 *     trunc-to-epoch-start       the cut is at counter 0, but the reload still finds counter 1
 *     trunc-interrupted          before its snapshot, the server votes with a zxid beyond the cut
 *     open-proposals-truncated   the synchronization ends after the epoch was set, and before UPTODATE
 *     snapshot-lost              a later load reads a snapshot that lacks the unlogged transactions
 */
export class Truncations {
  readonly triggers: LoggedTrigger[] = [];
  /** The time of the current entry. */
  #timeMs: number | undefined;
  /** The time of the server's last start. */
  #startMs: number | undefined;
  /** Where the log ends after a TRUNC, until the snapshot that completes the synchronization. */
  #truncatedTo: Zxid | undefined;
  /**
   * The transactions that such a synchronization applied. They are only in snapshots, and not in the log.
   */
  #unloggedRange: ZxidRange | undefined;
  /** The transactions that the TRUNC of this term has removed. */
  #removedRange: ZxidRange | undefined;
  /** The removed transactions that the leader has not committed yet. UPTODATE clears them. */
  #openProposals: ZxidRange | undefined;
  /** The transactions that the last SNAP transferred. */
  #lastSnapRange: ZxidRange | undefined;
  readonly #snapshots = new SnapshotActivity();

  /** `events` are those that this entry reports. */
  read({ message, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    this.#timeMs = timeMs;
    for (const event of events) this.#takeEvent(event);
    this.#takeSnapshot(message);
    this.#takeEndOfSync(message);
    if (this.#truncatedTo === undefined) return;
    this.#checkReload(message, this.#truncatedTo);
    this.#checkVote(message, this.#truncatedTo);
  }

  #takeEvent({ kind, zxids }: ServerEvent): void {
    // The next event, such as a start or an election, ends the synchronization. If `#openProposals` is still
    // set, UPTODATE never came, so the server has not logged these proposals again.
    if (this.#openProposals !== undefined) this.#add("open-proposals-truncated", this.#openProposals);
    this.#removedRange = undefined;
    this.#openProposals = undefined;

    if (kind === "starts") {
      this.#truncatedTo = undefined;
      this.#snapshots.finish();
      this.#startMs = this.#timeMs;
    }
    if (kind === "SNAP") this.#lastSnapRange = zxids;
    // The range of a TRUNC runs backwards, from the end of the server's log to the leader's zxid.
    if (kind === "TRUNC" && zxids !== undefined) this.#truncate({ logEnd: zxids.after, cut: zxids.to });
  }

  #truncate({ logEnd, cut }: { readonly logEnd: Zxid; readonly cut: Zxid }): void {
    this.#truncatedTo = cut;
    this.#removedRange = { after: cut, to: logEnd };

    const snap = this.#lastSnapRange;
    if (snap === undefined) return;
    if (snap.after < cut && cut < snap.to) this.#add("trunc-into-snap");
  }

  #takeSnapshot(message: string): void {
    this.#snapshots.read(message);
    if (message.startsWith("Snapshot taken in ")) this.#finishSnapshot();
    // The reload within a TRUNC is left to `#checkReload`.
    const isOrdinaryLoad = message.startsWith("Snapshot loaded in ") && this.#truncatedTo === undefined;
    if (isOrdinaryLoad) this.#reportLostSnapshot();
  }

  /** After a TRUNC, only the new snapshot has the transactions between the cut and its own zxid. */
  #finishSnapshot(): void {
    const cut = this.#truncatedTo;
    const snapshotZxid = this.#snapshots.finish();
    this.#truncatedTo = undefined;
    if (cut === undefined || snapshotZxid === undefined) return;
    if (cut < snapshotZxid) this.#unloggedRange = { after: cut, to: snapshotZxid };
  }

  /**
   * If the server has loaded a snapshot from before the end of `#unloggedRange`, its log cannot supply the
   * rest.
   */
  #reportLostSnapshot(): void {
    if (this.#unloggedRange === undefined || this.#snapshots.lastReadZxid >= this.#unloggedRange.to) return;
    this.triggers.push({ kind: "snapshot-lost", timeMs: this.#startMs, zxids: this.#unloggedRange });
    this.#unloggedRange = undefined;
  }

  /**
   * A follower logs open proposals again only after UPTODATE. Those that were committed before NEWLEADER are
   * in its snapshot.
   */
  #takeEndOfSync(message: string): void {
    if (this.#removedRange === undefined) return;
    const { after, to } = this.#removedRange;
    // The removed transactions can only be open proposals of this leader if they are of its own epoch.
    if (message === `Set the current epoch to ${epochOf(to)}`) {
      const lastCommitted = Math.max(after, this.#unloggedRange?.to ?? initialZxid);
      this.#openProposals = { after: lastCommitted, to };
    }
    if (message.startsWith("Learner received UPTODATE")) this.#openProposals = undefined;
  }

  /** Looks for signs that the reload after a TRUNC has brought back transactions after the cut. */
  #checkReload(message: string, cut: Zxid): void {
    // If the snapshot's own name is after the cut, that is another defect (ZOOKEEPER-1549).
    if (this.#snapshots.lastReadZxid > cut) return;

    const digestZxid = hexIn(message, /^The digest in the snapshot .* with zxid as 0x([0-9a-f]+)/);
    const reachesBeyondCut = digestZxid !== undefined && digestZxid > cut;
    if (reachesBeyondCut && this.#snapshots.hasReadLateSnapshot) this.#add("snapshot-outlives-term");

    const loadedZxid = hexIn(message, /^Snapshot loaded in .* highest zxid is 0x([0-9a-f]+)/);
    if (counterOf(cut) === 0 && loadedZxid === cut + 1)
      this.#add("trunc-to-epoch-start", { after: cut, to: loadedZxid });
  }

  /** An election ends the synchronization. The vote shows what the server still has in its memory. */
  #checkVote(message: string, cut: Zxid): void {
    const voteZxid = hexIn(message, /^New election\. .* proposed zxid=0x([0-9a-f]+)/);
    if (voteZxid === undefined) return;
    if (voteZxid > cut) this.#add("trunc-interrupted", { after: cut, to: voteZxid });
    this.#truncatedTo = undefined;
  }

  #add(kind: TriggerKind, zxids?: ZxidRange): void {
    this.triggers.push({ kind, timeMs: this.#timeMs, zxids });
  }
}

/** Which snapshots a server writes and reads, by the zxids in their names. */
class SnapshotActivity {
  lastReadZxid: Zxid = initialZxid;
  #writingZxid: Zxid | undefined;
  /** A snapshot is *late* if it was still being written when a term ended. */
  #lateZxid: Zxid | undefined;

  get hasReadLateSnapshot(): boolean {
    return this.lastReadZxid === this.#lateZxid;
  }

  read(message: string): void {
    this.#writingZxid = hexIn(message, /^Snapshotting: 0x([0-9a-f]+)/) ?? this.#writingZxid;
    this.lastReadZxid = hexIn(message, /^Reading snapshot \S*\bsnapshot\.([0-9a-f]+)/) ?? this.lastReadZxid;
    if (message === "Shutting down" && this.#writingZxid !== undefined) this.#lateZxid = this.#writingZxid;
  }

  /** Ends the snapshot that is being written, and returns its zxid. */
  finish(): Zxid | undefined {
    const zxid = this.#writingZxid;
    this.#writingZxid = undefined;
    return zxid;
  }
}
