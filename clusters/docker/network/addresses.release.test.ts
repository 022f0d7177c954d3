import { describe, expect, onTestFinished, test } from "vitest";
import type { FaultKind } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { inside, leaderOf, logOf, membersOf, read, write } from "../../testing/docker-driver.ts";
import { dockerForTests } from "../../testing/docker.ts";
import type { Deployment } from "../configuration/deployment.ts";
import { createDockerCluster, type DockerCluster } from "../docker-cluster.ts";

const docker = await dockerForTests();

async function started(deployment: Deployment, kinds: readonly FaultKind[]): Promise<DockerCluster> {
  const randomSetup = { settings: {}, jvmFlags: [], deployment };
  const cluster = await createDockerCluster({ release: "3.9.5", servers: 3, randomSetup });
  onTestFinished(() => cluster.stop());
  await cluster.prepare(kinds);
  await cluster.start();
  return cluster;
}

/** What the names of s1 mean to another server. */
async function addressesOfFirst(cluster: DockerCluster, at: ServerName): Promise<readonly string[]> {
  const hosts = await inside(cluster, at, "server", "cat /logs/hosts");
  return [...hosts.matchAll(/^(\S+) +s1(?:-b)?\.zabcheck\.test$/gm)].map(([, address]) => address!);
}

/** For each address, whether a host there answers s2. A refusal is an answer. */
function answers(cluster: DockerCluster, addresses: readonly string[]): Promise<readonly boolean[]> {
  const dial = (address: string): Promise<string> =>
    inside(cluster, "s2", "side", `timeout 2 bash -c '</dev/tcp/${address}/9'`);
  return Promise.all(addresses.map(async (address) => (await dial(address)).includes("refused")));
}

describe.skipIf(docker.reason !== undefined)(docker.title("the addresses of real servers"), () => {
  test("a server moves to two new addresses, and packet faults follow it", async () => {
    const cluster = await started({}, ["move", "cut-address"]);
    const before = await addressesOfFirst(cluster, "s2");
    expect(await answers(cluster, before)).toEqual([true, true]);

    const stale = await cluster.apply({ kind: "move", servers: ["s1"], lookup: "stale" });
    expect(await addressesOfFirst(cluster, "s2")).toEqual(before);
    expect(await answers(cluster, before)).toEqual([false, false]);
    const unlisted = await cluster.apply({ kind: "move", servers: ["s1"], lookup: "fails" });
    expect(await addressesOfFirst(cluster, "s3")).toEqual([]);
    await write(cluster, "/meanwhile", "written");
    await stale.undo();
    await unlisted.undo();

    const after = await addressesOfFirst(cluster, "s2");
    expect(await answers(cluster, [...before, ...after])).toEqual([false, false, true, true]);
    expect(await read(cluster, "/meanwhile", "s1")).toBe("written");

    const links = [["s2", "s1"]] as const;
    await cluster.apply({ kind: "cut-address", links, network: 0 });
    expect(await answers(cluster, after)).toEqual([false, true]);
    await cluster.apply({ kind: "partition", cuts: links });
    expect(await answers(cluster, after)).toEqual([false, false]);
  });

  test("a server with a wildcard address listens there, and refuses reconfig", async () => {
    const cluster = await started({ hasWildcard: true }, []);
    expect(await leaderOf(cluster)).toBe("s2");
    expect(await logOf(cluster, "s1")).toMatch(/election bind port: \/0\.0\.0\.0:3888/);
    expect(await cluster.supports("reconfig")).toMatchObject({ supported: false });
  });

  test("servers with weights keep them through a reconfig", async () => {
    const cluster = await started({ grouping: "together" }, ["reconfig"]);
    expect(await read(cluster, "/zookeeper/config", "s2")).toContain("weight.1=4");
    await cluster.apply({ kind: "reconfig", leaving: ["s1"], joining: ["s4"] });
    expect(await membersOf(cluster)).toBe("2 3 4");
    expect(await read(cluster, "/zookeeper/config", "s2")).toContain("group.1=2:3:4");
  });
});
