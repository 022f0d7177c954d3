import { type MutableObject, stepInPlace } from "../in-place.ts";
import type { SequentialSpecification } from "../specification.ts";

/*
 * A group is a set of members: `join`, `leave`, and `members` -> all of them. A list may be stale, so its
 * interval begins with the history, as in ordered sequential consistency (Lev-Ari et al., IPL 124, 2017). What
 * keeps it from going back are the `orders` of the calls: that of each session, and that of the zxids.
 * In the order `zxid`, writes have even numbers, and lists odd ones. Lists with one number show one state.
 */

/** The argument of each call. */
export type GroupCall = {
  readonly member?: string;
  /** Names a join. A leave with it is the loss of that join's session, and undoes no other join. */
  readonly join?: number;
  /** The call's interval in further orders, by their names. It comes after all that end before it begins. */
  readonly orders?: { readonly [order: string]: readonly [from: number, to: number] };
};

interface Group {
  /** Each with its last join. */
  readonly members: ReadonlyMap<string, number | undefined>;
  /** For each order: the latest beginning so far. */
  readonly reached: ReadonlyMap<string, number>;
}

export const group: SequentialSpecification<Group> = {
  name: "group",
  initial: { members: new Map(), reached: new Map() },
  key: ({ members, reached }) => JSON.stringify([members, reached].map((map) => [...map].map(String).sort())),
  step: stepInPlace(mutableGroup),
};

function mutableGroup(state: Group): MutableObject<Group> {
  const [members, reached] = [new Map(state.members), new Map(state.reached)];
  return {
    apply({ f, argument, result }) {
      const { member = "", join, orders = {} } = argument as GroupCall;
      for (const [order, [from, to]] of Object.entries(orders)) {
        const latest = reached.get(order) ?? from;
        if (to < latest) return false;
        reached.set(order, Math.max(latest, from));
      }
      const sizeBefore = members.size;
      if (f === "join") members.set(member, join);
      if (f === "leave" && (join === undefined || join === members.get(member))) members.delete(member);
      const zxid = reached.get("zxid") ?? 0;
      if (members.size !== sizeBefore && zxid % 2 === 1) reached.set("zxid", zxid + 1);
      const listed = f === "members" ? (result as readonly string[] | undefined) : undefined;
      return (
        listed === undefined || (listed.length === members.size && listed.every((each) => members.has(each)))
      );
    },
    snapshot: () => ({ members: new Map(members), reached: new Map(reached) }),
  };
}
