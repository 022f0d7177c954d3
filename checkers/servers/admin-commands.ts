import type { Verdict } from "../verdicts/verdict.ts";
import { beginCheck } from "../verdicts/checks/index.ts";
import { type Event, faultEvents } from "../../model/history/index.ts";
import { failsDisk, serversOf } from "../../model/fault.ts";
import { parseServerFact } from "../../model/sequential/znodes/index.ts";

/**
 * Finds commands of the admin server that have failed. The client records a failure only if it has happened
 * twice, the second time while the server served. There is a verdict only if a client has called one.
 */
export function checkAdminCommands(events: readonly Event[]): readonly Verdict[] {
  const guarantee = beginCheck("admin-server");
  const calls = events.flatMap((event) => {
    const fact = parseServerFact(event);
    return fact?.f === "admin-command" ? [{ ...fact, event }] : [];
  });
  for (const { server, command, failure, event } of calls) {
    if (failure === undefined) guarantee.checked();
    else if (command === "snapshot" && failure === "status 500" && hasDiskFault(events, server, event))
      guarantee.notChecked("a snapshot needs a disk that works");
    else guarantee.broken({ kind: "admin-command-fails", details: { server, command, failure }, at: event });
  }
  return calls.length === 0 ? [] : [guarantee.verdict("the admin server answers", "commands")];
}

/** The client's second attempt may have begun this long before its record. */
const attemptNsMax = 35e9;

/** True if a fault has made the server's writes fail at some time during the call. */
function hasDiskFault(events: readonly Event[], server: string, call: Event): boolean {
  const faults = faultEvents(events).filter(({ time }) => time <= call.time);
  return faults.some(({ id, fault }) => {
    if (fault === undefined || !failsDisk(fault) || !serversOf(fault).includes(server)) return false;
    const end = faults.findLast((other) => other.id === id && other.action === "undone");
    return end === undefined || call.time - end.time <= attemptNsMax;
  });
}
