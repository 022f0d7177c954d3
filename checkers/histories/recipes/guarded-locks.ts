import type { Event } from "../../../model/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { referTo } from "../zookeeper/history/describe.ts";
import { readEvents } from "../zookeeper/history/read-events.ts";
import type { ZnodeCall } from "../zookeeper/history/calls.ts";
import { certainPart, collectHolds, lockOperations } from "./locks.ts";
import { Sessions } from "./sessions.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { type Use, countContended } from "./contention.ts";

/*
 * Checks locks by what they guard. Each lock has a znode that readers read and that writers write while they
 * hold the lock. A writer writes its fencing token, the czxid of its own znode in the queue. Sessions make
 * this check exact where real time does not: an expired session's write is refused, so zombies leave no
 * trace.
 */

/**
 * Writers write in turn: in zxid order, the tokens in a guarded znode never decrease. A lower token means
 * that a client's session, and so its znode in the queue, still existed while a later client had the lock.
 * The writes are unconditional: nothing but the lock keeps them apart. `isGuard` says which paths are guarded
 * znodes. O(n log n).
 */
export function checkGuardWriters(events: readonly Event[], isGuard: (path: string) => boolean): Verdict {
  const guarantee = beginCheck("guard-writers");
  const writes = readEvents(events).calls.filter(
    (call) => call.op === "setData" && call.outcome === "ok" && isGuard(call.path),
  );
  guarantee.covered(countContended(writes.map(useOf)));
  // By path: the write with the greatest token so far. A violation does not replace it, so each further write
  // of the outdated holder is reported, too.
  const greatestByPath = new Map<string, { readonly token: number; readonly call: ZnodeCall }>();
  for (const call of writes.toSorted((a, b) => a.zxid - b.zxid)) {
    guarantee.checked();
    const token = Number(call.data);
    const before = greatestByPath.get(call.path);
    if (before === undefined || token >= before.token) {
      greatestByPath.set(call.path, { token, call });
      continue;
    }
    guarantee.broken({
      kind: "overlapping-writers",
      details: { write: referTo(call), token, earlier: before.token },
      at: call.completion ?? call.invocation,
      with: [call.invocation, before.call.invocation, before.call.completion],
      blame: unknownBlame,
      path: call.path,
    });
  }
  return guarantee.verdict("the writes of different lock holders do not interleave", "guarded writes");
}

/**
 * Nobody writes while others read: all reads of a guarded znode within one hold of a read lock show
 * one version. `guardOf` names a lock's guarded znode. O(n log n).
 */
export function checkGuardReaders(
  events: readonly Event[],
  guardOf: (lock: string) => string | undefined,
): Verdict {
  const guarantee = beginCheck("guard-readers");
  const { answered } = readEvents(events);
  const reads = Map.groupBy(
    answered.filter(({ op, stat }) => op === "getData" && stat !== undefined),
    ({ session, path }) => `${session} ${path}`,
  );
  const sessions = new Sessions(events);
  const holds = collectHolds(lockOperations(events), sessions).map(certainPart);
  const firstReads: ZnodeCall[] = [];
  for (const { lock, shared, from, endIndex, loss } of holds) {
    if (!shared) continue;
    // A lock's name is stored as JSON.
    const guard = guardOf(String(JSON.parse(lock)));
    if (guard === undefined) continue;

    const sessionReads = reads.get(`${from.session} ${guard}`) ?? [];
    const within = sessionReads.filter((call) => call.invokedAt > from.index && call.completedAt < endIndex);
    const [first] = within;
    // It takes two reads to notice a write between them.
    if (first?.stat === undefined || within.length < 2) continue;
    guarantee.checked();
    firstReads.push(first);
    const { version } = first.stat;
    const other = within.find(({ stat }) => stat?.version !== version);
    if (other?.completion === undefined) continue;
    if (loss.shownAt <= other.completedAt) {
      guarantee.tolerate("overlaps with a zombie");
      continue;
    }
    guarantee.broken({
      kind: "write-under-read-lock",
      details: { read: referTo(other), version: other.stat!.version, earlier: version },
      at: other.completion,
      with: [from, first.completion],
      blame: unknownBlame,
      path: other.path,
      doubt: loss.from > other.completedAt ? undefined : "unseen-expiry",
    });
  }
  const writes = answered.filter(({ op, outcome }) => op === "setData" && outcome === "ok");
  guarantee.covered(countContended(firstReads.map(useOf), writes.map(useOf)));
  return guarantee.verdict("nobody writes while others read", "holds for reading");
}

function useOf({ path, session }: ZnodeCall): Use {
  return { key: path, client: session };
}
