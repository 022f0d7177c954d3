import {
  type Event,
  type LockCall,
  compareNumbers,
  fieldsOf,
  isRecord,
  pairOperations,
  parseLockCall,
} from "../../../model/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { Doubt } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { greatestBefore } from "./greatest-before.ts";
import { type Loss, Sessions } from "./sessions.ts";
import { assertLinearization } from "./sweeps/index.ts";
import { recipeLock } from "../../../model/sequential/index.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { type Use, countContended } from "./contention.ts";

/**
 * Checks mutual exclusion by a sweep over the intervals of certain possession. Operations: `acquire` and
 * `release`, also with `-read` and `-write`. Their value is the lock's name, or `{lock, owner}`. An
 * owner may acquire a lock again, and then holds it until it
 * has released it equally often.
 *
 * An unanswered release ends a hold, but not one that failed. An overlap is tolerated if
 * the loss of one session was shown before it, and undecided if one may have been lost.
 *
 * Holders can take turns if and only if their certain intervals do not overlap, because each can be taken to
 * acquire at the response and release at the request. A pass replays that order against `recipeLock`.
 * O(n log n).
 */
export function checkLocks(events: readonly Event[]): Verdict[] {
  const operations = lockOperations(events);
  const guarantee = beginCheck("mutual-exclusion");
  const holds = collectHolds(operations, new Sessions(events));
  guarantee.checked(holds.length);
  const requests = operations.filter(({ action }) => action === "acquire");
  guarantee.covered(countContended(holds.map(useOf), requests.map(useOf)));

  const believed = findConflicts(holds);
  const live = endedAt(holds, ({ loss }) => loss.shownAt);
  const conflicts = believed.size === 0 ? believed : withDoubts(findConflicts(live), holds);
  if (conflicts.size === 0) replay(live);
  guarantee.tolerate("overlaps with a zombie", believed.size - conflicts.size);
  for (const { hold, other, doubt } of conflicts.values()) {
    guarantee.broken({
      kind: "two-holders",
      details: {
        lock: hold.lock,
        process: hold.process,
        given: placeOfEvent(hold.from),
        holder: other.process,
        since: placeOfEvent(other.from),
      },
      at: hold.from,
      with: [other.from, other.innerRelease, other.end],
      blame: unknownBlame,
      doubt,
    });
  }

  const verdict = guarantee.verdict("no two clients hold conflicting locks at the same time", "acquisitions");
  return [verdict, ...checkFences(operations, holds)];
}

/** By its grant: each hold that begins while another owner has the lock. */
type Conflicts = Map<Event, { readonly hold: Hold; readonly other: Hold; readonly doubt: Doubt | undefined }>;

/** Doubts the conflicts that a loss would explain, had it come as early as it can have. */
function withDoubts(conflicts: Conflicts, holds: readonly Hold[]): Conflicts {
  const certain = findConflicts(
    endedAt(holds, ({ from, loss }) => (from.session === undefined ? Infinity : loss.from)),
  );
  for (const [grant, conflict] of conflicts)
    conflicts.set(grant, certain.get(grant) ?? { ...conflict, doubt: "unseen-expiry" });
  return conflicts;
}

function replay(holds: readonly Hold[]): void {
  const calls = holds.flatMap(({ lock, owner, shared, from, endIndex }) => [
    { f: "acquire", argument: { lock, owner, shared }, at: from.index },
    { f: "release", argument: { lock, owner, shared }, at: Math.min(endIndex, Number.MAX_SAFE_INTEGER) },
  ]);
  assertLinearization(
    calls.sort((a, b) => a.at - b.at),
    recipeLock,
  );
}

