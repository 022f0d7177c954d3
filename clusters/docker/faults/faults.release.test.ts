import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { ContainerFiles } from "../engine/container-files.ts";
import { createDockerCluster, type DockerCluster } from "../docker-cluster.ts";
import { connectEngine } from "../engine/engine.ts";
import { dockerForTests } from "../../testing/docker.ts";
import { runLabel } from "../engine/owner.ts";
import { followerOf, inside, logOf, membersOf, read, until, write } from "../../testing/docker-driver.ts";

const docker = await dockerForTests();
const timeoutMs = 90_000;

/** Like faults.docker.test.ts, for tests that take longer or depend on a release. */
describe.skipIf(docker.reason !== undefined)(docker.title("faults on real servers"), () => {
  let cluster: DockerCluster;
  beforeAll(async () => {
    cluster = await createDockerCluster({ release: "3.9.5", servers: 3 });
    await cluster.prepare(["disk-full", "power-cut", "reconfig"]);
    await cluster.start();
    await write(cluster, "/kept", "from the beginning");
  }, timeoutMs);
  afterEach(async () => {
    await cluster.heal();
    await cluster.awaitQuorum(30_000);
    for (const server of cluster.servers) {
      expect(await read(cluster, "/kept", server)).toBe("from the beginning");
    }
  }, timeoutMs);
  afterAll(() => cluster?.stop(), timeoutMs);

  test(
    "disk error: the log cannot be synced, and its server logs again after a restart",
    { timeout: timeoutMs },
    async () => {
      const follower = await followerOf(cluster);
      const fault = await cluster.apply({ kind: "disk-error", servers: [follower], operation: "fsync" });
      await until(async () => {
        await write(cluster, "/error", "meanwhile");
        return /SyncThread.*\n.*java.io.IOException: Input\/output error/.test(
          await logOf(cluster, follower),
        );
      }, "disk error");
      await fault.undo();
      await cluster.awaitQuorum(20_000);
      expect(await read(cluster, "/error", follower)).toBe("meanwhile");
    },
  );

  test("disk full twice: the repair after the first fault does not download the ballast", async () => {
    const reads = vi.spyOn(ContainerFiles.prototype, "read");
    onTestFinished(() => reads.mockRestore());
    const fault = { kind: "disk-full", servers: [await followerOf(cluster)] } as const;
    const first = await cluster.apply(fault);
    await cluster.apply(fault);
    await first.undo();
    const dataPaths = reads.mock.calls.map(([path]) => path).filter((path) => path.startsWith("/data"));
    expect(new Set(dataPaths)).toEqual(new Set(["/data/version-2"]));
  });

  test(
    "damage: a torn log loses its last record, and its server gets it from the leader",
    { timeout: timeoutMs },
    async () => {
      await write(cluster, "/torn", "the last record");
      const follower = await followerOf(cluster);
      const fault = await cluster.apply({ kind: "corrupt-log", servers: [follower], damage: "torn" });
      const logs = await inside(cluster, follower, "server", "cd /data/version-2 && ls -l log.*");
      // Preallocation gives whole KiB, with or without the header's 16 bytes. Only the torn log differs.
      const bytes = logs.split("\n").map((line) => Number(line.split(/\s+/)[4]));
      expect(bytes.filter((size) => ![0, 16].includes(size % 1024))).toHaveLength(1);
      expect(await read(cluster, "/torn", follower)).toBe("the last record");
      await fault.undo();
    },
  );

  test(
    "rolling restart: every server has restarted, and the ensemble still serves",
    { timeout: timeoutMs },
    async () => {
      const starts = () =>
        Promise.all(
          cluster.servers.map((server) =>
            inside(cluster, server, "server", "stat -c %Y /proc/1; ls -di /proc/1"),
          ),
        );
      const before = await starts();
      await cluster.apply({ kind: "rolling-restart", servers: cluster.servers });
      expect((await starts()).filter((start) => before.includes(start))).toEqual([]);
    },
  );

  test("power cut: acknowledged writes survive a power cut of all servers", async () => {
    await write(cluster, "/acknowledged", "before");
    const fault = await cluster.apply({ kind: "power-cut", servers: cluster.servers });
    expect([...(await cluster.roles()).values()]).toEqual(["none", "none", "none"]);
    await fault.undo();
    await cluster.awaitQuorum(30_000);
    for (const server of cluster.servers) expect(await read(cluster, "/acknowledged", server)).toBe("before");
  });

  test("reconfig: a server that starts while it is removed gives up, but comes back", async () => {
    const removed = await cluster.apply({ kind: "reconfig", leaving: ["s1"], joining: [] });
    await (await cluster.apply({ kind: "kill", servers: ["s1"] })).undo();
    await until(async () => /My id 1 not in the peer list/.test(await logOf(cluster, "s1")), "refusal");
    await removed.undo();
    expect(await membersOf(cluster)).toBe("1 2 3");
  });

  test("reconfig: a server that is added back while frozen, and dies before it learns that, serves again", async () => {
    const removed = await cluster.apply({ kind: "reconfig", leaving: ["s1"], joining: [] });
    const frozen = await cluster.apply({ kind: "pause", servers: ["s1"] });
    await removed.undo();
    expect(await membersOf(cluster)).toBe("1 2 3");
    const killed = await cluster.apply({ kind: "kill", servers: ["s1"] });
    await frozen.undo();
    await killed.undo();
    await cluster.awaitQuorum(30_000);
    expect((await cluster.roles()).get("s1")).not.toBe("none");
  });

  test("disk error, writes: finds the hole that 3.9.5 leaves in its log, and repairs the server", async () => {
    for (let attempt = 0; attempt < 5 && cluster.repairs.length === 0; attempt++) {
      const follower = await followerOf(cluster);
      const fault = await cluster.apply({ kind: "disk-error", servers: [follower], operation: "write" });
      const until = performance.now() + 2_000;
      while (performance.now() < until) await write(cluster, "/hole", String(performance.now()));
      await fault.undo();
      await cluster.awaitQuorum(30_000);
    }
    expect(cluster.repairs[0]).toMatchObject({
      kind: expect.stringMatching(/^(hole-in-log|records-behind-end|refusal)$/),
      timeNs: expect.any(Number),
    });
  });

  test("a fault that cannot be applied completely is not applied at all", async () => {
    const fresh = await createDockerCluster({ release: "3.9.5", servers: 3 });
    try {
      await fresh.start();
      const torn = { kind: "corrupt-log", servers: ["s1"], damage: "torn" } as const;
      await expect(fresh.apply(torn)).rejects.toMatchObject({
        code: "fault",
        message: /has logged nothing yet/,
      });
      await fresh.awaitQuorum(20_000);
      expect((await fresh.roles()).get("s1")).not.toBe("none");
      const unprepared = { kind: "disk-full", servers: ["s1"] } as const;
      await expect(fresh.apply(unprepared)).rejects.toMatchObject({ message: /was not prepared/ });
    } finally {
      await fresh.stop();
    }
  });
});

