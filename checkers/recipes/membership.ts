import { type Event, EventError, type Json, type Operation, pairOperations } from "../../model/index.ts";
import type { RuleReport } from "../sentences/index.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import { completionOf, Member } from "./member.ts";
import { MissingMembers } from "./missing-members.ts";
import { placeOfEvent } from "../event-names.ts";

/**
 * Group membership: `join m`, `leave m`, `members` -> list. Lists may be stale, and a member may disappear
 * with its session at any time, so missing members are only counted and reported. A list is a violation if it
 * contains
 *
 * - a member that had not begun to join;
 * - a member that had left in every state that the list may show. These states are no older than the list's
 *   other members, its session's writes and its session's earlier lists, nor than the list's own zxid if
 *   there is one;
 * - a member that its session has seen leave, and that had not begun to join again.
 *
 * Sound. Also complete, except for violations that only the lists of several sessions together reveal; with
 * zxids there are none. The completions' evidence names the session; without it, each process counts as a
 * session. O(n log n + l), where l is the total length of all lists.
 */
export function checkMembership(events: readonly Event[]): Verdict[] {
  const check = new MembershipCheck(pairOperations(events));
  return [check.run().verdict("member lists have no client before it joined, or after it left", "lists")];
}

/** What a session has seen. Times are indexes of events, and -1 means "before the history". */
interface Session {
  /**
   * The greatest index of an invocation whose write it is known to have seen: it is never shown an older
   * state.
   */
  since: number;
  /** The number of its lists so far, without those that overlapped another of its requests. */
  lists: number;
  /** For each member: how often it has newly appeared, and the number of the last list that showed it. */
  readonly seen: Map<string, { appearances: number; lastList: number }>;
  /** Its own last answered join and leave of each member. */
  readonly joins: Map<string, Operation>;
  readonly leaves: Map<string, Operation>;
  /** When it last got a response. */
  answered: number;
  /** What `since` was when it saw its last list, and when that was answered. */
  listedSince: number;
  listedAt: number;
}

