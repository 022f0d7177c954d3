import type { Event, Json, Operation } from "../../../model/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";
import { ProgramSessions } from "./program-sessions.ts";

/** A member that a program lists again, although nothing can have taken it out of the group. */
export interface ReturningMember {
  readonly member: string;
  readonly list: Operation;
  /** The reader's previous list, which lacks the member. */
  readonly previous: Operation;
}

interface Reader {
  previous: Operation | undefined;
  names: ReadonlySet<string>;
  readonly appearances: Map<string, number>;
}

/**
 * A program may answer from a cache, so its list may be stale. But each appearance of a member needs a cause:
 * a join, a connection after which the member may register again, or one after which the reader may load its
 * cache again. `operations` are in call order. O(l log n), where l is the total length of all lists.
 */
export function* membersThatReturn(
  events: readonly Event[],
  operations: readonly Operation[],
): Generator<ReturningMember> {
  const sessions = new ProgramSessions(events);
  const joinsByName = Map.groupBy(
    operations.filter(({ f }) => f === "join"),
    ({ invocation }) => canonicalJson(invocation.value),
  );
  const countCauses = (name: string, { process, index }: Event): number => {
    const joins = (joinsByName.get(name) ?? []).filter(({ invocation }) => invocation.index < index);
    const since = joins[0]?.invocation.index ?? index;
    let causes = joins.length + sessions.countChanges(process, since, index);
    for (const member of new Set(joins.map((join) => join.process)))
      if (member !== process) causes += sessions.countChanges(member, since, index);
    return causes;
  };

  const readers = new Map<Event["process"], Reader>();
  for (const list of operations) {
    const { f, process, completion } = list;
    if (f !== "members" || completion?.type !== "ok" || sessions.sessionAt(completion) === undefined)
      continue;
    const reader = readers.getOrInsertComputed(process, () => ({
      previous: undefined,
      names: new Set(),
      appearances: new Map(),
    }));
    const names = new Set(((completion.value ?? []) as readonly Json[]).map((name) => canonicalJson(name)));
    for (const member of names.difference(reader.names)) {
      const earlier = reader.appearances.get(member) ?? 0;
      if (earlier === 0 || earlier < countCauses(member, completion))
        reader.appearances.set(member, earlier + 1);
      else yield { member, list, previous: reader.previous! };
    }
    reader.previous = list;
    reader.names = names;
  }
}
