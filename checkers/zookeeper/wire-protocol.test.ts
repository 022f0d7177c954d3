import { expect, test } from "vitest";
import { HistoryBuilder, brokeProtocol, sessionEventDraft } from "../../model/index.ts";
import { checkWireProtocol } from "./wire-protocol.ts";

function verdictOn(abandonedAt: string, found: number) {
  const [history, who] = [new HistoryBuilder(), { session: "0x1", process: 0 }];
  const reason = `s1 ${brokeProtocol}: xid: expected 42, the oldest open request's, found ${found}`;
  history.add(sessionEventDraft({ f: "connect-failed", ...who, server: abandonedAt }));
  history.add(sessionEventDraft({ f: "disconnect", ...who, server: "s1", reason }));
  return checkWireProtocol(history.events);
}

test("a skipped answer is the known defect only after an unfinished handshake with another server", () => {
  expect(verdictOn("s2", 44)).toMatchObject({ verdict: "violated", causedBy: "skipped-answer" });
  for (const verdict of [verdictOn("s1", 44), verdictOn("s2", 41)])
    expect([verdict.verdict, verdict.causedBy]).toEqual(["violated", undefined]);
});

test("names the request that overtook another one, and shows both", () => {
  const [history, session] = [new HistoryBuilder(), "0x1"];
  const reason = `s1 ${brokeProtocol}: xid: expected 1, the oldest open request's, found 3`;
  const requests = ["multi", "create", "getData"];
  requests.forEach((f, process) => history.invoke(process, f, null));
  history.add(sessionEventDraft({ f: "disconnect", session, process: 0, server: "s1", reason }));
  requests.forEach((f, process) =>
    history.add({ process, type: "info", f, value: null, session, xid: process + 1, error: reason }),
  );
  expect(checkWireProtocol(history.events).violation).toMatchObject({
    summary: "s1 answered getData (xid 3) before multi (xid 1), which the same session had sent first",
    events: [{ f: "disconnect" }, { f: "multi" }, { f: "getData" }],
  });
});
