import {
  type Event,
  type Fault,
  type FaultEvent,
  type MessageEvent,
  faultEvents,
  positionOf,
  serversOf,
  traitsOf,
} from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { type RecordEnd, checkConformance } from "./check.ts";
import { type RecordedDiskEvent, checkSyncedAcks } from "./synced-acks.ts";

/** The record of what a run's servers sent each other. */
export interface RecordedMessages {
  readonly record: readonly MessageEvent[];
  /** The record of `--disk-events`, if the run has asked for one. */
  readonly disks?: readonly RecordedDiskEvent[] | "missing" | undefined;
  /** The servers that a repair has given an empty disk. */
  readonly emptied?: readonly string[];
  /** The releases whose choice of DIFF, TRUNC or SNAP the leaders must make. */
  readonly releases?: readonly string[];
  readonly voters: number;
  /** The counter of each leader's first transaction; 1 by default. */
  readonly firstCounter?: number;
  /** The myid of s1; 1 by default. */
  readonly firstId?: number;
  /** The history's time 0 on the clock of the messages, in ms. */
  readonly zeroMs: number;
}

/**
 * Checks whether the servers followed Zab. The model of Zab assumes fixed members, and disks that keep their
 * data. Once a run breaks either assumption, correct servers may send what the model forbids. Each such
 * moment is a `RecordEnd`, and the check stops at the earliest. `events` has the faults of the run.
 */
export function checkMessages(recorded: RecordedMessages, events: readonly Event[]): readonly Verdict[] {
  const { record, disks, emptied = [], releases, voters, firstCounter, firstId = 1, zeroMs } = recorded;
  const messages = record.map((message) => withLeaderPosition(message, firstId));
  const ends = [
    ...endsByFaults(events, zeroMs),
    ...emptied.flatMap((server) => endByWipedDisk(server, messages)),
  ];
  const [end] = ends.toSorted((one, other) => one.timeMs - other.timeMs);
  const conformance = checkConformance(messages, {
    voters,
    zeroMs,
    releases,
    firstCounter,
    ...(end && { end }),
  });
  if (disks === undefined) return [conformance];
  if (disks !== "missing") return [conformance, checkSyncedAcks(messages, disks, zeroMs)];
  return [
    conformance,
    { name: "synced-acks", verdict: "unknown", detail: "The run has no record of --disk-events." },
  ];
}

/** The record names servers by their position, but a vote names its leader by myid. */
function withLeaderPosition(message: MessageEvent, firstId: number): MessageEvent {
  const { details } = message;
  return details?.["leader"] === undefined
    ? message
    : { ...message, details: { ...details, leader: String(Number(details["leader"]) - firstId + 1) } };
}

/** The reason why the model of Zab does not cover a fault; undefined if it does. */
function whyBeyondModel({ kind }: Fault): string | undefined {
  const { hits, disk } = traitsOf(kind);
  if (hits === "members") return "the members of the ensemble changed";
  return disk === "corrupted" ? "a transaction log was damaged on purpose" : undefined;
}

/** A server that a disk fault left with a known defect may be given an empty disk. */
const repairReason = "a server was repaired after a fault of its disk";

/**
 * Finds the first message of a server after its disk was emptied: it has accepted an epoch before, and now
 * reports zxid 0. We search the messages, because the history has a repair only if a timed fault follows it.
 */
function endByWipedDisk(server: string, messages: readonly MessageEvent[]): readonly RecordEnd[] {
  const position = positionOf(server);
  const sent = messages.filter(({ from }) => from === position);
  // A new server reports zxid 0 too, so the search begins after its first epoch. A follower shows that epoch
  // with ACKEPOCH, and a leader with LEADERINFO. If there is neither, all its messages are searched.
  const firstEpochIndex = sent.findIndex(({ type }) => type === "ACKEPOCH" || type === "LEADERINFO");
  const empty = sent.slice(firstEpochIndex + 1).find(reportsEmptyDisk);
  return empty === undefined ? [] : [{ timeMs: empty.timeMs, reason: `${server} was given an empty disk` }];
}

/** True if a server introduces itself to a leader, or votes, with zxid 0. */
function reportsEmptyDisk({ type, zxid, details }: MessageEvent): boolean {
  return zxid === "0" && (type === "FOLLOWERINFO" || details?.["state"] === "LOOKING");
}

/** The times at which a fault or a repair took the ensemble outside the model of Zab. */
function endsByFaults(events: readonly Event[], zeroMs: number): readonly RecordEnd[] {
  const repairDating = new RepairDating();
  const ends: RecordEnd[] = [];
  for (const event of faultEvents(events)) {
    const { action, fault, time } = event;
    const timeMs = zeroMs + time / 1e6;
    repairDating.observe(event, timeMs);
    if (action === "apply" && fault !== undefined) {
      const reason = whyBeyondModel(fault);
      if (reason !== undefined) ends.push({ timeMs, reason });
    } else if (action === "finding") {
      ends.push({ timeMs: repairDating.earliestStartMs(event, timeMs), reason: repairReason });
    }
  }
  return ends;
}

/**
 * Dates a repair back. The history records it late, as a "finding" of whichever fault ends next.
 *
 * Suppose that fault 1 fills the disk of s2 and is undone at 5 s, and fault 2 is undone at 8 s and reports
 * the repair of s2. That repair may have begun at 5 s, so the check ends there.
 */
class RepairDating {
  /** By the id of a fault: when its servers began to come back. */
  readonly #undoTimesMs = new Map<number, number>();
  /** By server: the id of the last fault that could harm its disk. */
  readonly #lastDiskFaults = new Map<string, number>();

  /** Takes each event of a fault, in the order of the history. */
  observe({ id, action, fault }: FaultEvent, timeMs: number): void {
    // These faults restart their servers while they are applied, so their first event counts as their undo.
    const restarts = fault !== undefined && traitsOf(fault.kind).process === "restarted";
    if ((action === "undo" || restarts) && !this.#undoTimesMs.has(id)) this.#undoTimesMs.set(id, timeMs);
    if (fault !== undefined && traitsOf(fault.kind).disk !== "intact")
      for (const server of serversOf(fault)) this.#lastDiskFaults.set(server, id);
  }

  /**
   * The earlier of two undos: that of the fault that reports the repair, and that of the last fault that
   * could harm the repaired disk. A time that is too early only leaves messages unchecked.
   */
  earliestStartMs({ id, repair }: FaultEvent, reportedMs: number): number {
    // A fault that is not undone yet gives no earlier time than the report.
    const undoMs = (faultId: number): number => this.#undoTimesMs.get(faultId) ?? reportedMs;
    const diskFaultId = repair === undefined ? undefined : this.#lastDiskFaults.get(repair.server);
    return diskFaultId === undefined ? undoMs(id) : Math.min(undoMs(id), undoMs(diskFaultId));
  }
}
