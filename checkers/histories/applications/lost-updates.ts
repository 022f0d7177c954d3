import type { Zxid } from "../../../model/zxid.ts";
import { firstThat } from "../../../model/ascending.ts";
import { appendTo } from "../../support/collections.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { BrokenGuarantee } from "../../verdicts/guarantee-check.ts";
import type { Doubt } from "../../verdicts/sentences/index.ts";
import { type ZnodeCall, anyVersion } from "../zookeeper/history/calls.ts";
import { referTo } from "../zookeeper/history/describe.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import type { ElectionOptions, GuardedWrite } from "./ownership.ts";

/*
 * A *lost update*: a session reads a guarded znode, another session writes it, and the first then overwrites
 * it without a condition and without reading again. Each has held the lock for its write, but the read came
 * too early.
 *
 * Traffic does not show what a write was computed from, so the session's habit decides:
 *
 *     it never reads the znode, or always writes the same data        no finding
 *     it reads, without a watch, before each of its writes            a violation
 *     it follows the znode by a watch, or also writes without a read  undecided
 */

/** A response that has shown a session the data of a znode. */
interface ValueRead {
  readonly call: ZnodeCall;
  /** The data has all writes up to this one. */
  readonly zxid: Zxid;
}

/** A setData, and what its session had last read before it. */
interface Update {
  readonly call: ZnodeCall;
  readonly data: string | null;
  readonly isConditional: boolean;
  readonly read: ValueRead | undefined;
  /** The session's previous write, if that came after the read. */
  readonly cached: ZnodeCall | undefined;
}

/** `writes` are in the order of their zxids. O(n log n). */
export function findLostUpdates(
  history: ZookeeperHistory,
  writes: readonly GuardedWrite[],
  options: ElectionOptions,
): readonly BrokenGuarantee[] {
  const reads = readsBySessionAndPath(history);
  const findings: BrokenGuarantee[] = [];
  for (const [path, ofPath] of Map.groupBy(writes, (write) => write.path)) {
    const calls = ofPath.map(({ call }) => call).filter(({ op }) => op !== "setACL");
    for (const [session, own] of Map.groupBy(calls, (call) => call.session)) {
      const updates = updatesOf(own, path, reads.get(`${session} ${path}`) ?? []);
      if (updates.length > 1 && updates.every(({ data }) => data === updates[0]!.data)) continue;
      const alwaysReads = updates.every(({ read, cached }) => read !== undefined && cached === undefined);

      for (const { call, isConditional, read, cached } of updates) {
        if (isConditional || read === undefined) continue;
        const knownZxid = cached?.zxid ?? read.zxid;
        const missed = calls[firstThat(calls.length, (at) => calls[at]!.zxid > knownZxid)];
        if (missed === undefined || missed.zxid >= call.zxid || missed.session === session) continue;
        const isHabit = alwaysReads && !read.call.setsWatches;
        findings.push({
          kind: "lost-update",
          details: {
            session,
            guarded: path,
            write: referTo(call),
            read: referTo(read.call),
            missed: referTo(missed),
          },
          at: call.reply,
          with: [read.call.invocation, read.call.reply, missed.reply, call.invocation],
          blame: unknownBlame,
          path: options.election,
          doubt: isHabit ? doubtAboutTraffic(read.call, call, history, options) : "blind-write",
        });
      }
    }
  }
  return findings;
}

function updatesOf(own: readonly ZnodeCall[], path: string, reads: readonly ValueRead[]): readonly Update[] {
  return own.flatMap((call, position) => {
    const parts = call.parts.filter((part) => part.path === path);
    const setData = parts.find((part) => part.op === "setData");
    if (setData === undefined) return [];
    const read = reads[firstThat(reads.length, (at) => reads[at]!.call.completedAt > call.invokedAt) - 1];
    const previous = own[position - 1];
    const cached =
      read !== undefined && previous !== undefined && previous.zxid > read.call.zxid ? previous : undefined;
    // A multi may check any znode that changes with this one, such as a counter of epochs.
    const isConditional = call.parts.some((part) => "version" in part && part.version !== anyVersion);
    return { call, data: setData.data, isConditional, read, cached };
  });
}

/** Each list is in the order of the responses. */
function readsBySessionAndPath({ answered }: ZookeeperHistory): ReadonlyMap<string, readonly ValueRead[]> {
  const reads = new Map<string, ValueRead[]>();
  for (const call of answered) {
    if (call.outcome !== "ok") continue;
    const { op, session, zxid } = call;
    if (op === "getData") appendTo(reads, `${session} ${call.path}`, { call, zxid });
    if (op !== "multiRead") continue;
    for (const part of call.request["operations"] as readonly { op: string; path: string }[])
      if (part.op === "getData") appendTo(reads, `${session} ${part.path}`, { call, zxid });
  }
  return reads;
}

/** A capture has all requests of one connection, unless it lacks packets. */
function doubtAboutTraffic(
  read: ZnodeCall,
  write: ZnodeCall,
  { sessions }: ZookeeperHistory,
  { hasAllRequests }: ElectionOptions,
): Doubt | undefined {
  if (hasAllRequests === true) return undefined;
  const hasGap = sessions.some(
    ({ event, index }) =>
      event.f === "disconnect" &&
      event.session === write.session &&
      read.invokedAt < index &&
      index < write.invokedAt,
  );
  return hasGap || read.server !== write.server ? "unseen-requests" : undefined;
}
