import { serverName } from "../../model/server-names.ts";
import type { MessageEvent } from "../../model/quorum/index.ts";
import type { Verdict } from "../verdict.ts";
import { showZxid, zxidOf } from "./zxids.ts";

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
 * Checks that a follower acknowledges a proposal only after it has synced the file with it. It judges the acknowledgements of
 * transactions whose write was recorded. A leader acknowledges to itself, which no message shows. O(n log n).
 */
export function checkSyncedAcks(
  messages: readonly MessageEvent[],
  disks: readonly RecordedDiskEvent[],
  zeroMs: number,
): Verdict {
  /** By server and zxid: when it was first synced, or when the record of that process ended without a sync. */
  const synced = new Map<string, number>();
  const waiting = new Map<string, string[]>();
  const settle = (file: string, timeMs: number): void => {
    for (const key of waiting.get(file) ?? []) if (!synced.has(key)) synced.set(key, timeMs);
    waiting.delete(file);
  };
  for (const { timeMs, server, what } of disks) {
    const [kind, name, zxid] = what.split(" ");
    const file = `${server} ${name}`;
    if (kind === "logged")
      waiting
        .set(file, waiting.get(file) ?? [])
        .get(file)!
        .push(`${server} ${zxid}`);
    else if (kind === "synced") settle(file, timeMs);
    else if (kind === "unwatched")
      for (const each of waiting.keys()) if (each.startsWith(`${server} `)) settle(each, timeMs);
  }
  const acks = messages.filter(
    ({ type, action, from, zxid }) => type === "ACK" && action === "pass" && synced.has(`${from} ${zxid}`),
  );
  const early = acks.filter(
    ({ from, zxid, timeMs }) => timeMs + toleranceMs < synced.get(`${from} ${zxid}`)!,
  );
  const named = {
    name: "synced-acks",
    meaning: "A follower acknowledges only what it has synced to its disk.",
    counts: { checked: acks.length, violations: early.length },
  };
  const [first] = early;
  if (first === undefined)
    return {
      ...named,
      verdict: "holds",
      detail: `Each of ${acks.length} acknowledgements came after the sync of its transaction.`,
      ...(acks.length === 0 ? { vacuous: true } : {}),
    };
  const summary = `At ${((first.timeMs - zeroMs) / 1000).toFixed(1)} s ${serverName(first.from)} acknowledges ${showZxid(zxidOf(first.zxid ?? "0"))}, which it has not synced (${early.length} of ${acks.length} acknowledgements)`;
  return { ...named, verdict: "violated", detail: summary, violation: { summary, events: [] } };
}
