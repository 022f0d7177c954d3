import fc from "fast-check";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { type Fault, type FaultEvent, OperationError, serversOf } from "../../model/index.ts";
import { performIn } from "../testing/trial.ts";
import { FaultRunner } from "./fault-runner.ts";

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

test("in whichever order the cluster answers, a fault is recorded before it is applied, and is undone once", async () => {
  const fates = fc.array(fc.constantFrom("works", "cannot be applied", "cannot be undone"), {
    minLength: 1,
    maxLength: 3,
  });
  await fc.assert(
    fc.asyncProperty(fc.scheduler(), fates, fc.nat(20), async (order, fate, stopsAfter) => {
      const servers = fate.map((_, id) => `s${id + 1}`);
      const told = fate.map((): string[] => []);
      let turns = 0;
      const turn = async (fails = false): Promise<void> => {
        await order.schedule(Promise.resolve());
        turns++;
        if (fails) throw new OperationError("docker", "it failed", "");
      };
      const cluster = {
        servers,
        voters: servers,
        spares: [],
        repairs: [],
        clock: { now: () => turns * 1e9 },
        roles: () => turn().then(() => new Map()),
        async apply(fault: Fault) {
          const id = servers.indexOf(serversOf(fault)[0]!);
          told[id]!.push("(applying)");
          await turn(fate[id] === "cannot be applied");
          return { undo: () => (told[id]!.push("(undoing)"), turn(fate[id] === "cannot be undone")) };
        },
      };
      const context = {
        cluster,
        get stopping() {
          return turns > stopsAfter;
        },
        sleep: () => turn(),
        record: ({ value: { id, action } }: { value: FaultEvent }) => told[id]!.push(action),
      };
      const faults = fate.map((_, first) => ({
        startMs: 1000 * first,
        holdMs: 2000,
        family: "kill",
        plan: { target: "one", first },
      }));
      await order.waitFor(new FaultRunner(context as never, { faults, steps: [] }).run());
      const expected = {
        works: "apply (applying) applied undo (undoing) undone",
        "cannot be applied": "apply (applying) failed",
        "cannot be undone": "apply (applying) applied undo (undoing) failed",
      };
      // The run may end before a fault begins.
      for (const [id, actions] of told.entries())
        expect(["", expected[fate[id]!]]).toContain(actions.join(" "));
    }),
  );
});
