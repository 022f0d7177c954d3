import { type Event, fieldsOf } from "../../../model/index.ts";
import { programProcess } from "../../../model/recipes/index.ts";
import { type ProgramStep, isProgramFault } from "../../schedules/program-steps.ts";

/** Clients ping three times in a session timeout, and give a connection up if they miss two replies. */
const starvedTimeoutsMin = 1 / 3;

/**
 * True if something happened to a copy that the trial's steps did not cause: it failed to start, lost its
 * connection or session, or got no processor. The trial then says little about the program. Events before
 * `fromIndex` belong to earlier trials.
 */
export function wasDisturbed(
  events: readonly Event[],
  steps: readonly ProgramStep[],
  { sessionMs, fromIndex = 0 }: { readonly sessionMs: number; readonly fromIndex?: number },
): boolean {
  const faults = steps.filter(isProgramFault);
  const hadFault = (program: Event["process"] | undefined): boolean =>
    faults.some((fault) => !("client" in fault) || programProcess(fault.client) === program);
  const owners = new Map<unknown, Event["process"]>();

  const isDisturbance = ({ process, type, f, value, session }: Event): boolean => {
    if (f === "start") return type === "fail" || type === "info";
    if (f === "starved") return Number(value) >= starvedTimeoutsMin * sessionMs;
    if (f === "exited") return fieldsOf(value)["hasLostContact"] === true && !hadFault(process);
    if (f === "session-expired") return owners.has(session) && !hadFault(owners.get(session));
    // A session that is granted again has lost its connection.
    return f === "session" && owners.has(value) && !hadFault(process);
  };
  return events.some((event) => {
    if (event.index >= fromIndex && isDisturbance(event)) return true;
    if (event.f === "session") owners.set(event.value, event.process);
    return false;
  });
}
