import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import type { Fault, FaultKind } from "../../../model/fault.ts";
import { Random } from "../../../model/random.ts";
import { testSeed } from "../../../model/testing/index.ts";
import { connectEngine } from "../engine/engine.ts";
import { dockerForTests } from "../../testing/docker.ts";
import { startOtherRun } from "../../testing/killed-run.ts";
import { sweep } from "../undo-killed-runs.ts";
import { containersOf, tracesOf } from "../../testing/docker-driver.ts";

const docker = await dockerForTests();

/** One fault of each kind that is possible here. It hits s1 and s2, even if neither leads. */
const faults: readonly Fault[] = [
  { kind: "partition", cuts: [["s1", "s2"]] },
  { kind: "loss", links: [["s1", "s2"]], share: 0.5 },
  { kind: "delay", links: [["s1", "s2"]], delayMs: [100, 200] },
  { kind: "reset", links: [["s1", "s2"]] },
  { kind: "kill", servers: ["s1", "s2"] },
  { kind: "pause", servers: ["s1", "s2"] },
  { kind: "power-cut", servers: ["s1", "s2"] },
  { kind: "cpu-throttle", servers: ["s1", "s2"], share: 0.1 },
  { kind: "disk-full", servers: ["s1", "s2"] },
  { kind: "disk-error", servers: ["s1", "s2"], operation: "write" },
  { kind: "slow-disk", servers: ["s1", "s2"], delayMs: 300 },
  { kind: "corrupt-log", servers: ["s1"], damage: "flipped" },
  { kind: "clock", servers: ["s1"], offsetMs: -3_600_000 },
  { kind: "rolling-restart", servers: ["s1", "s2"] },
  { kind: "upgrade", servers: ["s1", "s2"] },
  { kind: "reconfig", leaving: ["s1"], joining: ["s4"] },
];
const needed: readonly FaultKind[] = ["delay", "power-cut", "disk-full", "clock", "reconfig"];

describe.skipIf(docker.reason !== undefined)(docker.title("a run that is killed"), () => {
  for (const fault of faults) {
    for (const midway of [true, false]) {
      test(`${midway ? "while" : "after"} ${fault.kind} is applied leaves nothing that a sweep does not remove`, async () => {
        const engine = await connectEngine();
        const { child, run } = await startOtherRun({
          prepared: needed.filter((kind) => kind === fault.kind),
          faults: [fault],
          upgradeTo: "3.8.6",
          midway,
        });
        // A random moment during a fault that takes seconds.
        if (midway) await sleep(new Random(testSeed).fork(fault.kind).below(1_500));
        const containers = await containersOf(run);
        child.kill("SIGKILL");
        await once(child, "exit");
        expect(tracesOf(run, containers)).not.toEqual([]);
        await sweep(engine);
        const filters = { label: [`zabcheck.run=${run}`] };
        expect(await engine.listContainers({ all: true, filters })).toEqual([]);
        expect(await engine.listNetworks({ filters })).toEqual([]);
        expect((await engine.listVolumes({ filters })).Volumes ?? []).toEqual([]);
        expect(tracesOf(run, containers)).toEqual([]);
      });
    }
  }
});
