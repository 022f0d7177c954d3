import type { GroupCall } from "../../../../model/sequential/index.ts";
import type { IntervalCall } from "./decide.ts";

/*
 * Proposes an order for a group, by a beam search through the returns. A join or a leave is placed only when it
 * returns, or when a list needs it (Lowe, Concurrency & Computation 29, 2017). A list is placed as soon as it is
 * true. So the only choice is which lists to make true before a write returns. It refutes nothing.
 */

/** Calls are given by their indexes. `stuck` has returned without a place, and `members` have kept it waiting. */
export type Proposal =
  | { readonly order: number[] }
  | { readonly stuck: number; readonly members: ReadonlySet<string> };

/**
 * How many candidates the search keeps, and for how many events before a session's first call it tries the lists
 * of that session. Most sessions begin up to date.
 */
type Effort = { readonly width: number; readonly lag: number };
const efforts: readonly Effort[] = [
  { width: 4, lag: 50 },
  { width: 48, lag: 100 },
  { width: 48, lag: Infinity },
];

/** One way to order the calls so far. It has only what the others do not share. */
interface Candidate {
  readonly placed: ReadonlySet<number>;
  /** By member: the join by which it is in, or `out`. */
  readonly changes: ReadonlyMap<string, number>;
  readonly last: Link | undefined;
}

type Link = { readonly at: number; readonly previous: Link | undefined };

const out = -1;

/** One of the `orders` of the calls: its calls by their ends, and how many of the first ones all have placed. */
type Order = { readonly name: string; readonly byEnd: number[]; doneCount: number };

/** `calls` are sorted by `call`. */
export function proposeOrder(calls: readonly IntervalCall[], deadline: number): Proposal {
  let proposal: Proposal | undefined;
  for (const effort of efforts)
    if (proposal === undefined || "stuck" in proposal) proposal = search(calls, effort, deadline);
  return proposal!;
}

function search(calls: readonly IntervalCall[], effort: Effort, deadline: number): Proposal {
  const proposer = new Proposer(calls, effort);
  const answered = [...calls.keys()].filter((at) => calls[at]!.return < Infinity);
  let beam: readonly Candidate[] = [{ placed: new Set(), changes: new Map(), last: undefined }];
  for (const at of answered.sort((a, b) => calls[a]!.return - calls[b]!.return)) {
    const next = performance.now() < deadline ? proposer.pass(beam, at) : [];
    if (next.length === 0) return proposer.stuckAt(beam[0]!, at);
    beam = next;
  }
  const order: number[] = [];
  for (let link = beam[0]!.last; link !== undefined; link = link.previous) order.push(link.at);
  return { order: order.reverse() };
}

class Proposer {
  readonly #calls: readonly IntervalCall[];
  readonly #width: number;
  readonly #orders: readonly (readonly Order[])[];
  /** For each list: the members that have kept it waiting. */
  readonly #obstacles = new Map<number, Set<string>>();
  /** The calls that have not begun, each with its time, from the last to the first. */
  readonly #coming: (readonly [at: number, time: number])[];

  // What all candidates share.
  readonly #done = new Set<number>();
  readonly #doneJoins = new Set<number | undefined>();
  readonly #members = new Map<string, number>();
  /** The calls that have begun and are not done, by member. Lists have none. */
  readonly #open = new Map<string | undefined, Set<number>>();

