import {
  type Event,
  childPath,
  fieldsOf,
  noOwner,
  nodeName,
  parentPath,
  parseWatchEvent,
  sequenceNumber,
} from "../../../model/index.ts";
import { readEvents } from "../zookeeper/history/read-events.ts";
import type { ZnodeCall } from "../zookeeper/history/calls.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import { searchFirst } from "../../../model/ascending.ts";

/** A position in the history. This file uses it as its measure of time. */
type EventIndex = number;

interface SessionEvidence {
  hasConnected: boolean;
  isEndedByFault: boolean;
  /** The first event by which it had surely ended; Infinity if there is none. */
  endedBy: EventIndex;
  /** Like `endedBy`, but the evidence is a missing znode that an unanswered delete may have removed. */
  perhapsEndedBy: EventIndex;
  /** The invocation of its last successful write. */
  lastWrite?: EventIndex;
  /** The event from which its own client knows of its end. */
  notice?: Event;
}

/**
 * What a history shows about the ends of sessions. A session has ended if somebody ended it, if a server said
 * so, or if one of its ephemeral znodes is gone although nobody deleted it. The history must have the deletes
 * of all clients.
 */
export class SessionEnds {
  readonly #sessions = new Map<string | undefined, SessionEvidence>();

  constructor(events: readonly Event[]) {
    const { calls } = readEvents(events);
    for (const { session, invokedAt } of calls.filter(provesLife))
      this.#evidenceOf(session).lastWrite = invokedAt;

    const znodes = new VanishedZnodes(calls);
    for (const { session, shownBy, provesSessionEnd } of znodes.disappearances) {
      // The response `shownBy` proves that the znode was gone at its zxid, but it may have arrived late. The
      // first event with that zxid or a later one therefore gives an earlier bound for the session's end.
      const firstWitness = events.find(({ zxid = 0 }) => zxid >= shownBy.zxid);
      const time = firstWitness?.index ?? shownBy.completedAt;
      this.#noteEnd(session, time, provesSessionEnd ? "endedBy" : "perhapsEndedBy");
    }

    for (const event of events) this.#noteEvent(event, znodes);
  }

  /** "perhaps ended" means that an unanswered delete explains the evidence just as well. */
  stateAt(session: string | undefined, { index }: Event): "ended" | "perhaps ended" | "not ended" {
    const { lastWrite, endedBy, perhapsEndedBy } = this.#evidenceOf(session);
    // A later write has succeeded, which overrules all other evidence.
    if (lastWrite !== undefined && lastWrite > index) return "not ended";
    if (endedBy < index) return "ended";
    return perhapsEndedBy < index ? "perhaps ended" : "not ended";
  }

  /** From when on it had surely ended; Infinity if nothing shows its end. */
  endOf(session: string | undefined): EventIndex {
    return Math.max(this.#evidenceOf(session).endedBy, this.lastWriteOf(session));
  }

  /** Until when it surely lived; -1 if nothing shows that. */
  lastWriteOf(session: string | undefined): EventIndex {
    return this.#evidenceOf(session).lastWrite ?? -1;
  }

  /** The event from which the session's own client knows of its end. */
  noticeOf(session: string | undefined): Event | undefined {
    return this.#evidenceOf(session).notice;
  }

  /** False if the history lacks the session's traffic. */
  isRecorded(session: string | undefined): boolean {
    return this.#evidenceOf(session).hasConnected;
  }

  #noteEvent(event: Event, znodes: VanishedZnodes): void {
    const { f, session, index, value, error } = event;
    if (f === "session-ended") {
      const victim = String(value);
      this.#noteEnd(victim, index);
      this.#evidenceOf(victim).isEndedByFault = true;
    }
    if (session === undefined) return;

    const evidence = this.#evidenceOf(session);
    if (f === "connect") evidence.hasConnected = true;
    // A fault can end a session by sending a closeSession in its name. The session's client never sees that
    // request, so it must not become the client's `notice`.
    if (f === "closeSession" && evidence.isEndedByFault) return;

    if (f === "session-expired" || f === "closeSession" || error === "SessionExpired") {
      this.#noteEnd(session, index);
      evidence.notice ??= event;
    }

    const watch = parseWatchEvent(event);
    if (watch?.type !== "NodeDeleted") return;
    const owner = znodes.sessionEndedByDeletionOf(watch.path);
    if (owner !== undefined) this.#noteEnd(owner, index);
  }

