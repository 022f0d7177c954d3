import {
  type Event,
  type LockCall,
  pairOperations,
  parseLockCall,
  type RecordedCall,
  valuesNameIn,
  type ValuesName,
  withPlainRefusals,
} from "../../../model/index.ts";
import { lossAfter, type Losses, lossesOf } from "./losses.ts";

/** An interval in which a client believes that it holds a lock: from the grant to its release. */
export interface Hold {
  /** Its name, as JSON. */
  readonly lock: string;
  readonly shared: boolean;
  readonly process: number | string;
  /** The owner. Holds of the same owner do not exclude each other. */
  readonly owner: string;
  readonly from: Event;
  /** The index of its end; Infinity if it was never released. */
  readonly endIndex: number;
  /** The event that ended it, if there is a separate one. */
  readonly end: Event | undefined;
  /** The first release that undid a later acquire of the same owner and left this one in place. */
  readonly innerRelease: Event | undefined;
}

/** What the calls of a history say about locks. */
export interface LockOperation extends LockCall {
  readonly process: number | string;
  readonly owner: string;
  readonly invocation: Event;
  readonly completion: Event | undefined;
}

/** `valuesName` says what a plain argument, as in `acquire "a"`, names in this history. */
export function lockOperations(events: readonly Event[]): {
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

  // Only zabcheck's own recipes record the session of an acquire, and their argument is always the lock. For
  // a foreign history, we have to guess whether it names the lock or the owner.
  const hasSessions = events.some(({ f, session }) => session !== undefined && f.startsWith("acquire"));
  const valuesName = hasSessions ? "lock" : valuesNameIn(calls);

  const resolveOwner = ownerResolver();
  const operations = pairs.flatMap(
    ({ process, invocation, completion }, position): readonly LockOperation[] => {
      const parsed = parseLockCall(calls[position] as RecordedCall, valuesName);
      if (parsed === undefined) return [];
      const owner = resolveOwner(parsed, process, completion?.session ?? invocation.session);
      return [{ ...parsed, process, owner, invocation, completion }];
    },
  );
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
    // `typeof` keeps the process 1 and the process "1" apart.
    const owner = call.owner ?? inherited ?? `process ${typeof process} ${process}`;
    byProcess.set(process, owner);
    if (session !== undefined) bySession.set(session, owner);
    return owner;
  };
}

/** Pairs each release with its owner's latest acquire. The result is what the clients believed. */
export function collectHolds(operations: readonly LockOperation[], events: readonly Event[]): Hold[] {
  const holds: Hold[] = [];
  const openHolds = new OpenHolds();
  for (const operation of operations) {
    const { action, isRefused, completion } = operation;
    if (isRefused || completion?.type === "fail") continue;
    // A hold must be certain. So an unanswered release ends one, but an unanswered acquire begins none.
    if (action === "release") openHolds.release(operation);
    else if (completion?.type === "ok") holds.push(openHolds.acquire(operation, completion));
  }

  const losses = lossesOf(events);
  return losses.size === 0 ? holds : holds.map((hold) => upToLoss(hold, losses));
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
      endIndex: Infinity,
      end: undefined,
      innerRelease: undefined,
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
    // The release may take effect as soon as it is sent, so the hold is certain only up to its invocation.
    innermost.endIndex = invocation.index;
    innermost.end = invocation;
    for (const outer of stack) outer.innerRelease ??= invocation;
  }

  #stackOf({ shared, lock, owner }: Pick<Hold, "shared" | "lock" | "owner">): OpenHold[] {
    const key = `${shared} ${lock} ${owner}`;
    const stack = this.#stacks.get(key) ?? [];
    this.#stacks.set(key, stack);
    return stack;
  }
}

/** The hold, ended by the first loss of its process or session that falls within it. */
function upToLoss(hold: Hold, losses: Losses): Hold {
  let shortest = hold;
  for (const owner of [hold.process, hold.from.session ?? hold.process]) {
    const end = lossAfter(losses, owner, hold.from);
    if (end !== undefined && end.index < shortest.endIndex) shortest = { ...hold, endIndex: end.index, end };
  }
  return shortest;
}

/** Ends each hold with its session at the latest. A hold that was granted only after that is left out. */
export function limitBySession(holds: readonly Hold[], endOf: (session: string) => number): readonly Hold[] {
  return holds.flatMap((hold) => {
    const { session, index: grantIndex } = hold.from;
    const endIndex = session === undefined ? Infinity : endOf(session);
    if (endIndex < grantIndex) return [];
    return [endIndex < hold.endIndex ? { ...hold, endIndex, end: undefined } : hold];
  });
}

/**
 * True after "acquire, acquire, release". A lock that counts acquires is then still held, but any other is
 * free, and the history does not say which kind it is.
 */
export function isPartlyReleased({ innerRelease, endIndex }: Hold): boolean {
  return innerRelease !== undefined && endIndex === Infinity;
}

/** A hold that is partly released is certain only until its first release. */
export function certainPart(hold: Hold): Hold {
  if (hold.innerRelease === undefined || !isPartlyReleased(hold)) return hold;
  return { ...hold, endIndex: hold.innerRelease.index, end: hold.innerRelease };
}
