import { childPath, noOwner, parentPath, sequenceNumber } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { minBy } from "../../support/collections.ts";
import { EventReference } from "../../verdicts/recorded-events.ts";
import type { ZnodeCall } from "../zookeeper/history/calls.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { hasZxid } from "../../support/zxids.ts";

/*
 * Follows the znodes of an election in the order of the zxids, so clocks do not matter. A *candidate* is an
 * ephemeral znode by which a session competes, and a *candidacy* is one life of such a znode. The candidates
 * form a queue, and the session with the lowest one is the *owner*.
 *
 * A response can reveal something that happened earlier, such as the creation of a znode. So there are two
 * passes. The first turns each response into *effects*, each with the zxid at which it happened. The second
 * applies the effects to a `CandidateQueue` in that order.
 *
 * For example, a getData at zxid 9 shows /lock with czxid 4 and the owner A. That gives A's candidacy as an
 * effect at zxid 4. So a guarded write at zxid 6 finds A as the owner, even if the history lacks the create.
 */

/** An application's election or lock, as its user names it, and what is known about the recording. */
export interface ElectionOptions {
  /** One ephemeral znode, or the parent of ephemeral sequential znodes, of which the lowest owns it. */
  readonly election: string;
  /** Only the owner may write these znodes and those below them. */
  readonly guards?: readonly string[] | undefined;
  /** True if no request of the application is missing. */
  readonly hasAllRequests?: boolean;
  /** How far the history's clocks differ at most: 0 for one clock, undefined if unknown. */
  readonly clockErrorMs?: number | undefined;
}

/** A response or notification that shows a znode, with the zxid at which it does. */
type Sighting = Pick<ZnodeCall, "zxid" | "reply">;

export interface SeenCandidacy {
  readonly znode: string;
  /** Its place in the queue: its sequence number, or 0 if the election is a single znode. */
  readonly number: number;
  /** Undefined if only lists show it. */
  readonly czxid: Zxid | undefined;
  /** The known names of its session: its id, or a connection whose handshake is not in the history. */
  readonly sessions: Set<string>;
  /** The first operation that shows it. */
  readonly firstSighting: ZnodeCall;
  /** The newest proof that it exists. */
  lastSighting: Sighting;
  /** True from the zxid at which all candidates before it are known. */
  arePredecessorsKnown: boolean;
  /** The responses that told its session that it is the owner. */
  readonly grants: ZnodeCall[];
}

/**
 * A successful write of a guarded znode, with the lowest candidates that were not known to be gone at its
 * zxid.
 */
export interface GuardedWrite {
  readonly call: ZnodeCall;
  readonly path: string;
  /** True if it only creates a znode that `guards` names. */
  readonly isSetup: boolean;
  /** The lowest candidate of all, which is the presumed owner. */
  readonly lowest: SeenCandidacy | undefined;
  /** True if no unknown candidate can be before `lowest`. */
  readonly isLowestSurelyFirst: boolean;
  /** The lowest candidate of the writer's session. */
  readonly writerCandidacy: SeenCandidacy | undefined;
}

/** A request that deleted a candidate with no known one before it. */
export interface OwnerDeletion {
  readonly call: ZnodeCall;
  readonly znode: string;
  /** Undefined if nothing else shows the znode. */
  readonly candidacy: SeenCandidacy | undefined;
}

/** What the traffic shows of an election. Each list is in the order of the zxids. */
export interface Ownership {
  readonly candidacies: readonly SeenCandidacy[];
  readonly writes: readonly GuardedWrite[];
  readonly deletions: readonly OwnerDeletion[];
}

/**
 * The order of the effects at one zxid. A multi may take the lock and write, or write and release it. In both
 * cases the writer must count as the owner. Reads come last, because they show the result of that zxid.
 */
const phases = { create: 0, write: 1, delete: 2, read: 3 } as const;

interface QueueEffect {
  readonly zxid: Zxid;
  readonly phase: keyof typeof phases;
  readonly apply: (queue: CandidateQueue) => void;
}

/** Finds the candidacies, guarded writes and deletions of owners in a history. O(n log n + n · waiters). */
export function traceOwnership(history: ZookeeperHistory, options: ElectionOptions): Ownership {
  const effects = [...effectsIn(history, options)];
  effects.sort((a, b) => a.zxid - b.zxid || phases[a.phase] - phases[b.phase]);

  const queue = new CandidateQueue(options.election);
  for (const { apply } of effects) apply(queue);
  return queue;
}

function* effectsIn(
  { answered, watches, events }: ZookeeperHistory,
  options: ElectionOptions,
): Generator<QueueEffect> {
  for (const call of answered) {
    if (call.outcome === "ok" && call.hasOwnZxid) {
      yield* candidateChanges(call, options.election);
      yield* guardedWrites(call, options);
    }
    if (hasZxid(call)) yield* readResults(call, options.election);
  }
  for (const { type, path, zxid, index } of watches.filter(hasZxid)) {
    if (type !== "NodeDeleted") continue;
    const notification = { zxid, reply: new EventReference(events, index) };
    yield { zxid, phase: "delete", apply: (queue) => queue.onDeletion(path, notification) };
  }
}

