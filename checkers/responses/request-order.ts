import { type Event, isResponse } from "../../model/history/index.ts";
import { isWrite, sessionsProcess, refusalIn } from "../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../model/zxid.ts";
import { blameAll } from "../blame.ts";
import { groupBy } from "../group-by.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import type { CommittedLog } from "../transaction-logs/index.ts";
import type { Verdict } from "../verdict.ts";
import { type Exchange, referTo, pathOf } from "./exchanges.ts";
import { writesByHeader } from "./logged-writes.ts";

/** A write that the log has behind a later one of its session, or behind itself. */
interface LateWrite {
  /** The late write's request and response. */
  readonly exchange: Exchange;
  readonly zxid: Zxid;
  /** The write that has overtaken it; the same as `exchange` if it is logged twice. */
  readonly after: Exchange;
}

/**
 * Checks that the writes of each session take effect in the order in which it sent them, and at most once.
 * That includes unanswered writes. O(n).
 *
 * For example, a client sends A, loses its connection, and sends B through another server. A may be lost. But
 * if the log has B and then A, A is *late*. A transaction names its request by session and xid.
 */
export function checkRequestOrder(
  { records }: CommittedLog,
  exchanges: readonly Exchange[],
  events: readonly Event[],
  hasLocalSessions: boolean,
): Verdict {
  const guarantee = new GuaranteeCheck(
    "request-order",
    "The log has the writes of each session in the order in which it sent them.",
  );
  const requestOf = writesByHeader(exchanges);
  // By session: of its logged writes so far, the one that it sent last.
  const newest = new Map<string, Exchange>();
  const lateWrites: LateWrite[] = [];
  const endOfSession = new Map<string, Zxid>();
  for (const { header, body } of records.map(({ transaction }) => transaction)) {
    if (body.type === "closeSession" && !endOfSession.has(header.session))
      endOfSession.set(header.session, header.zxid);
    const exchange = requestOf(header);
    // A refused write is logged too, but it has no effect, so its place does not matter.
    if (exchange === undefined || refusalIn(body) !== undefined || body.type === "closeSession") continue;
    const previous = newest.get(header.session);
    if (previous === undefined) {
      newest.set(header.session, exchange);
      continue;
    }

    guarantee.checked();
    // The comparison is strict, so a write that is logged twice in a row counts as late behind itself.
    const isInOrder = previous.invocation.index < exchange.invocation.index;
    if (isInOrder) newest.set(header.session, exchange);
    else lateWrites.push({ exchange, zxid: header.zxid, after: previous });
  }

  for (const write of lateWrites) {
    const { exchange, zxid, after } = write;
    const hasEnded = zxid > (endOfSession.get(exchange.connection.session) ?? Infinity);
    guarantee.broken({
      kind: classifyLateWrite(write, hasLocalSessions && hasEnded, events),
      details: { write: referTo(exchange), zxid, after: referTo(after) },
      at: after.completion,
      with: [exchange.invocation, exchange.completion, after.invocation],
      blame: blameAll([exchange.completion.server]),
      path: pathOf(exchange.request),
      zxid,
    });
  }
  return guarantee.verdict(
    "the log has each session's writes in the order in which it sent them",
    "pairs of writes",
  );
}

/**
 * Leaves out the sessions whose writes a log cannot identify. Some clients, such as kazoo, count their xids
 * again on each connection. Apache's clients do not.
 */
export function withGrowingXids(exchanges: readonly Exchange[]): readonly Exchange[] {
  const writes = exchanges.filter(({ request }) => isWrite(request));
  const bySession = groupBy(writes, ({ connection }) => connection.session);
  return [...bySession.values()].filter(hasGrowingXids).flat();
}

function hasGrowingXids(writes: readonly Exchange[]): boolean {
  const xids = writes
    .toSorted((a, b) => a.invocation.index - b.invocation.index)
    .map(({ completion }) => completion.xid ?? 0);
  return xids.every((xid, index) => xid > (xids[index - 1] ?? 0));
}

/**
 * A leader should refuse a write that comes through a server which the session has left. The kind says how
 * the write may have got past that:
 * - after its end (`passesForLocal`), the leader no longer knows the session, and takes it for a local one;
 * - after its return, the session belongs to the old server again.
 */
function classifyLateWrite(
  { exchange, zxid, after }: LateWrite,
  passesForLocal: boolean,
  events: readonly Event[],
) {
  if (exchange === after) return "repeated-write";
  if (passesForLocal && !isResponse(exchange.completion)) return "late-write-after-end";
  return hasReturned(exchange, zxid, events) ? "late-write-after-return" : "late-write";
}

/**
 * True if the session contacted the server of its unanswered write again, before the session had seen that
 * write's zxid or a later one.
 */
function hasReturned({ completion, connection }: Exchange, zxid: Zxid, events: readonly Event[]): boolean {
  if (isResponse(completion)) return false;
  for (let at = completion.index; at < events.length; at++) {
    const event = events[at]!;
    if (event.session !== connection.session) continue;
    const isConnect = event.process === sessionsProcess && event.f.startsWith("connect");
    if (isConnect && event.server === completion.server) return true;
    // The session has been served elsewhere since that transaction.
    if ((event.zxid ?? 0) >= zxid) return false;
  }
  return false;
}
