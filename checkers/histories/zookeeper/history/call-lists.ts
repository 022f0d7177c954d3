import type { Zxid } from "../../../../model/zxid.ts";
import { type ZnodeCall, isUnknownSession } from "./calls.ts";
import { searchFirst, searchIndex } from "../../../../model/ascending.ts";

/** The operations of a history, grouped by what checks need, so that each check visits only those. */
export type CallLists = CompletionLists & InvocationLists;

interface CompletionLists {
  /** The operations that a server has accepted or rejected, in the order of their completions. */
  readonly answered: readonly ZnodeCall[];
  /** Transactions below this zxid may be older than the history. Infinity if no response has a zxid. */
  readonly floor: Zxid;
  readonly newestReplies: NewestReplies;
  /** By session: the greatest zxid at which a response shows it alive. */
  readonly lastAlive: ReadonlyMap<string, { readonly zxid: Zxid }>;
}

/** What follows from the calls in the order of their invocations. The lists have that order. */
interface InvocationLists {
  /** Writes whose reply carries the zxid of their own transaction. */
  readonly writesWithZxid: readonly ZnodeCall[];
  /** Writes that may have happened at an unknown zxid, and all other unanswered operations. */
  readonly open: readonly ZnodeCall[];
  readonly creates: readonly ZnodeCall[];
  readonly closings: readonly ZnodeCall[];
  /** Operations that set, check or remove watches. */
  readonly watching: readonly ZnodeCall[];
  /** Reads that follow a sync on their session. */
  readonly syncedReads: readonly ZnodeCall[];
  /** Paths at which several nodes may have existed, one after the other. */
  readonly deletablePaths: ReadonlySet<string>;
}

export class CompletionListsBuilder {
  readonly #answered: ZnodeCall[] = [];
  /** The least zxid among the `writesWithZxid` writes, and among all other responses. */
  #firstWrite: Zxid = Infinity;
  #firstRead: Zxid = Infinity;
  readonly #newestReplies = new NewestReplies();
  readonly #lastAlive = new Map<string, { zxid: Zxid }>();

  /** Adds a call whose outcome is known. Call it in the order of the completions. */
  add(call: ZnodeCall): void {
    if (!call.isAnswered) return;
    this.#answered.push(call);
    const { zxid, op, session } = call;
    if (zxid <= 0) return;
    if (call.hasOwnZxid) this.#firstWrite = Math.min(this.#firstWrite, zxid);
    else this.#firstRead = Math.min(this.#firstRead, zxid);
    this.#newestReplies.add(call);
    // The zxid of a closeSession is the one at which the session ends, so it is no sign of life.
    if (call.outcome === "ok" && op !== "closeSession" && !isUnknownSession(session))
      this.#noteAlive(session, zxid);
  }

  #noteAlive(session: string, zxid: Zxid): void {
    const last = this.#lastAlive.get(session);
    if (last === undefined) this.#lastAlive.set(session, { zxid });
    else if (zxid > last.zxid) last.zxid = zxid;
  }

  build(): CompletionLists {
    return {
      answered: this.#answered,
      // A read has the zxid of the last transaction before it, which may itself be older than the history.
      floor: this.#firstWrite === Infinity ? this.#firstRead + 1 : this.#firstWrite,
      newestReplies: this.#newestReplies,
      lastAlive: this.#lastAlive,
    };
  }
}

/** Sorts the calls into the lists. The calls must have their outcomes and their `syncedSince` by now. */
export function listByInvocation(calls: readonly ZnodeCall[]): InvocationLists {
  const lists = emptyLists();
  calls.forEach((call) => addInvoked(lists, call));
  return lists;
}

type GrowingLists = ReturnType<typeof emptyLists>;

function emptyLists() {
  return {
    writesWithZxid: [] as ZnodeCall[],
    open: [] as ZnodeCall[],
    creates: [] as ZnodeCall[],
    closings: [] as ZnodeCall[],
    watching: [] as ZnodeCall[],
    syncedReads: [] as ZnodeCall[],
    deletablePaths: new Set<string>(),
  };
}

function addInvoked(lists: GrowingLists, call: ZnodeCall): void {
  const { op } = call;
  if (call.hasOwnZxid) lists.writesWithZxid.push(call);
  // A successful write whose reply has no zxid is open, too: it has happened, but at an unknown place.
  else if (call.outcome === "unknown" || (call.outcome === "ok" && call.isWrite)) lists.open.push(call);
  if (call.setsWatches || op === "removeWatches" || op === "checkWatches") lists.watching.push(call);
  if (call.syncedSince !== undefined) lists.syncedReads.push(call);

  if (op === "create") lists.creates.push(call);
  if (op === "closeSession") lists.closings.push(call);
  if (op !== "create" && op !== "delete" && op !== "multi") return;
  // Ephemeral, container and TTL nodes disappear without a delete request.
  for (const part of op === "multi" ? call.operations : [call])
    if (part.op === "delete" || (part.op === "create" && part.mode !== "persistent"))
      lists.deletablePaths.add(part.path);
}

/**
 * The newest zxid of one kind of reply, at each event of the history. It keeps only the replies that raise
 * that zxid: of the zxids 3 5 4 5 8, it keeps 3, the first 5, and 8. So both their completions and their zxids ascend.
 */
class NewestReplyIndex {
  readonly #calls: ZnodeCall[] = [];

  /** Calls must be added in the order of their completions. */
  add(call: ZnodeCall): void {
    if (call.zxid > (this.#calls.at(-1)?.zxid ?? 0)) this.#calls.push(call);
  }

  /** The reply with the newest zxid among those before the event. */
  before(index: number): ZnodeCall | undefined {
    return this.#calls[searchIndex(this.#calls, (call) => call.completedAt >= index) - 1];
  }

  /** Like `before`, for calls with indexes that never decrease. */
  cursor(): (index: number) => ZnodeCall | undefined {
    let next = 0;
    return (index) => {
      while ((this.#calls[next]?.completedAt ?? Infinity) < index) next++;
      return this.#calls[next - 1];
    };
  }

  firstAbove(zxid: Zxid): ZnodeCall | undefined {
    return searchFirst(this.#calls, (call) => call.zxid >= zxid + 1);
  }
}

/** The newest zxid that replies had shown at each moment. */
class NewestReplies {
  readonly writes: NewestReplyIndex = new NewestReplyIndex();
  readonly reads: NewestReplyIndex = new NewestReplyIndex();

  /** Calls must be added in the order of their completions. */
  add(call: ZnodeCall): void {
    if (call.hasOwnZxid) this.writes.add(call);
    else if (!call.isWrite) this.reads.add(call);
  }
}

/** A check that receives the calls in the order of their invocations. */
export type CallVisitor = (call: ZnodeCall) => void;

/** This many calls, with everything that they refer to, fit into a processor's cache. */
const blockCalls = 512;

/**
 * Passes the calls to all checks, in order and block by block. So the processor fetches what the calls refer
 * to only once.
 */
export function visitCalls(calls: readonly ZnodeCall[], visitors: readonly CallVisitor[]): void {
  for (let from = 0; from < calls.length; from += blockCalls) {
    const block = calls.slice(from, from + blockCalls);
    for (const visit of visitors) block.forEach(visit);
  }
}
