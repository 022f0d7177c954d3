import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { OperationError } from "../../../model/index.ts";
import type { ClusterClient, Cluster } from "../../cluster.ts";
import type { FaultKind } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { createDockerCluster } from "../docker-cluster.ts";
import { dockerForTests } from "../../testing/docker.ts";
import type { DockerClusterOptions } from "../options.ts";

const docker = await dockerForTests();

/**
 * Shorter than the contract, for releases that differ from the newest in their features, but not in how they
 * are run.
 */
describe.skipIf(docker.reason !== undefined)(docker.title("older releases"), () => {
  test.for(["3.8.7", "3.6.4", "3.4.14"])(
    "%s serves, loses its leader and elects another",
    { tags: "release" },
    async (release) => {
      const cluster = await createDockerCluster({ release, servers: 3 });
      try {
        await cluster.start();
        expect(cluster.version).toBe(`zookeeper ${release}`);
        const client = await connect(cluster, "s1");
        await write(client, "before");
        client.disconnect();
        const leader = await leaderOf(cluster);
        const killed = await cluster.apply({ kind: "kill", servers: [leader] });
        await cluster.awaitQuorum(20_000);
        expect((await cluster.roles()).get(leader)).toBe("none");
        await killed.undo();
        await cluster.awaitQuorum(20_000);
        for (const server of cluster.servers) {
          const reader = await connect(cluster, server);
          await reader.request({ op: "sync", path: "/kept" });
          const read = await reader.request({ op: "getData", path: "/kept" });
          expect(read).toMatchObject({ response: { error: null, result: { data: "before" } } });
          await reader.close();
        }
      } finally {
        await cluster.stop();
      }
    },
  );

  test("servers of two releases form one ensemble, with an observer", { tags: "release" }, async () => {
    const cluster = await createDockerCluster({ release: ["3.8.7", "3.9.5"], servers: 3, observers: 1 });
    try {
      await cluster.start();
      expect(cluster.version).toBe("zookeeper 3.8.7 and 3.9.5 (mixed)");
      expect([...(await cluster.roles()).values()].toSorted()).toEqual([
        ...["follower", "follower", "leader", "observer"],
      ]);
      const client = await connect(cluster, "s4");
      await write(client, "through an observer");
      // It does not count for a quorum: two of the three voters form one.
      await cluster.apply({ kind: "kill", servers: [await followerOf(cluster), "s4"] });
      await write(await connect(cluster, await leaderOf(cluster)), "through the leader", "/other");
      await cluster.heal();
      await cluster.awaitQuorum(30_000);
    } finally {
      await cluster.stop();
    }
  });

  test("refuses what a release, an image or a small ensemble does not support, with the reason", async () => {
    const reasonOf = async (options: DockerClusterOptions, kind: FaultKind): Promise<string> => {
      const cluster = await createDockerCluster(options);
      try {
        await expect(cluster.prepare([kind])).rejects.toBeInstanceOf(OperationError);
        const support = await cluster.supports(kind);
        return support.supported ? "" : support.reason;
      } finally {
        await cluster.stop();
      }
    };
    expect(await reasonOf({ release: "3.4.14", servers: 3 }, "reconfig")).toMatch(/3\.4\.14 has no reconfig/);
    expect(await reasonOf({ release: "3.4.14", servers: 3, upgradeTo: "3.9.5" }, "upgrade")).toMatch(
      /3\.4\.14/,
    );
    expect(await reasonOf({ release: "3.9.5", servers: 3 }, "upgrade")).toMatch(/only one release/);
    expect(await reasonOf({ release: "3.9.5", servers: 1 }, "corrupt-log")).toMatch(/no minority/);
    expect(await reasonOf({ release: "3.9.5", servers: 2 }, "reconfig")).toMatch(
      /too small to lose a server/,
    );
  });

  test("a single server serves, and leaves its files when it has died", { tags: "release" }, async () => {
    const cluster = await createDockerCluster({ release: "3.9.5", servers: 1 });
    const folder = mkdtempSync(join(tmpdir(), "zabcheck-collected-"));
    try {
      await cluster.start();
      expect([...(await cluster.roles()).values()]).toEqual(["standalone"]);
      await write(await connect(cluster, "s1"), "x");
      await cluster.apply({ kind: "kill", servers: ["s1"] });
      await cluster.collect(folder);
      expect(readdirSync(join(folder, "s1")).toSorted()).toEqual(["data", "datalog", "server.log"]);
      expect(readdirSync(join(folder, "s1/datalog/version-2"))).toContain("log.1");
    } finally {
      await cluster.stop();
      rmSync(folder, { recursive: true });
    }
  });
});

async function connect(cluster: Cluster, server: ServerName): Promise<ClusterClient> {
  const result = await cluster.connect({ server, sessionTimeoutMs: 4_000 });
  if (!result.connected) throw new Error(`${server}: ${result.reason}`);
  return result.client;
}

async function write(client: ClusterClient, data: string, path = "/kept"): Promise<void> {
  const outcome = await client.request({ op: "create", path, data, mode: "persistent" });
  expect(outcome).toMatchObject({ outcome: "answered", response: { error: null } });
}

async function followerOf(cluster: Cluster): Promise<ServerName> {
  const follower = [...(await cluster.roles())].find(([, role]) => role === "follower")?.[0];
  if (follower === undefined) throw new Error("nobody follows");
  return follower;
}

async function leaderOf(cluster: Cluster): Promise<ServerName> {
  const leader = [...(await cluster.roles())].find(([, role]) => role === "leader")?.[0];
  if (leader === undefined) throw new Error("nobody leads");
  return leader;
}