test.skipIf(docker.reason !== undefined)(
  docker.title("an upgrade leads one way, and no two servers are restarted at once, whatever else wants it"),
  { timeout: 3 * timeoutMs },
  async () => {
    const cluster = await createDockerCluster({ release: "3.8.6", servers: 3, upgradeTo: "3.9.5" });
    try {
      await cluster.start();
      await write(cluster, "/kept", "by the old release");
      let runningMin = cluster.servers.length;
      let isOver = false;
      const watching = (async () => {
        while (!isOver) runningMin = Math.min(runningMin, await runningServers(cluster.run));
      })();
      const upgrade = cluster.apply({ kind: "upgrade", servers: cluster.servers });
      const restart = cluster.apply({ kind: "rolling-restart", servers: cluster.servers });
      for (const fault of await Promise.all([upgrade, restart])) await fault.undo();
      isOver = true;
      await watching;
      expect(runningMin).toBe(2);
      await cluster.awaitQuorum(20_000);
      expect(cluster.version).toBe("zookeeper 3.8.6, upgraded to 3.9.5");
      expect(await read(cluster, "/kept", "s1")).toBe("by the old release");
      await expect(cluster.apply({ kind: "upgrade", servers: cluster.servers })).rejects.toMatchObject({
        code: "fault",
        message: "the fault upgrade cannot be injected now: the servers are upgraded already",
      });
    } finally {
      await cluster.stop();
    }
  },
);

async function runningServers(run: string): Promise<number> {
  const filters = { label: [`${runLabel}=${run}`, "zabcheck.role=server"] };
  return (await (await connectEngine()).listContainers({ filters })).length;
}
