import { serversOf } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { type Event, parseFaultEvent } from "../../../model/history/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { DetailsOf } from "../../verdicts/sentences/index.ts";
import { type BrokenGuarantee, GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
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
export function checkAvailability(events: readonly Event[], options: AvailabilityOptions): Verdict {
  const waits = new Waits(options);
  for (const event of events) {
    const { type, f, server, time } = event;
    if (time > options.untilNs) {
      waits.endAll(event);
      break;
    }
    const change = parseFaultEvent(event);
    if (change !== undefined) {
      // The waits are checked against the faults that were active before this change.
      waits.endAll(event);
      if (change.fault !== undefined) waits.activeFaults.set(change.id, serversOf(change.fault));
      if (change.action === "undone" || change.action === "skipped") waits.activeFaults.delete(change.id);
    } else if (type === "ok" && f === "setData" && server !== undefined) waits.noteResponse(server, event);
  }
  return waits.guarantee.verdict(`servers without a fault answer within ${options.boundMs} ms`, "waits");
}

/**
 * A server's *wait* ends with its next response, or with a change of the faults. Its *silence* is the sum of
 * the waits since its last response in which it should have answered.
 */
class Waits {
  readonly guarantee = new GuaranteeCheck(
    "availability",
    "A server without a fault answers writes while a majority has no fault.",
  );
  /** By the fault's id: the servers that it affects. */
  readonly activeFaults = new Map<number, readonly ServerName[]>();
  readonly #options: AvailabilityOptions;
  readonly #waitsSince = new Map<ServerName, Event>();
  readonly #silences = new Map<ServerName, { readonly since: Event; readonly ms: number }>();

  constructor(options: AvailabilityOptions) {
    this.#options = options;
  }

  noteResponse(server: ServerName, response: Event): void {
    const isFirst = this.#waitsSince.size === 0;
    this.#end(server, response);
    this.#silences.delete(server);
    if (isFirst) for (const other of this.#options.servers ?? []) this.#waitsSince.set(other, response);
  }

  endAll(now: Event): void {
    for (const server of this.#waitsSince.keys()) this.#end(server, now);
  }

  #end(server: ServerName, now: Event): void {
    const { guarantee } = this;
    const { voters, electionMs, boundMs, restartMs, untilNs } = this.#options;
    const last = this.#waitsSince.get(server);
    this.#waitsSince.set(server, now);
    if (last === undefined) return;
    const waitedMs = Math.round((Math.min(now.time, untilNs) - last.time) / nsPerMs);
    if (!mustAnswer(server, voters, [...this.activeFaults.values()].flat())) {
      if (waitedMs > electionMs) guarantee.tolerate("outages during faults");
      return;
    }
    guarantee.checked();
    const allowedMs = last.f === "setData" && last.server === server ? boundMs : boundMs + restartMs;
    const { since = last, ms: earlierMs = 0 } = this.#silences.get(server) ?? {};
    const silentMs = earlierMs + waitedMs;
    // A silence that is reported does not count again.
    this.#silences.delete(server);
    if (waitedMs > allowedMs) guarantee.broken(outage(last, now, { server, waitedMs, boundMs: allowedMs }));
    else if (silentMs > boundMs + restartMs) {
      const details = { server, waitedMs: silentMs, boundMs: boundMs + restartMs };
      guarantee.broken({ ...outage(since, now, details), doubt: "frequent-faults" });
    } else {
      this.#silences.set(server, { since, ms: silentMs });
      if (waitedMs > electionMs) guarantee.tolerate("long waits for a write");
    }
  }
}

function outage(from: Event, to: Event, details: DetailsOf<"unavailable">): BrokenGuarantee {
  return { kind: "unavailable", details, at: to, with: [from], blame: unknownBlame };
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
