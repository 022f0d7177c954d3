import {
  compareNumbers,
  type Event,
  type LockCall,
  mayNameLocks,
  pairOperations,
  parseLockCall,
  type RecordedCall,
  valuesNameIn,
  type ValuesName,
  withPlainRefusals,
} from "../../model/index.ts";
import { unknownBlame } from "../blame.ts";
import type { Doubt } from "../sentences/index.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import { groupBy } from "../group-by.ts";
import { greatestBefore } from "./greatest-before.ts";
import { lossAfter, type Losses, lossesOf } from "./losses.ts";
import { signsOfLife } from "./signs-of-life.ts";
import { placeOfEvent } from "../event-names.ts";

export interface LockCheckOptions {
  /** Whether the history begins in the middle, so that few of its values are seen. */
  readonly isExcerpt?: boolean;
}

/** An interval in which a client certainly held a lock: from the response to its acquire to its release. */
export interface Hold {
  /** Its name, as JSON. */
  readonly lock: string;
  readonly shared: boolean;
  readonly process: number | string;
  /** The owner. Holds of the same owner do not exclude each other. */
  readonly owner: string;
  readonly from: Event;
  /** The index of its end; Infinity if it was never released. */
  readonly until: number;
  /** The event that ended it, if there is a separate one. */
  readonly end: Event | undefined;
  /** The first release that undid a later acquire of the same owner and left this one in place. */
  readonly released: Event | undefined;
}

/** What the calls of a history say about locks. */
interface LockOperation extends LockCall {
  readonly process: number | string;
  readonly owner: string;
  readonly invocation: Event;
  readonly completion: Event | undefined;
}

/**
 * Checks mutual exclusion by a sweep over the intervals of certain possession. Operations: `acquire` and
 * `release`, also with `-read` and `-write`. Their value names the lock or the owner (see `valuesNameIn`). An
 * acquire that returns `false` gets no lock. An owner may acquire a lock again, and then holds it until it
 * has released it equally often.
 *
 * A hold ends when the lock is `lost` (see `lossesOf`) or at an unanswered release. A release that failed or
 * returned `false` releases nothing. If a lock was taken with a session (evidence of the acquire), the hold
 * ends no later than that session's last sign of life. After that, the session may have expired without its
 * client knowing. Such holds are counted.
 *
 * Sound and complete for locks that anybody may acquire at any time. Holders can take turns if and only if
 * their certain intervals do not overlap, because each can be taken to acquire at the response and release at
 * the request. O(n log n).
 */
export function checkLocks(
  events: readonly Event[],
  { isExcerpt = false }: LockCheckOptions = {},
): Verdict[] {
  const { operations, valuesName, calls } = lockOperations(events);
  const guarantee = new GuaranteeCheck(
    "mutual-exclusion",
    "No two clients hold conflicting locks at the same time.",
  );
  const believed = collectHolds(operations, events);
  const certain = limitToLiveSessions(believed, events);
  const doubt = valuesName !== "lock" && mayNameLocks(calls, isExcerpt) ? "unclear-values" : undefined;
  for (const holds of groupBy(certain, ({ lock }) => lock).values()) {
    sweep(holds, guarantee, { valuesName, doubt });
  }

  // A hold that was shortened is a new object, so this counts the shortened ones and the dropped ones.
  const kept = new Set(certain);
  const doubtful = believed.filter((hold) => !kept.has(hold)).length;
  if (doubtful > 0) guarantee.count("held beyond the last sign of life", doubtful);
  const verdict = guarantee.verdict("no two clients hold conflicting locks at the same time", "acquisitions");
  return [verdict, ...checkFences(operations)];
}

/** All holds that are certain, in the order of their invocations. */
export function certainHolds(events: readonly Event[]): readonly Hold[] {
  return limitToLiveSessions(collectHolds(lockOperations(events).operations, events), events).map(
    certainPart,
  );
}

function lockOperations(events: readonly Event[]): {
  readonly operations: readonly LockOperation[];
  readonly valuesName: ValuesName;
  readonly calls: readonly RecordedCall[];
} {
  const pairs = pairOperations(events);
  const calls = withPlainRefusals(
    pairs.map(({ process, f, invocation, completion }) => ({
      process,
      f,
      argument: invocation.value,
      result: completion?.type === "ok" ? completion.value : undefined,
    })),
  );

  // This project's own recipes name the lock, and prove the session.
  const hasSessions = events.some(({ f, session }) => session !== undefined && f.startsWith("acquire"));
  const valuesName = hasSessions ? "lock" : valuesNameIn(calls);
  const resolveOwner = ownerResolver();
  const operations = pairs.flatMap(({ process, invocation, completion }, at): readonly LockOperation[] => {
    const parsed = parseLockCall(calls[at] as RecordedCall, valuesName);
    if (parsed === undefined) return [];
    const owner = resolveOwner(parsed, process, completion?.session ?? invocation.session);
    return [{ ...parsed, process, owner, invocation, completion }];
  });
  return { operations, valuesName, calls };
}

