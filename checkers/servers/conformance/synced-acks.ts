import type { Finding } from "../../../model/findings/index.ts";
import { makeZxid } from "../../../model/zxid.ts";
import { serverName } from "../../../model/server-names.ts";
import type { MessageEvent } from "../../../model/quorum/index.ts";
import { formatCount } from "../../../model/plural.ts";
import { appendTo } from "../../support/collections.ts";
import { describeFinding, type DetailsOf } from "../../verdicts/sentences/index.ts";
import { ToleranceTally } from "../../verdicts/tolerances/index.ts";
import { type Verdict, violatedWith } from "../../verdicts/verdict.ts";
import { nsPerMs } from "../../support/time-units.ts";
import { messagesAround } from "./deviation.ts";
import { isEpochStart, parseZxid } from "./zxids.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { conclude, type CaseShare } from "../../verdicts/conclude.ts";
import { CaseTally } from "../../verdicts/case-tally.ts";

/** Something that a server did to its disk, as `--disk-events` records it. */
export interface RecordedDiskEvent {
  /** On the clock of the messages. */
  readonly timeMs: number;
  readonly server: number;
  /** "logged log.1 100000002", "synced log.1", "watched", "unwatched". */
  readonly what: string;
}

/**
 * Messages and disk events come from different clocks. The conversion between them can be off by this much.
 */
const toleranceMs = 2;

/**
 * Checks that a follower acknowledges a proposal only after it has synced the file with it. It checks the
 * acknowledgements of transactions whose write was recorded. A leader acknowledges to itself, which no
 * message shows. `zeroMs` is the start of the run on the clock of the messages. O(n log n).
 */
export function checkSyncedAcks(
  messages: readonly MessageEvent[],
  disks: readonly RecordedDiskEvent[],
  zeroMs: number,
): Verdict {
  const sorted = messages.toSorted((one, other) => one.timeMs - other.timeMs);
  const acks = timeAcks(sorted, disks);
  const earlyAcks = acks.filter(({ timing }) => timing === "early");
  const skipped = acks.filter(({ timing }) => timing === "unknown" || timing === "just before").length;
  const tolerated = new ToleranceTally();
  tolerated.add("ACKs just before their sync", acks.filter(({ timing }) => timing === "just before").length);
  const examined = acks.length - skipped;
  const why = `their write or sync was not recorded, or came less than ${toleranceMs} ms later`;
  const rest = skipped === 0 ? "" : ` Not checked: ${formatCount(skipped)} more, because ${why}.`;
  const report = {
    ...declared("synced-acks"),
    detail: `Each of ${formatCount(examined)} acknowledgements came after the sync of its transaction.${rest}`,
    covered: examined,
    findings: earlyAcks.map(({ event }) => asFinding(event, zeroMs)),
    coverage: { examined, skipped },
    ...tolerated.field,
    counts: { checked: examined, violations: earlyAcks.length, "not checked": skipped },
  };

  const [first] = earlyAcks;
  if (first === undefined) return conclude({ ...report, shares: sharesOf(acks, why) });
  const finding = describeFinding(asFinding(first.event, zeroMs));
  const summary = `${finding} (${earlyAcks.length} of ${formatCount(examined)} acknowledgements)`;
  return conclude({
    ...report,
    failure: violatedWith(summary),
    messages: messagesAround(sorted, first, zeroMs),
  });
}

/** A follower that always acknowledges just before its sync may not wait for it at all. */
function sharesOf(acks: readonly TimedAck[], why: string): readonly CaseShare[] {
  const cases = new CaseTally();
  for (const { server, timing } of acks.filter((ack) => ack.timing !== "unknown")) {
    cases.add(1, serverName(server));
    if (timing === "just before") cases.mark("forgiven", why, 1, serverName(server));
  }
  return cases.shares("acknowledgements");
}

type AckTiming = "early" | "just before" | "after sync" | "unknown";

interface TimedAck {
  /** The position among the messages. */
  readonly at: number;
  readonly event: MessageEvent;
  readonly server: number;
  readonly timing: AckTiming;
}

/** Compares each ACK of a proposal with the disk events of its sender. */
function timeAcks(
  messages: readonly MessageEvent[],
  disks: readonly RecordedDiskEvent[],
): readonly TimedAck[] {
  const periodsByServer = new Map<number, ReadonlyMap<string, UnsyncedPeriod>>();
  for (const [server, events] of Map.groupBy(disks, (event) => event.server))
    periodsByServer.set(server, unsyncedPeriods(events));

  const acks: TimedAck[] = [];
  for (const [at, event] of messages.entries()) {
    if (!acknowledgesProposal(event)) continue;
    const period = periodsByServer.get(event.from)?.get(event.zxid!);
    acks.push({ at, event, server: event.from, timing: timingOf(event, period) });
  }
  return acks;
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

/** How long a logged transaction is known to have waited for a sync. */
interface UnsyncedPeriod {
  readonly untilMs: number;
  readonly endsWith: "sync" | "end of recording";
}

function timingOf(ack: MessageEvent, period: UnsyncedPeriod | undefined): AckTiming {
  if (period === undefined) return "unknown";
  // The transaction was unsynced for the whole period, however that ended. So an ACK within it is too early.
  if (ack.timeMs + toleranceMs < period.untilMs) return "early";
  if (ack.timeMs < period.untilMs) return "just before";
  // The sync may have come after the recording ended, and still before the ACK.
  return period.endsWith === "sync" ? "after sync" : "unknown";
}

/**
 * The period of each transaction in one server's events, by its zxid in hex. Only the first period counts.
 * For example, "logged log.1 100000002" and then "synced log.1" at 7 ms give that zxid a period until 7 ms.
 */
function unsyncedPeriods(events: readonly RecordedDiskEvent[]): ReadonlyMap<string, UnsyncedPeriod> {
  const periods = new Map<string, UnsyncedPeriod>();
  const unsyncedByFile = new Map<string, string[]>();
  const endPeriods = (file: string, period: UnsyncedPeriod): void => {
    for (const zxid of unsyncedByFile.get(file) ?? []) {
      // A server can log a zxid again. The later sync must not make the ACK of the first copy look early.
      if (!periods.has(zxid)) periods.set(zxid, period);
    }
    unsyncedByFile.delete(file);
  };
  const endRecording = (untilMs: number): void => {
    for (const file of unsyncedByFile.keys()) endPeriods(file, { untilMs, endsWith: "end of recording" });
  };

  for (const { timeMs, what } of events) {
    // Only "logged" has a zxid, and only "logged" and "synced" have a file.
    const [kind, file = "", zxid = ""] = what.split(" ");
    if (kind === "logged") {
      appendTo(unsyncedByFile, file, zxid);
    } else if (kind === "synced") {
      endPeriods(file, { untilMs: timeMs, endsWith: "sync" });
    } else if (kind === "unwatched") {
      endRecording(timeMs);
    }
  }
  // A run is checked while its servers are still watched, so the last "unwatched" is missing.
  endRecording(events.at(-1)!.timeMs);
  return periods;
}
