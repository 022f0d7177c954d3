import { shortSeconds } from "../../verdicts/sentences/index.ts";
import { type Event, type Json, type Operation, pairOperations } from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { nsPerMs } from "../../support/time-units.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";

/**
 * A register: `write v` and `cas [old, v]`, each value once, and `read` -> v. A read is stale if another
 * value had replaced its own before it began. Linearizability forbids this; this check shows how old the
 * responses are. O(n log n).
 */
export function checkCurrentReads(events: readonly Event[]): Verdict {
  const guarantee = beginCheck("current-reads");
  const operations = pairOperations(events).filter(({ completion }) => completion?.type === "ok");
  const reads = operations.filter(({ f }) => f === "read");
  const replaced = replacements(operations, reads);
  const firstWriteAt = operations
    .filter(hasWritten)
    .reduce((first, write) => Math.min(first, completionOf(write).index), Infinity);
  guarantee.covered(reads.filter(({ invocation }) => invocation.index > firstWriteAt).length);
  let longestNs = 0;
  for (const read of reads) {
    guarantee.checked();
    const replacement = replaced.get(valueOf(read));
    if (replacement === undefined) continue;
    const staleNs = read.invocation.time - completionOf(replacement).time;
    // The replacement was still open when the read began, so the old value was a valid response.
    if (completionOf(replacement).index > read.invocation.index) continue;
    longestNs = Math.max(longestNs, staleNs);
    guarantee.broken({
      kind: "replaced-value",
      details: { value: valueOf(read), by: valueOf(replacement), staleNs },
      at: completionOf(read),
      with: [replacement.invocation, replacement.completion, read.invocation],
    });
  }
  const verdict = guarantee.verdict("no read returns a value that was replaced before", "reads");
  return withOldestResponse(verdict, longestNs);
}

/** Adds the worst answer's staleness to a violation. */
function withOldestResponse(verdict: Verdict, staleNs: number): Verdict {
  if (verdict.verdict !== "violated") return verdict;
  return {
    ...verdict,
    detail: `${verdict.detail}; the oldest response was ${shortSeconds(staleNs)} out of date`,
    counts: { ...verdict.counts, "ms out of date": Math.round(staleNs / nsPerMs) },
  };
}

/**
 * For each value: the first write to complete among those that certainly came after it. A write certainly
 * came after a value if it began when a write or a read of that value had already completed.
 */
function replacements(
  operations: readonly Operation[],
  reads: readonly Operation[],
): ReadonlyMap<string, Operation> {
  const writes = operations.filter(hasWritten);
  // By value: the index of the first completion that shows it. The initial null precedes all events.
  const firstShownAt = new Map<string, number>([["null", -1]]);
  for (const operation of [...writes, ...reads]) {
    const { index } = completionOf(operation);
    firstShownAt.set(valueOf(operation), Math.min(index, firstShownAt.get(valueOf(operation)) ?? Infinity));
  }

  // Sweep backwards in time. Each earlier value has all the later writes of the previous one, and perhaps
  // more.
  const writesLatestFirst = writes.toSorted((a, b) => b.invocation.index - a.invocation.index);
  const valuesLatestFirst = [...firstShownAt].toSorted(([, a], [, b]) => b - a);
  const found = new Map<string, Operation>();
  let next = 0;
  let firstToEnd: Operation | undefined;
  for (const [value, shownAt] of valuesLatestFirst) {
    while (next < writesLatestFirst.length && writesLatestFirst[next]!.invocation.index > shownAt) {
      const write = writesLatestFirst[next++]!;
      if (firstToEnd === undefined || completionOf(write).index < completionOf(firstToEnd).index)
        firstToEnd = write;
    }
    if (firstToEnd !== undefined) found.set(value, firstToEnd);
  }
  return found;
}

function hasWritten({ f, completion }: Operation): boolean {
  return f === "write" || (f === "cas" && completion?.value !== false);
}

/** What was read or written, as text. */
function valueOf({ f, invocation, completion }: Operation): string {
  const { value } = f === "read" ? (completion as Event) : invocation;
  return canonicalJson(f === "cas" ? (value as readonly Json[])[1] : value);
}

/**
 * A group: `join m`, `leave m`, `members` -> list. Each join gets a new lease of `leaseMs`. A list is stale
 * if it lacks a member that had joined before it began, and that can neither have left nor lost its lease
 * before it ended. O(n m) for m members at a time.
 */
export function checkCurrentMembers(events: readonly Event[], leaseMs: number): Verdict {
  const guarantee = beginCheck("current-members");
  let oldestNs = 0;
  for (const { list, member, join } of requiredMembers(events, leaseMs)) {
    guarantee.checked();
    const response = completionOf(list);
    if ((response.value as readonly Json[]).includes(member)) continue;

    const joined = completionOf(join);
    oldestNs = Math.max(oldestNs, list.invocation.time - joined.time);
    guarantee.broken({
      kind: "stale-members",
      details: { member, reader: response.process },
      at: response,
      with: [join.invocation, joined, list.invocation],
    });
  }
  return withOldestResponse(
    guarantee.verdict("lists show the members that joined before", "entries"),
    oldestNs,
  );
}

/** A member that a list must show, because of this join. */
interface RequiredMember {
  readonly list: Operation;
  readonly member: Json;
  readonly join: Operation;
}

function* requiredMembers(events: readonly Event[], leaseMs: number): Generator<RequiredMember> {
  const byCompletion = new Map(pairOperations(events).map((operation) => [operation.completion, operation]));
  // The last successful join of each member that is surely still in the group.
  const joinByMember = new Map<Json, Operation>();

  for (const event of events) {
    if (event.type === "invoke" && event.f === "leave") joinByMember.delete(event.value);
    const operation = event.type === "ok" ? byCompletion.get(event) : undefined;
    if (operation?.f === "join") joinByMember.set(operation.invocation.value, operation);
    if (operation?.f !== "members") continue;

    for (const [member, join] of joinByMember) {
      // The lease may have begun as soon as the join was sent.
      const mayHaveExpired = event.time >= join.invocation.time + leaseMs * nsPerMs;
      const hadJoined = completionOf(join).index < operation.invocation.index;
      if (mayHaveExpired) joinByMember.delete(member);
      else if (hadJoined) yield { list: operation, member, join };
    }
  }
}

function completionOf({ completion }: Operation): Event {
  return completion!;
}
