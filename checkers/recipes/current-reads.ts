import { shortSeconds } from "../sentences/index.ts";
import { completionOf } from "./member.ts";
import { type Event, type Operation, pairOperations } from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import { nsPerMs } from "../time-units.ts";

/**
 * A register: `write v` and `cas [old, v]`, each value once, and `read` -> v. A read is stale if another
 * value had replaced its own before it began. Linearizability forbids this; this check shows how old the
 * responses are. O(n log n).
 */
export function checkCurrentReads(events: readonly Event[]): Verdict {
  const guarantee = new GuaranteeCheck(
    "current-reads",
    "A read shows every write that ended before the read began.",
  );
  const operations = pairOperations(events).filter(({ completion }) => completion?.type === "ok");
  const reads = operations.filter(({ f }) => f === "read");
  const replaced = replacements(operations, reads);
  let longestNs = 0;
  for (const read of reads) {
    guarantee.checked();
    const replacement = replaced.get(valueOf(read));
    if (replacement === undefined) continue;
    const staleNs = read.invocation.time - completionOf(replacement).time;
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
export function withOldestResponse(verdict: Verdict, staleNs: number): Verdict {
  if (verdict.verdict === "holds") return verdict;
  return {
    ...verdict,
    detail: `${verdict.detail}; the oldest response was ${shortSeconds(staleNs)} out of date`,
    counts: { ...verdict.counts, "ms out of date": Math.round(staleNs / nsPerMs) },
  };
}

/** For each value that was read: the first operation known to have replaced it. */
function replacements(
  operations: readonly Operation[],
  reads: readonly Operation[],
): ReadonlyMap<string, Operation> {
  const writes = operations.filter(
    ({ f, completion }) => f === "write" || (f === "cas" && completion?.value !== false),
  );
  /** The latest time by which each value was in the register. The register starts empty. */
  const writtenBy = new Map<string, number>([["null", -1]]);
  for (const operation of [...writes, ...reads]) {
    const { index } = completionOf(operation);
    writtenBy.set(valueOf(operation), Math.min(index, writtenBy.get(valueOf(operation)) ?? Infinity));
  }

  // Sweep backwards in time. Of the writes that began after a value was written, `first` ended first.
  const laterOperations = writes.toSorted((a, b) => b.invocation.index - a.invocation.index);
  const values = [...writtenBy].toSorted(([, a], [, b]) => b - a);
  const found = new Map<string, Operation>();
  let next = 0;
  let first: Operation | undefined;
  for (const [value, since] of values) {
    for (; laterOperations[next] !== undefined && laterOperations[next]!.invocation.index > since; next++) {
      const write = laterOperations[next]!;
      if (first === undefined || completionOf(write).index < completionOf(first).index) first = write;
    }
    if (first !== undefined) found.set(value, first);
  }
  return found;
}

/** What was read or written, as text. */
function valueOf({ f, invocation, completion }: Operation): string {
  const { value } = f === "read" ? (completion as Event) : invocation;
  return JSON.stringify(f === "cas" ? (value as readonly unknown[])[1] : value);
}
