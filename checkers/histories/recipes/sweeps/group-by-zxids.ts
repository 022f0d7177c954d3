import type { GroupCall } from "../../../../model/sequential/index.ts";
import type { IntervalCall } from "./decide.ts";
import { memberOf } from "./group-bounds.ts";

/*
 * Orders a group whose responses all have zxids. Those sort the answered calls, so only the unanswered writes
 * need places. Such a write can wait until a list needs it:
 *
 *     zxid   2          5              9
 *            join a     members [a b]  members [b]
 *                     ^ join b       ^ the loss of a
 *
 * A write changes only its own member, so each member has a small search of its own, for which write to use.
 * Calls are given by their indexes.
 */

export type SortedGroup =
  | { readonly order: readonly number[] }
  /** No unanswered write of the member explains the last list, which may contradict the one before it. */
  | { readonly lists: readonly number[]; readonly member: string };

/** How many ways to use its writes the search keeps for one member. */
const waysMax = 64;

/** Undefined if a response has no zxid, or if the zxids do not decide. An order must still be verified. */
export function orderByZxids(calls: readonly IntervalCall[], deadline: number): SortedGroup | undefined {
  const answered = [...calls.keys()].filter((at) => calls[at]!.return < Infinity);
  if (answered.some((at) => zxidRange(calls[at]!) === undefined)) return undefined;
  const rankOf = (at: number): number => firstRankOf(calls[at]!);
  // Those with one zxid keep the order of their sessions.
  answered.sort((a, b) => rankOf(a) - rankOf(b) || calls[a]!.return - calls[b]!.return);

  const members = new Members(calls);
  let isExact = true;
  for (const [position, at] of answered.entries()) {
    if (performance.now() > deadline) return undefined;
    const call = calls[at]!;
    const previous = answered[position - 1];
    if (call.f !== "members") {
      // Two writes with one zxid might belong the other way round.
      isExact &&= previous === undefined || rankOf(previous) !== rankOf(at);
      members.write(at);
      continue;
    }
    const wrong = members.show(at);
    if (wrong !== undefined) return isExact && members.hasTriedAll ? wrong : undefined;
  }

  // An unanswered write comes before all calls with the zxid of the list that needs it.
  const all = [...members.placements(), ...answered.map((at) => ({ at, rank: rankOf(at) }))];
  return { order: all.sort((a, b) => a.rank - b.rank).map(({ at }) => at) };
}

interface Placement {
  readonly at: number;
  /** The rank of the first answered call that may follow it. */
  readonly rank: number;
  readonly previous: Placement | undefined;
}

/** One way to use the unanswered writes of a member so far. */
interface Way {
  /** The join by which the member is in. */
  readonly join: number | undefined;
  /** The unanswered writes that are left, by their first ranks. */
  readonly joins: readonly number[];
  readonly leaves: readonly number[];
  readonly last: Placement | undefined;
}

interface Member {
  ways: readonly Way[];
  /** The rank of its last answered write. */
  writtenAt?: number;
  /** The list that has last changed it, unless an answered write has since. */
  changedBy?: number | undefined;
}

/** The group, while the answered calls are applied to it. After each, all ways agree on who is in. */
class Members {
  /** False once a way was dropped. */
  hasTriedAll = true;
  readonly #calls: readonly IntervalCall[];
  readonly #members = new Map<string, Member>();
  readonly #present = new Set<string>();
  /** By the name of their joins. */
  readonly #losses = new Map<number | undefined, number>();

