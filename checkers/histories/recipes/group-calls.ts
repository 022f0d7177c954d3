import { type Event, EventError, type Json, type Operation, pairOperations } from "../../../model/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";
import type { GroupCall } from "../../../model/sequential/index.ts";
import type { IntervalCall } from "./sweeps/index.ts";
import type { Sessions } from "./sessions.ts";

/** A call of the specification `group`, and the operation from which it comes. Members are JSON texts. */
export type MemberCall = Omit<IntervalCall, "argument"> & {
  readonly argument: GroupCall;
  readonly operation: Operation;
  /** True for a loss that the history does not show. */
  readonly isSilent?: boolean;
  /** For such a loss: the last operation in which its session was answered. */
  readonly lastAnswered?: Operation | undefined;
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
export function lossOf(join: MemberCall, from: number = join.call): MemberCall {
  const { argument, operation } = join;
  return { f: "leave", argument, call: Math.max(from, join.call), return: Infinity, operation };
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
