import { type Event, EventError, type Operation, isRecord, pairOperations } from "../../../model/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";
import { programOf } from "../../../model/recipes/index.ts";
import { type Stay, isRefusal } from "../../../model/sequential/index.ts";
import type { Doubt } from "../../verdicts/sentences/index.ts";
import { hasFaults } from "./contention.ts";
import { type Loss, Sessions } from "./sessions.ts";

/** An `enter` or a `leave`, and its process's neighbours at this barrier. `okAt` is Infinity unless it passed. */
export type Attempt = Operation &
  Record<"size" | "call" | "okAt", number> & { before?: Attempt; next?: Attempt; nextEntryAt?: number };
type LossOf = (entry: Attempt, granted: readonly Doubt[]) => Loss | undefined;

const endOf = ({ invocation, completion = invocation }: Attempt): number => completion.index;
const isFailedEntry = (attempt?: Attempt): boolean => attempt?.f === "enter" && attempt.okAt === Infinity;

/** A `leave` without a name is about the barrier that its process has entered last. */
export function* attemptsByBarrier(events: readonly Event[]): Generator<[name: string, Attempt[]]> {
  const [entered, byName] = [new Map<Event["process"], Attempt>(), new Map<string, Attempt[]>()];
  const isOfPrograms = programOf(events) !== undefined;
  for (const operation of pairOperations(events)) {
    const { f, process, invocation, completion } = operation;
    // A program refuses with a failure, too.
    if ((f !== "enter" && f !== "leave") || (completion?.type === "fail" && !isOfPrograms)) continue;
    const okAt = completion?.type === "ok" && !isRefusal(completion.value) ? completion.index : Infinity;
    const attempt = { ...operation, size: sizeOf(invocation), call: invocation.index, okAt };
    if (f === "enter" && entered.has(process)) entered.get(process)!.nextEntryAt = attempt.call;
    if (f === "enter") entered.set(process, attempt);
    const named = invocation.value ?? entered.get(process)?.invocation.value ?? null;
    const name = canonicalJson(isRecord(named) ? (named["barrier"] ?? named["name"] ?? null) : named);
    byName.getOrInsert(name, []).push(attempt);
  }
  for (const [name, all] of byName) {
    const entries = all.filter(({ f }) => f === "enter");
    const least = all.reduce((size, each) => Math.min(size, each.size), Infinity);
    const processes = new Set((entries[0] ? entries : all).map(({ process }) => process));
    for (const each of all) if (each.size === Infinity) each.size = least < Infinity ? least : processes.size;
    // Exits whose entries the history lacks are a barrier of their own, with only one side.
    const exits = all.splice(0, entries[0] ? all.indexOf(entries[0]) : all.length);
    for (const attempts of [exits.map((exit) => ({ ...exit, f: "enter" })), all]) {
      for (const own of Map.groupBy(attempts, ({ process }) => process).values())
        own.forEach((each, at) => Object.assign(each, { before: own[at - 1], next: own[at + 1] }));
      yield [name, attempts];
    }
  }
}

/** Infinity if none is given. Throws InputError for a size that is not a positive integer. */
export function sizeOf({ value, index }: Event): number {
  const size = isRecord(value) ? (value["size"] ?? null) : null;
  if (size === null || (Number.isInteger(size) && Number(size) >= 1)) return Number(size ?? Infinity);
  const message = `the size of a barrier is ${JSON.stringify(size)}; expected a positive integer`;
  throw new EventError(index, message, "Give the number of participants, without quotes.");
}

export function lossesIn(events: readonly Event[]): LossOf {
  const [sessions, isOfPrograms] = [new Sessions(events), programOf(events) !== undefined];
  const hasCause = isOfPrograms && (hasFaults(events) || events.some(({ f }) => f === "session-expired"));
  return ({ call, completion, next, nextEntryAt = Infinity }, granted) => {
    const leave = next?.f === "leave" ? next : undefined;
    // A client that leaves with a new session knows of its loss, and should have reported it.
    const grant = leave?.invocation.session === undefined ? completion! : leave.invocation;
    const loss = sessions.lossOf(grant, call, Math.min(leave?.okAt ?? Infinity, nextEntryAt));
    if (loss.report !== undefined) return loss;
    // A program reports a loss by a `leave` that does not succeed.
    if (isOfPrograms) return hasCause && !Number.isFinite(leave?.okAt) ? { ...loss, shownAt: -1 } : undefined;
    return grant.session && (loss.shownAt < Infinity || granted.includes("unseen-expiry")) ? loss : undefined;
  };
}

/** The attempts at one barrier, in call order, as stays. Each doubt that is granted allows more. */
export function staysOf(attempts: readonly Attempt[], lossOf: LossOf, granted: readonly Doubt[]): Stay[] {
  // Our own clients keep their names after a timeout.
  const hasTimedOut = ({ process: id, completion: end }: Attempt): boolean =>
    !`${id}`.startsWith("client-") && (end ? end.type === "info" : granted.includes("unanswered-arrival"));
  const timeouts = attempts.filter((one) => hasTimedOut(one) && [one, one.before].some(isFailedEntry));
  const timeoutAt = timeouts.reduce((first, each) => Math.min(first, endOf(each)), Infinity);
  const firstInfo = attempts.find(({ completion }) => completion?.type === "info")?.call ?? Infinity;
  const isForAnother = ({ f, before, call, okAt }: Attempt): boolean =>
    (before?.f === f && before.okAt < call && okAt < Infinity && !lossOf(before, [])?.report) ||
    (before === undefined && f === "leave" && call <= firstInfo);
  const isPool = granted.includes("thread-pool") && attempts.some(isForAnother);
  const continuesStay = ({ f, before }: Attempt): boolean =>
    f === "leave" && (before?.f === "enter" ? !isPool : before?.okAt === Infinity);
  const firsts = attempts.filter((each) => !continuesStay(each));
  const lastLeave = firsts.findLast(({ f }) => f === "leave")?.call ?? -1;
  const nameOf = (last: Attempt): Stay["name"] => {
    if (isFailedEntry(last)) return hasTimedOut(last) ? "enter timed out" : null;
    if (last.call > lastLeave) return null;
    return last.f === "enter" ? "abandoned" : hasTimedOut(last) ? "leave timed out" : null;
  };

  return firsts.map((first): Stay => {
    const { f, size, call, okAt, before, next } = first;
    let last = first;
    while (last.next && continuesStay(last.next)) last = last.next;
    // A new process may continue any entry that has timed out.
    const continues = before ? isFailedEntry(before) && endOf(first) : timeoutAt < call && "enter timed out";
    const stay = { f, size, arrives: call, name: nameOf(last), continues, exits: Infinity } as const;
    if (f === "leave") return { ...stay, passes: Infinity, departs: call, exits: last.okAt };
    // A refused entry may keep its place until its retry or its leave has ended.
    const later = last === first ? next : last;
    const passes = (later?.next ? endOf(later) : (later?.okAt ?? Infinity)) - 0.5;
    if (okAt === Infinity) return { ...stay, name: next ? endOf(next) : stay.name, passes, departs: -1 };
    const { from = Infinity, shownAt = Infinity } = lossOf(first, granted) ?? {};
    const leaves = last === first ? Infinity : next!.call;
    // A client that can know of its loss need not wait for the others.
    const exits = last === first || (from < leaves && shownAt < last.okAt) ? Infinity : last.okAt;
    return { ...stay, passes: okAt, departs: from > okAt ? Math.min(from, leaves) : -1, exits };
  });
}
