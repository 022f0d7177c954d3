import { type Event, pairOperations, fieldsOf, noOwner, nodeName, nameOfProcess } from "../../model/index.ts";
import { clientOfProgram, programOf, hindranceOf, isSettling } from "../../model/recipes/index.ts";
import { unknownBlame } from "../blame.ts";
import { PromiseCheck } from "../promise-check.ts";
import type { Verdict } from "../verdict.ts";

/**
 * Checks that nobody waits forever, as far as a run can show. Operations begun before or after all faults were undone must
 * end before the clients stop waiting (model/recipes/client-operations.ts: SETTLING). An unanswered operation counts as
 * ended, because its client gave up. The result is unknown for an operation begun in the second half of that time, which may
 * have been cut off, or if the machine was too busy. An invocation can say in `waitsFor` what it waits for. O(n).
 */
export function checkProgress(events: readonly Event[]): Verdict {
  const promise = new PromiseCheck("progress", "Nobody waits forever once all faults are undone.");
  const begin = events.find((event) => isSettling(event, "settling"));
  const end = events.findLast((event) => isSettling(event, "settled"));
  const what = "once all faults are undone, nobody waits forever";
  if (begin === undefined || end === undefined) return promise.verdict(what, "operations");
  const hindrance = hindranceOf(events);
  const znodes = ephemeralsAfter(events, end);
  const allNs = end.time - begin.time;
  for (const { process, f, invocation, completion } of pairOperations(events)) {
    if (typeof process !== "string") continue;
    if (completion !== undefined && completion.index < begin.index) continue;
    promise.checked();
    if (completion !== undefined && completion.index < end.index) continue;
    const waitedNs = end.time - Math.max(begin.time, invocation.time);
    const late = 2 * waitedNs < allNs ? "its client was still busy when the time was up" : undefined;
    const what = `${nameOfProcess(process)}'s ${f} has not ended after ${(waitedNs / 1e9).toFixed(1)} s without a fault`;
    const { waitsFor } = fieldsOf(invocation.value);
    const why =
      typeof waitsFor === "string" ? `: it waits for ${waitsFor}` : whatProgramOwes(events, process, f);
    promise.broken({
      kind: "no-progress",
      summary: what + why + znodes,
      at: end,
      with: [invocation],
      blame: unknownBlame,
      doubt: hindrance ?? late,
    });
  }
  return promise.verdict(what, "operations");
}

/** What a client waits for, in the terms of the contract with programs; empty for our own clients. */
function whatProgramOwes(events: readonly Event[], client: string, operation: string): string {
  const program = programOf(events);
  if (program === undefined) return "";
  const open = events.findLast(({ process, f }) => f === "unanswered" && clientOfProgram(process) === client);
  if (open === undefined && operation !== "lead") return "";
  const what =
    open === undefined ? "has joined, and never says that it leads" : `does not answer ${String(open.value)}`;
  return `: '${program.command}' ${what} (see ${nameOfProcess(client)}.txt)`;
}

const znodesShown = 8;

/** A sentence with the ephemeral znodes that the final reads show, and their owners; empty if there are none. */
function ephemeralsAfter(events: readonly Event[], end: Event): string {
  const clients = new Map(
    events.flatMap(({ f, process, value }) =>
      f === "session" ? [[value, nameOfProcess(process)] as const] : [],
    ),
  );
  const owners = new Map<string, string>();
  for (const { type, value } of events.filter(({ index }) => index > end.index)) {
    const { path, stat } = fieldsOf(value);
    const owner = fieldsOf(stat)["ephemeralOwner"];
    if (type === "ok" && typeof path === "string" && typeof owner === "string" && owner !== noOwner)
      owners.set(path, `${clients.has(owner) ? `${clients.get(owner)}, ` : ""}session ${owner}`);
  }
  const lines = [...owners].map(([path, owner]) => `${nodeName(path)} (${owner})`).toSorted();
  const more = lines.length > znodesShown ? `, and ${lines.length - znodesShown} more` : "";
  return lines.length === 0
    ? ""
    : `. Ephemeral znodes at the end: ${lines.slice(0, znodesShown).join(", ")}${more}`;
}
