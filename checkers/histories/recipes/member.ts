import type { Event, Operation, Zxid } from "../../../model/index.ts";
import { firstAtLeast, firstThat, searchFirst } from "../../../model/ascending.ts";
import type { DetailsOf } from "../../verdicts/sentences/index.ts";

/*
 * Decides whether a *list* of a group's members, as a client has read it, may contain one particular member.
 * Two things are uncertain. A join or leave takes effect somewhere between its call and its response, and
 * without a response at any later time. And a list may be stale, so it shows any one of a range of states.
 * A list is wrong only if no choice of these moments explains it.
 */

/** The states that a list of members may show. */
export interface VisibleStates {
  /** No state from before this event. */
  readonly sinceIndex: number;
  /** No state from after this event. */
  readonly untilIndex: number;
  /** The state at this zxid; 0 if unknown. */
  readonly zxid: Zxid;
}

/** Why a list cannot contain a member: it left, or joined, at the wrong time. */
export interface Absence {
  readonly operation: Operation;
  readonly why: DetailsOf<"absent-member-listed">["why"];
}

/**
 * All times in this file are indexes of events. This is the time of something that the history never shows.
 */
const never = Infinity;

interface Join {
  readonly operation: Operation;
  /** The time by which it had certainly happened. */
  readonly doneBy: number;
  /** The same, for this join together with all that were called before it. */
  readonly allDoneBy: number;
}

/** The joins and leaves of one member of a group, and what they allow a list of members to show. */
export class Member {
  /** The first response to a join. */
  readonly joinedAt: number;
  /** The first call of a leave. */
  readonly leavesAt: number;
  /** In call order. */
  readonly #joins: Join[] = [];
  readonly #joinCalls: readonly number[];
  readonly #firstJoinWithoutZxid: number;
  readonly #joinsByZxid: readonly Operation[];
  readonly #leavesByZxid: readonly Operation[];
  /** In call order, each with the time by which it and all before it had happened. */
  readonly #leaves: { readonly calledAt: number; readonly allDoneBy: number }[] = [];
  /** For each response to a leave: the last-called leave among those answered by then. */
  readonly #leaveResponses: { readonly time: number; readonly lastCalled: Operation }[] = [];

  /**
   * `operations` did not fail, and are in call order. `listTimes`: the responses of the lists that show it.
   */
  constructor(operations: readonly Operation[], listTimes: readonly number[]) {
    const joins = operations.filter(({ f }) => f === "join");
    const leaves = operations.filter(({ f }) => f === "leave");
    this.joinedAt = earliestOf(joins.map(responseTime));
    this.leavesAt = earliestOf(leaves.map(callTime));
    this.#joinCalls = joins.map(callTime);

    this.#firstJoinWithoutZxid = earliestOf(joins.filter((join) => !hasZxid(join)).map(callTime));
    this.#joinsByZxid = sortedByZxid(joins);
    this.#leavesByZxid = sortedByZxid(leaves);

    this.#indexJoins(joins, listTimes);
    this.#indexLeaves(leaves);
  }

  #indexJoins(joins: readonly Operation[], listTimes: readonly number[]): void {
    // If a list shows the member when only one join has begun, that join has happened, answered or not.
    const firstJoinShownAt = earliestOf(listTimes.filter((time) => this.countJoinsBefore(time) === 1));

