import {
  checkBarriers,
  checkConfiguration,
  checkCurrentMembers,
  checkCurrentReads,
  checkFinalMembers,
  checkHolders,
  checkMembership,
  checkProgress,
  checkQueue,
  linearizable,
  type Verdict,
} from "../../checkers/index.ts";
import { byCopy, clientOfProgram, programOf } from "../../model/recipes/index.ts";
import { casRegister, type Event, type Json } from "../../model/index.ts";
import { plainVerdict } from "../terminal/verdicts.ts";
import { clientFunctions, workloadChecks } from "./checks.ts";
import type { WorkloadName } from "./names.ts";
import type { Check } from "./workload.ts";

/** The time limit of a search. Beyond it the verdict is `unknown`. */
const searchMs = 60_000;

/** How histories are judged. */
export interface Judges {
  /** The operations of clients above znodes, which are judged. */
  readonly functions: readonly string[];
  readonly checks: readonly Check[];
}

function judges(
  functions: readonly string[],
  name: string,
  run: (history: readonly Event[]) => readonly Verdict[],
): Judges {
  const progress: Check = { name: "progress", run: async (history) => checkProgress(history) };
  return {
    functions: ["start", ...functions],
    checks: [{ name, run: async (history) => run(history).map(plainVerdict) }, progress],
  };
}

/** The workloads that third-party programs can take part in. */
export type ProgramWorkload =
  | "register"
  | "compare-and-set"
  | "leader-election"
  | "lock"
  | "queue"
  | "double-barrier"
  | "membership"
  | "configuration";

/**
 * By workload: how copies of a third-party program are judged. Their sessions and their requests to the servers are not
 * visible.
 */
export const programChecks: { readonly [workload in ProgramWorkload]: Judges } = {
  register: judges(["read", "write"], "linearizable", checkRegister),
  "compare-and-set": judges(["read", "cas"], "linearizable", checkRegister),
  "leader-election": judges(["lead", "leave"], "one-holder", checkHolders),
  lock: judges(["acquire", "release"], "one-holder", checkHolders),
  queue: judges(["enqueue", "dequeue"], "queue", checkQueue),
  "double-barrier": judges(["enter", "leave"], "double-barrier", (events) => checkBarriers(byCopy(events))),
  membership: judges(["join", "leave", "members", "catch-up"], "membership", checkGroup),
  configuration: judges(["write", "read", "catch-up"], "configuration", checkConfiguration),
};

const registerFunctions: ReadonlySet<string> = new Set(["read", "write", "cas"]);

function checkRegister(events: readonly Event[]): readonly Verdict[] {
  const own = events.filter(({ f }) => registerFunctions.has(f));
  return [linearizable(own, casRegister(), { timeMs: searchMs }), checkCurrentReads(own)];
}

function checkGroup(events: readonly Event[]): readonly Verdict[] {
  const { system, sessionMs = 0 } = programOf(events) ?? {};
  // Our clients ask a server for each list. Other programs may keep a copy, which can be stale.
  const current = system === undefined ? [] : [checkCurrentMembers(events, sessionMs)];
  return [...current, ...checkMembership(events), checkFinalMembers(membersGone(events))];
}

/** How a history of a workload is judged, by its clients: ours, or copies of a program. */
export function judgesOf(workload: WorkloadName, events: readonly Event[]): Judges {
  if (programOf(events) !== undefined && Object.hasOwn(programChecks, workload))
    return programChecks[workload as ProgramWorkload];
  return { functions: clientFunctions[workload], checks: workloadChecks[workload] };
}

/** Records which member disappeared with a killed program, in the form that `checkFinalMembers` expects. */
function membersGone(events: readonly Event[]): readonly Event[] {
  const members = new Map<Event["process"], Json>();
  return events.map((event) => {
    const { process, type, f, value } = event;
    if (type === "invoke" && f === "join") members.set(process, value);
    const client = clientOfProgram(process);
    if (client === undefined || f !== "killed" || !members.has(client)) return event;
    return { ...event, f: "gone", value: members.get(client) ?? null };
  });
}
