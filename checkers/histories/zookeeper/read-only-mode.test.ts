import { expect, test } from "vitest";
import { HistoryBuilder, sessionEventDraft } from "../../../model/index.ts";
import { checkReadOnlyMode } from "./connection-checks.ts";

test("only a server without a leader must refuse a global session", () => {
  const history = new HistoryBuilder();
  const connect = {
    f: "connect",
    session: "0x1",
    process: 0,
    resumed: true,
    timeoutMs: 2000,
    lastZxidSeen: 7,
  } as const;
  history.add(sessionEventDraft({ ...connect, server: "s1" }));
  expect(checkReadOnlyMode(history.events)).toEqual([]);
  history.add(sessionEventDraft({ ...connect, server: "s2", withoutLeader: true }));
  // Seen on 3.9.6: the session had expired, so the server did not know it.
  expect(checkReadOnlyMode(history.events)).toMatchObject([
    { verdict: "holds", vacuous: true, coverage: { examined: 0, skipped: 1 } },
  ]);
  history.add(sessionEventDraft({ ...connect, server: "s1" }));
  expect(checkReadOnlyMode(history.events)).toMatchObject([
    {
      verdict: "violated",
      findings: [{ kind: "leaderless-session", blame: { all: ["s2"] }, session: "0x1", events: [1] }],
      coverage: { examined: 1, skipped: 0 },
    },
  ]);
});
