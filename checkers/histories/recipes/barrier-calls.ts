import { type Operation, isRefusal } from "../../../model/index.ts";
import type { BarrierCall, PlaceId } from "../../../model/sequential/index.ts";
import type { IntervalCall } from "../linearizability/recipes/index.ts";

/** An `enter` or a `leave`. */
export interface Attempt extends Operation {
  readonly size: number;
  /** When its process next begins to enter any barrier. */
  readonly nextEntryAt: number;
}

export type AttemptCall = IntervalCall & { readonly argument: BarrierCall; readonly attempt: Attempt };

/** What a history leaves open. */
export interface Assumptions {
  /** When the participant of this entry was lost, and from when on it knew. `next` is its next attempt. */
  lossOf(entry: Attempt, next: Attempt | undefined): { from: number; shownAt: number } | undefined;
  /** Whether the client of this attempt may continue as another process. */
  hasTimedOut(attempt: Attempt): boolean;
  /** Whether each `leave` may be that of any participant. */
  readonly isPool: boolean;
}

/** Where a process stands, and which place it may use. A successor may continue what has timed out before. */
interface Stay {
  readonly is: "outside" | "successor" | "refused" | "inside" | "leaving" | "lost";
  readonly id: PlaceId;
}
type Step = (attempt: Attempt, stay: Stay, next: Attempt | undefined) => Stay;
const outside: Stay = { is: "outside", id: "abandoned" };

export const hasPassed = ({ completion }: Operation): boolean =>
  completion?.type === "ok" && !isRefusal(completion.value);

const endOf = ({ invocation, completion }: Operation): number => (completion ?? invocation).index;

/** Orders the calls that one event causes. */
const delays: Record<string, number> = { pass: 0.1, abandon: 0.3, depart: 0.3, exit: 0.6, quit: 0.6 };

/** The attempts at one barrier, in call order, as calls of the specification `barrier`. */
export function barrierCalls(attempts: readonly Attempt[], assumed: Assumptions): AttemptCall[] {
  const calls: AttemptCall[] = [];
  const add = (attempt: Attempt, f: string, at: number, argument: BarrierCall, until?: number): void => {
    const call = at + (delays[f] ?? 0);
    calls.push({ f, argument, call, return: until ?? call + 0.1, attempt });
  };
  const byEnd = attempts.toSorted((a, b) => endOf(a) - endOf(b));
  const timeouts = byEnd.filter((each) => assumed.hasTimedOut(each));
  const entryTimeout = timeouts.find(({ f }) => f === "enter");
  const lastLeave = byEnd.findLast(({ f }) => f === "leave");
  const precedes = (one: Attempt | undefined, at: number): boolean => one !== undefined && endOf(one) < at;
  const lastId = (attempt: Attempt): PlaceId => (assumed.hasTimedOut(attempt) ? "timed out" : "lost");

  const enter: Step = (attempt, stay, next) => {
    const [id, end, { size }] = [attempt.invocation.index, endOf(attempt), attempt];
    const replaces = stay.is === "refused" || stay.is === "successor" ? [stay.id] : [];
    if (!hasPassed(attempt)) {
      const place = next ? { id, isOptional: true } : { id: lastId(attempt) };
      add(attempt, "arrive", id, { ...place, size, replaces }, (next?.invocation.index ?? Infinity) - 0.1);
      return { is: "refused", id };
    }
    const { from = Infinity, shownAt = Infinity } = assumed.lossOf(attempt, next) ?? {};
    add(attempt, "arrive", id, { id, size, replaces, isAwaited: from > end }, end);
    add(attempt, "pass", end, { id });
    const leave = next?.f === "leave" && !assumed.isPool ? next : undefined;
    const isLost = from < (leave?.invocation.index ?? Infinity);
    if (isLost) add(attempt, "depart", Math.max(end, from), { id, replaces: [id] });
    // A client that can know of its loss need not wait for the others.
    if (leave !== undefined && !(isLost && shownAt < endOf(leave))) return { is: "inside", id };
    const isNeeded = !isLost && lastLeave !== undefined && !precedes(lastLeave, end);
    add(attempt, isNeeded ? "abandon" : "quit", isLost ? Math.max(end, from) : end, { id });
    return isLost ? { is: "lost", id } : outside;
  };

  const leave: Step = (attempt, stay, next) => {
    const at = attempt.invocation.index;
    if (stay.is === "refused") add(attempt, "quit", at, { id: stay.id });
    if (stay.is === "refused" || stay.is === "lost")
      return hasPassed(attempt) ? outside : { ...stay, is: "lost" };
    const id = typeof stay.id === "number" ? stay.id : at;
    // An entry that has timed out may have no place in a round, and then there is nothing to leave.
    const isOptional = !hasPassed(attempt) || (stay.is === "successor" && precedes(entryTimeout, at));
    const replaces = stay.is === "successor" ? [stay.id, outside.id] : [stay.id];
    if (stay.is !== "leaving")
      add(attempt, "depart", at, { id, replaces, isOptional: isOptional && id === at });
    if (hasPassed(attempt)) add(attempt, "exit", endOf(attempt), { id });
    else if (next?.f === "leave") return { is: "leaving", id };
    else if (next !== undefined || lastId(attempt) === "lost") add(attempt, "quit", at, { id });
    else add(attempt, "depart", at + 0.2, { id: "timed out", replaces: [id], isOptional: true });
    return outside;
  };

  for (const own of Map.groupBy(attempts, ({ process }) => process).values()) {
    const isSuccessor = precedes(timeouts[0], own[0]!.invocation.index);
    let stay: Stay = isSuccessor ? { is: "successor", id: "timed out" } : outside;
    for (const [at, attempt] of own.entries())
      stay = (attempt.f === "enter" ? enter : leave)(attempt, stay, own[at + 1]);
  }
  return calls.sort((a, b) => a.call - b.call);
}