  constructor(calls: readonly IntervalCall[]) {
    this.#calls = calls;
    const unanswered: number[] = [];
    for (const [at, call] of calls.entries()) {
      const { join } = call.argument as GroupCall;
      if (call.f === "leave" && join !== undefined) this.#losses.set(join, at);
      else if (call.return === Infinity) unanswered.push(at);
    }
    unanswered.sort((a, b) => this.#firstRank(a) - this.#firstRank(b));
    for (const [name, writes] of Map.groupBy(unanswered, (at) => memberOf(calls[at]!))) {
      const { join: joins = [], leave: leaves = [] } = Object.groupBy(writes, (at) => calls[at]!.f);
      this.#members.set(name, { ways: [{ join: undefined, joins, leaves, last: undefined }] });
    }
  }

  write(at: number): void {
    const call = this.#calls[at]!;
    const member = this.#named(memberOf(call));
    const join = call.f === "join" ? at : undefined;
    member.ways = member.ways.map((way) => ({ ...way, join }));
    member.writtenAt = this.#firstRank(at);
    member.changedBy = undefined;
    if (join === undefined) this.#present.delete(memberOf(call));
    else this.#present.add(memberOf(call));
  }

  /** Makes a list true. Returns the conflict if it cannot. */
  show(list: number): SortedGroup | undefined {
    // The rank of the write with the list's zxid.
    const rank = this.#firstRank(list) - 1;
    const listed = new Set(this.#calls[list]!.result as readonly string[]);
    for (const name of listed.symmetricDifference(this.#present)) {
      const member = this.#named(name);
      const isListed = listed.has(name);
      const ways = member.ways.flatMap((way) =>
        isListed ? this.#joined(way, rank) : this.#removed(way, rank),
      );
      // Nothing comes between a write and a list with its zxid.
      if (ways.length === 0 || member.writtenAt === rank)
        return { lists: member.changedBy === undefined ? [list] : [member.changedBy, list], member: name };
      member.ways = this.#distinct(ways, rank);
      member.changedBy = list;
      if (isListed) this.#present.add(name);
      else this.#present.delete(name);
    }
    return undefined;
  }

  /** The unanswered writes that one way has used. Those of each member are in their order. */
  *placements(): Generator<Placement> {
    for (const { ways } of this.#members.values()) {
      const own: Placement[] = [];
      for (let each = ways[0]!.last; each !== undefined; each = each.previous) own.push(each);
      yield* own.reverse();
    }
  }

  /** Joins differ only in when they can be lost. */
  #joined(way: Way, rank: number): Way[] {
    const possible = way.joins.filter((at) => this.#firstRank(at) <= rank);
    const byLoss = new Map(possible.map((join) => [this.#lossRank(join, rank), join]));
    return [...byLoss.values()].map((join) => ({
      ...way,
      join,
      joins: way.joins.filter((other) => other !== join),
      last: { at: join, rank, previous: way.last },
    }));
  }

  #removed(way: Way, rank: number): Way[] {
    const outBy = (before: Way, at: number): Way => ({
      ...before,
      join: undefined,
      last: { at, rank, previous: before.last },
    });
    const lost = (before: Way): Way[] =>
      this.#lossRank(before.join!, rank) === rank ? [outBy(before, this.#lossOf(before.join!)!)] : [];
    // Its own loss is of no use later, so no other way is better.
    const byOwnLoss = lost(way);
    if (byOwnLoss.length > 0) return byOwnLoss;

    const [leave, ...leaves] = way.leaves;
    const byLeave =
      leave !== undefined && this.#firstRank(leave) <= rank ? [outBy({ ...way, leaves }, leave)] : [];
    // Another session can join under the same name, and then be lost.
    return [...byLeave, ...this.#joined(way, rank).flatMap(lost)];
  }

  /** One of all ways that later lists cannot tell apart. */
  #distinct(ways: readonly Way[], rank: number): readonly Way[] {
    if (ways.length === 1) return ways;
    const keyOf = ({ join, joins, leaves }: Way): string => {
      const spare = joins.map((at) => `${Math.max(this.#firstRank(at), rank)}-${this.#lossRank(at, rank)}`);
      return [join === undefined ? "out" : this.#lossRank(join, rank), leaves.length, spare.sort()].join(" ");
    };
    const distinct = [...new Map(ways.map((way) => [keyOf(way), way])).values()];
    this.hasTriedAll &&= distinct.length <= waysMax;
    return distinct.slice(0, waysMax);
  }

  /** The first rank from this one on at which a join can be lost; Infinity if it cannot. */
  #lossRank(join: number, rank: number): number {
    const loss = this.#lossOf(join);
    return loss === undefined ? Infinity : Math.max(rank, this.#firstRank(loss));
  }

  #lossOf(join: number): number | undefined {
    return this.#losses.get((this.#calls[join]!.argument as GroupCall).join);
  }

  #firstRank(at: number): number {
    return firstRankOf(this.#calls[at]!);
  }

  #named(name: string): Member {
    return this.#members.getOrInsertComputed(name, () => ({
      ways: [{ join: undefined, joins: [], leaves: [], last: undefined }],
    }));
  }
}

/** The ranks that a call can have in the order of zxids. Writes have even ones, and lists odd ones. */
function zxidRange({ argument }: IntervalCall): readonly [from: number, to: number] | undefined {
  return (argument as GroupCall).orders?.["zxid"];
}

function firstRankOf(call: IntervalCall): number {
  return zxidRange(call)?.[0] ?? 0;
}
