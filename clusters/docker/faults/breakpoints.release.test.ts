import { describe, expect, test } from "vitest";
import type { Breakpoint } from "../../../model/index.ts";
import { dockerForTests } from "../../testing/index.ts";
import { createDockerCluster } from "../docker-cluster.ts";

const docker = await dockerForTests();

const beforeSync: Breakpoint = { method: "SyncRequestProcessor.flush", at: "before commit" };
/** The same place in the source of 3.9.5. */
const atLine: Breakpoint = { method: "SyncRequestProcessor.flush", at: "line 235" };
const fullDisk: Breakpoint = { method: "FileTxnLog.append", fails: "at once" };

describe.skipIf(docker.reason !== undefined)(docker.title("breakpoints"), () => {
  test("stop one thread until they are undone, or fail a write", async () => {
    const cluster = await createDockerCluster({
      release: "3.9.5",
      servers: 1,
      breakpoints: [beforeSync, atLine, fullDisk],
    });
    const [server] = cluster.servers as readonly [string];
    const set = (breakpoint: Breakpoint) =>
      cluster.apply({ kind: "breakpoint", servers: [server], ...breakpoint });
    const reached = (breakpoint: Breakpoint) =>
      expect.poll(() => cluster.hasReached(server, breakpoint)).toBe(true);
    try {
      await cluster.prepare(["breakpoint"]);
      await cluster.start();
      const result = await cluster.connect({ server, sessionTimeoutMs: 60_000, requestTimeoutMs: 30_000 });
      if (!result.connected) throw new Error(result.reason);
      const create = (path: string) =>
        result.client.request({ op: "create", path, data: "", mode: "persistent" });

      for (const [i, breakpoint] of [beforeSync, beforeSync, atLine].entries()) {
        const stop = await set(breakpoint);
        expect(await cluster.hasReached(server, breakpoint)).toBe(false);
        const written = create(`/stopped-${i}`);
        await reached(breakpoint);
        expect((await cluster.roles()).get(server)).toBe("standalone");
        expect(await Promise.race([written, cluster.clock.sleep(500)])).toBeUndefined();
        await stop.undo();
        expect((await written).outcome).toBe("answered");
      }

      await set(fullDisk);
      const lost = create("/lost");
      await reached(fullDisk);
      expect((await lost).outcome).toBe("unknown");
    } finally {
      await cluster.stop();
    }
  });

  test("work in a server that was upgraded while it was dead", async () => {
    const starts: Breakpoint = { method: "Learner.syncWithLeader" };
    const cluster = await createDockerCluster({
      release: "3.9.5",
      upgradeTo: "3.9.6",
      servers: 3,
      breakpoints: [starts],
    });
    const servers = ["s1"];
    try {
      await cluster.prepare(["breakpoint", "upgrade"]);
      await cluster.start();
      const death = await cluster.apply({ kind: "kill", servers });
      await cluster.apply({ kind: "breakpoint", servers, ...starts });
      await cluster.apply({ kind: "upgrade", servers });
      await death.undo();
      await expect.poll(() => cluster.hasReached("s1", starts)).toBe(true);
      expect(cluster.version).toContain("3.9.6");
    } finally {
      await cluster.stop();
    }
  });
});
