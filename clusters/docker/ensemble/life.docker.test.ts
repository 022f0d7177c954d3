import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { OperationError } from "../../../model/index.ts";
import { containersOf, inside, tracesOf } from "../../testing/docker-driver.ts";
import { dockerForTests } from "../../testing/docker.ts";
import { startOtherRun } from "../../testing/killed-run.ts";
import { createDockerCluster, type DockerCluster } from "../docker-cluster.ts";
import { connectEngine, type Engine } from "../engine/engine.ts";
import type { DockerClusterOptions } from "../options.ts";
import { buildImage } from "../images/build-image.ts";
import { imageOfRelease } from "../images/server-image.ts";
import { dockerfileStageImage } from "../images/tools-image.ts";
import { runLabel } from "../engine/owner.ts";
import { sweep } from "../undo-killed-runs.ts";

const docker = await dockerForTests();

/** The number of a run's containers, networks and volumes. */
async function kept(engine: Engine, run: string): Promise<readonly [number, number, number]> {
  const filters = { label: [`${runLabel}=${run}`] };
  const [containers, networks, { Volumes }] = await Promise.all([
    engine.listContainers({ all: true, filters }),
    engine.listNetworks({ filters }),
    engine.listVolumes({ filters }),
  ]);
  return [containers.length, networks.length, (Volumes ?? []).length];
}

describe.skipIf(docker.reason !== undefined)(docker.title("what a run leaves"), () => {
  test("is nothing after it was stopped, even with faults in force", async () => {
    const engine = await connectEngine();
    const cluster = await createDockerCluster({ release: "3.9.5", servers: 3 });
    await cluster.start();
    expect(await kept(engine, cluster.run)).toEqual([7, 1, 9]);
    await cluster.apply({ kind: "pause", servers: ["s1"] });
    await cluster.apply({ kind: "kill", servers: ["s2"] });
    await sweep(engine);
    expect(await kept(engine, cluster.run)).toEqual([7, 1, 9]);
    await cluster.stop();
    expect(await kept(engine, cluster.run)).toEqual([0, 0, 0]);
  });

  test(
    "is removed by the next run if its process was killed, and running ones are not touched",
    { tags: "release" },
    async () => {
      const engine = await connectEngine();
      // All kinds of changes at once: packet filters, held packets, tracers, a full disk, a quota and a spare.
      const { child, run } = await startOtherRun({
        prepared: ["delay", "disk-full", "clock", "reconfig"],
        faults: [
          { kind: "reconfig", leaving: [], joining: ["s4"] },
          { kind: "slow-disk", servers: ["s1"], delayMs: 200 },
          { kind: "delay", links: [["s1", "s2"]], delayMs: [200, 300] },
          { kind: "loss", links: [["s1", "s2"]], share: 0.2 },
          { kind: "cpu-throttle", servers: ["s2"], share: 0.1 },
          { kind: "clock", servers: ["s1"], offsetMs: 3_600_000 },
          { kind: "disk-full", servers: ["s2"] },
          { kind: "reset", links: [["s2", "s3"]] },
          { kind: "partition", cuts: [["s1", "s2"]] },
          { kind: "pause", servers: ["s1"] },
          { kind: "kill", servers: ["s3"] },
        ],
      });
      const containers = await containersOf(run);
      try {
        await sweep(engine);
        expect(await kept(engine, run)).toEqual([11, 1, 13]);
      } finally {
        child.kill("SIGKILL");
        await once(child, "exit");
      }
      expect(await kept(engine, run)).toEqual([11, 1, 13]);
      const traces = tracesOf(run, containers).join("\n");
      expect(traces.match(/^loop/gm)).toHaveLength(4);
      for (const what of ["strace ", "slow-links.pl", "a mount"]) expect(traces).toContain(what);
      const next = await createDockerCluster({ release: "3.9.5", servers: 1 });
      expect(await kept(engine, run)).toEqual([0, 0, 0]);
      expect(tracesOf(run, containers)).toEqual([]);
      await next.stop();
    },
  );
});

