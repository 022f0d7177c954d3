import type { Zxid } from "../../../../model/zxid.ts";
import { type Step, isUnknownSession } from "./steps.ts";
import { firstAtLeast } from "../../../support/ascending.ts";

/** The operations of a history, grouped by what checks need, so that each check visits only those. */
export type StepLists = CompletionLists & InvocationLists;

interface CompletionLists {
  /** Operations with a completion, in the order of the completions. */
  readonly completed: readonly Step[];
  /** Those among `completed` that a server has accepted or rejected, unlike those that timed out. */
  readonly answered: readonly Step[];
  /** Transactions below this zxid may be older than the history. Infinity if no response has a zxid. */
  readonly floor: Zxid;
  readonly newestReplies: NewestReplies;
  /** By session: the greatest zxid at which a response shows it alive. */
  readonly lastAlive: ReadonlyMap<string, { readonly zxid: Zxid }>;
}

/** What follows from the steps in the order of their invocations. The lists have that order. */
interface InvocationLists {
  /** Writes whose reply carries the zxid of their own transaction. */
  readonly writesWithZxid: readonly Step[];
  /** Writes that may have happened at an unknown zxid, and all other unanswered operations. */
  readonly open: readonly Step[];
  readonly creates: readonly Step[];
  readonly closings: readonly Step[];
  /** Operations that set, check or remove watches. */
  readonly watching: readonly Step[];
  /** Reads that follow a sync on their session. */
  readonly syncedReads: readonly Step[];
  /** Paths at which several nodes may have existed, one after the other. */
  readonly deletablePaths: ReadonlySet<string>;
}

export class CompletionListsBuilder {
  readonly #completed: Step[] = [];
  readonly #answered: Step[] = [];
  /** The least zxid among the `writesWithZxid` writes, and among all other responses. */
  #firstWrite: Zxid = Infinity;
  #firstRead: Zxid = Infinity;
  readonly #newestReplies = new NewestReplies();
  readonly #lastAlive = new Map<string, { zxid: Zxid }>();

  /** Adds a step whose outcome is known. Call it in the order of the completions. */
  add(step: Step): void {
    this.#completed.push(step);
    if (!step.isAnswered) return;
    this.#answered.push(step);
    const { zxid, op, session } = step;
    if (zxid <= 0) return;
    if (step.hasOwnZxid) this.#firstWrite = Math.min(this.#firstWrite, zxid);
    else this.#firstRead = Math.min(this.#firstRead, zxid);
    this.#newestReplies.add(step);
    // The zxid of a closeSession is the one at which the session ends, so it is no sign of life.
    if (step.outcome === "ok" && op !== "closeSession" && !isUnknownSession(session))
      this.#noteAlive(session, zxid);
  }

  #noteAlive(session: string, zxid: Zxid): void {
    const last = this.#lastAlive.get(session);
    if (last === undefined) this.#lastAlive.set(session, { zxid });
    else if (zxid > last.zxid) last.zxid = zxid;
  }

  build(): CompletionLists {
    return {
      completed: this.#completed,
      answered: this.#answered,
      // A read has the zxid of the last transaction before it, which may itself be older than the history.
      floor: this.#firstWrite === Infinity ? this.#firstRead + 1 : this.#firstWrite,
      newestReplies: this.#newestReplies,
      lastAlive: this.#lastAlive,
    };
  }
}

/** Sorts the steps into the lists. The steps must have their outcomes and their `syncedSince` by now. */
export function listByInvocation(steps: readonly Step[]): InvocationLists {
  const lists = emptyLists();
  steps.forEach((step) => addInvoked(lists, step));
  return lists;
}

type GrowingLists = ReturnType<typeof emptyLists>;

function emptyLists() {
  return {
    writesWithZxid: [] as Step[],
    open: [] as Step[],
    creates: [] as Step[],
    closings: [] as Step[],
    watching: [] as Step[],
    syncedReads: [] as Step[],
    deletablePaths: new Set<string>(),
  };
}

function addInvoked(lists: GrowingLists, step: Step): void {
  const { op } = step;
  if (step.hasOwnZxid) lists.writesWithZxid.push(step);
  // A successful write whose reply has no zxid is open, too: it has happened, but at an unknown place.
  else if (step.outcome === "unknown" || (step.outcome === "ok" && step.isWrite)) lists.open.push(step);
  if (step.setsWatches || op === "removeWatches" || op === "checkWatches") lists.watching.push(step);
  if (step.syncedSince !== undefined) lists.syncedReads.push(step);

  if (op === "create") lists.creates.push(step);
  if (op === "closeSession") lists.closings.push(step);
  if (op !== "create" && op !== "delete" && op !== "multi") return;
  // Ephemeral, container and TTL nodes disappear without a delete request.
  for (const part of op === "multi" ? step.operations : [step])
    if (part.op === "delete" || (part.op === "create" && part.mode !== "persistent"))
      lists.deletablePaths.add(part.path);
}

/**
 * The newest zxid of one kind of reply, at each event of the history. It keeps only the replies that raise
 * that zxid: of the zxids 3 5 4 5 8, it keeps 3, the first 5, and 8. The three arrays are parallel, and both
 * `#indexes` (the events of the replies) and `#zxids` ascend, so either can be searched.
 */
class NewestReplyIndex {
  readonly #indexes: number[] = [];
  readonly #zxids: Zxid[] = [];
  readonly #steps: Step[] = [];

  /** Steps must be added in the order of their completions. */
  add(step: Step): void {
    const last = this.#zxids.at(-1);
    if (last !== undefined && step.zxid <= last) return;
    this.#indexes.push(step.completedAt);
    this.#zxids.push(step.zxid);
    this.#steps.push(step);
  }

  /** The reply with the newest zxid among those before the event. */
  before(index: number): Step | undefined {
    return this.#steps[firstAtLeast(this.#indexes, index) - 1];
  }

  /** Like `before`, for calls with indexes that never decrease. */
  cursor(): (index: number) => Step | undefined {
    let next = 0;
    return (index) => {
      while ((this.#indexes[next] ?? Infinity) < index) next++;
      return this.#steps[next - 1];
    };
  }

  firstAbove(zxid: Zxid): Step | undefined {
    return this.#steps[firstAtLeast(this.#zxids, zxid + 1)];
  }
}

/** The newest zxid that replies had shown at each moment. */
class NewestReplies {
  readonly writes: NewestReplyIndex = new NewestReplyIndex();
  readonly reads: NewestReplyIndex = new NewestReplyIndex();

  /** Steps must be added in the order of their completions. */
  add(step: Step): void {
    if (step.hasOwnZxid) this.writes.add(step);
    else if (!step.isWrite) this.reads.add(step);
  }
}

/** A check that receives the steps in the order of their invocations. */
export type StepVisitor = (step: Step) => void;

/** This many steps, with everything that they refer to, fit into a processor's cache. */
const blockSteps = 512;

/**
 * Passes the steps to all checks, in order and block by block. So the processor fetches what the steps refer
 * to only once.
 */
export function visitSteps(steps: readonly Step[], visitors: readonly StepVisitor[]): void {
  for (let from = 0; from < steps.length; from += blockSteps) {
    const block = steps.slice(from, from + blockSteps);
    for (const visit of visitors) block.forEach(visit);
  }
}
