import { firstAtLeast, searchIndex } from "../../../../model/ascending.ts";
import type { GroupCall } from "../../../../model/sequential/index.ts";
import type { IntervalCall } from "./decide.ts";

/*
 * A sweep that finds the earliest time at which each list of a group can have been true, if every join and
 * leave could happen wherever it suits that list. A list without such a time is a violation.
 *
 *     |-- join a --|   |-- leave a --|   |-- join b --|
 *     |---------- a may be in -------|   |---- b may be in ...       so [a, b] is wrong
 */

/** A list that no state explains, and the member that was wrong last. */
export interface WrongList<Call> {
  readonly list: Call;
  readonly member: string;
}

/**
 * The calls, sorted, with each list beginning at its earliest time. Times must be integers, and a session
 * is an order whose intervals are these times. O(n log n + l), where l is the total length of the lists, if few
 * members rejoin while a list is stale.
 */
export function boundLists<Call extends IntervalCall>(
  calls: readonly Call[],
): { readonly bounded: readonly Call[]; readonly wrong: readonly WrongList<Call>[] } {
  const writes = calls.filter(({ f }) => f !== "members").sort((a, b) => a.call - b.call);
  const members = membersOf(writes);
  const changes = Map.groupBy(writes, ({ f, call, return: end }) => (f === "join" ? end : call));
  const followers = followersInSessions(calls);
  const due = new Map<number, { list: Call; previous: Call | undefined }[]>();
  const schedule = (previous: Call | undefined, time: number): void => {
    for (const list of followers.get(previous) ?? []) due.getOrInsert(time, []).push({ list, previous });
  };
  for (const write of [undefined, ...writes]) schedule(write, write?.call ?? -1);

  const [bounded, wrong] = [[...writes], [] as WrongList<Call>[]];
  const surelyIn = new Set<string>();
  /** The member that keeps a list waiting longest, and until when. `own` is its session's last write. */
  const latestFit = (list: Call, own: Call | undefined, time: number): [member: string, time: number] => {
    const listed = list.result as readonly string[];
    let latest: [string, number] = ["", time];
    const consider = (name: string, f: "join" | "leave", since?: number): void => {
      const fits = (members.get(name) ?? nobody).nextTime(f, time, since);
      if (fits > latest[1]) latest = [name, fits];
    };
    let sureCount = 0;
    for (const name of listed) {
      if (surelyIn.has(name)) sureCount++;
      else consider(name, "join");
    }
    if (sureCount < surelyIn.size)
      for (const name of surelyIn.difference(new Set(listed))) consider(name, "leave");
    if (own !== undefined)
      consider(memberOf(own), listed.includes(memberOf(own)) ? "join" : "leave", own.call);
    return latest;
  };
  for (let time = -1; due.size > 0; due.delete(time++)) {
    for (const name of changes.get(time)?.map(memberOf) ?? [])
      if (members.get(name)!.nextTime("leave", time) > time) surelyIn.add(name);
      else surelyIn.delete(name);

    for (const { list, previous } of due.get(time) ?? []) {
      const [member, next] = latestFit(list, previous?.f === "members" ? undefined : previous, time);
      if (next >= list.return) wrong.push({ list, member });
      else if (next === time) bounded.push({ ...list, call: time });
      if (next > time && next < list.return) due.getOrInsert(next, []).push({ list, previous });
      else schedule(list, time);
    }
  }
  return { bounded: bounded.sort((a, b) => a.call - b.call), wrong };
}

export function memberOf({ argument }: IntervalCall): string {
  return (argument as GroupCall).member!;
}

/** The lists, by the last call that their session had completed before them. */
function followersInSessions<Call extends IntervalCall>(
  calls: readonly Call[],
): Map<Call | undefined, Call[]> {
  const sessionOf = ({ argument }: Call): [string, readonly number[]] | undefined =>
    Object.entries((argument as GroupCall).orders ?? {}).find(([order]) => order !== "zxid");
  const followers = new Map<Call | undefined, Call[]>();
  for (const [session, own] of Map.groupBy(calls, (call) => sessionOf(call)?.[0])) {
    const completed = session === undefined ? [] : own.toSorted((a, b) => a.return - b.return);
    for (const list of own.filter(({ f }) => f === "members")) {
      const before = searchIndex(completed, (other) => other.return > sessionOf(list)![1][0]!);
      followers.getOrInsert(completed[before - 1], []).push(list);
    }
  }
  return followers;
}

/** The joins or the leaves of one member, in call order. */
class Writes {
  readonly calls: number[] = [];
  /** The latest end up to each position, and the earliest return from there on. */
  readonly latest: number[] = [];
  readonly earliest: number[] = [];

  add(call: number, end: number, returned: number): void {
    const { earliest } = this;
    this.calls.push(call);
    this.latest.push(Math.max(end, this.latest.at(-1) ?? end));
    for (let at = earliest.length - 1; at >= 0 && earliest[at]! > returned; at--) earliest[at] = returned;
    earliest.push(returned);
  }
}

class Member {
  readonly #joins = new Writes();
  readonly #leaves = new Writes();

  constructor() {
    // A member is out at first.
    this.#leaves.add(-2, -1, -1);
  }

  /** A write is overruled by an opposite one that begins after `end`. Writes must come in call order. */
  add({ f, call, return: returned }: IntervalCall, end: number): void {
    (f === "join" ? this.#joins : this.#leaves).add(call, end, returned);
  }

  /** The first time from `time` on at which a write of this kind can be the last one, and later than `since`. */
  nextTime(f: "join" | "leave", time: number, since: number = -Infinity): number {
    const { calls, latest } = f === "join" ? this.#joins : this.#leaves;
    const opposite = f === "join" ? this.#leaves : this.#joins;
    const begun = firstAtLeast(calls, time + 1);
    const end = begun === 0 ? -Infinity : latest[begun - 1]!;
    const overruledAt = opposite.earliest[firstAtLeast(opposite.calls, end + 1)] ?? Infinity;
    return end > since && time < overruledAt ? time : (calls[begun] ?? Infinity);
  }
}

const nobody = new Member();

function membersOf(writes: readonly IntervalCall[]): ReadonlyMap<string, Member> {
  const members = new Map<string, Member>();
  const joinReturns = new Map<number | undefined, number>();
  for (const write of writes) {
    const { member, join } = write.argument as GroupCall;
    if (write.f === "join" && join !== undefined) joinReturns.set(join, write.return);
    // A loss undoes only its own join, so each join after that one overrules it.
    members
      .getOrInsertComputed(member!, () => new Member())
      .add(write, joinReturns.get(join) ?? write.return);
  }
  return members;
}
