import type { Event } from "../../../model/index.ts";
import type { Stay, Vacancy } from "../../../model/sequential/index.ts";
import { type Attempt, callOf, endOf } from "./barrier-attempts.ts";
import type { BarrierLosses } from "./barrier-losses.ts";

/*
 * Turns the attempts at one barrier into the stays of the specification. A stay is what one process does from
 * its first `enter` until a `leave` succeeds. A call that is sent again belongs to it, so it fills one place:
 *
 *     |- enter -?  |- enter -| false  |- enter -|     |- leave -?  |- leave -|
 *     ^ arrives                                 ^     ^ awaitedUntil         ^ exits
 *                                             passes
 *
 * If its last call has timed out, and its process is never heard of again, its place is vacant for a new one.
 */

/**
 * What may have happened although the history does not show it:
 *
 *     unseen-expiry        a named session has ended
 *     unanswered-arrival   a new process has sent a call again that is still open
 *     thread-pool          one thread has made a call for another
 */
export type BarrierDoubt = "unseen-expiry" | "unanswered-arrival" | "thread-pool";

/** How to read the attempts. Each doubt that is granted allows more. */
export interface Reading {
  readonly losses: BarrierLosses;
  readonly keepsProcessNames: boolean;
  readonly granted: readonly BarrierDoubt[];
}

/** Which calls one thread may make for another, apart from those that a new process sends after a timeout. */
type Sharing = "none" | "refused calls" | "all calls";

type Rules = Reading & { readonly sharing: Sharing };

/** The calls of one stay. Only the last of each list can have passed. */
interface Passage {
  readonly entries: Attempt[];
  readonly leaves: Attempt[];
  /** The call with which its process begins its next stay at this barrier. */
  next?: Attempt;
}

/** `attempts` are in call order, and so are the stays. */
export function staysOf(attempts: readonly Attempt[], reading: Reading): Stay[] {
  const rules = { ...reading, sharing: sharingIn(attempts, reading) };
  const stays = passagesOf(attempts, rules).map((passage): Stay => {
    const first = passage.entries[0] ?? passage.leaves[0]!;
    return {
      begins: first.f,
      size: first.size,
      arrives: callOf(first),
      isNewProcess: first.isFirst || rules.sharing === "all calls",
      ...courseOf(passage, rules),
    };
  });
  return withoutUselessVacancies(stays);
}

function passagesOf(attempts: readonly Attempt[], rules: Rules): Passage[] {
  const passages: Passage[] = [];
  const latest = new Map<Event["process"], Passage>();
  for (const attempt of attempts) {
    let passage = latest.get(attempt.process);
    if (passage === undefined || !continues(lastCallOf(passage), attempt, rules)) {
      if (passage !== undefined) passage.next = attempt;
      passage = { entries: [], leaves: [] };
      passages.push(passage);
      latest.set(attempt.process, passage);
    }
    (attempt.f === "enter" ? passage.entries : passage.leaves).push(attempt);
  }
  return passages;
}

/** Whether the next call of a process surely belongs to the same stay as its last one. */
function continues(last: Attempt, next: Attempt, { sharing, losses }: Rules): boolean {
  if (sharing === "all calls") return false;
  if (last.f !== next.f) return next.f === "leave";
  if (last.outcome === "passed") return false;
  if (last.outcome === "refused" && sharing === "refused calls") return false;
  // A place goes with its session, so an entry in a new one may need another.
  return next.f === "leave" || !losses.hasNewSession(last, next);
}

function sharingIn(attempts: readonly Attempt[], { granted, losses, keepsProcessNames }: Reading): Sharing {
  if (!granted.includes("thread-pool")) return "none";
  if (showsPool(attempts, losses)) return "all calls";
  return keepsProcessNames ? "none" : "refused calls";
}

/** Whether some process passes one side twice in a row, or leaves without an entry before any timeout. */
function showsPool(attempts: readonly Attempt[], losses: BarrierLosses): boolean {
  const latest = new Map<Event["process"], Attempt>();
  let hasTimeout = false;
  for (const attempt of attempts) {
    const last = latest.get(attempt.process);
    if (last === undefined && attempt.f === "leave" && !hasTimeout) return true;
    const passesTwice = last?.f === attempt.f && last.outcome === "passed" && attempt.outcome === "passed";
    if (passesTwice && !losses.isReportedBetween(last, attempt)) return true;
    hasTimeout ||= attempt.outcome === "timed out";
    latest.set(attempt.process, attempt);
  }
  return false;
}

type Course = Pick<Stay, "passes" | "givesUp" | "awaitedUntil" | "exits" | "isLost" | "vacancy">;

/** What becomes of a stay after its arrival. */
function courseOf(passage: Passage, rules: Rules): Course {
  const entry = passage.entries.at(-1);
  if (entry === undefined) return courseWithoutEntry(passage, rules);
  return entry.outcome === "passed"
    ? courseInside(passage, entry, rules)
    : courseOutside(passage, entry, rules);
}

