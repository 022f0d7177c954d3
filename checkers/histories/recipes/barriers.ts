import { type Event, EventError, fieldsOf, isRecord, pairOperations } from "../../../model/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";
import { programOf } from "../../../model/recipes/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import type { BrokenGuarantee } from "../../verdicts/guarantee-check.ts";
import type { Doubt } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { type EarlyPass, findEarlyPass } from "../linearizability/recipes/index.ts";
import {
  type Assumptions,
  type Attempt,
  type AttemptCall,
  barrierCalls,
  hasPassed,
} from "./barrier-calls.ts";
import { hasFaults } from "./contention.ts";
import { type RecipeOptions, deadlineOf } from "./options.ts";
import { Sessions } from "./sessions.ts";

type Early = EarlyPass<AttemptCall>;

/** What a history may not show. If only one of these explains it, the verdict is `unknown`. */
const doubts: readonly Doubt[] = ["unseen-expiry", "unanswered-arrival", "thread-pool"];

/** Checks double barriers, as docs/histories.md defines them, against the specification `barrier`. */
export function checkBarriers(events: readonly Event[], options: RecipeOptions = {}): Verdict[] {
  const [guarantee, deadline, assume] = [
    beginCheck("double-barrier"),
    deadlineOf(options),
    assumptionsOf(events),
  ];
  for (const [name, attempts] of attemptsByBarrier(events)) {
    // Nobody can pass a barrier for one too early.
    guarantee.checked(
      new Set(attempts.filter((each) => hasPassed(each) && each.size > 1).map(({ f }) => f)).size,
    );
    const find = (...granted: Doubt[]): Early | undefined =>
      findEarlyPass(barrierCalls(attempts, assume(attempts, granted)), deadline);
    const early = find();
    if (early === undefined) continue;
    const certain = early.isUndecided ? early : find(...doubts);
    const doubt = certain ? doubtAbout(certain, attempts) : (doubts.find((each) => !find(each)) ?? doubts[0]);
    guarantee.broken({ ...report(name, certain ?? early, attempts), doubt });
  }
  return [guarantee.verdict("nobody passes a barrier before all have arrived", "barriers")];
}

export function assumptionsOf(
  events: readonly Event[],
): (attempts: Attempt[], granted: Doubt[]) => Assumptions {
  const [sessions, isOfPrograms] = [new Sessions(events), programOf(events) !== undefined];
  const hasCause = isOfPrograms && (hasFaults(events) || events.some(({ f }) => f === "session-expired"));
  return (attempts, granted) => ({
    lossOf({ invocation, completion, nextEntryAt }, next) {
      const leave = next?.f === "leave" ? next : undefined;
      // A client that leaves with a new session knows of its loss, and should have reported it.
      const grant = leave?.invocation.session === undefined ? completion! : leave.invocation;
      const hasLeft = leave !== undefined && hasPassed(leave);
      const loss = sessions.lossOf(grant, invocation.index, hasLeft ? leave.completion!.index : nextEntryAt);
      if (loss.report !== undefined) return loss;
      // A program reports a loss by a `leave` that does not succeed.
      if (isOfPrograms) return hasCause && !hasLeft ? { ...loss, shownAt: -1 } : undefined;
      const isPossible = granted.includes("unseen-expiry") || sessions.endOf(grant.session) < Infinity;
      return grant.session !== undefined && isPossible ? loss : undefined;
    },
    hasTimedOut: ({ process, completion }) =>
      typeof process === "number" &&
      (completion ? completion.type === "info" : granted.includes("unanswered-arrival")),
    isPool: granted.includes("thread-pool") && isPool(attempts),
  });
}

