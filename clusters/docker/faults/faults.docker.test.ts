import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import type { Link } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import type { ZnodeRequest } from "../../../model/index.ts";
import { askAnother } from "../configuration/administrator.ts";
import { createDockerCluster, type DockerCluster } from "../docker-cluster.ts";
import { Ensemble } from "../ensemble/ensemble.ts";
import { connectEngine } from "../engine/engine.ts";
import { dockerForTests } from "../../testing/docker.ts";
import {
  ask,
  connect,
  dial,
  followerOf,
  inside,
  leaderOf,
  logOf,
  membersOf,
  read,
  until,
  write,
} from "../../testing/docker-driver.ts";

const docker = await dockerForTests();

async function expectRecovery(cluster: DockerCluster): Promise<void> {
  await cluster.heal();
  await cluster.awaitQuorum(30_000);
  for (const server of cluster.servers) {
    expect(await read(cluster, "/kept", server)).toBe("from the beginning");
  }
}

/** Stops a server, and returns the exit code that the Engine saw: 128 plus the number of the signal. */
async function exitCodeAfterStop(cluster: DockerCluster, server: ServerName): Promise<number> {
  await cluster.apply({ kind: "stop", servers: [server] });
  const { State } = await (await connectEngine()).getContainer(`zabcheck-${cluster.run}-${server}`).inspect();
  expect(State.Running).toBe(false);
  return State.ExitCode;
}

/**
 * Every fault has an effect that is visible without ZooKeeper's help, and the ensemble serves after it is
 * undone. Slower tests are in faults.release.test.ts. Those that measure a time or a share
 * are not in the gate, because a busy machine distorts both.
 */