/** It leaves for another stay, which may or may not have passed. */
function courseWithoutEntry(passage: Passage, rules: Rules): Course {
  const last = lastCallOf(passage);
  const leftAt = leftAtOf(passage);
  const mayBeLost = passage.leaves[0]!.isFirst || rules.sharing !== "none";
  const isLost = mayBeLost && rules.losses.isReportedBy(last);
  return { givesUp: leftAt, exits: leftAt, isLost, vacancy: vacancyAfter(last, rules) };
}

/** Its entry has not passed. It may fill a place until it has left, or enters again. */
function courseOutside(passage: Passage, entry: Attempt, rules: Rules): Course {
  const { next, leaves } = passage;
  const last = lastCallOf(passage);
  const leftAt = leftAtOf(passage);
  if (rules.sharing === "all calls") return { vacancy: vacancyAfter(last, rules) };

  const isShared = entry.outcome === "refused" && rules.sharing === "refused calls";
  const shared: Vacancy | undefined = isShared ? { from: endOf(entry), heir: "anybody" } : undefined;
  if (leftAt !== undefined || next?.f !== "enter")
    return { givesUp: leftAt, vacancy: shared ?? vacancyAfter(last, rules) };
  // Its process enters again. After a leave or a loss, that may be in this place or in another.
  const givesUp = callOf(next);
  if (shared === undefined) return { givesUp, vacancy: { from: endOf(last), heir: givesUp } };
  const isRetry = leaves.length === 0 && !rules.losses.hasNewSession(entry, next);
  return { givesUp, vacancy: isRetry ? { ...shared, reclaimedAt: givesUp } : shared };
}

/** Its entry has passed. Its round waits until it begins to leave, or is lost. */
function courseInside(passage: Passage, entry: Attempt, rules: Rules): Course {
  const { leaves, next } = passage;
  const last = lastCallOf(passage);
  const leftAt = leftAtOf(passage);
  const vacancy = vacancyAfter(last, rules);

  // A leave names its process's session, even if it may be for another.
  const ownLeaves = next?.f === "leave" ? [...leaves, next] : leaves;
  const loss = rules.losses.inside(entry, ownLeaves, rules.granted.includes("unseen-expiry"));
  const { from: lostFrom = Infinity, shownAt = Infinity } = loss ?? {};
  const leavesAt = leaves[0] === undefined ? Infinity : callOf(leaves[0]);
  // A client that can know of its loss need not wait for the others.
  const mustWait = leftAt !== undefined && (lostFrom >= callOf(last) || leftAt <= shownAt);
  return {
    passes: endOf(entry),
    awaitedUntil: lostFrom > endOf(entry) ? Math.min(lostFrom, leavesAt) : undefined,
    exits: mustWait ? leftAt : undefined,
    vacancy: vacancy && { ...vacancy, lostAt: shownAt },
  };
}

/** Who may continue a stay after its last call. */
function vacancyAfter(last: Attempt, { granted, keepsProcessNames, sharing }: Rules): Vacancy | undefined {
  const forAnybody: Vacancy = { from: endOf(last), heir: "anybody" };
  // A process that appears again has not been continued by a new one.
  const forNewProcess: Vacancy | undefined =
    keepsProcessNames || last.isFollowed ? undefined : { from: endOf(last), heir: "a new process" };
  switch (last.outcome) {
    case "passed":
      // A leave without an entry may be for one who never leaves.
      return last.f === "enter" ? forAnybody : undefined;
    case "refused":
      return sharing === "none" ? undefined : forAnybody;
    case "timed out":
      return sharing === "all calls" ? forAnybody : forNewProcess;
    case "open":
      return granted.includes("unanswered-arrival") ? forNewProcess : undefined;
  }
}

/** A vacancy keeps its round in the state of the search, so each should have a stay that can take it. */
function withoutUselessVacancies(stays: readonly Stay[]): Stay[] {
  const lastArrival = (fits: (stay: Stay) => boolean): number => stays.findLast(fits)?.arrives ?? -Infinity;
  const lastLeave = lastArrival(({ begins }) => begins === "leave");
  const lastNewProcess = lastArrival(({ isNewProcess }) => isNewProcess);
  return stays.map((stay) => {
    const { vacancy, passes } = stay;
    if (vacancy === undefined) return stay;
    const lacksLeave = passes !== undefined && lastLeave < vacancy.from;
    const lacksProcess = vacancy.heir === "a new process" && lastNewProcess < vacancy.from;
    return lacksLeave || lacksProcess ? { ...stay, vacancy: undefined } : stay;
  });
}

function lastCallOf({ entries, leaves }: Passage): Attempt {
  return leaves.at(-1) ?? entries.at(-1)!;
}

/** When its leave has succeeded. */
function leftAtOf({ leaves }: Passage): number | undefined {
  const last = leaves.at(-1);
  return last?.outcome === "passed" ? endOf(last) : undefined;
}
