import * as fc from "fast-check";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { type Fault, type FaultEvent, OperationError, traitsOf } from "../../model/index.ts";
import { performIn } from "../testing/trial.ts";
import { FaultRunner } from "./fault-runner.ts";
import { plainFamilies } from "./faults/index.ts";

const slow = { family: "slow-disk", plan: { target: "one", first: 1, delayMs: 50 } };
const damage = { family: "corrupt-log", plan: { target: "minority", first: 0, damage: "torn" } };
const killAll = { family: "kill", plan: { target: "all", first: 0 } };
const pauseLeader = { family: "pause", plan: { target: "leader", first: 0 } };

test.each([
  ["damage waits for the end of a fault that rules it out", slow, damage],
  ["a fault that is aimed at the leader waits for one", killAll, pauseLeader],
])("%s", async (_, first, second) => {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-faults-"));
  try {
    const schedule = [
      { startMs: 1_000, holdMs: 4_000, ...first },
      { startMs: 2_000, holdMs: 1_000, ...second },
    ];
    const { manifest } = await performIn(results, "register", {
      time: "12s",
      clients: 3,
      rate: 50,
      schedule,
    });
    expect(manifest.evidence?.faults.map(({ family, outcome }) => [family, outcome])).toEqual([
      [first.family, "applied"],
      [second.family, "applied"],
    ]);
    expect(manifest.outcome).toBe("holds");
  } finally {
    rmSync(results, { recursive: true, force: true });
  }
});

test("a drawn fault of a dead server's disk does not count", async () => {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-faults-"));
  onTestFinished(() => rmSync(results, { recursive: true }));
  const schedule = [
    { startMs: 1_000, holdMs: 3_000, ...killAll },
    { startMs: 2_000, holdMs: 1_000, ...slow },
  ];
  const { manifest } = await performIn(results, "register", { time: "6s", rate: 50, schedule });
  expect(manifest.evidence?.faults.map(({ outcome }) => outcome)).toEqual(["applied", "unfired"]);
});

/** After `cannot be applied`, the cluster itself cleans up. */
const fates = ["works", "cannot be applied", "cannot be undone"] as const;

test.each(plainFamilies.map((family) => [family.name, family] as const))(
  "%s is recorded before it is applied, and is undone once, whatever fails and whenever the run stops",
  async (name, family) => {
    const fault = fc.record({
      startMs: fc.nat(3000),
      holdMs: fc.nat(30_000),
      family: fc.constant(name),
      plan: family.plans(5, 0)!,
      fate: fc.constantFrom(...fates),
    });
    const schedule = fc.array(fault, { minLength: 1, maxLength: 3 });
    const property = fc.property(fc.scheduler(), schedule, fc.nat(60), async (order, faults, stopsAfter) => {
      const servers = ["s1", "s2", "s3", "s4", "s5"];
      // A long fault applies further ones, whose ids follow those of any schedule.
      const actions = new Map<number, string[]>();
      const note = (id: number, action: string) => actions.set(id, [...(actions.get(id) ?? []), action]);
      const fateOf = (id: number) => faults[id]?.fate ?? "works";
      const ids = new Map<Fault | undefined, number>();
      let turns = 0;
      let inForce = 0;
      const turn = async (fails = false): Promise<void> => {
        await order.schedule(Promise.resolve());
        turns++;
        if (fails) throw new OperationError("docker", "it failed", "");
      };
      const cluster = {
        servers,
        voters: servers,
        spares: ["s6"],
        repairs: [],
        clock: { now: () => turns * 1e9 },
        roles: () =>
          turn().then(() => new Map(servers.map((server, i) => [server, i ? "follower" : "leader"]))),
        has: () => true,
        status: async () => ({}),
        hasReached: async () => true,
        supports: async () => ({ supported: true }),
        diskFaultHits: () => Promise.resolve(turns++),
        async apply(applied: Fault) {
          const id = ids.get(applied)!;
          if (traitsOf(applied.kind).isExclusive) expect(inForce).toBe(0);
          inForce++;
          note(id, "(applying)");
          const end = (fails: boolean): Promise<void> => turn(fails).finally(() => inForce--);
          await (fateOf(id) === "cannot be applied" ? end(true) : turn());
          return {
            undo: () => (note(id, "(undoing)"), end(fateOf(id) === "cannot be undone")),
          };
        },
      };
      const context = {
        cluster,
        get stopping() {
          return turns > stopsAfter;
        },
        sleep: () => turn(),
        now: cluster.clock.now,
        record({ value }: { value: FaultEvent }) {
          ids.set(value.fault, value.id);
          note(value.id, value.action);
        },
      };
      await order.waitFor(new FaultRunner(context as never, { faults, steps: [] }).run());
      const expected = {
        works: "apply (applying) applied undo (undoing) undone",
        "cannot be applied": "apply (applying) failed",
        "cannot be undone": "apply (applying) applied undo (undoing) failed",
      };
      for (const [id, all] of actions) expect(["skipped", expected[fateOf(id)]]).toContain(all.join(" "));
    });
    await fc.assert(property, { seed: 1, numRuns: 30 });
  },
);