class MembershipCheck {
  readonly #guarantee = new GuaranteeCheck(
    "membership",
    "A list of members has everybody who has joined, and nobody who has left.",
  );
  readonly #operations: readonly Operation[];
  readonly #members = new Map<string, Member>();
  readonly #sessions = new Map<string, Session>();

  constructor(operations: readonly Operation[]) {
    this.#operations = operations.filter(({ completion }) => completion?.type !== "fail");
    for (const operation of this.#operations) {
      if (operation.f !== "join" && operation.f !== "leave") continue;
      const name = JSON.stringify(operation.invocation.value);
      let member = this.#members.get(name);
      if (member === undefined) this.#members.set(name, (member = new Member()));
      member.add(operation);
    }
    for (const { f, completion } of this.#operations) {
      if (f !== "members" || completion?.type !== "ok") continue;
      for (const name of parseMembers(completion)) this.#members.get(name)?.markListed(completion.index);
    }
  }

  run(): GuaranteeCheck {
    const missing = new MissingMembers(this.#members.values());
    const answered = this.#operations.filter(({ completion }) => completion?.type === "ok");
    answered.sort((a, b) => completionOf(a).index - completionOf(b).index);
    for (const operation of answered) {
      const { f, invocation } = operation;
      const completion = completionOf(operation);
      const session = this.#sessionOf(operation);
      if (f === "members") {
        this.#guarantee.checked();
        const listed = parseMembers(completion);
        this.#checkList(operation, session, listed);
        const known = [...listed].flatMap((name) => this.#members.get(name) ?? []);
        const count = missing.countMissing(operation, known);
        if (count > 0) this.#guarantee.count("members missing from stale lists", count);
      } else if (f === "join" || f === "leave") {
        session.since = Math.max(session.since, invocation.index);
        const byMember = f === "join" ? session.joins : session.leaves;
        byMember.set(JSON.stringify(invocation.value), operation);
      }
      session.answered = completion.index;
    }
    return this.#guarantee;
  }

  /**
   * A list shows one state of the group, from between the times `since` and `until`. Say that a joins and
   * leaves, and then b joins. The list [a] is merely stale. But [a, b] is wrong: b moves `since` past a's
   * leave.
   */
  #checkList(operation: Operation, session: Session, listed: ReadonlySet<string>): void {
    const until = completionOf(operation).index;
    // If requests of a session overlap, the order of their responses is unknown.
    const isSequential = session.answered < operation.invocation.index;
    // The list's state is no older than the first join of any member in it.
    let since = isSequential ? session.since : -1;
    for (const name of listed) {
      const member = this.#members.get(name);
      if (member === undefined || member.countJoinsBefore(until) === 0)
        this.#broken({ kind: "member-never-joined", details: { member: name } }, operation);
      else since = Math.max(since, member.firstBegun);
    }

    // Each member must exist in some state between these bounds.
    const shown = { since, until, zxid: operation.completion?.zxid ?? 0 };
    if (isSequential) session.lists++;
    for (const name of listed) {
      const member = this.#members.get(name);
      if (member === undefined || member.countJoinsBefore(until) === 0) continue;
      const absence = member.findAbsence(shown, isSequential ? session.leaves.get(name) : undefined);
      if (absence !== undefined) {
        const { invocation, completion } = absence.operation;
        const details = { member: name, why: absence.why, shownBy: placeOfEvent(completion ?? invocation) };
        this.#broken({ kind: "absent-member-listed", details }, operation, [invocation, completion]);
      } else if (isSequential) {
        const appearances = recordAppearance(session, name);
        if (appearances === undefined) continue;
        // Each new appearance needs a join of its own, and that must come after the previous list.
        const hasEnoughJoins = appearances <= member.countJoinsBefore(until);
        if (!hasEnoughJoins || !mayJoinAfterPreviousList(session, name, member, until))
          this.#broken({ kind: "member-returns", details: { member: name } }, operation);
      }
    }

    session.since = Math.max(session.since, since);
    if (!isSequential) return;
    session.listedSince = session.since;
    session.listedAt = until;
  }

  #broken(
    report: RuleReport,
    { invocation, completion }: Operation,
    others: readonly (Event | undefined)[] = [],
  ): void {
    this.#guarantee.broken({ ...report, at: completion as Event, with: [invocation, ...others] });
  }

  #sessionOf({ process, completion }: Operation): Session {
    const name = completion?.session ?? `process ${typeof process} ${process}`;
    let session = this.#sessions.get(name);
    if (session === undefined) {
      session = {
        since: -1,
        lists: 0,
        seen: new Map(),
        joins: new Map(),
        leaves: new Map(),
        answered: -1,
        listedSince: -1,
        listedAt: -1,
      };
      this.#sessions.set(name, session);
    }
    return session;
  }
}

/** Throws InputError for a response that is not a list. */
function parseMembers({ value, index }: Event): ReadonlySet<string> {
  if (Array.isArray(value))
    return new Set((value as readonly Json[]).map((member) => JSON.stringify(member)));
  throw new EventError(
    index,
    `members answered ${JSON.stringify(value)}; expected a list`,
    "The operation members must return the list of current members.",
  );
}

/**
 * Records that the session's newest list shows a member. Returns how often it has newly appeared by now:
 * twice in the lists [a], [a], [], [a]. Undefined if the previous list showed it, too.
 */
function recordAppearance({ seen, lists }: Session, name: string): number | undefined {
  const before = seen.get(name);
  if (before !== undefined && before.lastList === lists - 1) {
    before.lastList = lists;
    return undefined;
  }
  const appearances = (before?.appearances ?? 0) + 1;
  seen.set(name, { appearances, lastList: lists });
  return appearances;
}

/**
 * Whether a member can have joined after the state that the session's previous list showed, if it has one.
 */
function mayJoinAfterPreviousList(
  { lists, listedSince, listedAt, joins }: Session,
  name: string,
  member: Member,
  until: number,
): boolean {
  if (lists === 1) return true;
  // A session sees its own writes, so the previous list already reflected a join that it had made before.
  const ownJoin = joins.get(name);
  const precedesPreviousList = ownJoin !== undefined && completionOf(ownJoin).index < listedAt;
  return member.mayRejoin(listedSince, until, precedesPreviousList ? ownJoin : undefined);
}
