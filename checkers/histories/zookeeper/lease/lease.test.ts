import { expect, test } from "vitest";
import { faultEventDraft, HistoryBuilder, sessionEventDraft } from "../../../../model/index.ts";
import { readEvents } from "../history/read-events.ts";
import { checkLeases } from "./lease.ts";

const usual = {
  firstMs: 5000,
  writeMs: 5600,
  lastMs: 5700,
  writer: "s2",
  epoch: 1,
  faultMs: -1,
  closes: false,
  hasShortSession: false,
};

/** A session of 2 s that is reported as expired at 6 s. */
function verdictOn(change: Partial<typeof usual>): string {
  const { firstMs, writeMs, lastMs, writer, epoch, faultMs, closes, hasShortSession } = {
    ...usual,
    ...change,
  };
  const own = { session: "0x1", server: "s2", zxid: 2 ** 32 + 1 };
  const history = new HistoryBuilder();
  const at = (ms: number): HistoryBuilder => history.at(ms * 1e6);
  history.add(
    sessionEventDraft({
      f: "connect",
      session: "0x1",
      server: "s2",
      process: 0,
      resumed: false,
      timeoutMs: 2000,
      lastZxidSeen: 0,
    }),
  );
  if (faultMs >= 0) {
    history.add(
      faultEventDraft({
        family: "clock",
        id: 0,
        action: "apply",
        fault: { kind: "clock", servers: ["s1"], offsetMs: 60_000 },
      }),
    );
    at(faultMs).add(faultEventDraft({ family: "clock", id: 0, action: "undone" }));
  }
  const steps: [number, () => unknown][] = [
    [firstMs, () => history.invoke(0, "exists", { path: "/" }).ok(0, {}, own)],
    [
      writeMs,
      () =>
        history
          .invoke(1, "setData", { path: "/", data: "", version: -1 })
          .ok(1, {}, { session: "0x2", server: writer, zxid: epoch * 2 ** 32 + 2 }),
    ],
    [lastMs, () => history.invoke(0, "exists", { path: "/" }).ok(0, {}, own)],
  ];
  for (const [ms, take] of steps.toSorted(([a], [b]) => a - b)) if (at(ms)) take();
  if (closes) history.invoke(0, "closeSession", {}).info(0, {}, own);
  if (hasShortSession) {
    const other = { session: "0x3", process: 2 };
    at(5750).add(
      sessionEventDraft({
        ...other,
        f: "connect",
        server: "s1",
        resumed: false,
        timeoutMs: 100,
        lastZxidSeen: 0,
      }),
    );
    at(5900).add(sessionEventDraft({ ...other, f: "session-expired" }));
  }
  at(6000).add(sessionEventDraft({ f: "session-expired", session: "0x1", process: 0 }));
  return checkLeases(readEvents(history.events), { isWhole: true, hasOneClock: true, hasAllFaults: true })
    .verdict;
}

test("a session that was active on a server that reached its leader must not expire", () => {
  expect(verdictOn({})).toBe("violated");
  expect(verdictOn({ hasShortSession: true })).toBe("violated");
  expect(verdictOn({ faultMs: 1000 })).toBe("violated");
});

test.each([
  ["it was silent until just before", { firstMs: 3000 }],
  ["the leader may not have asked yet", { writeMs: 5100 }],
  ["it may have been over before the write", { lastMs: 5500 }],
  ["only another server reached the leader", { writer: "s3" }],
  ["the leader changed", { epoch: 2 }],
])("the expiry of a busy session is only suspicious if %s", (_, change) => {
  expect(verdictOn(change)).toBe("unknown");
});

test.each([
  ["a fault was in force", { faultMs: 3000 }],
  ["its client closed it", { closes: true }],
])("an expiry is excused if %s", (_, change) => {
  expect(verdictOn(change)).toBe("holds");
});
