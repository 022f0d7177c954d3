import { refusalIn } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { blameAll } from "../../../verdicts/blame.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { ZxidScan } from "../scan/zxid-scan.ts";
import { referTo, referToWrite } from "../history/describe.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/**
 * The writes of a session take effect in the order in which it sent them, and at most once. That includes the
 * unanswered writes that a log or a Stat has placed: a client sends A, loses its connection, and sends B
 * through another server. A may be lost, but it must not follow B. O(n).
 */
export function checkClientOrder(
  history: ZookeeperHistory,
  { timeline, options }: ZxidScan,
  hasOneClock: boolean,
): Verdict {
  const guarantee = beginCheck("client-order");
  // By session: of its writes so far, the one that it sent last.
  const newest = new Map<string, ZnodeCall>();
  const ended = new Set<string>();
  const forgiven = new Set<ZnodeCall>();
  const nameless = timeline.placed
    .filter(({ paths }) => paths === undefined)
    .map((write) => ({ ...write, logged: undefined }));
  for (const { call, zxid, logged } of [...timeline.commits, ...nameless].sort((a, b) => a.zxid - b.zxid)) {
    if (logged?.body.type === "closeSession") ended.add(logged.header.session);
    if (call === undefined) continue;
    const { session } = call;
    const after = forgiven.has(call) ? call : newest.get(session);
    const isInOrder = after === undefined || after.invokedAt < call.invokedAt;
    const isHarmless = call.op === "closeSession" || (logged && refusalIn(logged.body));
    // A server upgrades and expires sessions under the xid 0, which a client may use too.
    const mayBeOfServer = logged?.header.cxid === 0;
    if (call.zxid !== zxid && isHarmless && (call !== after || mayBeOfServer)) {
      if (!mayBeOfServer) forgiven.add(call);
      if (!isInOrder) guarantee.tolerate("late closes and refusals");
      continue;
    }
    if (call.outcome === "rejected" && !call.hasOwnZxid) continue;
    const hasTwoClocks = !hasOneClock && after !== undefined && after.server !== call.server;
    if (hasTwoClocks) guarantee.count("without a common clock");
    else if (after !== undefined) guarantee.checked();
    if (isInOrder || hasTwoClocks) {
      newest.set(session, call);
      continue;
    }
    const passesForLocal = options.servers.settings?.localSessions === true && ended.has(session);
    guarantee.broken({
      kind: call === after ? "repeated-write" : kindOfLateWrite(call, zxid, passesForLocal, history),
      details: { write: referToWrite(call), zxid, after: referTo(after) },
      at: after.completion,
      with: [call.invocation, call.completion, after.invocation],
      blame: blameAll([call.server]),
      path: call.path,
      zxid,
    });
  }
  return guarantee.verdict("a client's writes apply in the order in which it sent them", "pairs of writes");
}

/**
 * A leader should refuse a write that comes through a server which the session has left. The kind says how
 * the write may have got past that:
 * - after its end, the leader no longer knows the session, and takes it for a local one;
 * - after its return, the session belongs to the old server again.
 */
function kindOfLateWrite(write: ZnodeCall, zxid: Zxid, passesForLocal: boolean, history: ZookeeperHistory) {
  if (write.isAnswered) return "reordered-writes";
  if (passesForLocal) return "late-write-after-end";
  const { session, server, completedAt } = write;
  const seenAt = history.answered.find((call) => call.session === session && call.zxid >= zxid)?.completedAt;
  const hasReturned = [...history.sessions, ...history.attempts].some(({ index, event }) => {
    const isConnect = event.f === "connect" || event.f === "connect-failed";
    const isInTime = completedAt < index && index < (seenAt ?? Infinity);
    return isConnect && isInTime && event.session === session && event.server === server;
  });
  return hasReturned ? "late-write-after-return" : "late-write";
}