function* candidateChanges(call: ZnodeCall, election: string): Generator<QueueEffect> {
  const { zxid, session } = call;
  const createsAndDeletes = writesOf(call).filter(({ op }) => op !== "setData");
  // A multi may create and delete the same path. Only its last operation on the path has a lasting effect.
  const lastByPath = new Map(createsAndDeletes.map((write) => [write.path, write]));
  for (const { op, path, mode } of lastByPath.values()) {
    if (!isCandidate(path, election)) continue;
    if (op === "delete") yield { zxid, phase: "delete", apply: (queue) => queue.onDeleteRequest(path, call) };
    else if (mode.startsWith("ephemeral")) yield creation(path, zxid, session, call);
  }
  if (call.op === "closeSession")
    yield { zxid, phase: "delete", apply: (queue) => queue.onSessionEnd(session) };
}

/** What only the owner may do below a guard. A new ACL can lock the owner out. */
export function guardableWritesOf(
  call: ZnodeCall,
): readonly { readonly op: string; readonly path: string }[] {
  return call.op === "setACL" ? [call] : writesOf(call);
}

function* guardedWrites(call: ZnodeCall, { election, guards = [] }: ElectionOptions): Generator<QueueEffect> {
  for (const { op, path } of guardableWritesOf(call)) {
    const isGuarded = guards.some((root) => isWithin(path, root));
    // The election may lie below a guarded znode. Everybody may still create and delete candidates.
    if (!isGuarded || isCandidate(path, election)) continue;
    const write = { call, path, isSetup: op === "create" && guards.includes(path) };
    yield { zxid: call.zxid, phase: "write", apply: (queue) => queue.onGuardedWrite(write) };
  }
}

function* readResults(call: ZnodeCall, election: string): Generator<QueueEffect> {
  const { zxid, path, stat, children } = call;
  const znode = call.createdPath || path;
  if (stat !== undefined && stat.ephemeralOwner !== noOwner && isCandidate(znode, election))
    yield creation(znode, stat.czxid, stat.ephemeralOwner, call);
  if (call.error === "NoNode") yield { zxid, phase: "read", apply: (queue) => queue.onAbsence(path) };
  if (children !== undefined && path === election)
    yield { zxid, phase: "read", apply: (queue) => queue.onList(call, children) };
}

function creation(znode: string, czxid: Zxid, session: string, shownBy: ZnodeCall): QueueEffect {
  return { zxid: czxid, phase: "create", apply: (queue) => queue.onCreation(znode, czxid, session, shownBy) };
}

/** The queue of an election at one zxid, and all that it has seen so far. Effects must arrive in order. */
class CandidateQueue implements Ownership {
  readonly candidacies: SeenCandidacy[] = [];
  readonly writes: GuardedWrite[] = [];
  readonly deletions: OwnerDeletion[] = [];
  readonly #election: string;
  /** The candidates that are not known to be gone at the current zxid, by path. */
  readonly #liveCandidacies = new Map<string, SeenCandidacy>();

  constructor(election: string) {
    this.#election = election;
  }

