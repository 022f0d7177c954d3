import { ownerKind } from "../../../../model/sequential/znodes/index.ts";
import { sumBy } from "../../../support/collections.ts";
import { PrefixSums } from "../../../support/prefix-sums.ts";
import { isSessionId } from "../history/calls.ts";
import type { Era, Gaps } from "./gaps.ts";

/** The possible ephemeralOwners of a znode; undefined is any. */
export type Owners = readonly string[] | undefined;

/**
 * The children of one znode that the leader may delete by itself. It counts those that some gaps may have
 * deleted, without visiting each of many sessions.
 */
export class Mortals {
  readonly #gaps: Gaps;
  /** How many children each session surely owns. */
  readonly #bySession = new Map<string, number>();
  /** The same children, by the first gap in which their session may end: those with an id, and the others. */
  readonly #byFirstEnd: { readonly named: PrefixSums; readonly unnamed: PrefixSums };
  /** Containers, znodes with a TTL and those with several possible owners. Their keys are few. */
  readonly #others = new Map<string, { readonly owners: Owners; count: number }>();

  constructor(gaps: Gaps) {
    this.#gaps = gaps;
    this.#byFirstEnd = { named: new PrefixSums(gaps.all.length), unnamed: new PrefixSums(gaps.all.length) };
  }

  /** Adds a child, or with -1 removes it. */
  add(owners: Owners, amount: 1 | -1): void {
    const session = owners?.length === 1 && ownerKind(owners[0]!) === "session" ? owners[0] : undefined;
    if (session === undefined) {
      const group = this.#others.getOrInsertComputed(String(owners), () => ({ owners, count: 0 }));
      if ((group.count += amount) === 0) this.#others.delete(String(owners));
      return;
    }
    const count = (this.#bySession.get(session) ?? 0) + amount;
    if (count === 0) this.#bySession.delete(session);
    else this.#bySession.set(session, count);
    this.#byFirstEnd[isSessionId(session) ? "named" : "unnamed"].add(this.#gaps.firstEnd(session), amount);
  }

  /** How many of them `Gaps.mayExpire` in these gaps. There must be one. */
  countExpiries(from: Era, to: Era): number {
    const gaps = this.#gaps;
    const others = sumBy([...this.#others.values()], ({ owners, count }) =>
      gaps.mayExpire(owners, from, to) ? count : 0,
    );
    // Up to this era, a gap may be the end of any session. Each later one ends only its own.
    const anonymousUntil = gaps.anonymousUntil(to);
    const sharedUntil = anonymousUntil > from ? anonymousUntil : 0;
    const ownFrom = Math.max(from, anonymousUntil);
    const candidates =
      to - ownFrom < this.#bySession.size
        ? new Set(gaps.all.slice(ownFrom, to).map(({ session }) => session!))
        : this.#bySession.keys();
    let count =
      others + this.#byFirstEnd.unnamed.sumBefore(to) + this.#byFirstEnd.named.sumBefore(sharedUntil);
    for (const session of candidates) {
      const owned = this.#bySession.get(session) ?? 0;
      const isCounted = owned === 0 || !isSessionId(session) || gaps.firstEnd(session) < sharedUntil;
      if (!isCounted && gaps.mayExpire([session], from, to)) count += owned;
    }
    return count;
  }
}
