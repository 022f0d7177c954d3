import { firstAtLeast, searchIndex } from "../../../model/ascending.ts";
import { type Event, EventError, type Json, type Operation, pairOperations } from "../../../model/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";
import type { GroupCall } from "../../../model/sequential/index.ts";
import type { IntervalCall } from "../linearizability/recipes/index.ts";
import type { Sessions } from "./sessions.ts";

/** A call of the specification `group`, and the operation from which it comes. Members are JSON texts. */
export type MemberCall = Omit<IntervalCall, "argument"> & {
  readonly argument: GroupCall;
  readonly operation: Operation;
  /** True for a loss that the history does not show. */
  readonly isSilent?: boolean;
};

/** The joins, the leaves and the lists, each as its client saw it. A `leave` without a name undoes its process's last join. */
export function plainCalls(events: readonly Event[]): MemberCall[] {
  const joined = new Map<Event["process"], Json>();
  return pairOperations(events).flatMap((operation): MemberCall | [] => {
    const { f, process, invocation, completion } = operation;
    const end = completion?.type === "ok" ? completion.index : Infinity;
    if (f === "join") joined.set(process, invocation.value);
    if (completion?.type === "fail" || (end < Infinity && completion!.value === false)) return [];
    if (f === "members" && end < Infinity)
      return { f, argument: {}, result: namesIn(completion!), call: -1, return: end, operation };
    if (f !== "join" && f !== "leave") return [];
    const member = canonicalJson(invocation.value ?? joined.get(process) ?? null);
    const argument = f === "join" ? { member, join: invocation.index } : { member };
    return { f, argument, call: invocation.index, return: end, operation };
  });
}

/** Throws InputError for a response that is not a list. */
function namesIn({ value, index }: Event): string[] {
  if (value === null || Array.isArray(value))
    return [...new Set(((value ?? []) as Json[]).map((name) => canonicalJson(name)))];
  throw new EventError(
    index,
    `members answered ${JSON.stringify(value)}; expected a list`,
    "The operation members must return the list of current members.",
  );
}

/** The loss of a join's session, from that time on. */
export function lossOf(join: MemberCall, from: number = join.call, isSilent: boolean = false): MemberCall {
  const { argument, operation } = join;
  return { f: "leave", argument, call: Math.max(from, join.call), return: Infinity, operation, isSilent };
}

/** Adds the orders of sessions and zxids, and the losses. Without a session, a process is one until it is lost. */
export function withSessions(calls: readonly MemberCall[], sessions: Sessions): MemberCall[] {
  const names = new Map<Event["process"], string[]>();
  const sessionOf = ({ operation: { process, invocation, completion } }: MemberCall): string => {
    const [session, life] = [completion?.session ?? invocation.session, sessions.reportsBefore(invocation)];
    if (session !== undefined) return `session ${session}`;
    return (names.getOrInsert(process, [])[life] ??= `session ${JSON.stringify([process, life])}`);
  };
  const answered = calls.filter((call) => call.return < Infinity);
  const lastSigns = new Map<string, number>();
  for (const call of answered) if (call.f !== "members") lastSigns.set(sessionOf(call), call.call);
  const losses = lossesIn(calls, sessions, (join) => lastSigns.get(sessionOf(join)) ?? -1);

  const zxidOf = ({ operation }: MemberCall): number => operation.completion!.zxid ?? 0;
  const byReturn = answered.filter((call) => zxidOf(call) > 0).sort((a, b) => a.return - b.return);
  const zxids = Float64Array.from(byReturn, zxidOf).sort();
  let highest = 0;
  const known = byReturn.map((call) => (highest = Math.max(highest, zxidOf(call))));
  /** A call without a response has a zxid above those that were known at its beginning, and a loss one above its join's. */
  const afterKnownZxids = (call: MemberCall): MemberCall => {
    const before = known[searchIndex(byReturn, (other) => other.return > call.call) - 1] ?? 0;
    const zxid = Math.max(before, call.operation.completion?.type === "ok" ? zxidOf(call) : 0);
    const orders: GroupCall["orders"] = { zxid: [2 * firstAtLeast(zxids, zxid) + 2, Infinity] };
    return zxid === 0 ? call : { ...call, argument: { ...call.argument, orders } };
  };
  const ordered = calls.map((call) => {
    if (call.return === Infinity) return afterKnownZxids(call);
    // A list shows the write with its own zxid.
    const rank = 2 * firstAtLeast(zxids, zxidOf(call)) + Number(call.f === "members");
    const orders: Record<string, [number, number]> = {};
    orders[sessionOf(call)] = [call.operation.invocation.index, call.return];
    if (zxidOf(call) > 0) orders["zxid"] = [rank, rank];
    return { ...call, argument: { orders, ...call.argument } };
  });
  return [...ordered, ...losses.map(afterKnownZxids)];
}

