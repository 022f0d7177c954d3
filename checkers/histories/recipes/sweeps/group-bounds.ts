import { firstThat, searchIndex } from "../../../../model/ascending.ts";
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
  const members = new Members(writes);
  const changeTimes = writes.map(({ f, call, return: end }) => (f === "join" ? end : call));
  const changes = [...writes.keys()].sort((a, b) => changeTimes[a]! - changeTimes[b]! || 0);
  const followers = followersInSessions(calls);
  const due = new Map<number, { list: Call; previous: Call | undefined }[]>();
  const schedule = (previous: Call | undefined, time: number): void => {
    for (const list of followers.get(previous) ?? []) due.getOrInsert(time, []).push({ list, previous });
  };
  for (const first of followers.keys()) if (first?.f !== "members") schedule(first, first?.call ?? -1);

  const [bounded, wrong] = [[...writes], [] as WrongList<Call>[]];
  const surelyIn = new Set<string>();
  /** The member that keeps a list waiting longest, and until when. `own` is its session's last write. */
  const latestFit = (list: Call, own: Call | undefined, time: number): [member: string, time: number] => {
    const listed = list.result as readonly string[];
    let latest: [string, number] = ["", time];
    const consider = (name: string, f: "join" | "leave", since?: number): void => {
      const fits = members.nextTime(members.named(name), f, time, since);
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
  for (let time = -1, changed = 0; due.size > 0; due.delete(time++)) {
    for (; changed < changes.length && changeTimes[changes[changed]!]! <= time; changed++) {
      const at = changes[changed]!;
      if (members.nextTime(members.ofWrites[at]!, "leave", time) > time) surelyIn.add(memberOf(writes[at]!));
      else surelyIn.delete(memberOf(writes[at]!));
    }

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
  const ordersOf = ({ argument }: Call): NonNullable<GroupCall["orders"]> =>
    (argument as GroupCall).orders ?? {};
  const sessionOf = (call: Call): string | undefined =>
    Object.keys(ordersOf(call)).find((order) => order !== "zxid");
  const followers = new Map<Call | undefined, Call[]>();
  for (const [session, own] of Map.groupBy(calls, sessionOf)) {
    const lists = own.filter(({ f }) => f === "members");
    if (lists.length === 0) continue;
    const completed = session === undefined ? [] : own.toSorted((a, b) => a.return - b.return);
    for (const list of lists) {
      const before = searchIndex(completed, (other) => other.return > ordersOf(list)[session!]![0]);
      followers.getOrInsert(completed[before - 1], []).push(list);
    }
  }
  return followers;
}

/**
 * When each member can be in or out. Most members have few writes, so they share their arrays. The joins of a member
 * are one *run* in them, in call order, and its leaves are the next.
 */
class Members {
  /** For each write, the run of its member's joins. */
  readonly ofWrites: readonly number[];
  readonly #runs = new Map<string, number>();
  readonly #starts: Int32Array;
  readonly #calls: Float64Array;
  /** The latest end up to each position of a run, and the earliest return from there on. */
  readonly #latest: Float64Array;
  readonly #earliest: Float64Array;

  /** Writes must come in call order. */
  constructor(writes: readonly IntervalCall[]) {
    // The first two runs are empty, for those who never wrote.
    this.ofWrites = writes.map((write) => this.#runs.getOrInsert(memberOf(write), 2 * this.#runs.size + 2));
    const runs = writes.map(({ f }, at) => this.ofWrites[at]! + Number(f !== "join"));
    const starts = (this.#starts = new Int32Array(2 * this.#runs.size + 3));
    for (const run of runs) starts[run + 1]!++;
    for (let run = 1; run < starts.length; run++) starts[run]! += starts[run - 1]!;
    const calls = (this.#calls = new Float64Array(writes.length));
    const latest = (this.#latest = new Float64Array(writes.length));
    const earliest = (this.#earliest = new Float64Array(writes.length));

    const free = starts.slice();
    const joinReturns = new Map<number | undefined, number>();
    writes.forEach(({ f, argument, call, return: returned }, index) => {
      const { join } = argument as GroupCall;
      if (f === "join" && join !== undefined) joinReturns.set(join, returned);
      // A write is overruled by an opposite one that begins after its end. A loss undoes only its own join, so each
      // join after that one overrules it.
      const end = joinReturns.get(join) ?? returned;
      const start = starts[runs[index]!]!;
      let at = free[runs[index]!]!++;
      calls[at] = call;
      latest[at] = at > start ? Math.max(end, latest[at - 1]!) : end;
      do earliest[at--] = returned;
      while (at >= start && earliest[at]! > returned);
    });
  }

  named(name: string): number {
    return this.#runs.get(name) ?? 0;
  }

  /** The first time from `time` on at which a write of this kind can be the last one, and later than `since`. */
  nextTime(member: number, f: "join" | "leave", time: number, since: number = -Infinity): number {
    const run = f === "join" ? member : member + 1;
    const begun = this.#firstAfter(run, time);
    // A member is out at first.
    const end = Math.max(
      f === "join" ? -Infinity : -1,
      begun > this.#starts[run]! ? this.#latest[begun - 1]! : -Infinity,
    );
    const opposite = run ^ 1;
    const overruledAt = this.#within(opposite, this.#earliest, this.#firstAfter(opposite, end));
    return end > since && time < overruledAt ? time : this.#within(run, this.#calls, begun);
  }

  #firstAfter(run: number, time: number): number {
    const start = this.#starts[run]!;
    return start + firstThat(this.#starts[run + 1]! - start, (at) => this.#calls[start + at]! > time);
  }

  #within(run: number, times: Float64Array, at: number): number {
    return at < this.#starts[run + 1]! ? times[at]! : Infinity;
  }
}
