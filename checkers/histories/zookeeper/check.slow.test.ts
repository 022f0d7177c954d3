import * as fc from "fast-check";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import type { Event } from "../../../model/index.ts";
import { readHistory } from "../readers/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { checkZookeeper } from "./check.ts";
import { type EvidenceKind, withoutEvidence } from "./testing/missing-evidence.ts";
import { type SimulatedDefect, simulatedHistory, stepChoices } from "./testing/simulated-history.ts";
import { type Caller, SmallHistory, statAt } from "./testing/small-history.ts";

function violatedIn(verdicts: readonly Verdict[]): string[] {
  return verdicts.filter(({ verdict }) => verdict === "violated").map(({ name }) => name);
}

const regressions = join(import.meta.dirname, "testing", "regressions");

describe("checkZookeeper", () => {
  test("never blames an ensemble that keeps its guarantees", async () => {
    await fc.assert(
      fc.property(stepChoices(800), (steps) => {
        const verdicts = checkZookeeper(simulatedHistory({ steps, losses: 40, expiries: 10 }));
        const blamed = verdicts.filter(({ verdict }) => verdict !== "holds");
        expect(blamed.map(({ name, detail }) => `${name}: ${detail}`)).toEqual([]);
      }),
      { numRuns: sized(25, 100), seed: 7 },
    );
  });

  test("never blames ensembles of older and mixed releases, with watches of all modes", async () => {
    const releases = fc.constantFrom(["3.9.5"], ["3.8.6"], ["3.8.6", "3.9.5", "3.9.5"]);
    await fc.assert(
      fc.property(stepChoices(600), releases, (steps, of) => {
        const options = { steps, losses: 40, expiries: 10, releases: of, lastingWatches: true };
        const watches = checkZookeeper(simulatedHistory(options)).find(({ name }) => name === "watches");
        expect([watches?.verdict, watches?.detail]).toEqual(["holds", watches?.detail]);
      }),
      { numRuns: sized(15, 60) },
    );
  });

  // The checker once blamed each of these legal histories.
  test.each(readdirSync(regressions))("blames nobody in %s", async (name) => {
    const { events } = await readHistory(join(regressions, name));
    expect(events.length).toBeGreaterThan(50);
    expect(violatedIn(checkZookeeper(events))).toEqual([]);
  });

  test("blames nobody if a session's end deletes nodes of which only the last is known to be its own", () => {
    const create = (
      process: number,
      session: string,
      path: string,
      mode: string,
      zxid?: number,
    ): object[] => {
      const common = { process, f: "create", value: { path, data: "", mode }, session, server: "s1" };
      const end = zxid === undefined ? { type: "info", error: "connection lost" } : { type: "ok", zxid };
      return [
        { ...common, type: "invoke" },
        { ...common, ...end },
      ];
    };
    const gone = (path: string): object => ({
      process: "watches",
      type: "info",
      f: "NodeDeleted",
      value: { path, session: "0xc", process: 3, watchZxid: 6 },
      zxid: 6,
      session: "0xc",
    });
    const drafts = [
      ...create(3, "0xc", "/d", "persistent", 1),
      // The node disappears at zxid 4 with its session. The unanswered write creates it again at 5.
      ...create(2, "0xb", "/d/n", "ephemeral", 2),
      ...create(1, "0xa", "/d/x", "ephemeral", 3),
      ...create(1, "0xa", "/d/n", "ephemeral"),
      gone("/d/n"),
      gone("/d/x"),
    ];
    const events = drafts.map((draft, index) => ({ ...draft, index, time: index }) as Event);
    const reads = checkZookeeper(events).find(({ name }) => name === "reads-from-snapshot");
    expect([reads?.verdict, reads?.detail]).toEqual(["holds", reads?.detail]);
  });

  test("blames nobody if a recording lacks sessions, servers, zxids or connections", async () => {
    const evidence = fc.subarray<EvidenceKind>(["session", "server", "zxid", "connections"], {
      minLength: 1,
    });
    await fc.assert(
      fc.property(
        stepChoices(600),
        evidence,
        fc.iterator(fc.nat(3), { minLength: Infinity }),
        fc.nat(3),
        (steps, missing, draws, share) => {
          const whole = simulatedHistory({ steps, losses: 30, expiries: 10 });
          const told = withoutEvidence(whole, missing, () => (draws.next().value as number) <= share);
          expect(violatedIn(checkZookeeper(told))).toEqual([]);
        },
      ),
      { numRuns: sized(25, 100) },
    );
  });

  test("does not treat all replies without a session as one session", () => {
    const unknown: Caller = { process: 0 };
    const request = { path: "/a", data: "", mode: "ephemeral" };
    const history = new SmallHistory().ok(unknown, "create", request, 2, { path: "/a" });
    history.ok(unknown, "closeSession", {}, 3).ok({ process: 1 }, "exists", { path: "/a" }, 4);
    history.ok({ process: 1 }, "create", { ...request, path: "/b" }, 5, { path: "/b" });
    expect(violatedIn(checkZookeeper(history.events))).toEqual([]);
  });

  test("blames nobody for what happened before an excerpt begins", () => {
    const history = new SmallHistory();
    const one: Caller = { process: 0, session: "0x1", server: "s1" };
    // Older nodes are written, listed and deleted, and disappear with their sessions.
    history.ok(
      one,
      "setData",
      { path: "/d/a", data: "x", version: 3 },
      100,
      statAt(7, { mzxid: 100, version: 4, dataLength: 1 }),
    );
    const listed = { children: ["a", "b", "c"], ...statAt(5, { pzxid: 9, cversion: 3, numChildren: 3 }) };
    history.ok(one, "getChildren", { path: "/d" }, 100, listed);
    history.ok(one, "getData", { path: "/d/b" }, 100, { data: "old", ...statAt(8, { dataLength: 3 }) });
    history.ok(one, "delete", { path: "/d/b", version: -1 }, 101);
    history.ok(one, "getChildren", { path: "/d" }, 103, { children: ["a"] });
    expect(violatedIn(checkZookeeper(history.events))).toEqual([]);
    // But the scan has to know what the excerpt itself created.
    history.ok(one, "getChildren", { path: "/d" }, 104, { children: ["a", "b"] });
    expect(violatedIn(checkZookeeper(history.events))).toContain("acknowledged-writes");
  });

  /**
   * For each defect of an ensemble: the guarantee that it breaks, and in how many of 10 runs the check must
   * find it.
   */
  const defects: { readonly [defect in SimulatedDefect]: readonly [guarantee: string, times: number] } = {
    "lost-write": ["reads-from-snapshot", 8],
    "applied-twice": ["writes-linearizable", 6],
    "torn-multi": ["multi", 8],
    "session-from-the-future": ["single-system-image", 9],
    "stale-server-jumps-back": ["session-order", 9],
    "event-after-data": ["watches", 8],
    "event-twice": ["watches", 9],
    "event-lost": ["watches", 9],
    "missed-change-untold": ["watches", 1],
    "ephemeral-survives": ["ephemerals", 9],
    "session-lives-on": ["session-end", 8],
    "number-reused": ["sequential-nodes", 8],
    "wrong-data": ["reads-from-snapshot", 10],
    "zxid-not-in-real-time": ["writes-linearizable", 10],
    "diverged-server": ["final-agreement", 10],
  };

  test.each(Object.entries(defects))("finds %s", (defect, [guarantee, times]) => {
    const wanted = sized(1, times);
    let found = 0;
    for (let seed = 1; seed <= 10 && found < wanted; seed++) {
      const options = {
        seed: seed * 7919,
        steps: 1500,
        losses: 20,
        expiries: 10,
        defect: defect as SimulatedDefect,
      };
      if (violatedIn(checkZookeeper(simulatedHistory(options))).includes(guarantee)) found++;
    }
    expect(found).toBeGreaterThanOrEqual(wanted);
  });

  test("is vacuous for an empty history, and marks every property without cases", () => {
    for (const verdict of checkZookeeper([]))
      expect([verdict.name, verdict.vacuous]).toEqual([verdict.name, true]);
  });

  test("the simulated histories exercise every guarantee", () => {
    const options = { seed: 5, steps: 3000, losses: 30, expiries: 10 };
    for (const verdict of checkZookeeper(simulatedHistory(options))) {
      // They have one epoch, and no faults.
      expect([verdict.name, verdict.vacuous ?? false]).toEqual([
        verdict.name,
        verdict.name === "acknowledged-writes",
      ]);
    }
  });
});
