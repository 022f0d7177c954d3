import {
  parentPath,
  requestedNames,
  sequenceNumber,
  type SubRequest,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { searchIndex } from "../../ascending.ts";
import { SortedCursor } from "../../collections.ts";
import { afterAllZxids, initialZxid } from "../../zxids.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

/**
 * A write that nobody answered. It may have taken effect, at most once, so it is a *candidate* for explaining
 * a change. If it was sent after a response with zxid 5, and its session's next write got zxid 9, its own
 * zxid should be 6, 7 or 8.
 */
export interface UnansweredWrite {
  readonly step: Step;
  /** The write, or the parts of a multi. */
  readonly requests: readonly SubRequest[];
  /** The newest zxid that anyone had seen when it was sent. Its own zxid is greater. */
  readonly lastSeenZxid: Zxid;
  /**
   * The zxid of the next acknowledged write of its session, before which it must take effect; `afterAllZxids`
   * if there is none.
   */
  readonly nextWriteZxid: Zxid;
}

export type CandidateKind = "create" | "delete" | "setData";

/** The unanswered writes of a history, by the paths that they would change. */
export class UnansweredWrites {
  readonly #byPath: { readonly [kind in CandidateKind]: Map<string, UnansweredWrite[]> } = {
    create: new Map(),
    delete: new Map(),
    setData: new Map(),
  };
  /** Creates of sequential nodes, by the path without the number. */
  readonly #byPrefix = new Map<string, UnansweredWrite[]>();
  /** Parents whose children an unanswered write may have changed. */
  readonly #parents = new Set<string>();
  /** Creates of ephemeral nodes, by session. */
  readonly #ephemerals = new Map<string, UnansweredWrite[]>();
  /** The paths of unanswered setACL requests. */
  readonly #acls: ReadonlySet<string>;
  readonly candidates: readonly UnansweredWrite[];
  /** Transactions below this zxid may be older than the history. */
  readonly floor: Zxid;

  constructor(history: Pick<ZookeeperHistory, "open" | "writesWithZxid" | "answered" | "floor">) {
    this.floor = history.floor;
    this.#acls = new Set(history.open.flatMap(({ op, path }) => (op === "setACL" ? [path] : [])));
    const openSteps = history.open.filter((step) => requestsOf(step).length > 0);
    const lowerBounds = newestSeen(openSteps, history.answered);
    const upperBounds = nextWrites(openSteps, history.writesWithZxid);
    this.candidates = openSteps.map((step) => ({
      step,
      requests: requestsOf(step),
      lastSeenZxid: lowerBounds.get(step)!,
      nextWriteZxid: upperBounds.get(step)!,
    }));
    for (const candidate of this.candidates)
      for (const request of candidate.requests) this.#index(candidate, request);
  }

  /** Writes that would create ephemeral nodes of the session. */
  ephemeralsOf(session: string): readonly UnansweredWrite[] {
    return this.#ephemerals.get(session) ?? none;
  }

  /** The children of the path that unanswered writes would create. */
  childrenOf(path: string): readonly string[] {
    return this.#parents.has(path)
      ? [...this.#byPath.create.keys()].filter((child) => parentPath(child) === path)
      : [];
  }

  /**
   * True if an unanswered setACL names the path. Such writes are not placed, so its `aversion` is taken as it
   * is seen.
   */
  maySetAcl(path: string): boolean {
    return this.#acls.has(path);
  }

  /** True if an unanswered write may have changed the children of the path. */
  mayChangeChildren(path: string): boolean {
    return this.#parents.has(path);
  }

  /**
   * The writes that may have changed the path: they were sent before the event with the index `seenAt`, and
   * can have taken effect by `zxid`. This ignores `nextWriteZxid`, so that a write that took effect out of
   * its session's order can still be found and reported.
   */
  find(kind: CandidateKind, path: string, zxid: Zxid, seenAt: number): UnansweredWrite[] {
    let candidates = this.#byPath[kind].get(path) ?? none;
    if (kind === "create") {
      // A request for the sequential node /lock- can have created /lock-0000000005.
      for (const prefix of requestedNames(path))
        candidates = candidates.concat(this.#byPrefix.get(prefix) ?? none);
    }
    return candidates.filter(
      (candidate) => candidate.lastSeenZxid < zxid && candidate.step.invokedAt < seenAt,
    );
  }

  #index(candidate: UnansweredWrite, request: SubRequest): void {
    if (request.op === "check") return;
    if (request.op !== "setData") this.#parents.add(parentPath(request.path));
    if (request.op === "create" && request.mode.startsWith("ephemeral"))
      addToIndex(this.#ephemerals, candidate.step.session, candidate);
    const sequential = request.op === "create" && request.mode.includes("sequential");
    const index = sequential ? this.#byPrefix : this.#byPath[request.op];
    addToIndex(index, request.path, candidate);
  }
}

const none: readonly UnansweredWrite[] = [];

/** A multi with several parts for one key is listed only once. */
function addToIndex(index: Map<string, UnansweredWrite[]>, key: string, candidate: UnansweredWrite): void {
  const list = index.get(key);
  if (list === undefined) index.set(key, [candidate]);
  else if (list.at(-1) !== candidate) list.push(candidate);
}

/** True if the request can have created the node. */
export function createsPath(request: SubRequest, path: string): boolean {
  if (request.op !== "create") return false;
  if (!request.mode.includes("sequential")) return request.path === path;
  return sequenceNumber(path, request.path) !== undefined;
}

/** The creates, deletes and setDatas of a step, or the parts of its multi. */
export function requestsOf(step: Step): readonly SubRequest[] {
  if (step.op === "multi") return step.operations;
  const isOne = step.op === "create" || step.op === "delete" || step.op === "setData";
  return isOne ? [step.writeRequest as SubRequest] : [];
}

/**
 * For each open step: the newest zxid in a reply before its invocation. One pass is enough, because
 * `openSteps` is ordered by invocation, and `answeredSteps` by completion.
 */
function newestSeen(openSteps: readonly Step[], answeredSteps: readonly Step[]): ReadonlyMap<Step, Zxid> {
  const zxidByStep = new Map<Step, Zxid>();
  const replies = new SortedCursor(answeredSteps, ({ completedAt }) => completedAt);
  let newest = initialZxid;
  for (const step of openSteps) {
    while (replies.nextKey <= step.invokedAt) newest = Math.max(newest, replies.take().zxid);
    zxidByStep.set(step, newest);
  }
  return zxidByStep;
}

/**
 * For each open step: the least zxid of a later acknowledged write of its session. Both lists are ordered by
 * invocation. This walks them backwards, and keeps the least zxid so far for each session with an open step.
 */
function nextWrites(openSteps: readonly Step[], acknowledgedSteps: readonly Step[]): ReadonlyMap<Step, Zxid> {
  const zxidByStep = new Map<Step, Zxid>();
  const leastBySession = new Map(openSteps.map(({ session }) => [session, afterAllZxids]));
  const writes = acknowledgedSteps.filter(({ session }) => leastBySession.has(session));
  for (const step of openSteps.toReversed()) {
    // `splice` cuts off the writes that were invoked after this step, so each write is visited only once.
    const laterWrites = writes.splice(searchIndex(writes, ({ invokedAt }) => invokedAt >= step.invokedAt));
    for (const { session, zxid } of laterWrites)
      leastBySession.set(session, Math.min(zxid, leastBySession.get(session)!));
    zxidByStep.set(step, leastBySession.get(step.session)!);
  }
  return zxidByStep;
}
