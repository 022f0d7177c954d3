import { type Zxid, counterOf, epochOf } from "../../model/index.ts";
import { initialZxid } from "../zxids.ts";
import { hexIn } from "./hex-in.ts";
import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent, ZxidRange } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/**
 * Finds each TRUNC after which a server's memory, log and snapshots disagree. The patterns come from logs of
 * 3.9.6, and `triggerKinds` in model/defects says what each kind means.
 *
 * In a TRUNC, the server removes the transactions after one zxid, the *cut*, from its log. It then reloads
 * its database, and applies the leader's committed transactions without logging them. The usual steps are:
 *
 *     truncates --> reads snapshot --> reads digest --> has loaded
 *               --> begins snapshot --> ends snapshot --> sets epoch --> is up to date
 *
 * Each entry is translated into such a `Step`. Four detectors get every step: `TruncatedProposals`,
 * `TruncIntoSnap`, `LostSnapshots` and `findUndoneTruncation`. What several of them need is in `Progress`.
 * One detector also asks another: `TruncatedProposals` needs the unlogged transactions of `LostSnapshots`.
 */
export class Truncations {
  readonly triggers: LoggedTrigger[] = [];
  #progress = initialProgress;
  readonly #truncatedProposals = new TruncatedProposals();
  readonly #truncIntoSnap = new TruncIntoSnap();
  readonly #lostSnapshots = new LostSnapshots();

  /** `events` are those that this entry reports. */
  read({ message, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    for (const event of events) this.#advance(stepOfEvent(event), timeMs);
    const step = stepOfMessage(message);
    if (step !== undefined) this.#advance(step, timeMs);
  }

  #advance(step: Step, timeMs: number | undefined): void {
    // Every detector sees the state from before this step, so their order only affects that of the triggers.
    const progress = this.#progress;
    const { lastUnloggedZxid } = this.#lostSnapshots;
    const found = [
      this.#truncatedProposals.read(step, timeMs, lastUnloggedZxid),
      this.#truncIntoSnap.read(step, timeMs),
      this.#lostSnapshots.read(step, timeMs, progress),
      findUndoneTruncation(step, timeMs, progress),
    ];
    this.triggers.push(...found.filter((trigger) => trigger !== undefined));
    this.#progress = progressAfter(step, progress);
  }
}

/** What a log entry means for the detectors. The zxid of a snapshot is the one in its name. */
type Step =
  | { readonly kind: "starts" | "ends synchronization" | "shuts down" | "ends snapshot" | "is up to date" }
  | { readonly kind: "truncates"; readonly cut: Zxid; readonly logEnd: Zxid }
  | { readonly kind: "receives SNAP"; readonly zxids: ZxidRange | undefined }
  | { readonly kind: "begins snapshot" | "reads snapshot" | "reads digest" | "votes"; readonly zxid: Zxid }
  | { readonly kind: "has loaded"; readonly highestZxid: Zxid | undefined }
  | { readonly kind: "sets epoch"; readonly epoch: number };

function stepOfEvent({ kind, zxids }: ServerEvent): Step {
  if (kind === "starts") return { kind };
  if (kind === "SNAP") return { kind: "receives SNAP", zxids };
  // The range of a TRUNC runs backwards, from the end of the server's log to the leader's zxid.
  if (kind === "TRUNC" && zxids !== undefined)
    return { kind: "truncates", cut: zxids.to, logEnd: zxids.after };
  // Any other event, such as an election, ends the synchronization that was in progress.
  return { kind: "ends synchronization" };
}

const stepsWithZxid = [
  { kind: "begins snapshot", pattern: /^Snapshotting: 0x([0-9a-f]+)/ },
  { kind: "reads snapshot", pattern: /^Reading snapshot \S*\bsnapshot\.([0-9a-f]+)/ },
  { kind: "reads digest", pattern: /^The digest in the snapshot .* with zxid as 0x([0-9a-f]+)/ },
  { kind: "votes", pattern: /^New election\. .* proposed zxid=0x([0-9a-f]+)/ },
] as const;

