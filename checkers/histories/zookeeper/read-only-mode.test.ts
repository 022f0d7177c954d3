import { expect, test } from "vitest";
import { HistoryBuilder, serverFactDraft, sessionEventDraft } from "../../../model/index.ts";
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
  const answered = (zxid: number) => [
    ...history.events,
    { index: 3, time: 9, process: 0, type: "ok" as const, f: "exists", value: {}, session: "0x1", zxid },
  ];
  // Seen on 3.10.0: s2 had led, and had expired the session alone.
  const led = {
    ...serverFactDraft({ f: "role", server: "s2", role: "leader", lastZxid: 7 }),
    index: 0,
    time: 0,
  };
  expect(checkReadOnlyMode([led, ...answered(2 ** 32 + 1)])).toMatchObject([
    { verdict: "holds", vacuous: true },
  ]);
  // A follower of such a leader may have logged that end, too.
  for (const events of [history.events, answered(2 ** 32 + 1)])
    expect(checkReadOnlyMode(events)).toMatchObject([
      { verdict: "unknown", detail: expect.stringContaining("which the next leader dropped") },
    ]);
  expect(checkReadOnlyMode(answered(8))).toMatchObject([
    {
      verdict: "violated",
      findings: [{ kind: "leaderless-session", blame: { all: ["s2"] }, session: "0x1", events: [1] }],
      coverage: { examined: 1, skipped: 0 },
    },
  ]);
});
