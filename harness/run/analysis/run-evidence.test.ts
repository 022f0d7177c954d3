import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { HistoryBuilder, type Event, type EventDraft, sessionEventDraft } from "../../../model/index.ts";
import type { RunEvidence } from "../../../results/index.ts";
import { tallyFaults } from "../../../results/text/index.ts";
import { evidenceLines } from "../../commands/run/evidence-text.ts";
import type { TimedFault } from "../../schedules/schedule.ts";
import { readServerLogs } from "./server-logs.ts";
import { runEvidence } from "./run-evidence.ts";

let logs = "";
beforeEach(() => (logs = mkdtempSync(join(tmpdir(), "zabcheck-evidence-"))));
afterEach(() => rmSync(logs, { recursive: true, force: true }));

const ms = 1_000_000;
const session = "0x1";

/** Events at times in ms. There is a fault from 10 s to 20 s, and each test adds other events. */
class TerminalSummary {
  readonly #builder = new HistoryBuilder();

  get events(): readonly Event[] {
    return this.#builder.events;
  }

  add(atMs: number, draft: EventDraft): this {
    this.#builder.at(atMs * ms).add(draft);
    return this;
  }

  fault(atMs: number, id: number, action: string): this {
    const fault = { kind: "pause", servers: ["s1"] };
    const more = action === "apply" ? { plan: { target: "leader" }, fault } : {};
    return this.add(atMs, { process: "faults", type: "info", f: "pause", value: { id, action, ...more } });
  }

  read(fromMs: number, toMs: number, how: "ok" | "info" = "ok", watch = false): this {
    const value = { path: "/a", ...(watch ? { watch } : {}) };
    this.#builder.at(fromMs * ms).invoke(0, "getData", value);
    this.#builder.at(toMs * ms);
    if (how === "ok") this.#builder.ok(0, value, { session, server: "s1" });
    else this.#builder.info(0, value, { session, error: "no response" });
    return this;
  }

  /** Quick responses, one each second. */
  quiet(fromMs: number, toMs: number): this {
    for (let at = fromMs; at < toMs; at += 1000) this.read(at, at + 2);
    return this;
  }

  ends(atMs: number, reason: string): this {
    return this.add(atMs, sessionEventDraft({ f: "disconnect", session, process: 0, server: "s1", reason }));
  }

  connects(atMs: number, server: string): this {
    const resumed = { resumed: atMs > 0, timeoutMs: 2000, lastZxidSeen: 0 };
    return this.add(atMs, sessionEventDraft({ f: "connect", session, process: 0, server, ...resumed }));
  }
}

const pause = { startMs: 10_000, holdMs: 10_000, family: "pause", plan: { target: "leader" } } as const;

async function evidenceOf(
  summary: TerminalSummary,
  faults: readonly TimedFault[] = [pause],
  zeroMs = 0,
): Promise<RunEvidence> {
  const { events } = summary;
  return runEvidence({
    events,
    schedule: { faults, steps: [] },
    verdicts: [
      {
        name: "staleness",
        verdict: "holds",
        detail: "",
        counts: { reads: 9 },
        tolerated: { "stale reads": 4 },
      },
    ],
    logs: await readServerLogs({ events, kind: "embedded", folder: logs, zeroMs }),
    zeroMs,
    stoppedNs: events.at(-1)?.time ?? 0,
  });
}

function log(server: string, ...notes: readonly string[]): void {
  mkdirSync(join(logs, server), { recursive: true });
  writeFileSync(join(logs, server, "server.log"), `${notes.join("\n")}\n`);
}

/** A fault from 10 s to 20 s, and events during that time. */
function during(what: (summary: TerminalSummary) => void): TerminalSummary {
  const summary = new TerminalSummary()
    .quiet(0, 10_000)
    .fault(10_000, 0, "apply")
    .fault(10_001, 0, "applied");
  what(summary);
  return summary.fault(20_000, 0, "undone").quiet(40_000, 45_000);
}

test("names a fault without an effect", async () => {
  const evidence = await evidenceOf(during((summary) => summary.quiet(11_000, 20_000)));
  expect(evidence.faults[0]).toMatchObject({
    label: "pause leader: s1",
    outcome: "applied",
    effects: {},
  });
  expect(tallyFaults(evidence).idle.map(({ id }) => id)).toEqual([0]);
  expect(evidenceLines(evidence).at(-1)).toBe("no effect pause leader: s1 (fault 0)");
});

test("counts a lost connection as an effect, but not one that its client closed", async () => {
  const lost = await evidenceOf(
    during((summary) => summary.ends(12_000, "the server closed the connection")),
  );
  expect([lost.disconnections, lost.faults[0]?.effects]).toEqual([1, { disconnections: 1 }]);
  const left = await evidenceOf(during((summary) => summary.ends(12_000, "moves to another server")));
  expect([left.disconnections, left.faults[0]?.effects]).toEqual([0, {}]);
});

test("counts unanswered operations, which are an effect", async () => {
  const evidence = await evidenceOf(during((summary) => summary.read(12_000, 13_000, "info")));
  expect(evidence.unanswered).toBe(1);
  expect(evidence.faults[0]?.effects).toEqual({ unanswered: 1 });
});

