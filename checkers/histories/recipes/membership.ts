import { type Event, EventError, type Json, type Operation, pairOperations } from "../../../model/index.ts";
import type { RuleReport } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { PrefixSums } from "../../support/prefix-sums.ts";
import { Member, completionOf } from "./member.ts";
import { type ReturningMember, membersThatReturn } from "./program-lists.ts";
import { SessionEnds } from "./session-ends.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import { firstAtLeast } from "../../../model/ascending.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";

/**
 * Group membership: `join m`, `leave m`, `members` -> list. Lists may be stale, and a member may disappear
 * with its session. So a list must have a member only if it must reflect the join, and the session of that
 * join writes again later. A list is also a violation if it contains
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
  const check = new MembershipCheck(events);
  return [check.run().verdict("member lists have no client before it joined, or after it left", "lists")];
}

/** Times are indexes of events. */
const beforeHistory = -1;

/** A list that overlapped no other request of its session, so that its place among them is known. */
interface SequentialList {
  /** The members that it has rightly shown. */
  readonly names: ReadonlySet<string>;
  /** Its state was no older than this time. */
  readonly freshness: number;
  readonly responseTime: number;
}

/** What a session has seen. */
class Session {
  /** The latest invocation whose write it is known to have seen. It is never shown an older state. */
  freshness = beforeHistory;
  lastResponseTime = beforeHistory;
  #previousList: SequentialList | undefined;
  /** Its own last answered join and leave of each member. */
  readonly joins = new Map<string, Operation>();
  readonly leaves = new Map<string, Operation>();
  /** How often each member has newly appeared: twice in the lists [a], [a], [], [a]. */
  readonly #appearances = new Map<string, number>();

  noteWrite(operation: Operation): void {
    this.freshness = Math.max(this.freshness, operation.invocation.index);
    const byMember = operation.f === "join" ? this.joins : this.leaves;
    byMember.set(memberNameOf(operation), operation);
  }

  /** Call it after a sequential list was checked. */
  noteSequentialList(list: SequentialList): void {
    for (const name of list.names) {
      if (!this.#isInPreviousList(name)) this.#appearances.set(name, this.#appearancesOf(name) + 1);
    }
    this.#previousList = list;
  }

  /**
   * Whether a join explains a member in the next sequential list, which was answered at `until`. Each new
   * appearance needs a join of its own, which must come after the previous list.
   */
  isExplainedByJoin(name: string, member: Member, until: number): boolean {
    if (this.#isInPreviousList(name)) return true;
    const hasUnusedJoin = member.countJoinsBefore(until) > this.#appearancesOf(name);
    if (!hasUnusedJoin) return false;
    const previousList = this.#previousList;
    if (previousList === undefined) return true;

    // A session sees its own writes, so the previous list already reflected a join that it had made before.
    const ownJoin = this.joins.get(name);
    const isOwnJoinReflected =
      ownJoin !== undefined && completionOf(ownJoin).index < previousList.responseTime;
    return member.mayRejoin(previousList.freshness, until, isOwnJoinReflected ? ownJoin : undefined);
  }

  #isInPreviousList(name: string): boolean {
    return this.#previousList?.names.has(name) === true;
  }

  #appearancesOf(name: string): number {
    return this.#appearances.get(name) ?? 0;
  }
}

class MembershipCheck {
  readonly #guarantee = beginCheck("membership");
  readonly #operations: readonly Operation[];
  readonly #members: ReadonlyMap<string, Member>;
  readonly #missingMembers: MissingMembers;
  readonly #sessions = new Map<string, Session>();
  readonly #sessionEnds: SessionEnds;
  readonly #returningMembers: Iterable<ReturningMember>;
  /** The answered joins, each with the time until which its member surely stays. */
  readonly #stays = new Map<Operation, number>();

