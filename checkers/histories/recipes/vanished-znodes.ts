import { childPath, noOwner, nodeName, parentPath, sequenceNumber } from "../../../model/index.ts";
import type { ZnodeCall } from "../zookeeper/history/calls.ts";
import { writesOf } from "../zookeeper/history/written.ts";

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
export class VanishedZnodes {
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
      if (op === "delete") this.#deletesByPath.getOrInsert(path, []).push(call);
      if (outcome === "unknown" && mode === "ephemeral-sequential")
        this.#creatorsByPrefix.getOrInsert(path, new Set()).add(session);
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
