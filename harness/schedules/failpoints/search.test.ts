import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import {
  EmbeddedCluster,
  type FailpointHit,
  type FailpointSite,
  type Failpoints,
} from "../../../clusters/index.ts";
import { type FaultEvent, Random, parseFaultEvent } from "../../../model/index.ts";
import type { FaultContext } from "../../clients/run-context.ts";
import { FaultRunner } from "../fault-runner.ts";
import { type TimedFault, parseSchedule } from "../schedule.ts";
import { InjectionCounts } from "./counts.ts";
import { FailpointSearch } from "./search.ts";
import { type InjectionAction, isAwaited, parseInjection } from "./injection.ts";

function countsFile(): string {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-failpoints-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return join(folder, "counts.json");
}

/**
 * Embedded servers, for which made-up threads reach `a` and `b` while they serve, and `recover` while they do
 * not.
 */
async function perform(
  faults: readonly TimedFault[],
  actions: readonly InjectionAction[],
  counts = new InjectionCounts(countsFile()),
) {
  let listener: ((hit: FailpointHit) => void) | undefined;
  const failpoints: Failpoints = {
    sites: [],
    listen: (each) => (listener = each),
    revive: async () => {},
    repair: async () => {},
  };
  const cluster = Object.assign(new EmbeddedCluster({ seed: 1 }), { failpoints });
  await cluster.start();
  const { clock } = cluster;
  const events: FaultEvent[] = [];
  const context: FaultContext = {
    cluster,
    startNs: 0,
    get stopping() {
      return clock.now() > 100e9;
    },
    stop: () => {},
    sleep: (ms) => clock.sleep(ms),
    now: () => clock.now(),
    record: (event) => void events.push(parseFaultEvent(event)!),
  };
  const waiting = new Set<FailpointHit>();
  const random = new Random(1);
  const threads = async (): Promise<void> => {
    for (; !context.stopping; await clock.sleep(30)) {
      const [server, role] = random.pick([...(await cluster.roles())]);
      const method = role === "none" ? "recover" : random.pick(["a", "b"]);
      const site: FailpointSite = { className: "Log", method, call: "flush", kind: "write" };
      const hit: FailpointHit = {
        server,
        thread: 1,
        site,
        stack: [],
        recall: () => {},
        release: () => waiting.delete(hit),
      };
      if (listener !== undefined) waiting.add(hit);
      listener?.(hit);
    }
  };
  const runner = new FaultRunner(context, { faults, steps: [] });
  const injected: TimedFault[] = [];
  const recordInjection = (fault: TimedFault): number => injected.push(fault) - 1;
  const search = new FailpointSearch({
    context,
    failpointInjector: runner.failpointInjector!,
    counts,
    random,
    actions,
    recordInjection,
  });
  await Promise.all([threads(), runner.run(), actions.length === 0 ? undefined : search.run()]);
  await cluster.stop();
  expect(waiting.size, "threads that were never released").toBe(0);
  return {
    injected,
    having: (action: FaultEvent["action"]) => events.filter((each) => each.action === action),
  };
}

test("injects again during a recovery, undoes everything, and leaves a schedule that replays", async () => {
  const { injected, having } = await perform([], ["delay", "kill"]);
  expect(having("undone")).toHaveLength(injected.length);
  const kills = injected.filter(({ plan }) => plan["action"] === "kill");
  const followUp = kills.findIndex(({ plan }) => plan["at"] === "Log.recover before flush");
  expect(followUp).toBeGreaterThan(0);
  const { faults } = parseSchedule(kills.slice(followUp - 1, followUp + 1), "test");
  const again = await perform(faults, []);
  expect(again.having("apply").map(({ plan }) => plan)).toEqual(faults.map(({ plan }) => plan));
});

test("prefers what earlier runs have not tested", async () => {
  const path = countsFile();
  const earlier = new InjectionCounts(path);
  for (const role of ["leader", "follower"] as const)
    earlier.add("kill", { at: "Log.a before flush", stack: [], role }, 1000);
  expect(earlier.save().build).toEqual({ tested: 2, seen: 2 });
  const { injected } = await perform([], ["kill"], new InjectionCounts(path));
  const places = injected.flatMap(({ plan }) =>
    plan["action"] === "kill" && plan["role"] !== "none" ? plan["at"] : [],
  );
  expect(places).toContain("Log.b before flush");
  expect(places).not.toContain("Log.a before flush");
});

test("lets only one disk of a run fail", async () => {
  const { having } = await perform([], ["io-error", "short-write"]);
  const servers = having("apply").flatMap(({ fault }) =>
    fault !== undefined && "fails" in fault ? fault.servers : [],
  );
  expect(servers.length).toBeGreaterThan(5);
  expect(new Set(servers).size).toBe(1);
});

test("says which failpoint no thread has reached", async () => {
  const plan = { action: "kill", at: "Log.renamed before flush" };
  const { having } = await perform([{ startMs: 0, holdMs: 1, family: "failpoints", plan }], []);
  expect(having("skipped")).toMatchObject([{ error: "no thread reached Log.renamed before flush" }]);
});

test("adds up the counts of overlapping runs, and survives a damaged file", () => {
  const path = countsFile();
  writeFileSync(path, "{");
  const [one, other] = [new InjectionCounts(path), new InjectionCounts(path)];
  const point = { at: "x", stack: [], role: "none" } as const;
  one.add("kill", point, 1);
  other.add("reset", point, 0);
  one.save();
  expect(other.save()).toEqual({ run: { tested: 0, seen: 1 }, build: { tested: 1, seen: 2 } });
});

test("reports its counts even if it cannot store them", () => {
  const file = countsFile();
  writeFileSync(file, "");
  const counts = new InjectionCounts(join(file, "below-a-file.json"));
  counts.add("kill", { at: "x", stack: [], role: "none" }, 1);
  expect(counts.save().run).toEqual({ tested: 1, seen: 1 });
});

test.each([
  [{}, true],
  [{ stack: ["A.b"] }, true],
  [{ stack: ["A.b:12", "C.d:3"], role: "leader" }, true],
  [{ stack: ["A.b:1"] }, false],
  [{ stack: ["C.d"] }, false],
  [{ role: "follower" }, false],
])("a plan with %j waits for this thread: %s", (more, expected) => {
  const injection = parseInjection({ action: "kill", at: "x", ...more });
  expect(isAwaited(injection, { at: "x", stack: ["A.b:12", "C.d:3"], role: "leader" })).toBe(expected);
});
