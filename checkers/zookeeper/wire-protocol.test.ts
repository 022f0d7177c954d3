import { expect, test } from "vitest";
import { HistoryBuilder, brokeProtocol, sessionEventDraft } from "../../model/index.ts";
import { checkWireProtocol } from "./wire-protocol.ts";

function verdictOn(abandonedAt: string, found: number) {
  const [history, who] = [new HistoryBuilder(), { session: "0x1", process: 0 }];
  const reason = `server-1 ${brokeProtocol}: xid: expected 42, the oldest open request's, found ${found}`;
  history.add(sessionEventDraft({ f: "connect-failed", ...who, server: abandonedAt }));
  history.add(sessionEventDraft({ f: "disconnect", ...who, server: "server-1", reason }));
  return checkWireProtocol(history.events);
}

test("a skipped answer is the known defect only after an unfinished handshake with another server", () => {
  expect(verdictOn("server-2", 44)).toMatchObject({ verdict: "violated", causedBy: "skipped-answer" });
  for (const verdict of [verdictOn("server-1", 44), verdictOn("server-2", 41)])
    expect([verdict.verdict, verdict.causedBy]).toEqual(["violated", undefined]);
});