/** Whether some process enters twice, or leaves without having entered, although nothing has timed out. */
function isPool(attempts: readonly Attempt[]): boolean {
  const timeoutAt = attempts.find((each) => !hasPassed(each))?.invocation.index ?? Infinity;
  return Map.groupBy(attempts.filter(hasPassed), ({ process }) => process)
    .values()
    .some((own) =>
      own.some(
        ({ f, invocation }, at) => f === (own[at - 1]?.f ?? (invocation.index < timeoutAt && "leave")),
      ),
    );
}

/** A `leave` without a name is about the barrier that its process has entered last. */
export function* attemptsByBarrier(events: readonly Event[]): Generator<[name: string, Attempt[]]> {
  const isOfPrograms = programOf(events) !== undefined;
  const entered = new Map<Event["process"], { invocation: Event; nextEntryAt: number }>();
  // A program refuses with a failure, too.
  const operations = pairOperations(events).filter(
    ({ f, completion }) => (f === "enter" || f === "leave") && (isOfPrograms || completion?.type !== "fail"),
  );
  const marked = operations.map((operation) => ({ ...operation, nextEntryAt: Infinity }));
  const byName = Map.groupBy(marked, (operation) => {
    const { f, process, invocation } = operation;
    const last = entered.get(process);
    if (f === "enter" && last !== undefined) last.nextEntryAt = invocation.index;
    if (f === "enter") entered.set(process, operation);
    const named = invocation.value ?? entered.get(process)?.invocation.value ?? null;
    return canonicalJson(isRecord(named) ? (named["barrier"] ?? named["name"] ?? null) : named);
  });
  for (const [name, all] of byName) {
    const entries = all.filter(({ f }) => f === "enter");
    const least = all.reduce((size, each) => Math.min(size, sizeOf(each.invocation) ?? Infinity), Infinity);
    const usual =
      least < Infinity ? least : new Set((entries[0] ? entries : all).map(({ process }) => process)).size;
    const attempts = all.map((each) => ({ ...each, size: sizeOf(each.invocation) ?? usual }));
    // Exits whose entries the history lacks are a barrier of their own, with only one side.
    const exits = attempts.splice(0, entries[0] ? all.indexOf(entries[0]) : all.length);
    yield [name, exits.map((exit) => ({ ...exit, f: "enter" }))];
    yield [name, attempts];
  }
}

/** Throws InputError for a size that is not a positive integer. */
function sizeOf({ value, index }: Event): number | undefined {
  const size = fieldsOf(value)["size"] ?? undefined;
  if (size === undefined || (typeof size === "number" && Number.isInteger(size) && size >= 1)) return size;
  const message = `the size of a barrier is ${JSON.stringify(size)}; expected a positive integer`;
  throw new EventError(index, message, "Give the number of participants, without quotes.");
}

function doubtAbout(
  { call: { attempt }, isUndecided }: Early,
  attempts: readonly Attempt[],
): Doubt | undefined {
  if (isUndecided) return "many-rounds";
  const entries = attempts.filter(({ f }) => f === "enter");
  const isReused = new Set(entries.map(({ process }) => process)).size < entries.length;
  if (isReused && attempts.every(({ invocation }) => sizeOf(invocation) === undefined))
    return "reused-barrier";
  const before = attempts.filter(({ invocation }) => invocation.index < attempt.completion!.index);
  const latest = new Map(before.map((each) => [each.process, each]));
  return latest.values().some(({ f, size }) => f === "enter" && size !== attempt.size)
    ? "mixed-sizes"
    : undefined;
}

function report(
  name: string,
  { call: { attempt }, there }: Early,
  attempts: readonly Attempt[],
): BrokenGuarantee {
  const { process, f, size, invocation, completion = invocation } = attempt;
  const late = attempts
    .filter((other) => other.f === f && other.invocation.index > completion.index)
    .slice(0, 20);
  return {
    kind: "barrier-passed-early",
    details: { process, barrier: `${invocation.f} ${name}`, passed: placeOfEvent(completion), there, size },
    at: completion,
    with: [invocation, ...late.map((other) => other.invocation)],
    blame: unknownBlame,
  };
}