function findConflicts(holds: readonly Hold[]): Conflicts {
  const conflicts: Conflicts = new Map();
  for (const holdsOfLock of Map.groupBy(holds, ({ lock }) => lock).values()) {
    const certainHolders = new Holders();
    // After "acquire, acquire, release", a hold may have lasted forever. A conflict with that is in doubt.
    const possibleHolders = new Holders();
    for (const hold of holdsOfLock.sort((a, b) => a.from.index - b.from.index)) {
      const certain = certainHolders.findConflict(hold);
      const other = certain ?? possibleHolders.findConflict(hold);
      const doubt = certain === undefined ? "partly-released" : undefined;
      if (other !== undefined) conflicts.set(hold.from, { hold, other, doubt });
      certainHolders.add(certainPart(hold));
      if (isPartlyReleased(hold)) possibleHolders.add({ ...hold, end: undefined });
    }
  }
  return conflicts;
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
    else if ((holds[sameOwner] as Hold).endIndex < hold.endIndex) holds[sameOwner] = hold;
    holds.sort((a, b) => b.endIndex - a.endIndex);
    if (holds.length > 2) holds.pop();
  }

  /** A hold of another owner that had the lock when this hold began. */
  findConflict({ shared, owner, from }: Hold): Hold | undefined {
    // Readers do not exclude each other. A writer conflicts with both kinds.
    const holds = shared ? this.#writers : [...this.#writers, ...this.#readers];
    return holds.find((other) => other.owner !== owner && other.endIndex > from.index);
  }
}

