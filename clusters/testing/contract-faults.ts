import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { OperationError } from "../../model/index.ts";
import type { Cluster } from "../cluster.ts";
import { type Fault, type FaultKind, faultKinds } from "../../model/fault.ts";
import type { ServerName } from "../../model/server-names.ts";
import { type Declare, create, getData, setData, ok } from "./contract-context.ts";

export function declarePartitions(test: Declare): void {
  test("partition, leader alone: the others elect, and nothing acknowledged is lost", async (context) => {
    const path = context.path();
    const leader = await context.leader();
    const before = await context.connect(leader);
    await ok(before, create(path, "0"));
    await context.apply({ kind: "partition", cuts: isolate(context.cluster, leader) });
    const open = before.request(setData(path, "alone"));
    const others = context.cluster.servers.filter((server) => server !== leader);
    const written = await context.writeSomewhere(others, path, "majority");
    const outcome = await open;
    if (outcome.outcome === "answered") expect(outcome.response.error).not.toBeNull();
    await context.recover();
    // The write with the unknown outcome may have happened before the acknowledged one, but not after it.
    for (const server of context.cluster.servers) expect(await context.read(server, path)).toBe(written);
    expect(context.cluster.servers).toContain(await context.leader());
  });

  test("partition, one way: recovers whichever side goes unheard", async (context) => {
    for (const direction of ["from", "to"] as const) {
      const path = context.path();
      const leader = await context.leader();
      await ok(await context.connect(), create(path, "0"));
      const cuts = isolate(context.cluster, leader).filter(
        ([from, to]) => (direction === "from" ? from : to) === leader,
      );
      await context.apply({ kind: "partition", cuts });
      await context.cluster.clock.sleep(context.options.electionMs);
      await context.recover();
      const written = await context.writeSomewhere(context.cluster.servers, path, direction);
      for (const server of context.cluster.servers) expect(await context.read(server, path)).toBe(written);
    }
  });

  test("a follower that is cut off leaves the others serving, and catches up", async (context) => {
    const path = context.path();
    const follower = context.other(await context.leader());
    await ok(await context.connect(context.other(follower)), create(path, "0"));
    await context.apply({ kind: "partition", cuts: isolate(context.cluster, follower) });
    const others = context.cluster.servers.filter((server) => server !== follower);
    const written = await context.writeSomewhere(others, path, "without it");
    await context.recover();
    expect(await context.read(follower, path)).toBe(written);
  });
}

export function declareCrashes(test: Declare): void {
  for (const target of ["the leader", "a follower", "a majority", "all"] as const) {
    test(`kill and restart ${target}: acknowledged writes stay`, async (context) => {
      const path = context.path();
      const writer = await context.connect();
      await ok(writer, create(path, "kept"));
      const leader = await context.leader();
      const { servers, voters } = context.cluster;
      const majority = Math.floor(voters.length / 2) + 1;
      const killed = {
        "the leader": [leader],
        "a follower": [context.other(leader)],
        "a majority": voters.slice(0, majority),
        all: servers,
      }[target];
      const fault = await context.apply({ kind: "kill", servers: killed });
      await fault.undo();
      await fault.undo();
      await context.recover();
      for (const server of servers) expect(await context.read(server, path)).toBe("kept");
    });
  }

  test("a killed server refuses connections clearly, breaks existing ones, and reports no role", async (context) => {
    const server = context.other(await context.leader());
    let reason: string | undefined;
    const client = await context.connect(server, { onClose: (why) => (reason = why) });
    await context.apply({ kind: "kill", servers: [server] });
    await context.until(() => Promise.resolve(!client.connected), "broken connection");
    expect(reason).toBeTypeOf("string");
    expect((await client.request(getData("/"))).outcome).toBe("unsent");
    const result = await context.tryConnect({ server, connectTimeoutMs: 1000 });
    expect(result.connected).toBe(false);
    if (!result.connected) expect(result.reason).not.toBe("");
    if (!result.connected) expect(["refused", "closed", "timeout"]).toContain(result.failure);
    expect((await context.cluster.roles()).get(server)).toBe("none");
  });

  test("pause and resume: a request to a paused server is unknown, and the server comes back", async (context) => {
    const path = context.path();
    const leader = await context.leader();
    const client = await context.connect(leader);
    await ok(client, create(path, "0"));
    const fault = await context.apply({ kind: "pause", servers: [leader] });
    const outcome = await client.request(setData(path, "paused"));
    expect(outcome.outcome).toBe("unknown");
    const others = context.cluster.servers.filter((server) => server !== leader);
    const written = await context.writeSomewhere(others, path, "meanwhile");
    await fault.undo();
    await fault.undo();
    await context.recover();
    for (const server of context.cluster.servers) expect(await context.read(server, path)).toBe(written);
  });
}

