import { serversOf } from "../../model/fault.ts";
import type { ServerName } from "../../model/server-names.ts";
import { type Event, parseFaultEvent } from "../../model/history/index.ts";
import { unknownBlame } from "../blame.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import type { Verdict } from "../verdict.ts";
import { nsPerMs } from "../time-units.ts";

export interface AvailabilityOptions {
  readonly voters: readonly ServerName[];
  /** The longest time for which a server may leave all writes unanswered. */
  readonly boundMs: number;
  /** The end of the workload, in ns of the history's time. */
  readonly untilNs: number;
}

/**
 * Checks that a server without a fault keeps answering writes while a majority has no fault. The history must
 * have steady writes through every server. After each change of the faults, the time counts from the server's
 * first response, because a restart can take any time on a busy machine; `recovery` checks that. O(n +
 * faults²).
 */
export function checkAvailability(
  events: readonly Event[],
  { voters, boundMs, untilNs }: AvailabilityOptions,
): Verdict {
  const guarantee = new GuaranteeCheck(
    "availability",
    "A server without a fault answers writes while a majority has no fault.",
  );
  const activeFaults = new Map<number, readonly ServerName[]>();
  const lastResponses = new Map<ServerName, Event>();
  const evaluate = (server: ServerName, now: Event): void => {
    const last = lastResponses.get(server);
    const faulty = [...activeFaults.values()].flat();
    const hasHealthyMajority = 2 * voters.filter((voter) => !faulty.includes(voter)).length > voters.length;
    if (last === undefined || faulty.includes(server) || !hasHealthyMajority) return;
    guarantee.checked();
    const waitedMs = Math.round((Math.min(now.time, untilNs) - last.time) / nsPerMs);
    if (waitedMs > boundMs)
      guarantee.broken({
        kind: "unavailable",
        details: { server, waitedMs, boundMs },
        at: now,
        with: [last],
        blame: unknownBlame,
      });
  };

  for (const event of events) {
    const { type, f, server, time } = event;
    const change = parseFaultEvent(event);
    if (change !== undefined || time > untilNs) {
      for (const waiting of lastResponses.keys()) evaluate(waiting, event);
      lastResponses.clear();
      if (time > untilNs) break;
      if (change?.fault !== undefined) activeFaults.set(change.id, serversOf(change.fault));
      if (change?.action === "undone" || change?.action === "skipped") activeFaults.delete(change.id);
    } else if (type === "ok" && f === "setData" && server !== undefined) {
      evaluate(server, event);
      lastResponses.set(server, event);
    }
  }
  return guarantee.verdict(`servers without a fault answer within ${boundMs} ms`, "waits");
}