/**
 * Returns a function that finds the owner of each call, in the order of the history. A call that names none
 * inherits the last owner of its process, or else of its session: after an `info`, a client continues under
 * another process number with the same session. Otherwise the process itself is the owner.
 */
function ownerResolver(): (call: LockCall, process: number | string, session: string | undefined) => string {
  const byProcess = new Map<number | string, string>();
  const bySession = new Map<string, string>();
  return (call, process, session) => {
    const inherited = byProcess.get(process) ?? bySession.get(session ?? "");
    const owner = call.owner ?? inherited ?? `process ${typeof process} ${process}`;
    byProcess.set(process, owner);
    if (session !== undefined) bySession.set(session, owner);
    return owner;
  };
}

type OpenHold = { -readonly [field in keyof Hold]: Hold[field] };

/** The holds that were not released yet. Locks are reentrant, so each owner, lock and mode has a stack. */
class OpenHolds {
  readonly #stacks = new Map<string, OpenHold[]>();

  /** Returns the new hold. A later `release` fills in its end. */
  acquire({ lock, mode, process, owner }: LockOperation, from: Event): Hold {
    const shared = mode === "read";
    const hold: OpenHold = {
      lock,
      shared,
      process,
      owner,
      from,
      until: Infinity,
      end: undefined,
      released: undefined,
    };
    this.#stackOf(hold).push(hold);
    return hold;
  }

  release({ lock, mode, owner, invocation }: LockOperation): void {
    // A release without a mode undoes an exclusive hold if there is one, and otherwise a shared one.
    const hasExclusive = this.#stackOf({ lock, owner, shared: false }).length > 0;
    const shared = mode === undefined ? !hasExclusive : mode === "read";
    const stack = this.#stackOf({ lock, owner, shared });
    const innermost = stack.pop();
    if (innermost === undefined) return;
    innermost.until = invocation.index;
    innermost.end = invocation;
    for (const outer of stack) outer.released ??= invocation;
  }

  #stackOf({ shared, lock, owner }: Pick<Hold, "shared" | "lock" | "owner">): OpenHold[] {
    const key = `${shared} ${lock} ${owner}`;
    const stack = this.#stacks.get(key) ?? [];
    this.#stacks.set(key, stack);
    return stack;
  }
}

/** Pairs each release with its owner's latest acquire. The result is what the clients believed. */
function collectHolds(operations: readonly LockOperation[], events: readonly Event[]): Hold[] {
  const holds: Hold[] = [];
  const open = new OpenHolds();
  for (const operation of operations) {
    const { action, isRefused, completion } = operation;
    if (isRefused || completion?.type === "fail") continue;
    // A hold must be certain. So an unanswered release ends one, but an unanswered acquire begins none.
    if (action === "release") open.release(operation);
    else if (completion?.type === "ok") holds.push(open.acquire(operation, completion));
  }
  const losses = lossesOf(events);
  return losses.size === 0 ? holds : holds.map((hold) => upToLoss(hold, losses));
}

/** Fencing tokens, if answers have them: a later holder gets a greater token. */
function checkFences(operations: readonly LockOperation[]): readonly Verdict[] {
  const granted = operations.filter(
    ({ action, fence, isRefused, completion }) =>
      action === "acquire" && fence !== undefined && !isRefused && completion?.type === "ok",
  );
  if (granted.length === 0) return [];
  const guarantee = new GuaranteeCheck(
    "fencing-tokens",
    "A client that asks later for leadership or for the lock gets a greater fencing token.",
  );
  for (const grants of groupBy(granted, ({ lock }) => lock).values()) {
    const greatestEarlier = greatestBefore(grants, (one, other) => compareFences(one, other) > 0);
    for (const [at, operation] of grants.entries()) {
      guarantee.checked();
      const greatest = greatestEarlier[at];
      if (greatest === undefined) continue;
      const order = compareFences(operation, greatest);
      // An owner that acquires its lock again may keep its token.
      if (order > 0 || (order === 0 && operation.owner === greatest.owner)) continue;
      guarantee.broken({
        kind: "falling-token",
        details: {
          case: "falling-fence",
          process: operation.process,
          token: operation.fence!,
          other: greatest.process,
          earlier: greatest.fence!,
        },
        at: operation.completion as Event,
        with: [operation.invocation, greatest.completion],
        blame: unknownBlame,
      });
    }
  }
  return [guarantee.verdict("a client that gets a lock later gets a greater token", "tokens")];
}