  /**
   * Records that the session had ended by `time`. The earliest evidence wins, so the order of calls is free.
   */
  #noteEnd(session: string, time: EventIndex, bound: "endedBy" | "perhapsEndedBy" = "endedBy"): void {
    const evidence = this.#evidenceOf(session);
    evidence[bound] = Math.min(evidence[bound], time);
  }

  #evidenceOf(session: string | undefined): SessionEvidence {
    let evidence = this.#sessions.get(session);
    if (evidence === undefined) {
      evidence = { hasConnected: false, isEndedByFault: false, endedBy: Infinity, perhapsEndedBy: Infinity };
      this.#sessions.set(session, evidence);
    }
    return evidence;
  }
}

/**
 * Only a successful write proves that a session lives, because a server that is cut off still answers reads.
 */
function provesLife({ outcome, hasOwnZxid, op }: ZnodeCall): boolean {
  return outcome === "ok" && hasOwnZxid && op !== "closeSession";
}

interface Ephemeral {
  readonly path: string;
  readonly session: string;
  readonly firstShownBy: ZnodeCall;
}

/** How many digits a server appends to the name of a sequential znode. */
const sequenceDigits = 10;

/** An ephemeral znode is gone, although no delete of it is known to have succeeded. */
interface Disappearance {
  readonly session: string;
  readonly shownBy: ZnodeCall;
  /** False if another session's unanswered delete explains it, too. */
  readonly provesSessionEnd: boolean;
}

/**
 * Replays the responses of a history in the order of their zxids, to find the ephemeral znodes that have
 * vanished with their sessions. The history must have the deletes of all clients.
 *
 * For example, session A creates /lock/n-1 at zxid 5, and a list of /lock at zxid 9 lacks it:
 *
 *     nobody tried to delete it                 A has ended
 *     another session's delete is unanswered    A has perhaps ended
 *     A's own delete is unanswered              nothing follows
 */
class VanishedZnodes {
  readonly disappearances: Disappearance[] = [];
  /** The deletes that succeeded or stayed unanswered. */
  readonly #deletesByPath = new Map<string, ZnodeCall[]>();
  /** The sessions that have an unanswered create of an ephemeral sequential znode. */
  readonly #creatorsByPrefix = new Map<string, Set<string>>();
  /** The ephemeral znodes at the current zxid of the replay. */
  readonly #znodes = new Map<string, Ephemeral>();
  /** Unlike `#znodes`, this keeps a path after its znode is gone. */
  readonly #lastOwnerByPath = new Map<string, string>();

  constructor(calls: readonly ZnodeCall[]) {
    // An unanswered request has no zxid, and so no place in the replay. All requests are indexed beforehand.
    for (const call of calls) this.#noteRequest(call);

    // A read with the zxid of a write comes after it.
    const writesFirst = (a: ZnodeCall, b: ZnodeCall): number => Number(b.isWrite) - Number(a.isWrite);
    const responses = calls.filter((call) => call.isAnswered && call.zxid > 0);
    for (const call of responses.sort((a, b) => a.zxid - b.zxid || writesFirst(a, b))) this.#replay(call);
  }

  /**
   * The session that must have ended if a watch reports this znode as deleted. Old servers send no zxid with
   * a watch event. So it counts only for a sequential znode, whose path no other znode can have had.
   */
  sessionEndedByDeletionOf(path: string): string | undefined {
    const isSequential = sequenceNumber(nodeName(path)) !== undefined;
    return isSequential && !this.#deletesByPath.has(path) ? this.#lastOwnerByPath.get(path) : undefined;
  }

  #noteRequest(call: ZnodeCall): void {
    const { session, outcome } = call;
    if (outcome !== "ok" && outcome !== "unknown") return;

