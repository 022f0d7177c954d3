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
  /** Those among `completed` that a server has accepted or rejected, unlike those that timed out. */
  readonly answered: readonly Step[];
  /**
   * Operations whose response the tree determines, answered at a known zxid. In the order of their
   * completions.
   */
  readonly replayable: readonly Step[];
  /** Transactions below this zxid may be older than the history. Infinity if no response has a zxid. */
  readonly floor: Zxid;
  readonly newestReplies: NewestReplies;
  /** By session: the greatest zxid at which a response shows it alive. */
  readonly lastAlive: ReadonlyMap<string, { readonly zxid: Zxid }>;
  /** Writes whose reply carries the zxid of their own transaction. */
  readonly writesWithZxid: readonly Step[];
  /** Writes that may have happened at an unknown zxid, and all other unanswered operations. */
  readonly open: readonly Step[];
  readonly creates: readonly Step[];
  readonly closings: readonly Step[];
  /** Operations that set or remove watches. */
  readonly watching: readonly Step[];
  /** Reads that follow a sync on their session. */
  readonly syncedReads: readonly Step[];
  /** Paths that a client tried to delete. */
  readonly deletedPaths: ReadonlySet<string>;
  /** Paths at which several nodes may have existed, one after the other. */
  readonly deletablePaths: ReadonlySet<string>;
  readonly unreadable: UnreadablePaths;
}

/**
 * Sorts operations into the lists. The lists have two orders, so a step is added twice: by `addCompleted`
 * when its completion is read, and later by `addInvoked`, which needs the outcome, too.
 */
export class StepListsBuilder implements StepLists {
  readonly completed: Step[] = [];
  readonly answered: Step[] = [];
  readonly replayable: Step[] = [];
  /** The least zxid among the `writesWithZxid` writes, and among all other responses. */
  #firstWrite: Zxid = Infinity;
  #firstRead: Zxid = Infinity;
  readonly newestReplies: NewestReplies = new NewestReplies();
  readonly lastAlive: Map<string, { zxid: Zxid }> = new Map();
  readonly writesWithZxid: Step[] = [];
  readonly open: Step[] = [];
  readonly creates: Step[] = [];
  readonly closings: Step[] = [];
  readonly watching: Step[] = [];
  readonly syncedReads: Step[] = [];
  readonly deletedPaths: Set<string> = new Set();
  readonly deletablePaths: Set<string> = new Set();
  readonly unreadable: UnreadablePaths = new UnreadablePaths();

  get floor(): Zxid {
    if (this.#firstWrite !== Infinity) return this.#firstWrite;
    // A read has the zxid of the last transaction before it, which may itself be older than the history.
    return this.#firstRead + 1;
  }

  /** Adds a step whose outcome is known. Call it in the order of the completions. */
  addCompleted(step: Step): void {
    this.completed.push(step);
    if (!step.isAnswered) return;
    this.answered.push(step);
    const { zxid, op, session } = step;
    if (zxid <= 0) return;
    if (step.hasOwnZxid) this.#firstWrite = Math.min(this.#firstWrite, zxid);
    else this.#firstRead = Math.min(this.#firstRead, zxid);
    this.newestReplies.add(step);
    if (step.isDetermined) this.replayable.push(step);
    // The zxid of a closeSession is the one at which the session ends, so it is no sign of life.
    if (step.outcome === "ok" && op !== "closeSession" && !isUnknownSession(session))
      this.#noteAlive(session, zxid);
  }

  #noteAlive(session: string, zxid: Zxid): void {
    const last = this.lastAlive.get(session);
    if (last === undefined) this.lastAlive.set(session, { zxid });
    else if (zxid > last.zxid) last.zxid = zxid;
  }

  /** Adds a step. Call it in the order of the invocations. */
  addInvoked(step: Step): void {
    const { op } = step;
    if (step.hasOwnZxid) this.writesWithZxid.push(step);
    // A successful write whose reply has no zxid is open, too: it has happened, but at an unknown place.
    else if (step.outcome === "unknown" || (step.outcome === "ok" && step.isWrite)) this.open.push(step);
    if (step.setsWatches || op === "removeWatches") this.watching.push(step);
    if (step.syncedSince !== undefined) this.syncedReads.push(step);

    switch (op) {
      case "create":
        return this.#addCreate(step);
      case "delete":
        return this.#addDeletion(step.path);
      case "multi":
        return this.#addMulti(step.operations);
      case "setACL":
        return this.#addAcl(step);
      case "closeSession":
        this.closings.push(step);
        break;
      default:
        break;
    }
  }

  #addCreate(step: Step): void {
    this.creates.push(step);
    // Ephemeral, container and TTL nodes disappear without a delete request.
    if (step.mode !== "persistent") this.deletablePaths.add(step.path);
    if (step.hasAcl) this.#addAcl(step);
  }

  #addAcl({ path, request, createsSequential }: Step): void {
    this.unreadable.note(path, request["acl"] as unknown as readonly Acl[], createsSequential);
  }

  #addMulti(parts: readonly SubRequest[]): void {
    for (const part of parts) {
      if (part.op === "delete") this.#addDeletion(part.path);
      if (part.op !== "create") continue;
      // This ignores the mode, which is safe: a deletable path is only exempted from checks.
      this.deletablePaths.add(part.path);
      this.unreadable.note(part.path, part.acl, isSequential(part.mode));
    }
  }

  #addDeletion(path: string): void {
    this.deletedPaths.add(path);
    this.deletablePaths.add(path);
  }
}
