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
  const writes = calls.filter(({ f }) => f !== "members");
  const members = new Map([...Map.groupBy(writes, memberOf)].map(([name, own]) => [name, new Member(own)]));
  const changes = Map.groupBy(writes, ({ f, call, return: end }) => (f === "join" ? end : call));
  const followers = followersInSessions(calls);
  const due = new Map<number, { list: Call; previous: Call | undefined }[]>();
  const schedule = (previous: Call | undefined, time: number): void => {
    for (const list of followers.get(previous) ?? []) due.getOrInsert(time, []).push({ list, previous });
  };
  for (const write of [undefined, ...writes]) schedule(write, write?.call ?? -1);

  const [bounded, wrong] = [[...writes], [] as WrongList<Call>[]];
  const surelyIn = new Set<string>();
  for (let time = -1; due.size > 0; due.delete(time++)) {
    for (const name of changes.get(time)?.map(memberOf) ?? [])
      if (members.get(name)!.nextTime("leave", time) > time) surelyIn.add(name);
      else surelyIn.delete(name);

    for (const { list, previous } of due.get(time) ?? []) {
      const listed = new Set(list.result as readonly string[]);
      const own = previous?.f === "members" ? undefined : previous;
      let [member, next] = ["", time];
      for (const name of [...listed.union(surelyIn), ...(own ? [memberOf(own)] : [])]) {
        const since = own !== undefined && name === memberOf(own) ? own.call : -Infinity;
        const fits = (members.get(name) ?? nobody).nextTime(listed.has(name) ? "join" : "leave", time, since);
        if (fits > next) [member, next] = [name, fits];
      }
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
interface Writes {
  readonly calls: readonly number[];
  /** The latest return up to each position, and the earliest one from there on. */
  readonly latest: readonly number[];
  readonly earliest: readonly number[];
}

class Member {
  readonly #writes: Readonly<Record<"join" | "leave", Writes>>;

  constructor(writes: readonly IntervalCall[]) {
    const joins = writes.filter(({ f }) => f === "join");
    const joinReturns = new Map(joins.map((join) => [(join.argument as GroupCall).join, join.return]));
    // A loss undoes only its own join, so each join after that one overrules it.
    const lastsUntil = ({ f, argument, return: end }: IntervalCall): number => {
      const { join } = argument as GroupCall;
      return f === "leave" && join !== undefined ? (joinReturns.get(join) ?? end) : end;
    };
    const index = (all: readonly IntervalCall[]): Writes => {
      const sorted = all.toSorted((a, b) => a.call - b.call);
      const [latest, earliest] = [sorted.map(lastsUntil), sorted.map((write) => write.return)];
      for (let at = 1; at < sorted.length; at++) latest[at] = Math.max(latest[at]!, latest[at - 1]!);
      for (let at = sorted.length - 1; at > 0; at--)
        earliest[at - 1] = Math.min(earliest[at]!, earliest[at - 1]!);
      return { calls: sorted.map(({ call }) => call), latest, earliest };
    };
    const atFirst = { f: "leave", argument: {}, call: -2, return: -1 };
    this.#writes = {
      join: index(joins),
      leave: index([atFirst, ...writes.filter(({ f }) => f === "leave")]),
    };
  }

  /** The first time from `time` on at which a write of this kind can be the last one, and later than `since`. */
  nextTime(f: "join" | "leave", time: number, since: number = -Infinity): number {
    const [{ calls, latest }, opposite] = [this.#writes[f], this.#writes[f === "join" ? "leave" : "join"]];
    const begun = firstAtLeast(calls, time + 1);
    const end = latest[begun - 1] ?? -Infinity;
    const overruledAt = opposite.earliest[firstAtLeast(opposite.calls, end + 1)] ?? Infinity;
    return end > since && time < overruledAt ? time : (calls[begun] ?? Infinity);
  }
}

const nobody = new Member([]);
