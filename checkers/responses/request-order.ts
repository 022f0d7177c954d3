import { type Event, isResponse } from "../../model/history/index.ts";
import { isWrite, sessionsProcess, refusalIn } from "../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../model/zxid.ts";
import { blameAll } from "../blame.ts";
import { groupBy } from "../group-by.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import type { CommittedLog } from "../transaction-logs/index.ts";
import type { Verdict } from "../verdict.ts";
import { type Exchange, referTo, writesByHeader, pathOf } from "./exchanges.ts";

/** A write that the log has behind a later one of its session, or behind itself. */
interface LateWrite {
  readonly exchange: Exchange;
  readonly zxid: Zxid;
  readonly after: Exchange;
}

/**
 * Checks that the writes of each session take effect in the order in which it sent them, and at most once.
 * That includes unanswered writes. O(n).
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
  const late: LateWrite[] = [];
  const endOfSession = new Map<string, Zxid>();
  for (const { header, body } of records.map(({ transaction }) => transaction)) {
    if (body.type === "closeSession" && !endOfSession.has(header.session))
      endOfSession.set(header.session, header.zxid);
    const exchange = requestOf(header);
    if (exchange === undefined || refusalIn(body) !== undefined || body.type === "closeSession") continue;
    const before = newest.get(header.session);
    if (before !== undefined) guarantee.checked();
    if (before !== undefined && before.invocation.index >= exchange.invocation.index)
      late.push({ exchange, zxid: header.zxid, after: before });
    else newest.set(header.session, exchange);
  }

  for (const write of late) {
    const { exchange, zxid, after } = write;
    const hasEnded = zxid > (endOfSession.get(exchange.connectionState.session) ?? Infinity);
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
  return [...groupBy(writes, ({ connectionState }) => connectionState.session).values()].flatMap(
    (sessionWrites) => {
      const xids = sessionWrites
        .toSorted((one, other) => one.invocation.index - other.invocation.index)
        .map(({ completion }) => completion.xid ?? 0);
      return xids.every((xid, at) => xid > (xids[at - 1] ?? 0)) ? sessionWrites : [];
    },
  );
}

/**
 * `passesForLocal`: its session had ended, and the leader takes a session that it does not know for a local
 * one.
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
 * True if the session contacted the server of its unanswered write again, before anybody had seen that
 * write's zxid.
 */
function hasReturned(
  { completion, connectionState }: Exchange,
  zxid: Zxid,
  events: readonly Event[],
): boolean {
  if (isResponse(completion)) return false;
  for (let at = completion.index; at < events.length; at++) {
    const event = events[at]!;
    if (event.session !== connectionState.session) continue;
    const isConnect = event.process === sessionsProcess && event.f.startsWith("connect");
    if (isConnect && event.server === completion.server) return true;
    // The session has been served elsewhere since that transaction.
    if ((event.zxid ?? 0) >= zxid) return false;
  }
  return false;
}