/** Each join can be lost after the last successful write of its session, unless that session has undone it. */
function lossesIn(
  calls: readonly MemberCall[],
  sessions: Sessions,
  lastSignOf: (join: MemberCall) => number,
): MemberCall[] {
  const byOwner = new Map<Event["process"], Map<string | undefined, MemberCall>>();
  const nexts: (MemberCall | undefined)[] = calls.map(() => undefined);
  for (let at = calls.length - 1; at >= 0; at--) {
    const { operation, argument } = calls[at]!;
    const own = byOwner.getOrInsertComputed(operation.process, () => new Map());
    nexts[at] = own.get(argument.member);
    own.set(argument.member, calls[at]!);
  }
  return calls.flatMap((join, at) => {
    if (join.f !== "join") return [];
    const { invocation, completion = invocation } = join.operation;
    const next = nexts[at];
    const { from, shownAt } = sessions.lossOf(completion, join.call, next?.return ?? Infinity);
    // Who joins again without a session has had a new one.
    if (next?.f === "join" && completion.session === undefined)
      return lossOf(join, join.call, shownAt === Infinity);
    const lastSign = Math.max(from, lastSignOf(join));
    return next?.f === "leave" && next.return < Infinity && lastSign >= next.call
      ? []
      : lossOf(join, lastSign, shownAt === Infinity);
  });
}

/**
 * A program may answer from a cache that it updates member by member, and may register again by itself. So for each
 * reader, each member is a group of its own, which every connection of the reader or of that member may join.
 */
export function* cachedGroups(calls: readonly MemberCall[], sessions: Sessions): Generator<MemberCall[]> {
  const joins = Map.groupBy(
    calls.filter(({ f }) => f === "join"),
    ({ argument }) => argument.member,
  );
  const lists = calls.filter(({ f }) => f === "members");
  for (const [reader, own] of Map.groupBy(lists, ({ operation }) => operation.process)) {
    const changes = new Map<string, MemberCall[]>();
    for (const [at, list] of own.entries()) {
      const [before, names] = [own[at - 1], list].map(
        (each) => new Set(each?.result as string[] | undefined),
      );
      // Without its traffic, nothing is known of a reader's connections.
      const orders: GroupCall["orders"] =
        sessions.connectionsOf(reader).length === 0
          ? {}
          : { reader: [list.operation.invocation.index, list.return] };
      for (const member of names!.symmetricDifference(before!))
        changes
          .getOrInsert(member, [])
          .push({ ...list, argument: { orders }, result: names!.has(member) ? [member] : [] });
    }
    for (const [member, seen] of changes) {
      const all = joins.get(member)!;
      const clients = new Set([reader, ...all.map(({ operation }) => operation.process)]);
      const connections = [...clients].flatMap((client) => sessions.connectionsOf(client));
      const times = [...all.map(({ call }) => call), ...connections.filter((time) => time > all[0]!.call)];
      const causes = times.sort((a, b) => a - b).slice(0, seen.length);
      const rejoins = causes.map((call) => ({ ...all[0]!, argument: { member }, call, return: Infinity }));
      yield [...seen, ...rejoins, ...rejoins.map((join) => lossOf(join))];
    }
  }
}
