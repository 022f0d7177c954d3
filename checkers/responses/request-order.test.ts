import { expect, test } from "vitest";
import {
  HistoryBuilder,
  sessionEventDraft,
  znodeCompletion,
  znodeInvocation,
  ZnodeTree,
  type LoggedTransaction,
} from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { collectExchanges } from "./exchanges.ts";
import { checkRequestOrder, withGrowingXids } from "./request-order.ts";

const session = "0x1";
/** Stands for the end of the session among the logged writes. */
const close = 0;
const request = { op: "setData", path: "/a", data: "", version: -1 } as const;

/** Write 1 stays unanswered on s1, and write 2 is answered by s2. Then the session may go to `next`. */
function verdictOn(logged: readonly number[], next?: string, hasLocalSessions = false): Verdict {
  const history = new HistoryBuilder();
  const connect = (server: string): unknown =>
    history.add(
      sessionEventDraft({
        f: "connect",
        session,
        server,
        process: 0,
        resumed: true,
        timeoutMs: 2000,
        lastZxidSeen: 0,
      }),
    );
  for (const xid of [1, 2]) {
    const where = { session, server: `s${xid}` };
    const response = { error: null, zxid: logged.indexOf(2) + 1, result: {} };
    connect(where.server);
    history.add({ ...znodeInvocation(xid, request), ...where });
    history.add(
      znodeCompletion(
        xid,
        request,
        xid === 1 ? { outcome: "unknown", reason: "timeout", xid } : { outcome: "answered", response, xid },
        where,
      ),
    );
  }
  if (next !== undefined) connect(next);
  const records = logged.map((cxid, at): LoggedTransaction => ({
    transaction: {
      header: { session, cxid, zxid: at + 1, timeMs: 0 },
      body:
        cxid === close
          ? { type: "closeSession", paths: [] }
          : { type: "setData", path: "/a", data: "", version: at },
    },
    offset: 0,
    content: "",
  }));
  const { events } = history;
  return checkRequestOrder(
    { start: new ZnodeTree(), records },
    collectExchanges(events),
    events,
    hasLocalSessions,
  );
}

test("an unanswered write may take effect before the next one, or never", () => {
  expect(verdictOn([1, 2]).verdict).toBe("holds");
  expect(verdictOn([2]).verdict).toBe("holds");
});

test("a session that counts its xids again is left out, because the log cannot tell its writes apart", () => {
  const kept = (...xids: readonly number[]): number => {
    const history = new HistoryBuilder();
    const where = { session, server: "s1" };
    history.add(
      sessionEventDraft({
        f: "connect",
        ...where,
        process: 0,
        resumed: false,
        timeoutMs: 2000,
        lastZxidSeen: 0,
      }),
    );
    for (const [process, xid] of xids.entries()) {
      history.add({ ...znodeInvocation(process, request), ...where });
      history.add(znodeCompletion(process, request, { outcome: "unknown", reason: "timeout", xid }, where));
    }
    return withGrowingXids(collectExchanges(history.events)).length;
  };
  expect([kept(1, 2, 5), kept(1, 2, 1), kept(3, 3)]).toEqual([3, 0, 0]);
});

test.each([
  ["late-write-after-return", [2, 1], "s1"],
  ["late-write", [2, 1], undefined],
  ["late-write", [2, 1], "s3"],
  ["repeated-write", [1, 1, 2], "s1"],
])("%s: the log has the writes %j, and the session went on to %s", (kind, order, server) => {
  expect(verdictOn(order, server)).toMatchObject({
    verdict: "violated",
    findings: [{ kind, blame: { all: ["s1"] } }],
  });
});

test.each([
  ["late-write-after-end", [2, close, 1], true],
  ["late-write", [2, close, 1], false],
  ["late-write", [2, 1, close], true],
  ["repeated-write", [1, close, 1], true],
])("%s: the log has %j, with local sessions: %s", (kind, order, hasLocalSessions) => {
  expect(verdictOn(order, undefined, hasLocalSessions).findings).toMatchObject([{ kind }]);
});
