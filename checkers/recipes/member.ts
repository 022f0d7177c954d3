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
  /** In order of their zxids, which `joined` repeats. */
  readonly joins: readonly Operation[];
  readonly joined: readonly number[];
  /** By join: the time by which it and all earlier joins had certainly happened. */
  readonly doneBy: readonly number[];
}

/** The operations on one member: joins and leaves that did not fail, added in call order. */
export class Member {
  readonly #begun: number[] = [];
  /** By join: the time by which it had certainly happened; Infinity if nothing shows it. */
  readonly #done: number[] = [];
  /** The invocation of the first join whose zxid is unknown. */
  #withoutZxid = Infinity;
  readonly #joins: Operation[] = [];
  readonly #joinsByZxid: Operation[] = [];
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
    this.#begun.push(invocation.index);
    this.#done.push(done);
    this.joinedAt = Math.min(this.joinedAt, done);
    if (isAnswered && (completion.zxid ?? 0) > 0) this.#joinsByZxid.push(operation);
    else this.#withoutZxid = Math.min(this.#withoutZxid, invocation.index);
  }

  /**
   * Notes that a list answered at this index shows the member. If only one join had begun, that join has
   * happened. Call it after all joins are added.
   */
  markListed(index: number): void {
    if (this.countJoinsBefore(index) === 1) this.#done[0] = Math.min(this.#done[0] as number, index);
  }

  /** Joins that had begun before an event. */
  countJoinsBefore(before: number): number {
    return firstAtLeast(this.#begun, before);
  }

  get firstBegun(): number {
    return this.#begun[0] ?? Infinity;
  }

  /**
   * Whether a join that had begun before `until` may come after a state in which the member was missing: a
   * state that shows what was answered before `since`, and the session's own join.
   */
  mayRejoin(since: number, until: number, ownJoin: Operation | undefined): boolean {
    const { doneBy } = this.#inOrder;
    for (let at = this.countJoinsBefore(until) - 1; at >= 0 && (doneBy[at] as number) >= since; at--)
      if ((this.#done[at] as number) >= since && this.#joins[at] !== ownJoin) return true;
    return false;
  }

  /** The time by which all joins that had begun before an event had certainly happened. */
  #doneBy(before: number): number {
    const begun = this.countJoinsBefore(before);
    return begun === 0 ? -1 : (this.#inOrder.doneBy[begun - 1] as number);
  }

  /**
   * Why none of the states shows the member, given the session's own last leave of it; undefined if one may.
   */
  findAbsence(shown: VisibleStates, ownLeave: Operation | undefined): Absence | undefined {
    const done = this.#doneBy(shown.until);
    for (const leave of [ownLeave, this.#inOrder.leaves.latestBefore(shown.since)]) {
      if (leave !== undefined && done < leave.invocation.index) return { operation: leave, why: "left" };
    }
    return shown.zxid > 0 && this.#withoutZxid > shown.until ? this.#absentAt(shown.zxid) : undefined;
  }

  /** Like `findAbsence`, by zxids, if the zxids of all joins are known. */
  #absentAt(zxid: Zxid): Absence | undefined {
    const { leaves, joins, joined } = this.#inOrder;
    const join = joins[firstAtLeast(joined, zxid + 1) - 1];
    if (join === undefined) return joins[0] && { operation: joins[0], why: "joined-by-zxid" };
    const leave = leaves.latestUpTo(zxid);
    if (leave === undefined || zxidOf(leave) < zxidOf(join)) return undefined;
    return { operation: leave, why: "left-by-zxid" };
  }

  get #inOrder(): SortedOperations {
    if (this.#sorted !== undefined) return this.#sorted;
    const joins = this.#joinsByZxid.toSorted((a, b) => zxidOf(a) - zxidOf(b));
    let latest = -1;
    const doneBy = this.#done.map((done) => (latest = Math.max(latest, done)));
    return (this.#sorted = { leaves: new Leaves(this.#leaves), joins, joined: joins.map(zxidOf), doneBy });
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

/**
 * Counts members that a list omits although they joined before it was requested and no removal had begun when
 * it was answered. Lists must be queried in the order of their responses. Uses a tree of partial sums
 * (Fenwick, Software: Practice and Experience 24(3), 1994): O(log n) for a list, and for each member in it.
 */
export class MissingMembers {
  readonly #joined: number[];
  readonly #leaving: readonly Member[];
  readonly #sums: Int32Array;
  #left = 0;

  constructor(members: Iterable<Member>) {
    const joined = [...members].filter(({ joinedAt }) => joinedAt !== Infinity);
    this.#joined = joined.map(({ joinedAt }) => joinedAt).sort((a, b) => a - b);
    this.#leaving = joined.sort((a, b) => a.leavesAt - b.leavesAt);
    this.#sums = new Int32Array(joined.length + 1);
    for (const member of joined) this.#add(member, 1);
  }

  countMissing({ invocation, completion }: Operation, listed: readonly Member[]): number {
    const answered = completion?.index ?? Infinity;
    for (; this.#left < this.#leaving.length; this.#left++) {
      const member = this.#leaving[this.#left] as Member;
      if (member.leavesAt > answered) break;
      this.#add(member, -1);
    }
    let count = 0;
    for (let at = firstAtLeast(this.#joined, invocation.index); at > 0; at &= at - 1)
      count += this.#sums[at] as number;
    for (const { joinedAt, leavesAt } of listed)
      if (joinedAt < invocation.index && leavesAt > answered) count--;
    return count;
  }

  #add(member: Member, by: number): void {
    const first = firstAtLeast(this.#joined, member.joinedAt) + 1;
    for (let at = first; at < this.#sums.length; at += at & -at)
      this.#sums[at] = (this.#sums[at] as number) + by;
  }
}

export function completionOf(operation: Operation): Event {
  return operation.completion as Event;
}

function zxidOf(operation: Operation): Zxid {
  return operation.completion?.zxid ?? 0;
}