    for (const { op, path, mode } of writesOf(call)) {
      if (op === "delete") {
        const deletes = this.#deletesByPath.get(path) ?? [];
        deletes.push(call);
        this.#deletesByPath.set(path, deletes);
      }
      if (outcome === "unknown" && mode === "ephemeral-sequential") {
        const creators = this.#creatorsByPrefix.get(path) ?? new Set();
        this.#creatorsByPrefix.set(path, creators.add(session));
      }
    }
  }

  /** Updates the ephemeral znodes with what a response shows. */
  #replay(call: ZnodeCall): void {
    const { path, stat, children } = call;
    // For a create, NoNode is about the parent and not about `path`.
    if (call.error === "NoNode" && call.op !== "create") this.#noteAbsence(path, call);
    if (call.outcome !== "ok") return;

    for (const { op, path: writtenPath, mode } of writesOf(call)) {
      // A successful delete explains the znode's absence, so no disappearance is recorded.
      if (op === "delete") this.#znodes.delete(writtenPath);
      // A successful create shows that an earlier znode with this path was gone.
      if (op === "create") this.#noteAbsence(writtenPath, call);
      if (mode.startsWith("ephemeral")) this.#noteOwner(writtenPath, call.session, call);
    }

    const owner = stat?.ephemeralOwner ?? noOwner;
    if (call.readsTree && owner !== noOwner) this.#noteOwner(path, owner, call);
    if (children !== undefined) this.#noteList(new Set(children.map((name) => childPath(path, name))), call);
  }

  #noteList(paths: ReadonlySet<string>, list: ZnodeCall): void {
    for (const path of this.#znodes.keys())
      if (parentPath(path) === list.path && !paths.has(path)) this.#noteAbsence(path, list);

    // The client of an unanswered sequential create never learns the name of its znode. If a list shows an
    // unknown /lock/n-0000000007, and only one session has such a create of /lock/n-, that session owns it.
    for (const path of paths) {
      const creators = [...(this.#creatorsByPrefix.get(path.slice(0, -sequenceDigits)) ?? [])];
      if (!this.#znodes.has(path) && creators.length === 1) this.#noteOwner(path, creators[0]!, list);
    }
  }

  #noteOwner(path: string, session: string, shownBy: ZnodeCall): void {
    if (this.#znodes.get(path)?.session === session) return;

    // If the path had another owner, that session's znode is gone.
    this.#noteAbsence(path, shownBy);
    this.#znodes.set(path, { path, session, firstShownBy: shownBy });
    this.#lastOwnerByPath.set(path, session);
  }

  #noteAbsence(path: string, shownBy: ZnodeCall): void {
    const znode = this.#znodes.get(path);
    if (znode === undefined) return;
    this.#znodes.delete(path);

    // Only unanswered deletes are left as causes: after a successful one, `#replay` has forgotten the znode.
    const overlapsLifetime = ({ invokedAt, completedAt }: ZnodeCall): boolean =>
      completedAt > znode.firstShownBy.invokedAt && invokedAt < shownBy.completedAt;
    const deletes = this.#deletesByPath.get(path) ?? [];
    const possibleCauses = deletes.filter((deletion) => !deletion.isAnswered && overlapsLifetime(deletion));

    // If the owner tried to delete the znode, its absence says nothing about the session.
    if (possibleCauses.some(({ session }) => session === znode.session)) return;
    this.disappearances.push({
      session: znode.session,
      shownBy,
      provesSessionEnd: possibleCauses.length === 0,
    });
  }
}

/**
 * The last time at which each session was certainly alive: the index of the invocation of its last write that
 * got a zxid of its own. Reads prove nothing, because a server that is cut off answers them for sessions that
 * have expired elsewhere.
 */
export function signsOfLife(events: readonly Event[]): ReadonlyMap<string, number> {
  const alive = new Map<string, number>();
  for (const { session, hasOwnZxid, invokedAt } of readEvents(events).calls)
    if (hasOwnZxid) alive.set(session, Math.max(invokedAt, alive.get(session) ?? -1));
  return alive;
}

/** By process and by session: the events at which it lost everything that it held, in history order. */
export type Losses = ReadonlyMap<number | string, readonly Event[]>;

/** A process that reports the losses of others. */
const lossesProcess = "losses";

/**
 * A loss is an `info` event with f `lost`, which says that a session has expired. It can name the loser in
 * three ways:
 *
 *     {process: "client-1"}                      a named process reports its own loss
 *     {process: "losses", value: {process: 3}}   the loss of another process
 *     {session: "0x1f"}                          in addition to either: the loss of a session
 */
export function lossesOf(events: readonly Event[]): Losses {
  const losses = new Map<number | string, Event[]>();
  for (const event of events) {
    if (event.f !== "lost") continue;
    for (const loser of [losingProcess(event), event.session]) {
      if (loser === undefined) continue;
      const ownLosses = losses.get(loser) ?? [];
      ownLosses.push(event);
      losses.set(loser, ownLosses);
    }
  }
  return losses;
}

/** The first loss of a process or a session after an event, in O(log n). */
export function lossAfter(losses: Losses, loser: number | string, after: Event): Event | undefined {
  return searchFirst(losses.get(loser) ?? [], ({ index }) => index > after.index);
}

function losingProcess(loss: Event): number | string | undefined {
  if (loss.process !== lossesProcess) return loss.process;
  const { process } = fieldsOf(loss.value);
  return typeof process === "number" || typeof process === "string" ? process : undefined;
}
