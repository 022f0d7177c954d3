import { searchFirst } from "../../../model/ascending.ts";
import type { Event, Json, Operation } from "../../../model/index.ts";
import { programOf } from "../../../model/recipes/index.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import type { BrokenGuarantee } from "../../verdicts/guarantee-check.ts";
import type { Doubt } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { type Conflict, type GroupDecision, boundLists, decideGroup } from "./sweeps/index.ts";
import { type MemberCall, cachedGroups, lossOf, plainCalls } from "./group-calls.ts";
import { GroupSessions } from "./group-sessions.ts";
import { type RecipeOptions, deadlineOf } from "./options.ts";
import { Sessions } from "./sessions.ts";

/** Checks group membership, as docs/histories.md defines it, against the specification `group`. */
export function checkMembership(events: readonly Event[], options: RecipeOptions = {}): Verdict[] {
  const [guarantee, deadline] = [beginCheck("membership"), deadlineOf(options)];
  const calls = plainCalls(events);
  const lists = calls.filter(({ f }) => f === "members");
  guarantee.checked(lists.length);
  guarantee.covered(lists.filter((list) => namesOf(list).length > 0).length);

  const writes = Map.groupBy(calls, ({ argument }) => argument.member);
  for (const { decision, doubt } of decide(events, calls, deadline)) {
    if ("order" in decision) guarantee.tolerate("missing members", countSilentLosses(decision.order, writes));
    else
      for (const conflict of decision.conflicts) {
        const observation = report(conflict, writes.get(conflict.member) ?? []);
        guarantee.broken({ ...observation, doubt: observation.doubt ?? doubt });
      }
  }
  return [guarantee.verdict("each list shows one state of the group", "lists")];
}

interface Decided {
  readonly decision: GroupDecision<MemberCall>;
  /** What would explain its conflicts. */
  readonly doubt?: Doubt;
}

/** Decides the groups that must all hold. */
function* decide(
  events: readonly Event[],
  calls: readonly MemberCall[],
  deadline: number,
): Generator<Decided> {
  const sessions = new Sessions(events);
  if (programOf(events) === undefined)
    return yield decideSessions(new GroupSessions(calls, sessions), deadline);
  // Even a cache has no member beside one that joined only after it had left.
  const whole = [...calls, ...calls.filter(({ f }) => f === "join").map((join) => lossOf(join))];
  for (const part of boundLists(whole).wrong.length > 0 ? [whole] : cachedGroups(calls, sessions))
    yield { decision: decideGroup(part, deadline) };
}

/**
 * A session that still gets lists may have expired, because a server that is cut off answers reads. So its members
 * may be missing without a violation. But a pass needs an order in which only silent sessions are lost unseen.
 */
function decideSessions(group: GroupSessions, deadline: number): Decided {
  const possible = decideGroup(group.callsWithLosses("write"), deadline);
  if ("conflicts" in possible || !losesLiveSession(possible.order)) return { decision: possible };
  return { decision: decideGroup(group.callsWithLosses("response"), deadline), doubt: "unseen-expiry" };
}

/** Whether an order has an unseen loss before a call that its session gets answered. */
function losesLiveSession(order: readonly MemberCall[]): boolean {
  const later = new Set<Operation>();
  let firstReturn = Infinity;
  for (const { operation, lastAnswered, return: end } of order.toReversed()) {
    if (
      lastAnswered !== undefined &&
      (later.has(lastAnswered) || firstReturn < lastAnswered.invocation.index)
    )
      return true;
    if (end < Infinity) later.add(operation);
    firstReturn = Math.min(firstReturn, end);
  }
  return false;
}

/** The lists that are the first to lack a member for which the history has neither a leave nor a loss. */
function countSilentLosses(
  order: readonly MemberCall[],
  writes: ReadonlyMap<unknown, readonly MemberCall[]>,
): number {
  /** For each member that was lost since the last list: when it begins to leave. */
  const lost = new Map<unknown, number>();
  let count = 0;
  for (const { f, argument, isSilent, return: end } of order) {
    if (f === "join") lost.delete(argument.member);
    if (isSilent === true) {
      const later = searchFirst(writes.get(argument.member)!, (write) => write.call > argument.join!);
      lost.set(argument.member, later?.f === "leave" ? later.call : Infinity);
    }
    if (f !== "members") continue;
    if (lost.values().some((leavesAt) => end < leavesAt)) count++;
    lost.clear();
  }
  return count;
}

/** `writes` are those of the member. */
function report(
  { lists, member, isUndecided }: Conflict<MemberCall>,
  writes: readonly MemberCall[],
): BrokenGuarantee {
  const list = lists.at(-1)!;
  const { process: reader, invocation, completion: at } = list.operation;
  const others = lists.slice(0, -1).map(({ operation }) => operation.completion!);
  const seen = { at, with: [invocation, ...others] };
  if (member === undefined) {
    const details = { reader, others: others.map(placeOfEvent) };
    return { kind: "members-diverge", details, ...seen, doubt: isUndecided ? "search-limit" : undefined };
  }

  const zxidOf = ({ operation }: MemberCall): number => operation.completion?.zxid ?? 0;
  const begun = writes.filter(({ call }) => call < list.return);
  const reflected = begun.filter((write) => zxidOf(list) === 0 || zxidOf(write) <= zxidOf(list));
  const [join, leave] = [
    begun.findLast(({ f }) => f === "join"),
    reflected.findLast((write) => write.f === "leave" && write.return < Infinity),
  ];
  if (join === undefined) return { kind: "member-never-joined", details: { member }, ...seen };
  const beside = ({ operation }: MemberCall): typeof seen => ({
    at,
    with: [...seen.with, operation.invocation, operation.completion ?? invocation],
  });
  if (!namesOf(list).includes(member))
    return {
      kind: "stale-members",
      details: { member: JSON.parse(member) as Json, reader },
      ...beside(join),
    };
  if (others.length > 0) return { kind: "member-returns", details: { member }, ...seen };
  const { operation } = leave ?? join;
  const why =
    leave === undefined ? "joined-by-zxid" : zxidOf(leave) > 0 && zxidOf(list) > 0 ? "left-by-zxid" : "left";
  const details = {
    member,
    why,
    shownBy: placeOfEvent(operation.completion ?? operation.invocation),
  } as const;
  return { kind: "absent-member-listed", details, ...beside(leave ?? join) };
}

function namesOf({ result }: MemberCall): readonly string[] {
  return result as readonly string[];
}