function stepOfMessage(message: string): Step | undefined {
  for (const { kind, pattern } of stepsWithZxid) {
    const zxid = hexIn(message, pattern);
    if (zxid !== undefined) return { kind, zxid };
  }
  if (message === "Shutting down") return { kind: "shuts down" };
  if (message.startsWith("Snapshot taken in ")) return { kind: "ends snapshot" };
  if (message.startsWith("Learner received UPTODATE")) return { kind: "is up to date" };
  if (message.startsWith("Snapshot loaded in ")) {
    const highestZxid = hexIn(message, /^Snapshot loaded in .* highest zxid is 0x([0-9a-f]+)/);
    return { kind: "has loaded", highestZxid };
  }
  const [, epoch] = /^Set the current epoch to (\d+)$/.exec(message) ?? [];
  return epoch === undefined ? undefined : { kind: "sets epoch", epoch: Number(epoch) };
}

/** How far the server has come with a TRUNC and with its snapshots. Only `progressAfter` changes it. */
interface Progress {
  /** The cut of the TRUNC in progress, if there is one. A finished snapshot, a vote or a start ends it. */
  readonly cut?: Zxid | undefined;
  readonly snapshotBeingWritten?: Zxid | undefined;
  /** The last snapshot that was still being written when a term ended. Its file outlives a restart. */
  readonly lateSnapshot?: Zxid | undefined;
  /** The snapshot from which the server last loaded its database. */
  readonly lastReadSnapshot: Zxid;
}

const initialProgress: Progress = { lastReadSnapshot: initialZxid };

function progressAfter(step: Step, before: Progress): Progress {
  switch (step.kind) {
    case "truncates":
      return { ...before, cut: step.cut };
    case "reads snapshot":
      return { ...before, lastReadSnapshot: step.zxid };
    case "begins snapshot":
      return { ...before, snapshotBeingWritten: step.zxid };
    case "shuts down":
      return { ...before, lateSnapshot: before.snapshotBeingWritten ?? before.lateSnapshot };
    case "ends snapshot":
    case "starts":
      return { ...before, cut: undefined, snapshotBeingWritten: undefined };
    case "votes":
      return { ...before, cut: undefined };
    default:
      return before;
  }
}

/**
 * Finds three signs that a server has transactions after the cut in its memory, during a TRUNC:
 *
 *     trunc-interrupted        the cut is 1:5; the server loses its leader, and votes with 1:7
 *     snapshot-outlives-term   the cut is 1:5; it reloads the late snapshot 1:4, whose digest is that of 1:7
 *     trunc-to-epoch-start     the cut is 2:0; it has 2:1 after the reload
 */
function findUndoneTruncation(
  step: Step,
  timeMs: number | undefined,
  { cut, lastReadSnapshot, lateSnapshot }: Progress,
): LoggedTrigger | undefined {
  if (cut === undefined) return undefined;
  if (step.kind === "votes" && step.zxid > cut)
    return { kind: "trunc-interrupted", timeMs, zxids: { after: cut, to: step.zxid } };

  // If the snapshot's own name is after the cut, that is another defect (ZOOKEEPER-1549).
  if (lastReadSnapshot > cut) return undefined;
  if (step.kind === "reads digest" && step.zxid > cut && lastReadSnapshot === lateSnapshot)
    return { kind: "snapshot-outlives-term", timeMs };
  if (step.kind === "has loaded" && counterOf(cut) === 0 && step.highestZxid === cut + 1)
    return { kind: "trunc-to-epoch-start", timeMs, zxids: { after: cut, to: cut + 1 } };
  return undefined;
}

/** Finds a cut that lies within the transactions that the last SNAP has transferred. */
class TruncIntoSnap {
  /** A restart does not clear it: the log lacks these transactions for good. */
  #lastSnap: ZxidRange | undefined;