test("counts answers that take three times as long as usual as an effect, except for a single one among many", async () => {
  const slow = during((summary) => {
    for (let at = 11_000; at < 20_000; at += 1000) summary.read(at, at + 400);
  });
  expect((await evidenceOf(slow)).faults[0]?.effects).toEqual({ "slow responses": 9 });
  const once = during((summary) => summary.quiet(11_000, 19_000).read(19_000, 19_500));
  expect((await evidenceOf(once)).faults[0]?.effects).toEqual({});
});

test("counts events in the servers' logs, and converts their times to the history's clock", async () => {
  log(
    "s1",
    "1.000000 starts",
    "2.000000 leads in epoch 1, 0 transactions",
    "15.000000 looks for a leader: x",
  );
  log("s2", "1.000000 starts", "16.000000 synchronized by TRUNC, epoch 2, 9 transactions");
  log("s3", "1.000000 starts", "16.000000 leads in epoch 2, 9 transactions");
  const evidence = await evidenceOf(during((summary) => summary.quiet(11_000, 20_000)));
  expect(evidence).toMatchObject({
    elections: 2,
    deposedLeaders: 1,
    synchronizations: { DIFF: 0, TRUNC: 1, SNAP: 0 },
  });
  const effects = { "deposed leaders": 1, elections: 1, synchronizations: 1 };
  expect(evidence.faults[0]?.effects).toEqual(effects);
  // The history begins 7 seconds after the ensemble. The election was before the fault.
  const later = await evidenceOf(
    during((summary) => summary.quiet(11_000, 20_000)),
    [pause],
    7000,
  );
  expect(later.faults[0]?.effects).toEqual({});
  // The times of a log whose clock is hours off are ignored, its other content is not.
  const turned = await evidenceOf(
    during((summary) => summary.quiet(11_000, 20_000)),
    [pause],
    -3_600_000,
  );
  expect([turned.elections, turned.faults[0]?.effects]).toEqual([2, {}]);
});

test("says that elections are unknown without logs", async () => {
  const evidence = await evidenceOf(during((summary) => summary.quiet(11_000, 20_000)));
  expect([evidence.elections, evidence.deposedLeaders, evidence.synchronizations]).toEqual([
    null,
    null,
    null,
  ]);
  expect(evidenceLines(evidence)[0]).toContain("elections and synchronizations unknown");
});

test("counts operations in flight and pending watches at the beginning of a fault", async () => {
  const summary = new TerminalSummary()
    .connects(0, "s1")
    .read(1000, 1001, "ok", true)
    .read(2000, 2001, "ok", true);
  summary.add(9_000, {
    process: 3,
    type: "invoke",
    f: "setData",
    value: { path: "/b", data: "1", version: -1 },
  });
  summary.fault(10_000, 0, "apply").fault(10_001, 0, "applied").fault(20_000, 0, "undone");
  summary.add(20_500, {
    process: "watches",
    type: "info",
    f: "NodeDataChanged",
    value: { path: "/a", session, process: 0, watchZxid: -1 },
  });
  summary.fault(21_000, 1, "apply").fault(21_001, 1, "applied").fault(22_000, 1, "undone");
  const { faults } = await evidenceOf(summary, [pause, pause]);
  expect(
    faults.map(({ operationsInFlight, watchesPending }) => [operationsInFlight, watchesPending]),
  ).toEqual([
    [1, 1],
    [1, 0],
  ]);
});

test("counts a session that continues on another server as moved, but not one that returns", async () => {
  const summary = new TerminalSummary().connects(0, "s1").connects(1000, "s1").connects(2000, "s2");
  summary.add(3000, sessionEventDraft({ f: "session-expired", session, process: 0 }));
  const evidence = await evidenceOf(summary, []);
  expect([evidence.movedSessions, evidence.expiredSessions, evidence.staleReads]).toEqual([1, 1, 4]);
  expect(evidence.staleSyncedReads).toBeNull();
});

test("counts what happens shortly after a fault as its effect, until the next one begins", async () => {
  const after = new TerminalSummary()
    .fault(10_000, 0, "apply")
    .fault(10_001, 0, "applied")
    .fault(20_000, 0, "undone");
  after.ends(21_000, "lost");
  expect((await evidenceOf(after)).faults[0]?.effects).toEqual({ disconnections: 1 });
  const next = new TerminalSummary()
    .fault(10_000, 0, "apply")
    .fault(10_001, 0, "applied")
    .fault(20_000, 0, "undone");
  next.fault(20_500, 1, "apply").fault(20_501, 1, "applied").ends(21_000, "lost").fault(30_000, 1, "undone");
  const { faults } = await evidenceOf(next, [pause, pause]);
  expect(faults.map(({ effects }) => effects)).toEqual([{}, { disconnections: 1 }]);
});

test("distinguishes skipped, failed and unreached faults from those without an effect", async () => {
  const summary = new TerminalSummary()
    .fault(1000, 0, "skipped")
    .fault(2000, 1, "apply")
    .fault(2001, 1, "failed");
  const evidence = await evidenceOf(summary, [pause, pause, pause]);
  expect(tallyFaults(evidence).missing.map(({ outcome }) => outcome)).toEqual([
    "skipped",
    "failed",
    "not reached",
  ]);
  expect(tallyFaults(evidence).idle).toEqual([]);
  expect(evidenceLines(evidence).at(-1)).toContain("not reached: pause leader (fault 2)");
});
