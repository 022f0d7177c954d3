import { expect, test } from "vitest";
import { HistoryBuilder, sessionEventDraft, type ProtocolBreach } from "../../../model/index.ts";
import { checkWireProtocol } from "./connection-checks.ts";

/** The findings if a connection with three open requests ends like this. */
function findingsOn(end: { readonly reason: string; readonly breach?: ProtocolBreach }) {
  const [history, session] = [new HistoryBuilder(), "0x1"];
  const requests = ["multi", "create", "getData"];
  requests.forEach((f, process) => history.invoke(process, f, null));
  history.add(sessionEventDraft({ f: "disconnect", session, process: 0, server: "s1", ...end }));
  requests.forEach((_, process) => history.info(process, null, { session, xid: process + 1 }));
  return checkWireProtocol(history.events).findings;
}

test("a skipped response comes with both requests", () => {
  expect(
    findingsOn({ reason: "x", breach: { kind: "skipped", skippedXid: 1, answeredXid: 3, zxid: 1 } }),
  ).toMatchObject([{ kind: "skipped-response", blame: { all: ["s1"] }, session: "0x1", events: [3, 4, 6] }]);
});

test("any other breach is a malformed response", () => {
  const malformed = [{ kind: "malformed-response", blame: { all: ["s1"] }, events: [3] }];
  expect(findingsOn({ reason: "x", breach: { kind: "malformed" } })).toMatchObject(malformed);
  expect(findingsOn({ reason: "connection reset" })).toEqual([]);
});
