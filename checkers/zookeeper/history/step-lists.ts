import { type SubRequest, type Acl, isSequential } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { NewestReplies } from "./newest-replies.ts";
import { isUnknownSession, type Step } from "./steps.ts";
import { UnreadablePaths } from "./unreadable-paths.ts";

/**
 * The operations of a history, grouped by what checks need, so that each check visits only those. By default
 * a list is in the order of the invocations.
 */
export interface StepLists {
  /** Operations with a completion, in the order of the completions. */
  readonly completed: readonly Step[];
  /** The answered ones among `completed`. */
  readonly answered: readonly Step[];
  /**
   * Operations whose response the tree determines, answered at a known zxid. In the order of their
   * completions.
   */
  readonly determined: readonly Step[];
  /** Transactions below this zxid may be older than the history. Infinity if no response has a zxid. */
  readonly floor: Zxid;
  readonly newestReplies: NewestReplies;
  /** By session: the greatest zxid at which a response shows it alive. */
  readonly lastAlive: ReadonlyMap<string, { readonly zxid: Zxid }>;
  /** Writes whose reply carries the zxid of their own transaction. */
  readonly positioned: readonly Step[];
  /** Writes that may have happened at an unknown zxid, and all other unanswered operations. */
  readonly open: readonly Step[];
  readonly creates: readonly Step[];
  readonly closings: readonly Step[];
  /** Operations that set or remove watches. */
  readonly watching: readonly Step[];
  /** Reads that follow a sync on their session. */
  readonly synced: readonly Step[];
  /** Paths that a client tried to delete. */
  readonly deletedPaths: ReadonlySet<string>;
  /** Paths at which several nodes may have existed, one after the other. */
  readonly deletablePaths: ReadonlySet<string>;
  readonly unreadable: UnreadablePaths;
}

/**
 * Sorts operations into the lists. It does so when their outcome becomes known, while they are in the
 * processor's caches, and then again in the order of their invocations.
 */
export class StepListsBuilder implements StepLists {
  readonly completed: Step[] = [];
  readonly answered: Step[] = [];
  readonly determined: Step[] = [];
  #firstWrite: Zxid = Infinity;
  #firstRead: Zxid = Infinity;
  readonly newestReplies: NewestReplies = new NewestReplies();
  readonly lastAlive: Map<string, { zxid: Zxid }> = new Map();
  readonly positioned: Step[] = [];
  readonly open: Step[] = [];
  readonly creates: Step[] = [];
  readonly closings: Step[] = [];
  readonly watching: Step[] = [];
  readonly synced: Step[] = [];
  readonly deletedPaths: Set<string> = new Set();
  readonly deletablePaths: Set<string> = new Set();
  readonly unreadable: UnreadablePaths = new UnreadablePaths();

  get floor(): Zxid {
    // The last transaction that the first read shows may also be older than the history.
    return this.#firstWrite === Infinity ? this.#firstRead + 1 : this.#firstWrite;
  }

  /** Adds a step whose outcome is known. Call it in the order of the completions. */
  addCompleted(step: Step): void {
    this.completed.push(step);
    if (!step.isAnswered) return;
    this.answered.push(step);
    const { zxid, op, session } = step;
    if (zxid <= 0) return;
    if (step.hasPosition) this.#firstWrite = Math.min(this.#firstWrite, zxid);
    else this.#firstRead = Math.min(this.#firstRead, zxid);
    this.newestReplies.add(step);
    if (step.isDetermined) this.determined.push(step);
    if (step.outcome !== "ok" || op === "closeSession" || isUnknownSession(session)) return;
    const last = this.lastAlive.get(session);
    if (last === undefined) this.lastAlive.set(session, { zxid });
    else if (zxid > last.zxid) last.zxid = zxid;
  }

  /** Adds a step. Call it in the order of the invocations. */
  addInvoked(step: Step): void {
    const { op } = step;
    if (step.hasPosition) this.positioned.push(step);
    else if (step.outcome === "unknown" || (step.outcome === "ok" && step.isWrite)) this.open.push(step);
    if (step.setsWatches || op === "removeWatches") this.watching.push(step);
    if (step.syncedSince !== undefined) this.synced.push(step);
    if (op === "create") {
      this.creates.push(step);
      if (step.mode !== "persistent") this.deletablePaths.add(step.path);
      if (step.hasAcl) this.#addAcl(step);
    } else if (op === "delete") this.#addDeletion(step.path);
    else if (op === "multi") this.#addMulti(step.operations);
    else if (op === "closeSession") this.closings.push(step);
    else if (op === "setACL") this.#addAcl(step);
  }

  #addAcl({ path, request, createsSequential }: Step): void {
    this.unreadable.note(path, request["acl"] as unknown as readonly Acl[], createsSequential);
  }

  #addMulti(parts: readonly SubRequest[]): void {
    for (const part of parts) {
      if (part.op === "delete") this.#addDeletion(part.path);
      if (part.op !== "create") continue;
      this.deletablePaths.add(part.path);
      this.unreadable.note(part.path, part.acl, isSequential(part.mode));
    }
  }

  #addDeletion(path: string): void {
    this.deletedPaths.add(path);
    this.deletablePaths.add(path);
  }
}
