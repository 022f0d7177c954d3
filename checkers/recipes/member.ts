import type { Event, Operation, Zxid } from "../../model/index.ts";
import { firstAtLeast } from "../ascending.ts";
import type { DetailsOf } from "../sentences/index.ts";

/** The states that a list of members may show. */
export interface VisibleStates {
  /** No state from before this event. */
  readonly since: number;
  /** No state from after this event. */
  readonly until: number;
  /** The state at this zxid; 0 if unknown. */
  readonly zxid: Zxid;
}

/** Why a list cannot contain a member: it left, or joined, at the wrong time. */
export interface Absence {
  readonly operation: Operation;
  readonly why: DetailsOf<"absent-member-listed">["why"];
}

interface SortedOperations {
  readonly leaves: Leaves;
  /** The joins with a known zxid, in the order of these zxids. */
  readonly joins: readonly Operation[];
  readonly joinZxids: readonly Zxid[];
  /** By join, in call order: the time by which it and all earlier joins had certainly happened. */
  readonly doneBy: readonly number[];
}

/**
 * The joins and leaves of one member that did not fail. All times are indexes of events.
 *
 * Use it in three stages: `add` every operation in call order, then `markListed` for every list, then ask
 * questions. The first question sorts the operations, and later changes would not be seen.
 */
export class Member {
  /** By join: the time of its invocation. */
  readonly #joinBegun: number[] = [];
  /** By join: the time by which it had certainly happened; Infinity if nothing shows that. */
  readonly #joinDone: number[] = [];
  /** The invocation of the first join whose zxid is unknown. */
  #firstJoinWithoutZxid = Infinity;
  /** In call order, like the two arrays above. */
  readonly #joins: Operation[] = [];
  readonly #joinsWithZxid: Operation[] = [];
  readonly #leaves: Operation[] = [];
  #sorted: SortedOperations | undefined;
  /** The first response to a join; Infinity if there is none. */
  joinedAt: number = Infinity;
  /** The first call of a leave; Infinity if there is none. */
  leavesAt: number = Infinity;

  add(operation: Operation): void {
    const { f, invocation, completion } = operation;
    const isAnswered = completion?.type === "ok";
    if (f === "leave") {
      this.leavesAt = Math.min(this.leavesAt, invocation.index);
      if (isAnswered) this.#leaves.push(operation);
      return;
    }
    const done = isAnswered ? completion.index : Infinity;
    this.#joins.push(operation);
    this.#joinBegun.push(invocation.index);
    this.#joinDone.push(done);
    this.joinedAt = Math.min(this.joinedAt, done);
    if (isAnswered && (completion.zxid ?? 0) > 0) this.#joinsWithZxid.push(operation);
    else this.#firstJoinWithoutZxid = Math.min(this.#firstJoinWithoutZxid, invocation.index);
  }

  /**
   * Notes that a list answered at this index shows the member. If only one join had begun, that join has
   * happened. Call it after all joins are added.
   */
  markListed(index: number): void {
    if (this.countJoinsBefore(index) === 1) this.#joinDone[0] = Math.min(this.#joinDone[0]!, index);
  }

  /** Joins that had begun before an event. */
  countJoinsBefore(before: number): number {
    return firstAtLeast(this.#joinBegun, before);
  }

  get firstBegun(): number {
    return this.#joinBegun[0] ?? Infinity;
  }

  /**
   * Whether a join that had begun before `until` can have happened after a list that lacked the member. That
   * list reflects all joins that were done before `since`, and `ownJoin`, so these do not count.
   */
  mayRejoin(since: number, until: number, ownJoin: Operation | undefined): boolean {
    const { doneBy } = this.#inOrder;
    for (let at = this.countJoinsBefore(until) - 1; at >= 0; at--) {
      if (doneBy[at]! < since) return false;
      if (this.#joinDone[at]! >= since && this.#joins[at] !== ownJoin) return true;
    }
    return false;
  }

  /** The time by which all joins that had begun before an event had certainly happened. */
  #allJoinsDoneAt(before: number): number {
    const begun = this.countJoinsBefore(before);
    return begun === 0 ? -1 : this.#inOrder.doneBy[begun - 1]!;
  }

  /**
   * Why none of the states shows the member, given the session's own last leave of it; undefined if one may.
   *
   *     |-- join --|   |-- leave --|   since ......... until
   *
   * The member is surely absent if a leave began after all its joins were done, and the list must reflect
   * that leave. It must if the leave was answered before `since`, or is the session's own. If a join overlaps
   * the leave, either may have come last, and only their zxids can decide.
   */
  findAbsence(shown: VisibleStates, ownLeave: Operation | undefined): Absence | undefined {
    const done = this.#allJoinsDoneAt(shown.until);
    for (const leave of [ownLeave, this.#inOrder.leaves.latestBefore(shown.since)]) {
      if (leave !== undefined && done < leave.invocation.index) return { operation: leave, why: "left" };
    }
    const knowsZxids = shown.zxid > 0 && this.#firstJoinWithoutZxid > shown.until;
    return knowsZxids ? this.#absentAt(shown.zxid) : undefined;
  }

  /** Like `findAbsence`, by zxids, if the zxids of all joins are known. */
  #absentAt(zxid: Zxid): Absence | undefined {
    const { leaves, joins, joinZxids } = this.#inOrder;
    // The last join up to this zxid.
    const join = joins[firstAtLeast(joinZxids, zxid + 1) - 1];
    if (join === undefined) return joins[0] && { operation: joins[0], why: "joined-by-zxid" };
    const leave = leaves.latestUpTo(zxid);
    if (leave === undefined || zxidOf(leave) < zxidOf(join)) return undefined;
    return { operation: leave, why: "left-by-zxid" };
  }

  get #inOrder(): SortedOperations {
    if (this.#sorted !== undefined) return this.#sorted;
    const joins = this.#joinsWithZxid.toSorted((a, b) => zxidOf(a) - zxidOf(b));
    const doneBy: number[] = [];
    for (const done of this.#joinDone) doneBy.push(Math.max(done, doneBy.at(-1) ?? done));
    this.#sorted = { leaves: new Leaves(this.#leaves), joins, joinZxids: joins.map(zxidOf), doneBy };
    return this.#sorted;
  }
}

/** Answered leaves of a member, by their responses and by their zxids. */
class Leaves {
  readonly #answered: number[];
  /** By answer: the last-called leave among those up to it. */
  readonly #latest: Operation[] = [];
  readonly #byZxid: readonly Operation[];
  readonly #zxids: number[];

  constructor(leaves: readonly Operation[]) {
    const answered = leaves.toSorted((a, b) => completionOf(a).index - completionOf(b).index);
    this.#answered = answered.map((leave) => completionOf(leave).index);
    for (const leave of answered) {
      const last = this.#latest.at(-1);
      this.#latest.push(last !== undefined && last.invocation.index > leave.invocation.index ? last : leave);
    }
    this.#byZxid = leaves.filter((leave) => zxidOf(leave) > 0).sort((a, b) => zxidOf(a) - zxidOf(b));
    this.#zxids = this.#byZxid.map(zxidOf);
  }

  /** The last-called leave among those answered before an event. */
  latestBefore(index: number): Operation | undefined {
    return this.#latest[firstAtLeast(this.#answered, index) - 1];
  }

  latestUpTo(zxid: Zxid): Operation | undefined {
    return this.#byZxid[firstAtLeast(this.#zxids, zxid + 1) - 1];
  }
}

export function completionOf(operation: Operation): Event {
  return operation.completion as Event;
}

function zxidOf(operation: Operation): Zxid {
  return operation.completion?.zxid ?? 0;
}