describe.skipIf(docker.reason !== undefined)(docker.title("faults on real servers"), () => {
  let cluster: DockerCluster;
  beforeAll(async () => {
    cluster = await createDockerCluster({ release: "3.9.5", servers: 3 });
    await cluster.prepare(["delay", "clock", "disk-full", "reconfig"]);
    await cluster.start();
    await write(cluster, "/kept", "from the beginning");
  });
  afterEach(() => expectRecovery(cluster));
  afterAll(() => cluster?.stop());

  const others = (server: ServerName): readonly ServerName[] =>
    cluster.servers.filter((other) => other !== server);
  const both = (a: ServerName, b: ServerName): readonly Link[] => [
    [a, b],
    [b, a],
  ];

  test("delay: packets of one direction arrive later", { tags: "release" }, async () => {
    expect(await dial(cluster, "s1", "s2")).toBeLessThan(100);
    const fault = await cluster.apply({
      kind: "delay",
      links: [["s1", "s2"]],
      delayMs: [300, 400],
    });
    expect(await dial(cluster, "s1", "s2")).toBeGreaterThanOrEqual(290);
    // The connection in the other direction is late because of its response.
    expect(await dial(cluster, "s2", "s1")).toBeGreaterThanOrEqual(290);
    expect(await dial(cluster, "s1", "s3")).toBeLessThan(100);
    await fault.undo();
    expect(await dial(cluster, "s1", "s2")).toBeLessThan(100);
    // Held packets are still sent.
    const left = () => inside(cluster, "s1", "side", "ip link | grep -c slow; pgrep -r S,R,D -c perl");
    await until(async () => (await left()) === "0\n0", "end of the process that holds packets");
  });

  test("loss: about that share of the packets is lost", { tags: "release" }, async () => {
    const received = async (): Promise<number> => {
      const address = await inside(cluster, "s2", "side", "hostname -i");
      const listen = `use Socket; socket(S, AF_INET, SOCK_DGRAM, 0); bind(S, pack_sockaddr_in(9, INADDR_ANY));
        my $n = 0; my $r = ""; vec($r, fileno(S), 1) = 1; print STDERR "listens\\n";
        # The sender may start late; its packets follow each other closely.
        while (select(my $x = $r, undef, undef, $n ? 0.6 : 15) > 0) { recv(S, my $b, 100, 0); $n++ } print $n`;
      const send = `use Socket; socket(S, AF_INET, SOCK_DGRAM, 0);
        for (1..400) { send(S, "x", 0, pack_sockaddr_in(9, inet_aton("${address}"))); select(undef, undef, undef, 0.0005) }`;
      const counted = inside(cluster, "s2", "side", `perl -e '${listen}' 2>/dev/null`);
      await cluster.clock.sleep(200);
      await inside(cluster, "s1", "side", `perl -e '${send}'`);
      return Number(await counted);
    };
    expect(await received()).toBe(400);
    const fault = await cluster.apply({ kind: "loss", links: [["s1", "s2"]], share: 0.5 });
    const half = await received();
    expect(half).toBeGreaterThan(120);
    expect(half).toBeLessThan(280);
    await fault.undo();
    expect(await received()).toBe(400);
  });

  test("reset: a leader loses its followers at once, and finds none until it is undone", async () => {
    const leader = await leaderOf(cluster);
    expect(await dial(cluster, leader, others(leader)[0]!)).toBeTypeOf("number");
    const fault = await cluster.apply({
      kind: "reset",
      links: others(leader).flatMap((other) => both(leader, other)),
    });
    expect(await dial(cluster, leader, others(leader)[0]!)).toMatch(/refused/i);
    await until(async () => {
      const roles = await cluster.roles();
      return others(leader).some((other) => roles.get(other) === "leader");
    }, "other leader");
    await fault.undo();
    expect(await dial(cluster, leader, others(leader)[0]!)).toBeTypeOf("number");
  });

  test(
    "cpu-throttle: the server's container gets that share of a processor",
    { tags: "release" },
    async () => {
      // Other load also slows a program down, so the test asks the kernel how often it has enforced the quota.
      const run = (command: string): Promise<string> => inside(cluster, "s1", "server", command);
      const throttledPeriods = async (): Promise<number> => {
        const statistics = await run("cat /sys/fs/cgroup/cpu.stat /sys/fs/cgroup/cpu/cpu.stat");
        return Number(/^nr_throttled (\d+)$/m.exec(statistics)![1]);
      };
      const spin = async (): Promise<{ share: number; throttled: number }> => {
        const before = await throttledPeriods();
        const share = await run(
          `perl -MPOSIX -e '($began) = POSIX::times; $used = (times)[0] + (times)[1] while $used < 0.2;
          print $used * sysconf(_SC_CLK_TCK) / ((POSIX::times)[0] - $began)'`,
        );
        return { share: Number(share), throttled: (await throttledPeriods()) - before };
      };
      const fault = await cluster.apply({ kind: "cpu-throttle", servers: ["s1"], share: 0.05 });
      const starved = await spin();
      expect(starved.throttled).toBeGreaterThan(0);
      expect(starved.share).toBeGreaterThan(0);
      expect(starved.share).toBeLessThan(0.07);
      await fault.undo();
      expect((await spin()).throttled).toBe(0);
    },
  );

  test("clock: a leader's clock jumps, and what it writes says so", async () => {
    const offsetS = async (): Promise<number> => {
      await write(cluster, "/clock", String(performance.now()));
      const response = await ask(await connect(cluster), { op: "exists", path: "/clock" });
      const mtime = response.error === null ? (response.result.stat?.mtime ?? 0) : 0;
      return Math.round((mtime - Date.now()) / 1000);
    };
    expect(Math.abs(await offsetS())).toBeLessThan(5);
    const fault = await cluster.apply({
      kind: "clock",
      servers: [await leaderOf(cluster)],
      offsetMs: -3_600_000,
    });
    await until(async () => Math.abs((await offsetS()) + 3600) < 5, "jump of the clock");
    await fault.undo();
    await until(async () => Math.abs(await offsetS()) < 5, "right clock");
  });

  test("slow disk: a write waits for the fsync of a majority", { tags: "release" }, async () => {
    expect(await write(cluster, "/slow", "before")).toBeLessThan(150);
    const fault = await cluster.apply({ kind: "slow-disk", servers: cluster.servers, delayMs: 200 });
    await until(async () => (await write(cluster, "/slow", "slow")) >= 200, "slow write");
    await fault.undo();
    expect(await write(cluster, "/slow", "after")).toBeLessThan(150);
    expect(await inside(cluster, "s1", "server", "cat /proc/[0-9]*/comm 2>/dev/null | grep -c strace")).toBe(
      "0",
    );
  });

  test("disk full: nothing can be logged until there is space again", async () => {
    const follower = await followerOf(cluster);
    const free = () => inside(cluster, follower, "server", "stat -f -c %a /data");
    expect(Number(await free())).toBeGreaterThan(10_000);
    const fault = await cluster.apply({ kind: "disk-full", servers: [follower] });
    expect(await free()).toBe("0");
    await until(async () => {
      await write(cluster, "/full", "x".repeat(10_000));
      return /No space left on device/.test(await logOf(cluster, follower));
    }, "full disk");
    await fault.undo();
    expect(Number(await free())).toBeGreaterThan(10_000);
    await cluster.awaitQuorum(20_000);
    expect((await read(cluster, "/full", follower))?.length).toBe(10_000);
  });

  test(
    "damage: a server with a flipped bit does not start until its log is restored",
    { tags: "release" },
    async () => {
      const follower = await followerOf(cluster);
      const fault = await cluster.apply({ kind: "corrupt-log", servers: [follower], damage: "flipped" });
      expect((await cluster.roles()).get(follower)).toBe("none");
      expect(await logOf(cluster, follower)).toContain("CRC check failed");
      await fault.undo();
      await cluster.awaitQuorum(20_000);
    },
  );

  test(
    "reconfig: servers leave and join, and the ensemble's configuration says so",
    { tags: "release" },
    async () => {
      expect(await membersOf(cluster)).toBe("1 2 3");
      const leader = await leaderOf(cluster);
      const removed = await cluster.apply({ kind: "reconfig", leaving: [leader], joining: [] });
      expect(await membersOf(cluster)).toBe(
        ["1", "2", "3"].filter((number) => `s${number}` !== leader).join(" "),
      );
      await removed.undo();
      expect(await membersOf(cluster)).toBe("1 2 3");
      const added = await cluster.apply({ kind: "reconfig", leaving: [], joining: cluster.spares });
      expect(await membersOf(cluster)).toBe("1 2 3 4");
      await added.undo();
      expect(await membersOf(cluster)).toBe("1 2 3");
    },
  );

  test(
    "reconfig: a request that was given up cannot commit after its fault is undone",
    { tags: "release" },
    async () => {
      const late: ZnodeRequest[] = [];
      // oxlint-disable-next-line typescript/unbound-method -- it is called with its ensemble
      const connectReally = Ensemble.prototype.connect;
      // The spare joins. The request that removes s1 is held back, and the fault fails.
      const spy = vi.spyOn(Ensemble.prototype, "connect").mockImplementation(async function (
        this: Ensemble,
        options,
      ) {
        const result = await connectReally.call(this, options);
        if (!result.connected) return result;
        const { client } = result;
        const send = client.request.bind(client);
        vi.spyOn(client, "request").mockImplementation((request) => {
          if (request.op !== "reconfig" || request.leaving !== "1") return send(request);
          late.push(request);
          client.disconnect();
          throw new Error("given up");
        });
        return result;
      });
      const fault = cluster.apply({ kind: "reconfig", leaving: ["s1"], joining: cluster.spares });
      await expect(fault.finally(() => spy.mockRestore())).rejects.toThrow("given up");
      await cluster.heal();
      expect((await askAnother(cluster, late[0]!, [], 10_000))?.error).toBe("BadVersion");
      expect(await membersOf(cluster)).toBe("1 2 3");
    },
  );
});

