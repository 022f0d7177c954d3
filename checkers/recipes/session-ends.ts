import {
  childPath,
  type Event,
  noOwner,
  nodeName,
  parentPath,
  parseWatchEvent,
  sequenceNumber,
} from "../../model/index.ts";
import { readEvents } from "../zookeeper/history/read-events.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import { writesOf } from "../zookeeper/history/written.ts";

/** An ephemeral znode, and the first operation that shows it. */
interface Ephemeral {
  readonly path: string;
  readonly session: string;
  readonly since: Step;
}

/** How many digits a server appends to the name of a sequential znode. */
const sequenceDigits = 10;

/**
 * What a history shows about the ends of sessions. A session has ended if somebody ended it, if a server said
 * so, or if one of its ephemeral znodes is gone although nobody deleted it. The history must have the deletes
 * of all clients.
 *
 * For example, session A creates /lock/n-1 at zxid 5, and a list of /lock at zxid 9 lacks it:
 *
 *     nobody tried to delete it                 A had ended by the first event with a zxid of 9 or more
 *     another session's delete is unanswered    A has perhaps ended
 *     A's own delete is unanswered              nothing follows
 *
 * The constructor does all the work. A `Step` is a request with its response, and times are indexes of
 * events.
 */
export class SessionEnds {
  readonly #events: readonly Event[];
  readonly #connected = new Set<string | undefined>();
  /**
   * Sessions that a fault ended. The fault may send a closeSession, which the session's client never sees.
   */
  readonly #endedByOthers = new Set<string>();
  readonly #notices = new Map<string | undefined, Event>();
  /** By session: the index of the first event by which it had surely ended. */
  readonly #ended = new Map<string | undefined, number>();
  /** The same, for evidence that an unanswered delete explains as well. */
  readonly #perhapsEnded = new Map<string | undefined, number>();
  /** By session: the index of the invocation of its last successful write. */
  readonly #alive = new Map<string | undefined, number>();
  /** The deletes that succeeded or stayed unanswered, by path. */
  readonly #deletes = new Map<string, Step[]>();
  /** The sessions of unanswered creates, by the path that they asked for. */
  readonly #creators = new Map<string, Set<string>>();
  /** The ephemeral znodes at the current zxid of the replay, and all that it has seen so far. */
  readonly #present = new Map<string, Ephemeral>();
  readonly #everSeen = new Map<string, Ephemeral>();

  constructor(events: readonly Event[]) {
    this.#events = events;
    const { steps } = readEvents(events);
    // Each pass needs the one before: the requests, the znodes by zxid, and the other events.
    for (const step of steps) this.#noteRequest(step);
    const answered = steps.filter((step) => step.isAnswered && step.zxid > 0);
    // A read with the zxid of a write comes after it.
    answered.sort((a, b) => a.zxid - b.zxid || Number(b.isWrite) - Number(a.isWrite));
    for (const step of answered) this.#replay(step);
    for (const event of events) this.#noteEvent(event);
  }