    let allDoneBy = 0;
    for (const operation of joins) {
      const shownAt = operation === joins[0] ? firstJoinShownAt : never;
      const doneBy = Math.min(responseTime(operation), shownAt);
      allDoneBy = Math.max(allDoneBy, doneBy);
      this.#joins.push({ operation, doneBy, allDoneBy });
    }
  }

  #indexLeaves(leaves: readonly Operation[]): void {
    let allDoneBy = 0;
    for (const leave of leaves) {
      allDoneBy = Math.max(allDoneBy, responseTime(leave));
      this.#leaves.push({ calledAt: callTime(leave), allDoneBy });
    }

    let lastCalled: Operation | undefined;
    for (const leave of leaves.filter(isAnswered).sort((a, b) => responseTime(a) - responseTime(b))) {
      if (lastCalled === undefined || callTime(leave) > callTime(lastCalled)) lastCalled = leave;
      this.#leaveResponses.push({ time: responseTime(leave), lastCalled });
    }
  }

  /** The call of the first leave that can have undone this join. */
  staysUntil(join: Operation): number {
    return searchFirst(this.#leaves, ({ allDoneBy }) => allDoneBy > callTime(join))?.calledAt ?? never;
  }

  /** The number of joins that had begun before a time. */
  countJoinsBefore(time: number): number {
    return firstAtLeast(this.#joinCalls, time);
  }

  get firstBegun(): number {
    return this.#joinCalls[0] ?? never;
  }

  /**
   * Whether a join that had begun before `until` can have happened after a list that lacked the member. That
   * list reflects all joins that were done before `since`, and `ownJoin`, so these do not count.
   */
  mayRejoin(since: number, until: number, ownJoin: Operation | undefined): boolean {
    for (let position = this.countJoinsBefore(until) - 1; position >= 0; position--) {
      const { operation, doneBy, allDoneBy } = this.#joins[position]!;
      // This join and all earlier ones were done before that list, so there is no need to look further back.
      if (allDoneBy < since) return false;
      if (doneBy >= since && operation !== ownJoin) return true;
    }
    return false;
  }

  /**
   * Why none of the states shows the member, given the session's own last leave of it; undefined if one may.
   *
   *     |-- join --|   |-- leave --|   since ......... until
   *
   * The member is surely absent if a leave began after all its joins were done, and the list must reflect
   * that leave. It must if the leave was answered before `sinceIndex`, or is the session's own. If a join
   * overlaps the leave, either may have come last, and only their zxids can decide.
   */
  findAbsence(
    { sinceIndex, untilIndex, zxid }: VisibleStates,
    ownLeave: Operation | undefined,
  ): Absence | undefined {
    const lastJoin = this.#joins[this.countJoinsBefore(untilIndex) - 1];
    // Of the leaves that the list must reflect, the one that was called last is the most likely to follow all
    // joins.
    const answeredLeave = lastWhere(this.#leaveResponses, ({ time }) => time < sinceIndex)?.lastCalled;
    for (const leave of [ownLeave, answeredLeave]) {
      if (leave === undefined) continue;
      const followsAllJoins = lastJoin === undefined || lastJoin.allDoneBy < callTime(leave);
      if (followsAllJoins) return { operation: leave, why: "left" };
    }

    // A join without a zxid could lie anywhere, and might explain the member. A leave without one does no
    // harm: ignoring it can only make us accept the list.
    const knowsAllZxids = zxid > 0 && this.#firstJoinWithoutZxid > untilIndex;
    return knowsAllZxids ? this.#findAbsenceAt(zxid) : undefined;
  }

  /** The member is absent at a zxid if it joins only later, or has left since its last join. */
  #findAbsenceAt(zxid: Zxid): Absence | undefined {
    const [firstJoin] = this.#joinsByZxid;
    if (firstJoin === undefined) return undefined;

    const isApplied = (operation: Operation): boolean => zxidOf(operation) <= zxid;
    const lastJoin = lastWhere(this.#joinsByZxid, isApplied);
    if (lastJoin === undefined) return { operation: firstJoin, why: "joined-by-zxid" };

    const lastLeave = lastWhere(this.#leavesByZxid, isApplied);
    if (lastLeave === undefined || zxidOf(lastLeave) < zxidOf(lastJoin)) return undefined;
    return { operation: lastLeave, why: "left-by-zxid" };
  }
}

/** A binary search. The items that pass the test must come first. */
function lastWhere<T>(items: readonly T[], passes: (item: T) => boolean): T | undefined {
  const passingCount = firstThat(items.length, (position) => !passes(items[position]!));
  return items[passingCount - 1];
}

function earliestOf(times: readonly number[]): number {
  return times.reduce((earliest, time) => Math.min(earliest, time), never);
}

function isAnswered({ completion }: Operation): boolean {
  return completion?.type === "ok";
}

function callTime({ invocation }: Operation): number {
  return invocation.index;
}

function responseTime(operation: Operation): number {
  return isAnswered(operation) ? completionOf(operation).index : never;
}

export function completionOf(operation: Operation): Event {
  return operation.completion as Event;
}

function zxidOf(operation: Operation): Zxid {
  return operation.completion?.zxid ?? 0;
}

function hasZxid(operation: Operation): boolean {
  return isAnswered(operation) && zxidOf(operation) > 0;
}

function sortedByZxid(operations: readonly Operation[]): Operation[] {
  return operations.filter(hasZxid).sort((a, b) => zxidOf(a) - zxidOf(b));
}
