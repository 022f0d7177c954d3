import type { GroupCall } from "../../../../model/sequential/index.ts";
import type { IntervalCall } from "./decide.ts";
import { memberOf } from "./group-bounds.ts";

/*
 * Proposes an order for a group. Each list comes as soon as the open joins and leaves can make it true. Those come
 * only when a list needs them, or when they return (Lowe, Concurrency & Computation 29, 2017). It refutes nothing.
 */

/** Calls are given by their indexes. A list is stuck if it has returned without a place. */
export type Proposal =
  | { readonly order: number[] }
  | { readonly stuck: number; readonly members: Set<string> };

/** The first call has to come before the second. */
type Precedence = readonly [number, number];

/** Repairs that may follow one another without getting further. */
const vainRepairsMax = 8;

/** If a list is stuck because of an earlier choice, this reverses that choice and tries again. */
export function proposeOrder(calls: readonly IntervalCall[], deadline: number = Infinity): Proposal {
  const attempt = new Attempt(calls);
  let [furthest, vainCount] = [-1, 0];
  let failure: Proposal | undefined;
  for (let stuck = attempt.run(); stuck !== undefined; stuck = attempt.run()) {
    if (calls[stuck]!.return > furthest) {
      [furthest, vainCount] = [calls[stuck]!.return, 0];
      failure = { stuck, members: attempt.wrongMembers.get(stuck) ?? new Set() };
    }
    if (++vainCount > vainRepairsMax || performance.now() > deadline || !attempt.repair(stuck))
      return failure!;
  }
  return { order: attempt.placed.map(({ at }) => at) };
}

/** One of the `orders` of the calls: its calls by their ends, and how many of the first ones have a place. */
interface Order {
  readonly name: string;
  readonly byEnd: number[];
  placedCount: number;
}

interface Placement {
  readonly at: number;
  /** The position in the timeline. */
  readonly step: number;
  /** The list for which a write was placed early. */
  readonly forList: number | undefined;
  /** The placement of the same member before it, and the join by which that member is in afterwards. */
  readonly previous: Placement | undefined;
  readonly join: number | undefined;
  /** The counts of its orders before it. */
  readonly counts: readonly number[];
}

class Attempt {
  readonly placed: Placement[] = [];
  /** For each list: the members that have kept it waiting. */
  readonly wrongMembers = new Map<number, Set<string>>();
  readonly #calls: readonly IntervalCall[];
  /** The calls and the returns in the order of time. A return is the complement of its index. */
  readonly #timeline: readonly number[];
  readonly #orders: readonly (readonly Order[])[];
  readonly #placements: (Placement | undefined)[] = [];
  readonly #lastWrites = new Map<string, Placement | undefined>();
  readonly #members = new Set<string>();
  /** The calls that have begun and have no place, by member. Lists have none. */
  readonly #open = new Map<string | undefined, Set<number>>();
  /** For each call: those that repairs have put before it. */
  readonly #predecessors = new Map<number, number[]>();
  /** Choices that have kept a list waiting, as the precedences that reverse them. */
  readonly #suspects: { readonly list: number; readonly reversed: Precedence }[] = [];
  #step = 0;

  constructor(calls: readonly IntervalCall[]) {
    this.#calls = calls;
    const returns = [...calls.keys()].filter((at) => calls[at]!.return < Infinity).map((at) => ~at);
    this.#timeline = [...returns, ...calls.keys()].sort((a, b) => this.#timeOf(a) - this.#timeOf(b));
    const orders = new Map<string, Order>();
    this.#orders = calls.map(({ argument }, at) =>
      Object.keys((argument as GroupCall).orders ?? {}).map((name) => {
        const order = orders.getOrInsertComputed(name, () => ({ name, byEnd: [], placedCount: 0 }));
        order.byEnd.push(at);
        return order;
      }),
    );
    for (const order of orders.values())
      order.byEnd.sort((a, b) => this.#intervalIn(order, a)[1] - this.#intervalIn(order, b)[1]);
  }

