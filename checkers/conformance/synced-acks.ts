import type { Finding } from "../../model/findings/index.ts";
import { makeZxid } from "../../model/zxid.ts";
import { serverName } from "../../model/server-names.ts";
import type { MessageEvent } from "../../model/quorum/index.ts";
import { describeFinding, type DetailsOf } from "../sentences/index.ts";
import { type Verdict, violatedWith } from "../verdict.ts";
import { nsPerMs } from "../time-units.ts";
import { messagesAround } from "./deviation.ts";
import { isEpochStart, parseZxid } from "./zxids.ts";

/** Something that a server did to its disk, as `--disk-events` records it. */
export interface RecordedDiskEvent {
  /** On the clock of the messages. */
  readonly timeMs: number;
  readonly server: number;
  /** "logged log.1 100000002", "synced log.1", "watched", "unwatched". */
  readonly what: string;
}

/** The two records convert between different clocks. */
const toleranceMs = 2;

/**
 * Checks that a follower acknowledges a proposal only after it has synced the file with it. It checks the
 * acknowledgements of transactions whose write was recorded. A leader acknowledges to itself, which no
 * message shows. O(n log n).
 */
export function checkSyncedAcks(
  messages: readonly MessageEvent[],
  disks: readonly RecordedDiskEvent[],
  zeroMs: number,
): Verdict {
  const records = findSyncTimes(disks);
  const sorted = messages.toSorted((one, other) => one.timeMs - other.timeMs);
  const acks = sorted.flatMap((event, at) => {
    const { from, zxid, timeMs } = event;
    const record = acknowledgesProposal(event) ? records.get(`${from} ${zxid}`) : undefined;
    if (record === undefined) return [];
    const isEarly = timeMs + toleranceMs < record.timeMs;
    // Nothing is known about the time after a record has ended.
    return isEarly || record.isSynced ? [{ at, event, server: from, isEarly }] : [];
  });

  const early = acks.filter(({ isEarly }) => isEarly);
  const skipped = sorted.filter(acknowledgesProposal).length - acks.length;
  const rest = skipped === 0 ? "" : ` Not checked: ${skipped} more, whose write or sync was not recorded.`;
  const common = {
    name: "synced-acks",
    meaning: "A follower acknowledges only what it has synced to its disk.",
    findings: early.map(({ event }) => asFinding(event, zeroMs)),
    coverage: { examined: acks.length, skipped },
    counts: { checked: acks.length, violations: early.length, "not checked": skipped },
  };

  const [first] = early;
  if (first === undefined)
    return {
      ...common,
      verdict: "holds",
      detail: `Each of ${acks.length} acknowledgements came after the sync of its transaction.${rest}`,
      ...(acks.length === 0 ? { vacuous: true } : {}),
    };
  const summary = `${describeFinding(common.findings[0]!)} (${early.length} of ${acks.length} acknowledgements)`;
  return {
    ...common,
    ...violatedWith(summary),
    messages: messagesAround(sorted, first, zeroMs),
  };
}

function asFinding({ from, zxid = "0", timeMs }: MessageEvent, zeroMs: number): Finding {
  return {
    kind: "unsynced-ack",
    severity: "violation",
    blame: { all: [serverName(from)] },
    timeNs: (timeMs - zeroMs) * nsPerMs,
    zxid: makeZxid(...parseZxid(zxid)),
    events: [],
    details: {
      sender: { server: from, timeMs: timeMs - zeroMs },
      zxid: parseZxid(zxid),
    } satisfies DetailsOf<"unsynced-ack">,
  };
}

/** The responses to NEWLEADER and UPTODATE have the counter 0. */
function acknowledgesProposal({ type, action, zxid }: MessageEvent): boolean {
  return type === "ACK" && action === "pass" && !isEpochStart(parseZxid(zxid ?? "0"));
}

/** When a transaction was first synced, or when the record of its server ended without a sync. */
interface Sync {
  readonly timeMs: number;
  readonly isSynced: boolean;
}

/** The sync of each logged transaction. A key is a server and a zxid: "2 100000002". */
function findSyncTimes(disks: readonly RecordedDiskEvent[]): ReadonlyMap<string, Sync> {
  const syncs = new Map<string, Sync>();
  // By server and file ("2 log.1"): the keys of the transactions that wait for a sync.
  const waiting = new Map<string, string[]>();
  const settle = (file: string, sync: Sync): void => {
    for (const key of waiting.get(file) ?? []) if (!syncs.has(key)) syncs.set(key, sync);
    waiting.delete(file);
  };
  // A run is checked while its servers are still watched. Each record then ends with its last event.
  const ends = new Map(disks.map((event) => [event.server, { ...event, what: "unwatched" }]));
  for (const { timeMs, server, what } of [...disks, ...ends.values()]) {
    const [kind, name, zxid] = what.split(" ");
    const file = `${server} ${name}`;
    if (kind === "logged") {
      if (!waiting.has(file)) waiting.set(file, []);
      waiting.get(file)!.push(`${server} ${zxid}`);
    } else if (kind === "synced") settle(file, { timeMs, isSynced: true });
    else if (kind === "unwatched")
      for (const pending of waiting.keys())
        if (pending.startsWith(`${server} `)) settle(pending, { timeMs, isSynced: false });
  }
  return syncs;
}