/** Fencing tokens, if answers have them: a later holder gets a greater token. */
function checkFences(operations: readonly LockOperation[], holds: readonly Hold[]): readonly Verdict[] {
  const granted = operations.filter((operation) => isGrant(operation) && operation.fence !== undefined);
  if (granted.length === 0) return [];

  const guarantee = beginCheck("fencing-tokens");
  guarantee.covered(countContended(granted.map(useOf)));
  const confirmed = confirmedGrants(operations, holds);
  for (const grants of Map.groupBy(granted, ({ lock }) => lock).values()) {
    // For each grant: the greatest token among those that had completed before it was requested. A response
    // may arrive after its lock was lost, so the order of responses counts only for a confirmed grant.
    const greatestEarlier = greatestBefore(grants, (one, other) => compareFences(one, other) > 0);
    const greatestHolder = greatestOfEarlierHolders(grants);
    for (const [position, operation] of grants.entries()) {
      guarantee.checked();
      const holder = confirmed.has(operation.completion!) ? greatestHolder.get(operation) : undefined;
      const greatest = greaterOf(greatestEarlier[position], holder);
      if (greatest === undefined) continue;

      const order = compareFences(operation, greatest);
      // An owner that acquires its lock again may keep its token.
      const keepsOwnToken = order === 0 && operation.owner === greatest.owner;
      if (order > 0 || keepsOwnToken) continue;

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

/** The grants whose owner surely had the lock when it heard of it: it released it later, in a live session. */
function confirmedGrants(operations: readonly LockOperation[], holds: readonly Hold[]): ReadonlySet<Event> {
  const successful = operations.filter(({ completion }) => completion?.type === "ok");
  const invocations = new Set<Event | undefined>(successful.map(({ invocation }) => invocation));
  const lives = ({ from, loss }: Hold): boolean => from.session === undefined || loss.from > from.index;
  return new Set(holds.filter((hold) => invocations.has(hold.end) && lives(hold)).map(({ from }) => from));
}

/** For each exclusive grant: the one with the greatest token among those that were answered before it. */
function greatestOfEarlierHolders(
  grants: readonly LockOperation[],
): ReadonlyMap<LockOperation, LockOperation | undefined> {
  const exclusive = grants.filter(({ mode }) => mode !== "read");
  const earlier = new Map<LockOperation, LockOperation | undefined>();
  let greatest: LockOperation | undefined;
  for (const grant of exclusive.sort((a, b) => a.completion!.index - b.completion!.index)) {
    earlier.set(grant, greatest);
    greatest = greaterOf(greatest, grant);
  }
  return earlier;
}

function greaterOf(
  one: LockOperation | undefined,
  other: LockOperation | undefined,
): LockOperation | undefined {
  return one === undefined || (other !== undefined && compareFences(other, one) > 0) ? other : one;
}

/** That one process continues another may be a guess, so only a common session makes them one contender. */
function useOf(use: Hold | LockOperation): Use {
  const { session } = "from" in use ? use.from : (use.completion ?? use.invocation);
  return { key: use.lock, client: `${use.owner} ${session ?? use.process}` };
}

function isGrant({ action, completion }: LockOperation): boolean {
  return action === "acquire" && completion?.type === "ok";
}

function compareFences(one: LockOperation, other: LockOperation): number {
  return compareNumbers(one.fence as number | string, other.fence as number | string);
}

/** An interval in which a client believes that it holds a lock: from the grant to its release. */
interface Hold {
  /** Its name, as JSON. */
  readonly lock: string;
  readonly shared: boolean;
  readonly process: number | string;
  /** Holds of the same owner do not exclude each other. */
  readonly owner: string;
  readonly from: Event;
  /** The index of its end; Infinity if it was never released. */
  readonly endIndex: number;
  /** The event that ended it, if there is a separate one. */
  readonly end: Event | undefined;
  /** The first release that undid a later acquire of the same owner and left this one in place. */
  readonly innerRelease: Event | undefined;
  readonly loss: Loss;
}

interface LockOperation extends LockCall {
  readonly process: number | string;
  readonly owner: string;
  /** True if any later process may release what this one holds when a call times out. */
  readonly mayBeContinued: boolean;
  readonly invocation: Event;
  readonly completion: Event | undefined;
}

export function lockOperations(events: readonly Event[]): readonly LockOperation[] {
  const resolveOwner = ownerResolver();
  return pairOperations(events).flatMap(
    ({ process, f, invocation, completion }): readonly LockOperation[] => {
      const argument = isRecord(invocation.value) ? invocation.value : { lock: invocation.value };
      // Our own clients call the fence a token.
      const { token = null, fence = token } = fieldsOf(completion?.type === "ok" ? completion.value : null);
      const parsed = parseLockCall({ f, argument, result: { fence } });
      if (parsed === undefined) return [];
      const owner = resolveOwner(parsed, process, completion?.session ?? invocation.session);
      return [
        { ...parsed, process, owner, mayBeContinued: argument["owner"] === null, invocation, completion },
      ];
    },
  );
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
export function collectHolds(operations: readonly LockOperation[], sessions: Sessions): Hold[] {
  const holds: OpenHold[] = [];
  const openHolds = new OpenHolds();
  for (const operation of operations) {
    const { action, completion } = operation;
    if (completion?.type === "fail") continue;
    // A hold must be certain. So an unanswered release ends one, but an unanswered acquire begins none.
    if (action === "release") openHolds.release(operation);
    else if (completion?.type === "ok") holds.push(openHolds.acquire(operation, completion));
    if (operation.mayBeContinued && completion?.type === "info")
      openHolds.releaseAll(operation.owner, completion);
  }

  return holds.map((hold) => {
    const loss = sessions.lossOf(hold.from, hold.from.index, hold.endIndex);
    return { ...hold, loss, ...(loss.report && { endIndex: loss.report.index, end: loss.report }) };
  });
}

type OpenHold = { -readonly [field in Exclude<keyof Hold, "loss">]: Hold[field] };

/** The holds that were not released yet. Locks are reentrant, so each owner, lock and mode has a stack. */
class OpenHolds {
  readonly #stacks = new Map<string, OpenHold[]>();

  /** Returns the new hold. A later `release` fills in its end. */
  acquire({ lock, mode, process, owner }: LockOperation, from: Event): OpenHold {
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

  releaseAll(owner: string, end: Event): void {
    for (const stack of this.#stacks.values())
      if (stack[0]?.owner === owner)
        for (const hold of stack.splice(0)) Object.assign(hold, { endIndex: end.index, end });
  }

  #stackOf({ shared, lock, owner }: Pick<Hold, "shared" | "lock" | "owner">): OpenHold[] {
    return this.#stacks.getOrInsert(`${shared} ${lock} ${owner}`, []);
  }
}

/** Ends each hold at that time at the latest. A hold that was granted only afterwards is left out. */
function endedAt(holds: readonly Hold[], endOf: (hold: Hold) => number): readonly Hold[] {
  return holds.flatMap((hold) => {
    const endIndex = endOf(hold);
    if (Math.min(endIndex, hold.endIndex) < hold.from.index) return [];
    return [endIndex < hold.endIndex ? { ...hold, endIndex, end: undefined } : hold];
  });
}

/**
 * True after "acquire, acquire, release". A lock that counts acquires is then still held, but any other is
 * free, and the history does not say which kind it is.
 */
function isPartlyReleased({ innerRelease, endIndex }: Hold): boolean {
  return innerRelease !== undefined && endIndex === Infinity;
}

/** A hold that is partly released is certain only until its first release. */
export function certainPart(hold: Hold): Hold {
  if (hold.innerRelease === undefined || !isPartlyReleased(hold)) return hold;
  return { ...hold, endIndex: hold.innerRelease.index, end: hold.innerRelease };
}
