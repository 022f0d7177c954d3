import { searchFirst } from "../../../model/ascending.ts";
import type { Event, Json } from "../../../model/index.ts";
import { programOf } from "../../../model/recipes/index.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import type { BrokenGuarantee } from "../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { type Conflict, boundLists, decideGroup } from "../linearizability/recipes/index.ts";
import { type MemberCall, cachedGroups, lossOf, plainCalls, withSessions } from "./group-calls.ts";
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
  for (const part of partsOf(events, calls)) {
    const result = decideGroup(part, deadline);
    if ("order" in result) guarantee.tolerate("missing members", countSilentLosses(result.order, writes));
    else
      for (const conflict of result.conflicts)
        guarantee.broken(report(conflict, writes.get(conflict.member) ?? []));
  }
  return [guarantee.verdict("each list shows one state of the group", "lists")];
}

/** The groups that must all hold. */
function partsOf(events: readonly Event[], calls: readonly MemberCall[]): Iterable<readonly MemberCall[]> {
  const sessions = new Sessions(events);
  if (programOf(events) === undefined) return [withSessions(calls, sessions)];
  // Even a cache has no member beside one that joined only after it had left.
  const whole = [...calls, ...calls.filter(({ f }) => f === "join").map((join) => lossOf(join))];
  return boundLists(whole).wrong.length > 0 ? [whole] : cachedGroups(calls, sessions);
}

/**
 * The lists that lack a member for which the history has neither a leave nor a loss. Only the first one counts if its
 * process has fallen silent. One that still gets responses could have reported its loss.
 */
function countSilentLosses(
  order: readonly MemberCall[],
  writes: ReadonlyMap<unknown, readonly MemberCall[]>,
): number {
  const answered = order.filter((call) => call.return < Infinity).sort((a, b) => a.return - b.return);
  const lastResponses = new Map(answered.map((call) => [call.operation.process, call.return]));
  const lost = new Map<unknown, { from: number; leftAt: number; livesUntil: number }>();
  let [count, lists] = [0, 0];
  for (const { f, argument, isSilent, operation, return: end } of order) {
    if (f === "join") lost.delete(argument.member);
    if (isSilent === true) {
      const later = searchFirst(writes.get(argument.member)!, (write) => write.call > argument.join!);
      const leftAt = later?.f === "leave" ? later.call : Infinity;
      lost.set(argument.member, {
        from: lists,
        leftAt,
        livesUntil: lastResponses.get(operation.process) ?? 0,
      });
    }
    if (f !== "members") continue;
    for (const [member, { from, leftAt, livesUntil }] of lost) {
      if (end < leftAt && (from === lists || end <= livesUntil)) break;
      lost.delete(member);
    }
    [count, lists] = [count + Math.sign(lost.size), lists + 1];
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