  constructor(events: readonly Event[]) {
    this.#sessionEnds = new SessionEnds(events);
    const operations = withNamedLeaves(pairOperations(events));
    this.#returningMembers = membersThatReturn(events, operations);
    this.#operations = operations.filter(
      ({ completion }) =>
        completion?.type !== "fail" && !(completion?.type === "ok" && completion.value === false),
    );
    this.#members = collectMembers(this.#operations);
    this.#missingMembers = new MissingMembers(this.#members.values());
  }

  run(): GuaranteeCheck {
    const answeredOperations = this.#operations.filter(({ completion }) => completion?.type === "ok");
    answeredOperations.sort((a, b) => completionOf(a).index - completionOf(b).index);

    for (const operation of answeredOperations) {
      const session = this.#sessionOf(operation);
      if (isWrite(operation)) session.noteWrite(operation);
      if (operation.f === "join") this.#noteStay(operation);
      if (operation.f === "members")
        this.#checkList(operation, session, parseMembers(completionOf(operation)));
      // This comes last, because `#checkList` needs the time of the session's previous response.
      session.lastResponseTime = completionOf(operation).index;
    }
    // Each operation of a program has a session of its own, so the rules above relate none of its lists.
    for (const { member, list, previous } of this.#returningMembers)
      this.#addViolation({ kind: "member-returns", details: { member } }, list, [previous.completion]);
    // Without a join, the only possible list is the empty one.
    if (this.#members.size === 0) this.#guarantee.covered(0);
    return this.#guarantee;
  }

  /**
   * A list shows one state of the group, from between the times `sinceIndex` and `until`. Say that a joins
   * and leaves, and then b joins. The list [a] is merely stale. But [a, b] is wrong: b moves `sinceIndex`
   * past a's leave.
   */
  #checkList(list: Operation, session: Session, names: ReadonlySet<string>): void {
    this.#guarantee.checked();
    const { index: until, zxid = 0 } = completionOf(list);
    const members = this.#checkAllHaveJoined(list, names);

    // If requests of a session overlap, their order is unknown, so what the session has seen proves nothing.
    const isSequential = session.lastResponseTime < list.invocation.index;
    let sinceIndex = isSequential ? session.freshness : beforeHistory;
    // The list's state is no older than the first join of any member in it.
    for (const member of members.values()) sinceIndex = Math.max(sinceIndex, member.firstBegun);

    this.#checkMissing(list, names, sinceIndex);

    const possibleNames = new Set<string>();
    for (const [name, member] of members) {
      const ownLeave = isSequential ? session.leaves.get(name) : undefined;
      const absence = member.findAbsence({ sinceIndex, untilIndex: until, zxid }, ownLeave);
      if (absence !== undefined) {
        const { invocation, completion } = absence.operation;
        const details = { member: name, why: absence.why, shownBy: placeOfEvent(completion ?? invocation) };
        this.#addViolation({ kind: "absent-member-listed", details }, list, [invocation, completion]);
        continue;
      }

      possibleNames.add(name);
      if (isSequential && !session.isExplainedByJoin(name, member, until)) {
        this.#addViolation({ kind: "member-returns", details: { member: name } }, list);
      }
    }

    // The session has now seen this state, so its later lists cannot be older, even if this one overlapped
    // others.
    session.freshness = Math.max(session.freshness, sinceIndex);
    if (isSequential)
      session.noteSequentialList({ names: possibleNames, freshness: sinceIndex, responseTime: until });
  }

  /** Reports the members of a list that had not begun to join, and returns the others. */
  #checkAllHaveJoined(list: Operation, names: ReadonlySet<string>): ReadonlyMap<string, Member> {
    const members = new Map<string, Member>();
    for (const name of names) {
      const member = this.#members.get(name);
      if (member !== undefined && member.firstBegun < completionOf(list).index) members.set(name, member);
      else this.#addViolation({ kind: "member-never-joined", details: { member: name } }, list);
    }
    return members;
  }

  #noteStay(join: Operation): void {
    const livesUntil = this.#sessionEnds.lastWriteOf(completionOf(join).session);
    this.#stays.set(join, Math.min(livesUntil, this.#members.get(memberNameOf(join))!.staysUntil(join)));
  }

  #checkMissing(list: Operation, names: ReadonlySet<string>, sinceIndex: number): void {
    const { index, session, zxid = 0 } = completionOf(list);
    const listedMembers = [...names].flatMap((name) => this.#members.get(name) ?? []);
    let missing = this.#missingMembers.countMissing(list, listedMembers);
    for (const [join, until] of this.#stays) {
      if (until < index) this.#stays.delete(join);
      if (until < index || names.has(memberNameOf(join))) continue;
      const joined = completionOf(join);
      const isOwn = joined.session === session && joined.index < list.invocation.index;
      const isBelowZxid = joined.zxid !== undefined && joined.zxid > 0 && joined.zxid <= zxid;
      if (!isOwn && !isBelowZxid && joined.index > sinceIndex) continue;
      const details = { member: join.invocation.value, reader: list.process };
      this.#addViolation({ kind: "stale-members", details }, list, [join.invocation, joined]);
      missing--;
    }
    this.#guarantee.tolerate("missing members", missing);
  }

  #addViolation(
    report: RuleReport,
    { invocation, completion }: Operation,
    others: readonly (Event | undefined)[] = [],
  ): void {
    this.#guarantee.broken({ ...report, at: completion as Event, with: [invocation, ...others] });
  }

  #sessionOf({ process, completion }: Operation): Session {
    // `typeof` keeps the process 1 and the process "1" apart.
    const name = completion?.session ?? `process ${typeof process} ${process}`;
    const session = this.#sessions.get(name) ?? new Session();
    this.#sessions.set(name, session);
    return session;
  }
}