  read(step: Step, timeMs: number | undefined): LoggedTrigger | undefined {
    if (step.kind === "receives SNAP") this.#lastSnap = step.zxids;
    if (step.kind !== "truncates" || this.#lastSnap === undefined) return undefined;
    const { after, to } = this.#lastSnap;
    return after < step.cut && step.cut < to ? { kind: "trunc-into-snap", timeMs } : undefined;
  }
}

/**
 * Finds a server that loads an older snapshot than the one that completed its TRUNC:
 *
 *     truncates to 5
 *     begins and ends snapshot 7    6 and 7 are *unlogged*: only this snapshot has them
 *     starts, reads snapshot 3
 *     has loaded                    a trigger for 6 and 7
 */
class LostSnapshots {
  #unlogged: ZxidRange | undefined;
  /** The time of the server's last start, which becomes the time of the trigger. */
  #startMs: number | undefined;

  /** `initialZxid` if no transaction is unlogged. */
  get lastUnloggedZxid(): Zxid {
    return this.#unlogged?.to ?? initialZxid;
  }

  read(step: Step, timeMs: number | undefined, progress: Progress): LoggedTrigger | undefined {
    if (step.kind === "starts") this.#startMs = timeMs;
    if (step.kind === "ends snapshot") this.#takeFinishedSnapshot(progress);
    return step.kind === "has loaded" ? this.#takeLoad(progress) : undefined;
  }

  #takeFinishedSnapshot({ cut, snapshotBeingWritten: snapshot }: Progress): void {
    if (cut === undefined || snapshot === undefined) return;
    if (cut < snapshot) this.#unlogged = { after: cut, to: snapshot };
  }

  #takeLoad({ cut, lastReadSnapshot }: Progress): LoggedTrigger | undefined {
    // The reload within a TRUNC does not count.
    if (cut !== undefined) return undefined;
    const zxids = this.#unlogged;
    if (zxids === undefined || lastReadSnapshot >= zxids.to) return undefined;
    this.#unlogged = undefined;
    return { kind: "snapshot-lost", timeMs: this.#startMs, zxids };
  }
}

type ProposalPhase =
  | { readonly kind: "no TRUNC" }
  /** The last event was a TRUNC, which has `removed` these transactions. An end now is no trigger. */
  | { readonly kind: "truncated"; readonly removed: ZxidRange }
  /** The server has set the epoch, and has not logged the `open` proposals again. An end now is a trigger. */
  | { readonly kind: "awaits UPTODATE"; readonly removed: ZxidRange; readonly open: ZxidRange };

/**
 * Finds a synchronization that ends after the epoch was set, and before UPTODATE. Say a log ends at 9, the
 * cut is 5, and the leader has committed 7. Then 8 and 9 are *open proposals*, which the follower logs again
 * only after UPTODATE.
 */
class TruncatedProposals {
  #phase: ProposalPhase = { kind: "no TRUNC" };

  /** `lastUnloggedZxid` is the end of the committed transactions that only the server's snapshot has. */
  read(step: Step, timeMs: number | undefined, lastUnloggedZxid: Zxid): LoggedTrigger | undefined {
    switch (step.kind) {
      case "truncates":
        return this.#endSync(timeMs, { kind: "truncated", removed: { after: step.cut, to: step.logEnd } });
      case "starts":
      case "receives SNAP":
      case "ends synchronization":
        return this.#endSync(timeMs, { kind: "no TRUNC" });
      default:
        this.#continueSync(step, lastUnloggedZxid);
        return undefined;
    }
  }

  /** Every event, such as a start or an election, ends the current synchronization. */
  #endSync(timeMs: number | undefined, next: ProposalPhase): LoggedTrigger | undefined {
    const ended = this.#phase;
    this.#phase = next;
    if (ended.kind !== "awaits UPTODATE") return undefined;
    return { kind: "open-proposals-truncated", timeMs, zxids: ended.open };
  }

  #continueSync(step: Step, lastUnloggedZxid: Zxid): void {
    if (this.#phase.kind === "no TRUNC") return;
    const { removed } = this.#phase;
    // The removed transactions can only be open proposals of this leader if they are of its own epoch.
    if (step.kind === "sets epoch" && step.epoch === epochOf(removed.to)) {
      const open = { after: Math.max(removed.after, lastUnloggedZxid), to: removed.to };
      this.#phase = { kind: "awaits UPTODATE", removed, open };
    }
    if (step.kind === "is up to date") this.#phase = { kind: "truncated", removed };
  }
}
