import { isSequential, parentPath, requestedNames } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { appendTo } from "../../../support/collections.ts";
import type { ZnodeCall, WritePart } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { firstAtLeast } from "../../../../model/ascending.ts";

/** A write whose zxid no response gives. It took effect at most once, above `after` and up to `upTo`. */
export interface UnansweredWrite {
  readonly call: ZnodeCall;
  after: Zxid;
  upTo: Zxid;
}

export interface UnansweredPart {
  readonly write: UnansweredWrite;
  readonly part: WritePart;
}

/** An operation on a znode, or on any of its children. */
export type CauseKind = WritePart["op"] | "create child" | "delete child";

const none: readonly UnansweredPart[] = [];

/** Unanswered writes, by the znodes that they would change. */
export class UnansweredWrites {
  readonly #byKind = new Map<CauseKind | "create sequential", Map<string, UnansweredPart[]>>();

  constructor(writes: readonly UnansweredWrite[]) {
    for (const write of writes) for (const part of write.call.parts) this.#add({ write, part });
  }

  #add(cause: UnansweredPart): void {
    const { part } = cause;
    const add = (kind: CauseKind | "create sequential", path: string): void => {
      const byPath = this.#byKind.getOrInsertComputed(kind, () => new Map<string, UnansweredPart[]>());
      appendTo(byPath, path, cause);
    };
    add(part.op === "create" && isSequential(part.mode) ? "create sequential" : part.op, part.path);
    if (part.op === "create" || part.op === "delete") add(`${part.op} child`, parentPath(part.path));
  }

  /** `mayBeSequential` is false if no sequential create can have got this path. */
  find(kind: CauseKind, path: string, mayBeSequential: boolean = true): readonly UnansweredPart[] {
    const causes = this.#byKind.get(kind)?.get(path) ?? none;
    const byPrefix = kind === "create" && mayBeSequential ? this.#byKind.get("create sequential") : undefined;
    if (byPrefix === undefined) return causes;
    return causes.concat(...requestedNames(path).map((prefix) => byPrefix.get(prefix) ?? none));
  }
}

/**
 * The unanswered writes of a history with one clock, except the `logged` ones. Each follows all that was
 * seen before it was sent, and precedes the later writes of its session.
 */
export function unansweredWritesOf(
  history: ZookeeperHistory,
  logged: ReadonlySet<ZnodeCall | undefined>,
): UnansweredWrite[] {
  const calls = history.open.filter((call) => call.parts.length > 0 && !logged.has(call));
  if (calls.length === 0) return [];
  const bySession = Map.groupBy(history.writesWithZxid, ({ session }) => session);
  const laterBySession = new Map<string, LaterWrites>();
  return calls.map((call) => {
    const { session, invokedAt } = call;
    const later = laterBySession.getOrInsertComputed(
      session,
      () => new LaterWrites(bySession.get(session) ?? []),
    );
    const after = newestSeenBefore(call, history);
    return { call, after, upTo: later.leastAfter(invokedAt) - 1 };
  });
}

/** The newest zxid that any response had shown when the request was sent. */
export function newestSeenBefore(
  { invokedAt }: ZnodeCall,
  { newestReplies: { reads, writes } }: ZookeeperHistory,
): Zxid {
  return Math.max(reads.before(invokedAt)?.zxid ?? 0, writes.before(invokedAt)?.zxid ?? 0);
}

/**
 * Finds the least zxid among the acknowledged writes that were invoked at or after an event of the history:
 *
 *     #invokedAt     10   20   30
 *     zxid            5    9    7
 *     #leastZxids     5    7    7   Infinity
 */
class LaterWrites {
  readonly #invokedAt: readonly number[];
  /** For each write: the least zxid among it and all later ones. The extra element stands for no write. */
  readonly #leastZxids: Float64Array;

  /** `writes` are in the order of their invocations. */
  constructor(writes: readonly ZnodeCall[]) {
    this.#invokedAt = writes.map((call) => call.invokedAt);
    this.#leastZxids = new Float64Array(writes.length + 1).fill(Infinity);
    for (let i = writes.length - 1; i >= 0; i--)
      this.#leastZxids[i] = Math.min(this.#leastZxids[i + 1]!, writes[i]!.zxid);
  }

  /** The least zxid of a write that was invoked at the event `index` or later, or Infinity. O(log n). */
  leastAfter(index: number): Zxid {
    return this.#leastZxids[firstAtLeast(this.#invokedAt, index)]!;
  }
}