  constructor(calls: readonly IntervalCall[], { width, lag }: Effort) {
    this.#width = width;
    this.#calls = calls;
    const orders = new Map<string, Order>();
    this.#orders = calls.map((_, at) =>
      Object.keys(this.#argument(at).orders ?? {}).map((name) => {
        const order = orders.getOrInsertComputed(name, () => ({ name, byEnd: [], doneCount: 0 }));
        order.byEnd.push(at);
        return order;
      }),
    );
    for (const order of orders.values())
      order.byEnd.sort((a, b) => this.#intervalIn(order, a)[1] - this.#intervalIn(order, b)[1]);
    this.#coming = calls.map(({ call }, at) => {
      const session = this.#isList(at) ? this.#orders[at]!.find(({ name }) => name !== "zxid") : undefined;
      return [
        at,
        Math.max(call, session === undefined ? call : this.#intervalIn(session, session.byEnd[0]!)[0] - lag),
      ];
    });
    this.#coming.sort(([a, one], [b, other]) => other - one || b - a);
  }

  /** The candidates that have placed this call by its return. */
  pass(beam: readonly Candidate[], at: number): readonly Candidate[] {
    if (this.#done.has(at)) return beam;
    while ((this.#coming.at(-1)?.[1] ?? Infinity) < this.#calls[at]!.return) {
      const [next] = this.#coming.pop()!;
      this.#openOf(this.#argument(next).member).add(next);
    }

    const passed: Candidate[] = [];
    const pending = beam.map((candidate) => ({ candidate, isNeeded: true }));
    for (const { candidate: given, isNeeded } of pending) {
      const { candidate, options } = this.#withTrueLists(given);
      if (isNeeded || candidate !== given) passed.push(...this.#with(candidate, at));
      if (this.#has(candidate, at) || pending.length > this.#width * 16) continue;
      // A list whose writes include those of another one can come after that.
      const least = options.filter((one) => !options.some((other) => this.#hasFewerWrites(other, one)));
      for (const option of least)
        pending.push({ candidate: option, isNeeded: this.#precludes(at, option.last!.at) });
    }
    return this.#shared(this.#best(passed));
  }

  stuckAt(candidate: Candidate, at: number): Proposal {
    const before = this.#isList(at) ? undefined : this.#awaitedBy(candidate, at);
    return before === undefined
      ? { stuck: at, members: this.#obstacles.get(at) ?? new Set() }
      : this.stuckAt(candidate, before);
  }

  /** Places the lists that need no write. `options` each place one more. */
  #withTrueLists(given: Candidate): { candidate: Candidate; options: Candidate[] } {
    for (let candidate = given; ;) {
      const [before, options] = [candidate, [] as Candidate[]];
      for (const list of this.#openOf(undefined)) {
        const [first, ...others] = this.#has(candidate, list) ? [] : this.#with(candidate, list);
        if (first !== undefined && first.last!.previous === candidate.last) candidate = first;
        else if (first !== undefined) options.push(first, ...others);
      }
      if (candidate === before) return { candidate, options };
    }
  }

  /** The ways to place a call behind the writes that it needs. */
  #with(candidate: Candidate, at: number): Candidate[] {
    if (this.#has(candidate, at)) return [candidate];
    if (!this.#openOf(this.#argument(at).member).has(at)) return [];
    const before = this.#awaitedBy(candidate, at);
    if (before !== undefined && this.#isList(before)) return [];
    const needed = before === undefined ? this.#writesFor(candidate, at) : [before];
    if (needed.includes(undefined)) return [];
    if (needed.length > 0) return this.#with(candidate, needed[0]!).flatMap((next) => this.#with(next, at));

    // A write can come just before another one of its member, where no list sees it.
    const { member } = this.#argument(at);
    const hidden = [...(member === undefined ? [] : this.#openOf(member))].filter(
      (other) => other !== at && this.#calls[other]!.return < Infinity && this.#isFree(candidate, other),
    );
    const choices = [[], ...hidden.map((other) => [other]), ...(hidden.length > 1 ? [hidden] : [])];
    return choices.map((first) =>
      [...first, at].reduce((next, write) => this.#append(next, write), candidate),
    );
  }

  /** For each member about which a list is wrong: the open write that makes it right, and returns first. */
  #writesFor(candidate: Candidate, list: number): (number | undefined)[] {
    if (!this.#isList(list)) return [];
    const listed = new Set(this.#calls[list]!.result as readonly string[]);
    const isWrong = (member: string): boolean =>
      listed.has(member) === (this.#joinOf(candidate, member) === out);
    return [...listed.union(this.#members).union(candidate.changes)].filter(isWrong).map((member) => {
      const helps = (at: number): boolean =>
        !this.#has(candidate, at) && listed.has(member) === (this.#after(candidate, at) !== out);
      const isBlockedLoss = (at: number): boolean =>
        this.#lostJoin(at) !== undefined && !this.#isFree(candidate, at);
      // A loss is of no use later, unlike a leave without a response. But it may have to wait for its session.
      const rank = (at: number): number =>
        Math.min(this.#calls[at]!.return, 2 ** 40 - (this.#argument(at).join ?? out));
      const [first] = [...this.#openOf(member)]
        .filter(helps)
        .sort((a, b) => Number(isBlockedLoss(a)) - Number(isBlockedLoss(b)) || rank(a) - rank(b));
      if (first === undefined || !this.#isFree(candidate, first))
        this.#obstacles.getOrInsert(list, new Set()).add(member);
      return first;
    });
  }

  /** A call without a place that must come before this one. */
  #awaitedBy(candidate: Candidate, at: number): number | undefined {
    for (const order of this.#orders[at]!) {
      let position = order.doneCount;
      while (this.#has(candidate, order.byEnd[position]!)) position++;
      // At the deadline, the search can be stuck at a call that has its place.
      const first = order.byEnd[position];
      if (first !== undefined && this.#intervalIn(order, first)[1] < this.#intervalIn(order, at)[0])
        return first;
    }
    return undefined;
  }

  #append(candidate: Candidate, at: number): Candidate {
    const { member } = this.#argument(at);
    const changes =
      member === undefined
        ? candidate.changes
        : new Map(candidate.changes).set(member, this.#after(candidate, at));
    // Once its member is out, a loss can do nothing more, so nobody needs to know whether it was used.
    const isLoss = this.#lostJoin(at) !== undefined;
    return {
      placed: isLoss ? candidate.placed : new Set(candidate.placed).add(at),
      changes,
      last: { at, previous: candidate.last },
    };
  }

  /** Those that no other one makes needless, with the most lists and the fewest writes first. */
  #best(candidates: readonly Candidate[]): Candidate[] {
    if (candidates.length < 2) return [...candidates];
    const scoreOf = ({ placed }: Candidate): number =>
      placed
        .values()
        .reduce(
          (sum, at) => sum + (this.#isList(at) ? 100 : this.#calls[at]!.return < Infinity ? -1 : -1000),
          0,
        );
    const covers = (one: Candidate, other: Candidate): boolean =>
      one.placed
        .symmetricDifference(other.placed)
        .values()
        .every((at) =>
          one.placed.has(at) ? this.#isList(at) : this.#calls[at]!.return === Infinity && !this.#isList(at),
        ) &&
      [...one.changes.keys(), ...other.changes.keys()].every(
        (each) => this.#joinOf(one, each) === this.#joinOf(other, each),
      );
    const kept: Candidate[] = [];
    for (const { candidate } of candidates
      .map((each) => ({ candidate: each, score: scoreOf(each) }))
      .sort((a, b) => b.score - a.score))
      if (kept.length < this.#width && !kept.some((one) => covers(one, candidate))) kept.push(candidate);
    return kept;
  }

  /** Moves what all candidates share out of them. */
  #shared(beam: readonly Candidate[]): readonly Candidate[] {
    const [first] = beam;
    for (const at of first?.placed ?? []) {
      if (!beam.every(({ placed }) => placed.has(at))) continue;
      this.#done.add(at);
      this.#doneJoins.add(this.#argument(at).join);
      this.#openOf(this.#argument(at).member).delete(at);
      for (const order of this.#orders[at]!)
        while (this.#done.has(order.byEnd[order.doneCount]!)) order.doneCount++;
    }
    const agreed = new Set<string>();
    for (const [member, join] of first?.changes ?? []) {
      if (!beam.every((other) => this.#joinOf(other, member) === join)) continue;
      if (join === out) this.#members.delete(member);
      else this.#members.set(member, join);
      agreed.add(member);
      for (const at of this.#openOf(member)) {
        const lost = this.#lostJoin(at);
        if (lost !== undefined && lost !== join && this.#doneJoins.has(lost)) this.#openOf(member).delete(at);
      }
    }
    return beam.map(({ placed, changes, last }) => ({
      placed: placed.difference(this.#done),
      changes: new Map(changes.entries().filter(([member]) => !agreed.has(member))),
      last,
    }));
  }

  /** Whether a list cannot come directly after a call. */
  #precludes(at: number, list: number): boolean {
    if (this.#isList(at) || this.#argument(at).orders?.["zxid"] !== undefined) return true;
    const isListed = (this.#calls[list]!.result as readonly string[]).includes(this.#argument(at).member!);
    return isListed !== (this.#calls[at]!.f === "join");
  }

  #hasFewerWrites(one: Candidate, other: Candidate): boolean {
    const writesOf = ({ placed }: Candidate): Set<number> =>
      new Set(placed.values().filter((at) => !this.#isList(at)));
    const agrees = ([member, join]: [string, number]): boolean => this.#joinOf(other, member) === join;
    return (
      one.placed.size < other.placed.size &&
      writesOf(one).isSubsetOf(other.placed) &&
      one.changes.entries().every(agrees)
    );
  }

  /** What a write makes of its member. */
  #after(candidate: Candidate, at: number): number {
    const { member, join } = this.#argument(at);
    if (this.#calls[at]!.f === "join") return join ?? 0;
    const current = this.#joinOf(candidate, member!);
    return join === undefined || join === current ? out : current;
  }

  #joinOf({ changes }: Candidate, member: string): number {
    return changes.get(member) ?? this.#members.get(member) ?? out;
  }

  #isFree(candidate: Candidate, at: number): boolean {
    return !this.#has(candidate, at) && this.#awaitedBy(candidate, at) === undefined;
  }

  #has({ placed }: Candidate, at: number): boolean {
    return placed.has(at) || this.#done.has(at);
  }

  #lostJoin(at: number): number | undefined {
    return this.#calls[at]!.f === "leave" ? this.#argument(at).join : undefined;
  }

  #isList(at: number): boolean {
    return this.#calls[at]!.f === "members";
  }

  #openOf(member: string | undefined): Set<number> {
    return this.#open.getOrInsertComputed(member, () => new Set());
  }

  #intervalIn({ name }: Order, at: number): readonly [number, number] {
    return this.#argument(at).orders![name]!;
  }

  #argument(at: number): GroupCall {
    return this.#calls[at]!.argument as GroupCall;
  }
}
