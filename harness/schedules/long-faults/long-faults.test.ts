import { expect, test } from "vitest";
import { EmbeddedCluster } from "../../../clusters/index.ts";
import { type FaultEvent, parseFaultEvent } from "../../../model/index.ts";
import type { FaultContext } from "../../clients/run-context.ts";
import { FaultRunner } from "../fault-runner.ts";
import { silencingFamilies } from "../faults/index.ts";
import { type TimedFault, parseSchedule } from "../schedule.ts";
import { drawMinoritySchedule, withLongFaults } from "./draw.ts";

const pauseLeader = { startMs: 1000, holdMs: 100, family: "pause", plan: { target: "leader" } };
const long = { ...pauseLeader, until: "others-serve" } as const;
const anyPace = { holdMs: [1, 1], gapMs: [1, 1] } as const;
const later = { startMs: 2000, holdMs: 100, family: "kill", plan: { target: "one", first: 0 } };

/** With `stalls`, the servers keep their roles, but answer no write while a fault is in force. */
async function perform(faults: readonly TimedFault[], { servers = 3, stalls = false } = {}) {
  const cluster = new EmbeddedCluster({ seed: 1, servers });
  await cluster.start();
  const { clock } = cluster;
  const startNs = clock.now();
  const events: (FaultEvent & { ms: number })[] = [];
  const context: FaultContext = {
    cluster,
    startNs,
    stopping: false,
    stop: () => {},
    sleep: (ms) => clock.sleep(ms),
    now: () => clock.now() - startNs,
    record: (event) => void events.push({ ...parseFaultEvent(event)!, ms: context.now() / 1e6 }),
  };
  const isStalled = () => stalls && events.at(-1)?.action === "applied";
  const runner = new FaultRunner(context, { faults, steps: [] }, undefined, {
    lastWriteNs: () => (isStalled() ? 0 : context.now()),
  });
  await runner.run();
  const endMs = (runner.endNs(startNs, startNs + 3e9) - startNs) / 1e6;
  await cluster.stop();
  const at = (id: number, action: string) =>
    events.find((event) => event.id === id && event.action === action)!.ms;
  return { events, at, endMs, lengthMs: (id: number) => at(id, "undo") - at(id, "applied") };
}

test("a healthy ensemble is left alone after its recovery, and later faults wait that long", async () => {
  const { at, lengthMs, endMs } = await perform([long, later]);
  expect(lengthMs(0)).toBeGreaterThanOrEqual(3000);
  expect(lengthMs(0)).toBeLessThan(8000);
  expect(at(1, "apply") - at(0, "undone")).toBeCloseTo(900, -1);
  expect(endMs).toBeCloseTo(at(1, "undone"), -1);
});

test("a stall keeps the fault beyond the bound, once in a run", async () => {
  const { lengthMs } = await perform([long, { ...long, startMs: 9000 }], { stalls: true });
  expect(lengthMs(0)).toBeGreaterThan(30_000);
  expect(lengthMs(1)).toBeCloseTo(100, 0);
});

test("after a stall, faults that find no target do not wait for each other", async () => {
  const aimless = { ...long, plan: { target: "nobody" } };
  const faults = [long, { ...aimless, startMs: 2000 }, { ...aimless, startMs: 3000 }];
  const { at } = await perform(faults, { stalls: true });
  expect(at(2, "skipped") - at(1, "skipped")).toBeCloseTo(1000, -2);
});

test.each([
  [3, 3],
  [5, 6],
])("with %i voters of %i, a silent minority has every family, and only long faults", async (count, all) => {
  const servers = Array.from({ length: all }, (_, at) => `s${at + 1}`);
  const members = { servers, voters: servers.slice(0, count), spares: [] };
  const bounds = { durationMs: 60_000, servers: count, observers: all - count, ...anyPace };
  for (let seed = 0; seed < 20; seed++) {
    const drawn = await drawMinoritySchedule(seed, silencingFamilies, bounds, members);
    const faults = withLongFaults(drawn.faults, seed, { ...members, durationMs: 60_000, share: 1 });
    expect(new Set(faults.map(({ family }) => family)).size).toBe(silencingFamilies.length);
    expect(faults.filter(({ until }) => until === undefined)).toEqual([]);
  }
});

test("two voters have no minority that could fall silent", async () => {
  const members = { servers: ["s1", "s2"], voters: ["s1", "s2"], spares: [] };
  const bounds = { durationMs: 60_000, servers: 2, ...anyPace };
  expect((await drawMinoritySchedule(1, silencingFamilies, bounds, members)).faults).toEqual([]);
});

test("a fault that takes the quorum away lasts only its time", async () => {
  const { lengthMs } = await perform([{ ...long, plan: { target: "majority" } }]);
  expect(lengthMs(0)).toBeCloseTo(100, 0);
});

test("it begins only after an earlier fault has ended", async () => {
  const { at } = await perform([{ ...later, startMs: 500, holdMs: 4000 }, long]);
  expect(at(1, "apply")).toBeGreaterThan(at(0, "undone"));
});

test.each([3, 5])(
  "of %i voters, a minority with the leader is cut off before the victim returns",
  async (servers) => {
    const { events, at } = await perform([{ ...long, needed: "in-quorum" }], { servers });
    const cut = events.find(({ fault }) => fault?.kind === "partition")!;
    expect(String(cut.plan?.["step"]).split(",")).toHaveLength((servers - 1) / 2);
    expect(at(cut.id, "applied")).toBeLessThanOrEqual(at(0, "undo"));
    expect(at(cut.id, "undo") - at(0, "undone")).toBeGreaterThanOrEqual(3000);
  },
);

test("a schedule refuses a length that its fault cannot have", () => {
  expect(() => parseSchedule([{ ...pauseLeader, needed: "as-leader" }], "s")).toThrow("only a long fault");
  expect(() => parseSchedule([{ ...long, family: "restarts" }], "s")).toThrow("cannot last");
  expect(parseSchedule([long], "s").faults).toEqual([long]);
});

test("only faults on a minority become long, and each family keeps its turn", () => {
  const servers = ["s1", "s2", "s3"];
  const bounds = { servers, voters: servers, spares: [], durationMs: 5000 };
  const killAll = { ...later, plan: { target: "all" } };
  const faults = [pauseLeader, killAll, { ...pauseLeader, startMs: 4000 }];
  expect(withLongFaults(faults, 1, { ...bounds, share: 0 })).toEqual(faults);
  expect(withLongFaults(faults, 1, { ...bounds, share: 1 })).toEqual([
    { ...long, needed: expect.any(String) },
    killAll,
  ]);
});