/** A `leave` without a name is about the member that its process has joined last. */
function withNamedLeaves(operations: readonly Operation[]): readonly Operation[] {
  const joined = new Map<Event["process"], Json>();
  return operations.map((operation) => {
    const { f, process, invocation } = operation;
    if (f === "join") joined.set(process, invocation.value);
    if (f !== "leave" || invocation.value !== null) return operation;
    return { ...operation, invocation: { ...invocation, value: joined.get(process) ?? null } };
  });
}

function collectMembers(operations: readonly Operation[]): ReadonlyMap<string, Member> {
  const writesByName = [...Map.groupBy(operations.filter(isWrite), memberNameOf)];
  const listTimesByName = new Map<string, number[]>(writesByName.map(([name]) => [name, []]));
  for (const { f, completion } of operations) {
    if (f !== "members" || completion?.type !== "ok") continue;
    for (const name of parseMembers(completion)) listTimesByName.get(name)?.push(completion.index);
  }

  return new Map(
    writesByName.map(([name, writes]) => [name, new Member(writes, listTimesByName.get(name)!)]),
  );
}

function isWrite({ f }: Operation): boolean {
  return f === "join" || f === "leave";
}

function memberNameOf({ invocation }: Operation): string {
  return canonicalJson(invocation.value);
}

/** Throws InputError for a response that is not a list. */
function parseMembers({ value, index }: Event): ReadonlySet<string> {
  if (value === null) return new Set();
  if (Array.isArray(value)) return new Set((value as readonly Json[]).map((member) => canonicalJson(member)));
  throw new EventError(
    index,
    `members answered ${JSON.stringify(value)}; expected a list`,
    "The operation members must return the list of current members.",
  );
}

/**
 * Counts members that a list omits although they joined before it was requested and no removal had begun when
 * it was answered. Lists must be queried in the order of their responses. O(log n) for a list, and for each
 * member in it.
 */
class MissingMembers {
  /** When each member first joined, ascending. */
  readonly #joinTimes: readonly number[];
  /** At each position of `#joinTimes`: 1 until that member begins to leave, then 0. */
  readonly #staying: PrefixSums;
  readonly #byLeaveTime: readonly Member[];
  /** How many of `#byLeaveTime` had begun to leave at the last list. */
  #leftCount = 0;

  constructor(members: Iterable<Member>) {
    const joined = [...members].filter(({ joinedAt }) => joinedAt !== Infinity);
    this.#joinTimes = joined.map(({ joinedAt }) => joinedAt).sort((a, b) => a - b);
    this.#byLeaveTime = joined.toSorted((a, b) => a.leavesAt - b.leavesAt);
    this.#staying = new PrefixSums(joined.length);
    for (const { joinedAt } of joined) this.#staying.add(this.#positionOf(joinedAt), 1);
  }

  countMissing({ invocation, completion }: Operation, listedMembers: readonly Member[]): number {
    const answered = completion?.index ?? Infinity;
    for (; this.#leftCount < this.#byLeaveTime.length; this.#leftCount++) {
      const { joinedAt, leavesAt } = this.#byLeaveTime[this.#leftCount]!;
      if (leavesAt > answered) break;
      this.#staying.add(this.#positionOf(joinedAt), -1);
    }

    let missing = this.#staying.sumBefore(this.#positionOf(invocation.index));
    for (const { joinedAt, leavesAt } of listedMembers)
      if (joinedAt < invocation.index && leavesAt > answered) missing--;
    return missing;
  }

  #positionOf(time: number): number {
    return firstAtLeast(this.#joinTimes, time);
  }
}