  /** Continues to the end, or to a call that is stuck. */
  run(): number | undefined {
    for (; this.#step < this.#timeline.length; this.#step++) {
      const at = this.#timeline[this.#step]!;
      if (at >= 0) this.#openOf(at).add(at);
      if (at >= 0 || this.#placements[~at] !== undefined) continue;
      this.#placeLists();
      if (!this.#place(~at, undefined)) return this.#listBefore(~at);
    }
    return undefined;
  }

  /** The list for which a write waits, if it waits for one. */
  #listBefore(at: number, depth: number = 0): number {
    const other = this.#calls[at]!.f === "members" || depth > depthMax ? undefined : this.#awaitedBy(at);
    return other === undefined ? at : this.#listBefore(other, depth + 1);
  }

  /** Reverses the last suspect choice, at best one of this list, and goes back to it. False if there is none. */
  repair(stuck: number): boolean {
    const isNew = ({ reversed: [first, second] }: { reversed: Precedence }): boolean =>
      this.#placements[second] !== undefined && this.#predecessors.get(second)?.includes(first) !== true;
    const suspect =
      this.#suspects.findLast((each) => each.list === stuck && isNew(each)) ?? this.#suspects.findLast(isNew);
    if (suspect === undefined) return false;
    const [first, second] = suspect.reversed;
    this.#predecessors.getOrInsert(second, []).push(first);
    const { step } = this.#placements[second]!;
    while ((this.placed.at(-1)?.step ?? -1) >= step) this.#undo();
    for (const at of this.#timeline.slice(step, this.#step)) if (at >= 0) this.#openOf(at).delete(at);
    this.#step = step;
    return true;
  }

  /** The list that needs the fewest writes comes first, because the others may need those writes and more. */
  #placeLists(): void {
    for (;;) {
      let best: { list: number; count: number } | undefined;
      for (const list of [...(this.#open.get(undefined) ?? [])]) {
        const before = this.placed.length;
        if (!this.#place(list, list)) continue;
        const count = this.placed.length - before;
        if (count === 1) best = { list, count };
        else while (this.placed.length > before) this.#undo();
        if (count < (best?.count ?? Infinity)) best = { list, count };
      }
      if (best === undefined) return;
      this.#place(best.list, best.list);
    }
  }

  /** Places a call behind all that it needs, or changes nothing and returns false. */
  #place(at: number, forList: number | undefined, depth: number = 0): boolean {
    if (this.#placements[at] !== undefined) return true;
    const before = this.placed.length;
    const isList = this.#calls[at]!.f === "members";
    // Repairs can make a cycle.
    let isPossible =
      this.#openOf(at).has(at) && (!isList || (at === forList && depth === 0)) && depth < depthMax;
    for (let other = this.#awaitedBy(at); isPossible && other !== undefined; other = this.#awaitedBy(at))
      isPossible = this.#place(other, forList, depth + 1);
    if (isPossible && (!isList || this.#makeTrue(at))) return this.#append(at, forList);
    while (this.placed.length > before) this.#undo();
    return false;
  }

  /** A call without a place that must come before this one. */
  #awaitedBy(at: number): number | undefined {
    for (const order of this.#orders[at]!) {
      const first = order.byEnd[order.placedCount]!;
      if (this.#intervalIn(order, first)[1] < this.#intervalIn(order, at)[0]) return first;
    }
    return this.#predecessors.get(at)?.find((other) => this.#placements[other] === undefined);
  }

  #makeTrue(list: number): boolean {
    const listed = new Set(this.#calls[list]!.result as readonly string[]);
    const isWrong = (member: string): boolean => listed.has(member) !== this.#members.has(member);
    const stubborn = [...listed.symmetricDifference(this.#members)].filter((member) => {
      const needed = listed.has(member) ? "join" : "leave";
      const writes = [...(this.#open.get(member) ?? [])].filter((at) => this.#changes(at, needed));
      // The write that returns first is of least use later, and so is a loss.
      const rank = (at: number): number =>
        Math.min(this.#calls[at]!.return, 2 ** 40 - Number(this.#isLoss(at)));
      return (
        isWrong(member) && !writes.sort((a, b) => rank(a) - rank(b)).some((at) => this.#place(at, list, 1))
      );
    });
    for (const member of stubborn) this.wrongMembers.getOrInsert(list, new Set()).add(member);
    const reversals = stubborn.map((member) => this.#reversalFor(list, this.#lastWrites.get(member)));
    if (reversals.length > 0 && !reversals.includes(undefined))
      this.#suspects.push({ list, reversed: reversals[0]! });
    return stubborn.length === 0 && listed.size === this.#members.size && listed.isSubsetOf(this.#members);
  }

  /** How a list could have avoided this write: by preceding the list that took it, or by another order of writes. */
  #reversalFor(list: number, write: Placement | undefined): Precedence | undefined {
    if (write === undefined) return undefined;
    const { call, return: end } = this.#calls[write.at]!;
    const isOpen = end >= this.#timeOf(this.#timeline[this.#step]!);
    if (isOpen && write.forList !== undefined && write.forList !== list) return [list, write.forList];
    let rival = write.previous;
    while (rival !== undefined && this.#calls[rival.at]!.f === this.#calls[write.at]!.f)
      rival = rival.previous;
    return rival !== undefined && call < this.#calls[rival.at]!.return ? [write.at, rival.at] : undefined;
  }

  #changes(at: number, needed: string): boolean {
    const write = this.#calls[at]!;
    const isOwn = (write.argument as GroupCall).join === this.#lastWrites.get(memberOf(write))?.join;
    return write.f === needed && (!this.#isLoss(at) || isOwn);
  }

  #isLoss(at: number): boolean {
    return this.#calls[at]!.f === "leave" && (this.#calls[at]!.argument as GroupCall).join !== undefined;
  }

  #append(at: number, forList: number | undefined): true {
    const { f, argument } = this.#calls[at]!;
    const { member, join } = argument as GroupCall;
    const previous = member === undefined ? undefined : this.#lastWrites.get(member);
    const counts = this.#orders[at]!.map(({ placedCount }) => placedCount);
    const placement = {
      at,
      step: this.#step,
      forList,
      previous,
      join: f === "join" ? join : undefined,
      counts,
    };
    this.placed.push((this.#placements[at] = placement));
    this.#openOf(at).delete(at);
    if (member !== undefined) this.#setLastWrite(member, placement);
    for (const order of this.#orders[at]!)
      while (this.#placements[order.byEnd[order.placedCount] ?? -1] !== undefined) order.placedCount++;
    return true;
  }

  #undo(): void {
    const { at, previous, counts } = this.placed.pop()!;
    this.#placements[at] = undefined;
    this.#openOf(at).add(at);
    if (this.#calls[at]!.f !== "members") this.#setLastWrite(memberOf(this.#calls[at]!), previous);
    for (const [position, order] of this.#orders[at]!.entries()) order.placedCount = counts[position]!;
  }

  #setLastWrite(member: string, write: Placement | undefined): void {
    this.#lastWrites.set(member, write);
    if (write !== undefined && this.#calls[write.at]!.f === "join") this.#members.add(member);
    else this.#members.delete(member);
  }

  #openOf(at: number): Set<number> {
    return this.#open.getOrInsertComputed((this.#calls[at]!.argument as GroupCall).member, () => new Set());
  }

  #intervalIn({ name }: Order, at: number): readonly [number, number] {
    return (this.#calls[at]!.argument as GroupCall).orders![name]!;
  }

  #timeOf(entry: number): number {
    return entry >= 0 ? this.#calls[entry]!.call : this.#calls[~entry]!.return;
  }
}

/** No chain of writes that wait for each other is longer, unless it is a cycle. */
const depthMax = 1000;