describe.skipIf(docker.reason !== undefined)(
  docker.title("held threads of real servers"),
  { tags: "release" },
  () => {
    let cluster: DockerCluster;
    beforeAll(async () => {
      // A leader drops a follower that sends no ACK within syncLimit. The usual 2 s are too short under load.
      cluster = await createDockerCluster({ release: "3.9.5", servers: 3, settings: { syncLimit: 150 } });
      await cluster.start();
      await write(cluster, "/kept", "from the beginning");
    });
    afterEach(() => expectRecovery(cluster));
    afterAll(() => cluster?.stop());

    /**
     * Holds the thread that logs, and writes new data that the server then serves. If the thread was busy, for
     * example with an expired session, holding it can stall the whole server. Then this tries again.
     */
    const writeWhileHeld = async (server: ServerName) => {
      for (let attempt = 0; attempt < 3; attempt++) {
        const data = randomUUID();
        const fault = await cluster.apply({ kind: "hold-thread", servers: [server], thread: "SyncThread" });
        const served = write(cluster, "/held", data).then(() => read(cluster, "/held", server));
        const response = await Promise.race([
          served.catch(() => undefined),
          sleep(10_000, undefined, { ref: false }),
        ]);
        if (response !== undefined) {
          expect(response).toBe(data);
          return { fault, data };
        }
        await fault.undo();
        await Promise.allSettled([served]);
        await cluster.awaitQuorum(30_000);
      }
      throw new Error(`${server} does not serve while its thread is held`);
    };

    test("hold thread: it stands still, and the server serves on, until it is released", async () => {
      const server = await followerOf(cluster);
      const ofThread = `$(grep -lx 'SyncThread:.*' /proc/1/task/*/comm | head -n 1 | sed s/comm/status/)`;
      const state = () => inside(cluster, server, "server", `sed -n 's/^State:.//p' ${ofThread}`);
      const { fault } = await writeWhileHeld(server);
      await until(async () => (await state()) === "t (tracing stop)", "thread that stands still");
      expect((await cluster.roles()).get(server)).toBe("follower");
      await write(cluster, "/held", "by the others");
      expect(await state()).toBe("t (tracing stop)");
      await fault.undo();
      expect(await state()).not.toBe("t (tracing stop)");
      expect(
        await inside(cluster, server, "server", "cat /proc/[0-9]*/comm 2>/dev/null | grep -c strace"),
      ).toBe("0");
    });

    test("stop: the JVM is process 1, and SIGTERM ends it", async () => {
      const server = await followerOf(cluster);
      expect(await inside(cluster, server, "server", "cat /proc/1/comm")).toBe("java");
      expect(await exitCodeAfterStop(cluster, server)).toBe(143);
    });

    test("stop: a server that ignores SIGTERM is killed", async () => {
      // With -Xrs, the JVM has no handler for the signal. The kernel then does not deliver it to process 1.
      const deaf = await createDockerCluster({ release: "3.9.5", servers: 1, jvmFlags: ["-Xrs"] });
      try {
        await deaf.start();
        expect(await exitCodeAfterStop(deaf, "s1")).toBe(137);
      } finally {
        await deaf.stop();
      }
    });

    test("stop: a frozen server is killed, and does not run again first", async () => {
      const server = await followerOf(cluster);
      await cluster.apply({ kind: "pause", servers: [server] });
      expect(await exitCodeAfterStop(cluster, server)).toBe(137);
    });

    test("stop: a held thread does not keep the process alive", async () => {
      const server = await followerOf(cluster);
      await writeWhileHeld(server);
      expect([137, 143]).toContain(await exitCodeAfterStop(cluster, server));
    });

    test("kill: a server does not write what its held thread was about to", async () => {
      const server = await followerOf(cluster);
      const folder = mkdtempSync(join(tmpdir(), "zabcheck-killed-"));
      try {
        const { data } = await writeWhileHeld(server);
        await cluster.apply({ kind: "kill", servers: [server] });
        await cluster.collect(folder);
        const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
        const logs = files.filter((file) => /\/log\.[0-9a-f]+$/.test(file));
        const having = logs.filter((file) => readFileSync(join(folder, file)).includes(data));
        expect(having.map((file) => file.split("/")[0]).toSorted()).toEqual(
          cluster.servers.filter((other) => other !== server),
        );
      } finally {
        rmSync(folder, { recursive: true });
      }
    });
  },
);

