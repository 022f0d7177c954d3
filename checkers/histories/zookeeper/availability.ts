import { serversOf } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { type Event, parseFaultEvent } from "../../../model/history/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { nsPerMs } from "../../support/time-units.ts";

export interface AvailabilityOptions {
  readonly voters: readonly ServerName[];
  /** These have steady writers, even if the history shows none of their writes. */
  readonly servers?: readonly ServerName[];
  /** A longer wait is suspicious. */
  readonly electionMs: number;
  /** The longest time for which a server may leave all writes unanswered. */
  readonly boundMs: number;
  /** What a server gets besides for its first response after a change of the faults. */
  readonly restartMs: number;
  /** The end of the workload, in ns of the history's time. */
  readonly untilNs: number;
}

/**
 * Checks that a server without a fault keeps answering writes while a majority has no fault. The history must
 * have steady writes through every server. O(n + faults²).
 */
export function checkAvailability(
  events: readonly Event[],
  { voters, servers = [], electionMs, boundMs, restartMs, untilNs }: AvailabilityOptions,
): Verdict {
  const guarantee = new GuaranteeCheck(
    "availability",
    "A server without a fault answers writes while a majority has no fault.",
  );
  /** By the fault's id: the servers that it affects. */
  const activeFaults = new Map<number, readonly ServerName[]>();
  /** For each server: its last response, or the last change of the faults since. */
  const waitsSince = new Map<ServerName, Event>();
  const endWait = (server: ServerName, now: Event): void => {
    const last = waitsSince.get(server);
    waitsSince.set(server, now);
    if (last === undefined) return;
    const waitedMs = Math.round((Math.min(now.time, untilNs) - last.time) / nsPerMs);
    if (!mustAnswer(server, voters, [...activeFaults.values()].flat())) {
      if (waitedMs > electionMs) guarantee.tolerate("outages during faults");
      return;
    }
    guarantee.checked();
    const allowedMs = last.f === "setData" && last.server === server ? boundMs : boundMs + restartMs;
    if (waitedMs > allowedMs)
      guarantee.broken({
        kind: "unavailable",
        details: { server, waitedMs, boundMs: allowedMs },
        at: now,
        with: [last],
        blame: unknownBlame,
      });
    else if (waitedMs > electionMs) guarantee.tolerate("long waits for a write");
  };
  const endAllWaits = (now: Event): void => {
    for (const server of waitsSince.keys()) endWait(server, now);
  };

  for (const event of events) {
    const { type, f, server, time } = event;
    if (time > untilNs) {
      endAllWaits(event);
      break;
    }
    const change = parseFaultEvent(event);
    if (change !== undefined) {
      // The waits are checked against the faults that were active before this change.
      endAllWaits(event);
      if (change.fault !== undefined) activeFaults.set(change.id, serversOf(change.fault));
      if (change.action === "undone" || change.action === "skipped") activeFaults.delete(change.id);
    } else if (type === "ok" && f === "setData" && server !== undefined) {
      const isFirst = waitsSince.size === 0;
      endWait(server, event);
      if (isFirst) for (const other of servers) waitsSince.set(other, event);
    }
  }
  return guarantee.verdict(`servers without a fault answer within ${boundMs} ms`, "waits");
}

/** True if the server and a majority of the voters have no fault. */
function mustAnswer(
  server: ServerName,
  voters: readonly ServerName[],
  faulty: readonly ServerName[],
): boolean {
  const healthyVoters = voters.filter((voter) => !faulty.includes(voter));
  return !faulty.includes(server) && 2 * healthyVoters.length > voters.length;
}