describe.skipIf(docker.reason !== undefined)(docker.title("faults that overlap"), { tags: "release" }, () => {
  let cluster: DockerCluster;
  beforeAll(async () => {
    cluster = await createDockerCluster({ release: "3.9.5", servers: 3 });
    await cluster.start();
  });
  afterAll(() => cluster?.stop());

  const role = async (): Promise<string | undefined> => (await cluster.roles()).get("s1");

  test("a server that was killed twice returns when both faults are undone, and is paused if another fault paused it", async () => {
    const first = await cluster.apply({ kind: "kill", servers: ["s1"] });
    const second = await cluster.apply({ kind: "kill", servers: ["s1", "s2"] });
    const pause = await cluster.apply({ kind: "pause", servers: ["s1"] });
    await first.undo();
    await cluster.clock.sleep(200);
    expect(await role()).toBe("none");
    await second.undo();
    await cluster.clock.sleep(1_000);
    expect(await role()).toBe("none");
    await pause.undo();
    await cluster.awaitQuorum(20_000);
    expect(await role()).not.toBe("none");
  });

  test("a partition holds through a kill and restart of the server that it cuts off", async () => {
    const others = cluster.servers.filter((server) => server !== "s1");
    const cuts = others.flatMap((other) => [[other, "s1"] as const, ["s1", other] as const]);
    const partition = await cluster.apply({ kind: "partition", cuts });
    const killed = await cluster.apply({ kind: "kill", servers: ["s1"] });
    await killed.undo();
    await cluster.awaitQuorum(20_000);
    // Long enough for it to join if it were not cut off.
    await cluster.clock.sleep(4_000);
    expect(await role()).toBe("none");
    await partition.undo();
    await cluster.awaitQuorum(20_000);
    expect(await role()).toBe("follower");
  });

  test("names what hinders a server without a fault, and does not blame the server", async () => {
    const server = (await connectEngine()).getContainer(`zabcheck-${cluster.run}-s2`);
    const filter = (rule: string) => () => inside(cluster, "s2", "side", `iptables ${rule}`);
    const hindrances = [
      [() => server.pause(), () => server.unpause(), "s2 is still frozen"],
      [filter("-A INPUT -j DROP"), filter("-F"), "s2 still has a packet filter"],
    ] as const;
    for (const [hinder, release, message] of hindrances) {
      await hinder();
      await expect(cluster.awaitQuorum(4_000)).rejects.toMatchObject({ code: "hindered", message });
      await release();
      await cluster.awaitQuorum(20_000);
    }
  });

  test("names a server that somebody else has killed, and does not blame it", async () => {
    const engine = await connectEngine();
    const filters = {
      label: [`${runLabel}=${cluster.run}`, "zabcheck.role=server", "zabcheck.server=s3"],
    };
    const [server] = await engine.listContainers({ filters });
    await engine.getContainer(server!.Id).kill();
    await expect(cluster.awaitQuorum(10_000)).rejects.toMatchObject({
      code: "hindered",
      message: "s3 was killed by somebody else (SIGKILL)",
    });
  });
});

describe.skipIf(docker.reason !== undefined)(docker.title("a cluster that cannot be brought up"), () => {
  const failureOf = async (options: Partial<DockerClusterOptions>): Promise<OperationError> => {
    let cluster: DockerCluster | undefined;
    try {
      cluster = await createDockerCluster({ servers: 1, ...options });
      await cluster.start();
    } catch (error) {
      expect(error).toBeInstanceOf(OperationError);
      const failure = error as OperationError;
      expect(failure.message).not.toContain("\n");
      expect(failure.hint).not.toBe("");
      if (cluster !== undefined) expect(await kept(await connectEngine(), cluster.run)).toEqual([0, 0, 0]);
      return failure;
    }
    await cluster.stop();
    throw new Error("it came up");
  };

  test("if the image does not exist", async () => {
    expect(await failureOf({ image: "nobody/nothing:1" })).toMatchObject({ code: "unknown-image" });
  });

  test("if the image contains no server", { tags: "release" }, async () => {
    const image = await dockerfileStageImage(await connectEngine(), "java", () => {});
    expect((await failureOf({ image })).hint).toContain("compatible");
  });

  test("if the server ends at its start, with its last output", async () => {
    const failure = await failureOf({ release: "3.9.5", settings: { snapCount: 50, electionAlg: "often" } });
    expect(failure).toMatchObject({ code: "server-died", message: expect.stringContaining("often") });
  });

  test("if its subnet is in use", async () => {
    expect(await failureOf({ release: "3.9.5", subnet: "127.0.0.0/24" })).toMatchObject({ code: "subnet" });
  });

  test(
    "if the image ignores the configuration, and starts standalone servers",
    { tags: "release" },
    async () => {
      const engine = await connectEngine();
      const tag = `zabcheck/test-standalone:${process.pid}`;
      const dockerfile = `FROM ${await imageOfRelease(engine, "3.9.5", () => {})}
RUN cp -r /conf /elsewhere && printf 'dataDir=/data\\nclientPort=2181\\nadmin.enableServer=false\\n' >/elsewhere/zoo.cfg
ENV ZOOCFGDIR=/elsewhere`;
      await buildImage({ dockerfile, tag, hint: "" }, () => {});
      onTestFinished(() => engine.getImage(tag).remove());
      expect(await failureOf({ image: tag, servers: 2 })).toMatchObject({ code: "ignored-configuration" });
    },
  );
});