  /** "perhaps ended" means that an unanswered delete explains the evidence just as well. */
  stateAt(session: string | undefined, { index }: Event): "ended" | "perhaps ended" | "not ended" {
    // A later write has succeeded, which overrules all other evidence.
    if ((this.#alive.get(session) ?? -1) > index) return "not ended";
    if ((this.#ended.get(session) ?? Infinity) < index) return "ended";
    return (this.#perhapsEnded.get(session) ?? Infinity) < index ? "perhaps ended" : "not ended";
  }

  /** The event from which the session's own client knows of its end. */
  noticeOf(session: string | undefined): Event | undefined {
    return this.#notices.get(session);
  }

  /** False if the history lacks the session's traffic. */
  isRecorded(session: string | undefined): boolean {
    return this.#connected.has(session);
  }

  #noteRequest(step: Step): void {
    const { session, outcome } = step;
    if (outcome === "ok" && step.hasPosition && step.op !== "closeSession")
      this.#alive.set(session, step.invokedAt);
    if (outcome !== "ok" && outcome !== "unknown") return;
    for (const { op, path, mode } of writesOf(step)) {
      if (op === "delete") {
        if (!this.#deletes.has(path)) this.#deletes.set(path, []);
        this.#deletes.get(path)!.push(step);
      }
      if (outcome === "unknown" && mode === "ephemeral-sequential")
        this.#creators.set(path, (this.#creators.get(path) ?? new Set<string>()).add(session));
    }
  }

  #noteEvent(event: Event): void {
    const { f, session, index, value } = event;
    if (f === "session-ended") {
      keepEarliest(this.#ended, String(value), index);
      this.#endedByOthers.add(String(value));
    }
    if (session === undefined || (f === "closeSession" && this.#endedByOthers.has(session))) return;
    if (f === "connect") this.#connected.add(session);
    if (f === "session-expired" || f === "closeSession" || event.error === "SessionExpired") {
      keepEarliest(this.#ended, session, index);
      if (!this.#notices.has(session)) this.#notices.set(session, event);
    }
    this.#noteDeletionEvent(event);
  }

  /**
   * Old servers send no zxid with a watch event. So it counts only for a sequential znode, whose path no
   * other znode can have had.
   */
  #noteDeletionEvent(event: Event): void {
    const watch = parseWatchEvent(event);
    if (watch?.type !== "NodeDeleted" || sequenceNumber(nodeName(watch.path)) === undefined) return;
    const znode = this.#everSeen.get(watch.path);
    if (znode !== undefined && !this.#deletes.has(watch.path))
      keepEarliest(this.#ended, znode.session, event.index);
  }

  /** Updates the ephemeral znodes with what a response shows. */
  #replay(step: Step): void {
    const { path, stat, children } = step;
    if (step.error === "NoNode" && step.op !== "create") this.#noteAbsence(path, step);
    if (step.outcome !== "ok") return;
    for (const { op, path: written, mode } of writesOf(step)) {
      if (op === "delete") this.#present.delete(written);
      // A successful create shows that an earlier znode with this path was gone.
      if (op === "create") this.#noteAbsence(written, step);
      if (mode.startsWith("ephemeral")) this.#noteOwner(written, step.session, step);
    }
    if (step.readsTree && stat !== undefined && stat.ephemeralOwner !== noOwner)
      this.#noteOwner(path, stat.ephemeralOwner, step);
    if (children !== undefined) this.#noteList(new Set(children.map((name) => childPath(path, name))), step);
  }

  #noteList(paths: ReadonlySet<string>, list: Step): void {
    for (const path of this.#present.keys())
      if (parentPath(path) === list.path && !paths.has(path)) this.#noteAbsence(path, list);
    // An unknown znode has a known owner if just one session has an unanswered create with its prefix.
    for (const path of paths) {
      const creators = [...(this.#creators.get(path.slice(0, -sequenceDigits)) ?? [])];
      if (!this.#present.has(path) && creators.length === 1) this.#noteOwner(path, creators[0]!, list);
    }
  }

  #noteOwner(path: string, session: string, since: Step): void {
    if (this.#present.get(path)?.session === session) return;
    // If the path had another owner, that session's znode is gone.
    this.#noteAbsence(path, since);
    for (const znodes of [this.#present, this.#everSeen]) znodes.set(path, { path, session, since });
  }

  /** A response shows that a znode is gone. If no request has deleted it, its session has ended. */
  #noteAbsence(path: string, seen: Step): void {
    const znode = this.#present.get(path);
    if (znode === undefined) return;
    this.#present.delete(path);
    const unanswered = (this.#deletes.get(path) ?? []).filter(
      (deletion) =>
        !deletion.isAnswered &&
        deletion.completedAt > znode.since.invokedAt &&
        deletion.invokedAt < seen.completedAt,
    );
    // The owner tried to delete the znode, so its absence says nothing about the session.
    if (unanswered.some(({ session }) => session === znode.session)) return;
    // This reply may have been delayed, but the znode was gone as soon as anybody saw its zxid.
    const first = this.#events.find(({ zxid = 0 }) => zxid >= seen.zxid);
    keepEarliest(
      unanswered.length === 0 ? this.#ended : this.#perhapsEnded,
      znode.session,
      first?.index ?? seen.completedAt,
    );
  }
}

function keepEarliest(indexes: Map<string | undefined, number>, session: string, index: number): void {
  indexes.set(session, Math.min(index, indexes.get(session) ?? Infinity));
}
