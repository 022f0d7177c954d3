import { compareNumbers, type Event, mayNameLocks } from "../../../model/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { Doubt } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { groupBy } from "../../support/collections.ts";
import { greatestBefore } from "./greatest-before.ts";
import {
  certainPart,
  collectHolds,
  isPartlyReleased,
  limitBySession,
  lockOperations,
  type Hold,
  type LockOperation,
} from "./lock-holds.ts";
import { SessionEnds } from "./session-ends.ts";
import { signsOfLife } from "./signs-of-life.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";

export interface LockCheckOptions {
  /** Whether the history begins in the middle, so that few of its values are seen. */
  readonly isExcerpt?: boolean;
}

/**
 * Checks mutual exclusion by a sweep over the intervals of certain possession. Operations: `acquire` and
 * `release`, also with `-read` and `-write`. Their value names the lock or the owner (see `valuesNameIn`). An
 * acquire that returns `false` gets no lock. An owner may acquire a lock again, and then holds it until it
 * has released it equally often.
 *
 * A hold ends when the lock is `lost` (see `lossesOf`) or at an unanswered release. A release that failed or
 * returned `false` releases nothing. If a lock was taken with a session, an overlap is a violation if both
 * sessions lived on, tolerated if one had ended before, and undecided otherwise.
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
  const holds = collectHolds(operations, events);
  guarantee.checked(holds.length);

  // If values that were taken for owners name locks after all, two holders need not conflict.
  const isUnclear = valuesName !== "lock" && mayNameLocks(calls, isExcerpt);
  const believed = findConflicts(holds);
  const dependsOnSessions = believed.size > 0 && holds.some(({ from }) => from.session !== undefined);
  const conflicts = dependsOnSessions ? conflictsOfLiveSessions(holds, events) : believed;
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
        valuesName,
      },
      at: hold.from,
      with: [other.from, other.innerRelease, other.end],
      blame: unknownBlame,
      doubt: doubt ?? (isUnclear ? "unclear-values" : undefined),
    });
  }

  const verdict = guarantee.verdict("no two clients hold conflicting locks at the same time", "acquisitions");
  return [verdict, ...checkFences(operations)];
}

/** By its grant: each hold that begins while another owner has the lock. */
type Conflicts = Map<Event, { readonly hold: Hold; readonly other: Hold; readonly doubt: Doubt | undefined }>;

function conflictsOfLiveSessions(holds: readonly Hold[], events: readonly Event[]): Conflicts {
  const lastSigns = signsOfLife(events);
  const ends = new SessionEnds(events);
  const conflicts = findConflicts(limitBySession(holds, (session) => lastSigns.get(session) ?? -1));
  for (const [grant, conflict] of findConflicts(limitBySession(holds, (session) => ends.endOf(session))))
    if (!conflicts.has(grant)) conflicts.set(grant, { ...conflict, doubt: "unseen-expiry" });
  return conflicts;
}

function findConflicts(holds: readonly Hold[]): Conflicts {
  const conflicts: Conflicts = new Map();
  for (const holdsOfLock of groupBy(holds, ({ lock }) => lock).values()) {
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
function checkFences(operations: readonly LockOperation[]): readonly Verdict[] {
  const granted = operations.filter((operation) => isGrant(operation) && operation.fence !== undefined);
  if (granted.length === 0) return [];

  const guarantee = new GuaranteeCheck(
    "fencing-tokens",
    "A client that asks later for leadership or for the lock gets a greater fencing token.",
  );
  for (const grants of groupBy(granted, ({ lock }) => lock).values()) {
    // For each grant: the greatest token among those that had completed before it was requested. Overlapping
    // requests may get their tokens in either order.
    const greatestEarlier = greatestBefore(grants, (one, other) => compareFences(one, other) > 0);
    for (const [position, operation] of grants.entries()) {
      guarantee.checked();
      const greatest = greatestEarlier[position];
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

function isGrant({ action, isRefused, completion }: LockOperation): boolean {
  return action === "acquire" && completion?.type === "ok" && !isRefused;
}

function compareFences(one: LockOperation, other: LockOperation): number {
  return compareNumbers(one.fence as number | string, other.fence as number | string);
}