/** A fault of this kind on a server that does not lead. */
function sampleOf(kind: FaultKind, cluster: Cluster, server: ServerName): Fault {
  const servers = [server];
  const links = isolate(cluster, server);
  switch (kind) {
    case "partition":
      return { kind, cuts: links };
    case "cut-address":
      return { kind, links, network: 0 };
    case "move":
      return { kind, servers, lookup: "fails" };
    case "loss":
      return { kind, links, share: 0.5 };
    case "delay":
      return { kind, links, delayMs: [50, 100] };
    case "reset":
      return { kind, links };
    case "hold":
      return { kind, links, types: ["PROPOSAL"] };
    case "hold-thread":
      return { kind, servers, thread: "SyncThread" };
    case "breakpoint":
      return { kind, servers, method: "FileTxnLog.commit" };
    case "cpu-throttle":
      return { kind, servers, share: 0.05 };
    case "disk-error":
      return { kind, servers, operation: "fsync" };
    case "slow-disk":
      return { kind, servers, delayMs: 50 };
    case "corrupt-log":
      return { kind, servers, damage: "torn" };
    case "clock":
      return { kind, servers, offsetMs: -3_600_000 };
    case "clock-rate":
      return { kind, servers, rate: 1.5 };
    case "reconfig":
      return { kind, leaving: servers, joining: [] };
    case "rolling-restart":
      return { kind, servers: cluster.servers };
    default:
      return { kind, servers };
  }
}

export function declareFault(test: Declare, kind: FaultKind): void {
  test(`${kind}: the others keep serving, and the ensemble recovers when it is undone`, async (context) => {
    const { cluster } = context;
    const path = context.path();
    const follower = context.follower(await context.leader());
    await ok(await context.connect(), create(path, "kept"));
    // All data is on every server before one of them may lose it.
    for (const server of cluster.servers) expect(await context.read(server, path)).toBe("kept");
    const fault = await context.apply(sampleOf(kind, cluster, follower));
    const others = cluster.servers.filter((server) => server !== follower);
    const written = await context.writeSomewhere(others, path, "meanwhile");
    await fault.undo();
    await fault.undo();
    await context.recover();
    for (const server of cluster.servers) expect(await context.read(server, path)).toBe(written);
  });
}

export function declareLifeCycle(test: Declare): void {
  test("undoes faults one by one, and heals what is left, more than once", async (context) => {
    const { cluster } = context;
    const [one, two] = [cluster.servers[0], cluster.servers[1]] as [ServerName, ServerName];
    const cut = await context.apply({ kind: "partition", cuts: [[one, two]] });
    const paused = await context.apply({ kind: "pause", servers: [two] });
    await cut.undo();
    await cut.undo();
    await cluster.heal();
    await paused.undo();
    await cluster.heal();
    await cluster.awaitQuorum(context.options.recoveryMs);
  });

  test("reports that no quorum came back in time", async (context) => {
    const { voters } = context.cluster;
    await context.apply({ kind: "kill", servers: voters.slice(0, Math.floor(voters.length / 2) + 1) });
    // A leader takes a while to notice that it has no followers.
    await context.cluster.clock.sleep(context.options.electionMs);
    await expect(context.cluster.awaitQuorum(500)).rejects.toBeInstanceOf(OperationError);
  });

  test("refuses a fault on a server that it does not have", async (context) => {
    await expect(context.cluster.apply({ kind: "kill", servers: ["s99"] })).rejects.toThrow(/s99/);
  });

  test("refuses an unsupported kind of fault and says why", async (context) => {
    const { cluster } = context;
    let supported = 0;
    for (const kind of faultKinds) {
      const support = await cluster.supports(kind);
      if (support.supported) supported++;
      else {
        expect(support.reason).not.toBe("");
        const fault = sampleOf(kind, cluster, context.any());
        await expect(context.apply(fault)).rejects.toBeInstanceOf(OperationError);
      }
    }
    const known = new Set<FaultKind>(["partition", "kill", "pause", ...context.options.faults]);
    expect(supported).toBeGreaterThanOrEqual(known.size);
    expect(supported).toBeLessThan(faultKinds.length);
  });

  test("collects a folder for each server", async (context) => {
    const directory = await mkdtemp(join(tmpdir(), "zabcheck-contract-"));
    try {
      await context.cluster.collect(directory);
      expect((await readdir(directory)).sort()).toEqual([...context.cluster.servers].sort());
      for (const server of context.cluster.servers) {
        expect((await readdir(join(directory, server))).length).toBeGreaterThan(0);
      }
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  });

  test("can be stopped more than once", async (context) => {
    await context.end();
    await context.cluster.stop();
  });
}

function isolate(cluster: Cluster, server: ServerName): (readonly [ServerName, ServerName])[] {
  return cluster.servers
    .filter((other) => other !== server)
    .flatMap((other): (readonly [ServerName, ServerName])[] => [
      [server, other],
      [other, server],
    ]);
}