function compareFences(one: LockOperation, other: LockOperation): number {
  return compareNumbers(one.fence as number | string, other.fence as number | string);
}

/** The hold, ended by the first loss of its process or session that falls within it. */
function upToLoss(hold: Hold, losses: ReadonlyMap<number | string, Losses>): Hold {
  let ended = hold;
  for (const owner of [hold.process, hold.from.session ?? hold.process]) {
    const end = lossAfter(losses.get(owner), hold.from.index);
    if (end !== undefined && end.index < ended.until) ended = { ...hold, until: end.index, end };
  }
  return ended;
}

/** The certain holds, each ending at its session's last sign of life. */
function limitToLiveSessions(holds: readonly Hold[], events: readonly Event[]): readonly Hold[] {
  if (holds.every(({ from }) => from.session === undefined)) return holds;
  const alive = signsOfLife(events);
  return holds.flatMap((hold) => {
    const { session, index } = hold.from;
    if (session === undefined) return [hold];
    const until = alive.get(session) ?? -1;
    if (until < index) return [];
    return [until < hold.until ? { ...hold, until, end: undefined } : hold];
  });
}

/** True if the owner acquired it more often than it released it. One release may have undone all acquires. */
function isPartlyReleased({ released, until }: Hold): boolean {
  return released !== undefined && until === Infinity;
}

/** A hold that is partly released is certain only until its first release. */
function certainPart(hold: Hold): Hold {
  if (hold.released === undefined || !isPartlyReleased(hold)) return hold;
  return { ...hold, until: hold.released.index, end: hold.released };
}

/** Earlier holds that may exclude a later one. */
class Holders {
  readonly #writers: Hold[] = [];
  readonly #readers: Hold[] = [];

  /**
   * Keeps the two writers and the two readers that end last, each pair from different owners. That is enough:
   * if any hold reaches a later one, so does the one that ends last. The second is needed if the first has
   * the same owner as the later hold.
   */
  add(hold: Hold): void {
    const holds = hold.shared ? this.#readers : this.#writers;
    const sameOwner = holds.findIndex(({ owner }) => owner === hold.owner);
    if (sameOwner === -1) holds.push(hold);
    else if ((holds[sameOwner] as Hold).until < hold.until) holds[sameOwner] = hold;
    holds.sort((a, b) => b.until - a.until).splice(2);
  }

  /** A hold of another owner that had the lock when this hold began. */
  findConflict({ shared, owner, from }: Hold): Hold | undefined {
    const holds = shared ? this.#writers : [...this.#writers, ...this.#readers];
    return holds.find((other) => other.owner !== owner && other.until > from.index);
  }
}

/**
 * Goes through the holds of one lock in the order of their starts, and reports each one that begins while
 * another owner has the lock. `doubt` is a reason that makes every finding uncertain.
 */
function sweep(
  holds: readonly Hold[],
  guarantee: GuaranteeCheck,
  { valuesName, doubt }: { readonly valuesName: ValuesName; readonly doubt: Doubt | undefined },
): void {
  const certain = new Holders();
  // A partly released hold may have lasted forever. A conflict with that is undecided.
  const possible = new Holders();
  for (const hold of holds.toSorted((a, b) => a.from.index - b.from.index)) {
    guarantee.checked();
    const holder = certain.findConflict(hold);
    const other = holder ?? possible.findConflict(hold);
    if (other !== undefined) {
      const evidence = [other.from, other.released, other.end];
      guarantee.broken({
        kind: "two-holders",
        details: {
          lock: hold.lock,
          process: hold.process,
          given: placeOfEvent(hold.from),
          holder: other.process,
          since: placeOfEvent(other.from),
          valuesName,
        },
        at: hold.from,
        with: evidence,
        blame: unknownBlame,
        doubt: holder === undefined ? "partly-released" : doubt,
      });
    }
    certain.add(certainPart(hold));
    if (isPartlyReleased(hold)) possible.add({ ...hold, end: undefined });
  }
}