describe.skipIf(docker.reason !== undefined)(docker.title("a power cut"), { tags: "release" }, () => {
  test("loses writes that were not synced, which a kill keeps", async () => {
    const settings = { forceSync: "no" };
    const cluster = await createDockerCluster({ release: "3.9.5", servers: 1, settings });
    try {
      await cluster.prepare(["power-cut"]);
      await cluster.start();
      for (const kind of ["kill", "power-cut"] as const) {
        await write(cluster, `/${kind}`, "acknowledged");
        const fault = await cluster.apply({ kind, servers: cluster.servers });
        await fault.undo();
        await cluster.awaitQuorum(20_000);
        expect(await read(cluster, `/${kind}`, "s1")).toBe(kind === "kill" ? "acknowledged" : null);
      }
      // The kill has left that write in the page cache, and has not synced it.
      expect(await read(cluster, "/kill", "s1")).toBeNull();
    } finally {
      await cluster.stop();
    }
  });

  test("does not affect the restarted server, even if another process still uses the old file system", async () => {
    const cluster = await createDockerCluster({ release: "3.9.5", servers: 1 });
    let holder: ChildProcess | undefined;
    try {
      await cluster.prepare(["power-cut"]);
      await cluster.start();
      await write(cluster, "/before", "acknowledged");
      // A new mount namespace copies every mount of the host, and keeps it when the Engine unmounts it.
      holder = spawn("unshare", ["--mount", "sleep", "60"], { stdio: "ignore" });
      await cluster.clock.sleep(500);
      const fault = await cluster.apply({ kind: "power-cut", servers: cluster.servers });
      await fault.undo();
      await cluster.awaitQuorum(20_000);
      await write(cluster, "/after", "acknowledged");
      expect(await read(cluster, "/before", "s1")).toBe("acknowledged");
      expect(await read(cluster, "/after", "s1")).toBe("acknowledged");
    } finally {
      holder?.kill("SIGKILL");
      await cluster.stop();
    }
  });
});
