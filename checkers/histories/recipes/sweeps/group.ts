import { type GroupCall, group } from "../../../../model/sequential/index.ts";
import { type IntervalCall, decideCalls, isLinearization } from "./decide.ts";
import { boundLists, memberOf } from "./group-bounds.ts";
import { orderByZxids } from "./group-by-zxids.ts";
import { proposeOrder } from "./group-order.ts";

/** Lists that no order explains together, in the order of their returns. */
export interface Conflict<Call> {
  readonly lists: readonly Call[];
  /** Present if they contradict the writes of this one member. */
  readonly member?: string | undefined;
  /** True if the search has reached its limit. The list is then the one at which the proposal got stuck. */
  readonly isUndecided?: boolean;
}

export type GroupDecision<Call> =
  | { readonly order: readonly Call[] }
  | { readonly conflicts: readonly Conflict<Call>[] };

/** How many lists a part has at most, and how long its search may take. */
const partSizes: readonly number[] = [2, 6, 24];
const partMs = 2000;

/**
 * Decides calls of the specification `group`. A sweep finds the lists that are wrong by themselves. If all
 * responses have zxids, those give the order. Otherwise a proposal orders nearly all right histories. Where that is
 * stuck, the search tries to refute a few members and lists, and only then gets the whole history.
 */
export function decideGroup<Call extends IntervalCall>(
  all: readonly Call[],
  deadline: number,
): GroupDecision<Call> {
  const { bounded: calls, wrong } = boundLists(all);
  if (wrong.length > 0) return { conflicts: wrong.map(({ list, member }) => ({ lists: [list], member })) };
  const unequal = findUnequalLists(calls);
  if (unequal !== undefined) return { conflicts: [unequal] };

  const sorted = orderByZxids(calls, deadline);
  if (sorted !== undefined && "lists" in sorted)
    return { conflicts: [{ lists: sorted.lists.map((at) => calls[at]!), member: sorted.member }] };
  if (sorted !== undefined && isLinearization(calls, sorted, group, deadline))
    return { order: sorted.order.map((at) => calls[at]!) };

  const proposal = proposeOrder(calls, deadline);
  const conflict =
    "order" in proposal ? undefined : findConflict(calls, calls[proposal.stuck]!, proposal.members, deadline);
  if (conflict !== undefined) return { conflicts: [conflict] };
  const finding = decideCalls(calls, group, deadline, "order" in proposal ? proposal : undefined);
  if (finding.verdict === "holds") return { order: finding.order.map((at) => calls[at]!) };
  const stuck = calls["stuck" in proposal ? proposal.stuck : 0]!;
  return { conflicts: [{ lists: [stuck], isUndecided: finding.verdict === "unknown" }] };
}

/** Two lists that have the same zxid, and differ. */
function findUnequalLists<Call extends IntervalCall>(calls: readonly Call[]): Conflict<Call> | undefined {
  const firsts = new Map<number, Call>();
  const namesOf = ({ result }: Call): Set<string> => new Set(result as readonly string[]);
  for (const list of calls.filter(({ f }) => f === "members").sort((a, b) => a.return - b.return)) {
    const [zxid] = (list.argument as GroupCall).orders?.["zxid"] ?? [];
    const first = zxid === undefined ? list : firsts.getOrInsert(zxid, list);
    if (first !== list && namesOf(first).symmetricDifference(namesOf(list)).size > 0)
      return { lists: [first, list] };
  }
  return undefined;
}

function findConflict<Call extends IntervalCall>(
  calls: readonly Call[],
  stuck: Call,
  suspects: ReadonlySet<string>,
  deadline: number,
): Conflict<Call> | undefined {
  const fails = (lists: readonly Call[], members: ReadonlySet<string>): boolean =>
    decideCalls(partOf(calls, lists, members), group, Math.min(deadline, performance.now() + partMs))
      .verdict === "violated";
  const distance = ({ call, return: end }: Call): number =>
    Math.abs(call - stuck.call) + Math.abs(end - stuck.return) / 2 ** 32;
  const nearest = calls.filter(({ f }) => f === "members").sort((a, b) => distance(a) - distance(b));

  for (const size of partSizes) {
    let lists = nearest.slice(0, size);
    const sets = lists.map(({ result }) => new Set(result as readonly string[]));
    const disputed = sets.reduce(
      (members, set) => members.union(set.symmetricDifference(sets[0]!)),
      new Set(suspects),
    );
    if (!fails(lists, disputed)) continue;

    for (const list of lists.toReversed()) {
      const others = lists.filter((other) => other !== list);
      if (fails(others, disputed)) lists = others;
    }
    const member = disputed.values().find((each) => fails(lists, new Set([each])));
    return { lists: lists.sort((a, b) => a.return - b.return), member };
  }
  return undefined;
}

/** Leaving out lists, members and later calls only allows more orders. */
function partOf(
  calls: readonly IntervalCall[],
  lists: readonly IntervalCall[],
  members: ReadonlySet<string>,
): IntervalCall[] {
  const end = Math.max(...lists.map((list) => list.return));
  return calls.flatMap((call) => {
    if (call.f !== "members") return members.has(memberOf(call)) && call.call < end ? call : [];
    return lists.includes(call)
      ? { ...call, result: (call.result as readonly string[]).filter((name) => members.has(name)) }
      : [];
  });
}
