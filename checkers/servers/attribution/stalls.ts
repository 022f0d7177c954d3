import { type Finding, blamedServers } from "../../../model/findings/index.ts";
import { type ServerName, parseServiceFact } from "../../../model/index.ts";
import { endOfTime } from "../../support/time-units.ts";
import { ListedEvents } from "../../verdicts/recorded-events.ts";
import type { DetailsOf } from "../../verdicts/sentences/index.ts";
import type { Facts } from "./facts.ts";

/** A time in which a server's main thread has waited for a socket, and so could neither vote nor ping. */
interface Stall {
  readonly server: ServerName;
  readonly fromNs: number;
  readonly untilNs: number;
}

/** The triggers that server-logs/blocked-sockets.ts finds. */
export const stallKinds: ReadonlySet<string> = new Set([
  "learner-blocked-in-close",
  "learner-blocked-in-flush",
  "leader-blocked-in-close",
]);

/** A close that does not block takes milliseconds. */
const stallNsMin = 2e9;

/** Undefined if the gap is short, or the server's clock cannot place it in the history. */
export function stallIn(
  server: ServerName,
  { timeMs, untilMs }: { readonly timeMs: number | undefined; readonly untilMs?: number | undefined },
  facts: Facts,
): Stall | undefined {
  const fromNs = facts.clock(server, timeMs);
  const untilNs = untilMs === undefined ? endOfTime : facts.clock(server, untilMs);
  if (fromNs === undefined || untilNs === undefined || untilNs - fromNs < stallNsMin) return undefined;
  return { server, fromNs, untilNs };
}

/**
 * True if the stall accounts for an outage: the rest of the wait is within its bound, and the server that
 * did not answer is the stalled one, or could not have had a quorum.
 */
export function accountsFor(stall: Stall, finding: Finding, facts: Facts): boolean {
  const { timeNs = endOfTime, events } = finding;
  // Followers report their sessions only in answer to a ping. A client hears of an expiry a little later.
  if (finding.kind === "early-expiry" || finding.kind === "live-session-expired")
    return timeNs <= stall.untilNs + stallNsMin;
  if (finding.kind !== "unavailable") {
    // Beside a leader that cannot resign, all servers have a role, and the finding blames none of them.
    const blamed = blamedServers(finding.blame);
    return (blamed.length === 0 || blamed.includes(stall.server)) && timeNs <= stall.untilNs;
  }

  const { server, waitedMs, boundMs, machineMs = 0 } = finding.details as DetailsOf<"unavailable">;
  const beganNs =
    events.length === 0 ? timeNs - waitedMs * 1e6 : new ListedEvents(facts.events).timeAt(events[0]!);
  const stalledMs = (Math.min(timeNs, stall.untilNs) - Math.max(beganNs, stall.fromNs)) / 1e6;
  if (stalledMs <= 0 || waitedMs - stalledMs > boundMs + machineMs) return false;
  return server === stall.server || lacksQuorum(server, stall, facts);
}

/** True if this server has lost its leader too, and the silent peer and the stalled voters leave no majority. */
function lacksQuorum(server: ServerName, stall: Stall, facts: Facts): boolean {
  const voters = facts.events.map(parseServiceFact).find((fact) => fact?.f === "timeouts")?.voters ?? [];
  const momentNs = stall.fromNs + stallNsMin;
  const isStalled = (voter: ServerName): boolean =>
    (facts.logs.find((log) => log.server === voter)?.triggers ?? [])
      .flatMap((trigger) => (stallKinds.has(trigger.kind) && stallIn(voter, trigger, facts)) || [])
      .some(({ fromNs, untilNs }) => fromNs <= momentNs && momentNs <= untilNs);
  const left = voters.length - 1 - voters.filter(isStalled).length;
  const hasLostLeader = facts.next("looks for a leader", server, stall.fromNs - stallNsMin) < stall.untilNs;
  return voters.includes(stall.server) && hasLostLeader && left <= voters.length / 2;
}