  /** The znode of `session` has existed from `czxid` up to the response of `call`. */
  onCreation(znode: string, czxid: Zxid, session: string, call: ZnodeCall): void {
    // The same path with another czxid is another life of the znode, which replaces the earlier one.
    const knownCandidacy = this.#liveCandidacies.get(znode);
    const candidacy =
      knownCandidacy?.czxid === czxid ? knownCandidacy : this.#addCandidacy(znode, call, czxid);
    candidacy.sessions.add(session);
    markSeen(candidacy, call);
    // If the election is a single znode, a session that sees its own znode knows that it is the owner.
    if (znode === this.#election && candidacy.sessions.has(call.session)) candidacy.grants.push(call);
  }

  onGuardedWrite(write: Pick<GuardedWrite, "call" | "path" | "isSetup">): void {
    const lowest = lowestOf(this.#liveCandidacies.values());
    this.writes.push({
      ...write,
      lowest,
      isLowestSurelyFirst: lowest?.arePredecessorsKnown === true,
      writerCandidacy: lowestOf(this.#candidaciesOf(write.call.session)),
    });
  }

  onSessionEnd(session: string): void {
    for (const { znode } of this.#candidaciesOf(session)) this.#liveCandidacies.delete(znode);
  }

  /** A response says that the znode does not exist. */
  onAbsence(znode: string): void {
    this.#liveCandidacies.delete(znode);
  }

  onDeleteRequest(znode: string, call: ZnodeCall): void {
    const number = queuePosition(znode, this.#election)!;
    const lowest = lowestOf(this.#liveCandidacies.values());
    // The deleted znode may be one that we never saw, so its number can be below that of `lowest`.
    const isOwner = lowest === undefined || number <= lowest.number;
    if (isOwner) this.deletions.push({ call, znode, candidacy: this.#liveCandidacies.get(znode) });
    this.onDeletion(znode, call);
  }

  /** A request or a notification shows that the znode was deleted at its zxid. */
  onDeletion(znode: string, deletion: Sighting): void {
    const candidacy = this.#liveCandidacies.get(znode);
    if (candidacy === undefined) return;
    // A multi has deleted the znode and created it again. Creates are applied first, so this is the new one.
    if (candidacy.czxid === deletion.zxid) return;
    // A sequential name is used once, so its deletion proves that this candidacy lasted until now. A fixed
    // name may have had other owners in between.
    if (znode !== this.#election) markSeen(candidacy, deletion);
    this.#liveCandidacies.delete(znode);
  }

  /** A list of the election's children shows exactly which candidates exist, and who is the owner. */
  onList(call: ZnodeCall, children: readonly string[]): void {
    // An ephemeral znode has no children, so its empty list says nothing about the election.
    if (this.#liveCandidacies.has(this.#election)) return;
    const listed = new Set(children.map((name) => childPath(this.#election, name)));
    for (const znode of this.#liveCandidacies.keys())
      if (!listed.has(znode)) this.#liveCandidacies.delete(znode);
    for (const znode of listed) {
      if (!isCandidate(znode, this.#election)) continue;
      const candidacy = this.#liveCandidacies.get(znode) ?? this.#addCandidacy(znode, call);
      candidacy.arePredecessorsKnown = true;
      markSeen(candidacy, call);
    }
    const lowest = lowestOf(this.#liveCandidacies.values());
    if (lowest?.sessions.has(call.session) === true) lowest.grants.push(call);
  }

  #addCandidacy(znode: string, firstSighting: ZnodeCall, czxid?: Zxid): SeenCandidacy {
    const number = queuePosition(znode, this.#election)!;
    const sessions = new Set<string>();
    const candidacy = {
      znode,
      number,
      czxid,
      sessions,
      firstSighting,
      lastSighting: firstSighting,
      // No candidate can be before the number 0.
      arePredecessorsKnown: number === 0,
      grants: [],
    };
    this.candidacies.push(candidacy);
    this.#liveCandidacies.set(znode, candidacy);
    return candidacy;
  }

  #candidaciesOf(session: string): readonly SeenCandidacy[] {
    return [...this.#liveCandidacies.values()].filter(({ sessions }) => sessions.has(session));
  }
}

/** A znode's place in the queue; undefined if it is not a candidate. */
function queuePosition(znode: string, election: string): number | undefined {
  if (znode === election) return 0;
  return parentPath(znode) === election ? sequenceNumber(znode) : undefined;
}

function isCandidate(znode: string, election: string): boolean {
  return queuePosition(znode, election) !== undefined;
}

/** True for the root itself, and for the znodes below it. */
export function isWithin(path: string, root: string): boolean {
  return path === root || path.startsWith(childPath(root, ""));
}

function markSeen(candidacy: SeenCandidacy, sighting: Sighting): void {
  if (sighting.zxid > candidacy.lastSighting.zxid) candidacy.lastSighting = sighting;
}

function lowestOf(candidacies: Iterable<SeenCandidacy>): SeenCandidacy | undefined {
  return minBy(candidacies, ({ number }) => number);
}

/**
 * Returns a test for whether the history shows every candidate that a session had created before one of its
 * writes. If the test fails, a write that seems to come from a session without a candidate proves nothing.
 */
export function candidatesKnown(
  { sessions, open }: ZookeeperHistory,
  { election, hasAllRequests }: ElectionOptions,
): (write: ZnodeCall) => boolean {
  const eventsBySession = Map.groupBy(sessions, ({ event }) => event.session);
  const unansweredCreates = open.filter((call) => mayCreateCandidate(call, election));
  const unansweredBySession = Map.groupBy(unansweredCreates, ({ session }) => session);

  return ({ session, server, invokedAt }) => {
    // The history must show the session from its beginning.
    const [firstEvent, secondEvent] = eventsBySession.get(session) ?? [];
    if (firstEvent?.event.f !== "connect" || firstEvent.event.resumed) return false;

    // A create without a response may have succeeded.
    const unanswered = unansweredBySession.get(session) ?? [];
    if (unanswered.some((create) => create.invokedAt < invokedAt)) return false;

    // After its first connection, a session may have used a server that nobody captured.
    const isOnFirstConnection =
      firstEvent.event.server === server && invokedAt < (secondEvent?.index ?? Infinity);
    return hasAllRequests === true || isOnFirstConnection;
  };
}

function mayCreateCandidate(call: ZnodeCall, election: string): boolean {
  return writesOf(call).some(
    ({ op, path }) => op === "create" && (path === election || parentPath(path) === election),
  );
}
