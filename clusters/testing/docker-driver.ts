import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type ZnodeResponse, type ZnodeRequest, positionOf } from "../../model/index.ts";
import type { ClusterClient } from "../cluster.ts";
import type { ServerName } from "../../model/server-names.ts";
import type { DockerCluster } from "../docker/docker-cluster.ts";
import { connectEngine } from "../docker/engine/engine.ts";
import { Shell } from "../docker/engine/shell.ts";
import { runLabel } from "../docker/engine/owner.ts";

/** Access to the containers of an ensemble, and to its data through clients. */

/** Runs a command as root in the server's container, or in the side container. Returns its output. */
export async function inside(
  cluster: DockerCluster,
  server: ServerName,
  where: "server" | "side" | "disks" | "clients",
  command: string,
): Promise<string> {
  const number = positionOf(server);
  const names = { server: server, side: `side-${number}`, disks: "disks", clients: "clients" };
  const shell = await Shell.open(await connectEngine(), `zabcheck-${cluster.run}-${names[where]}`);
  try {
    return (await shell.run(command, "", 30_000)).output.trim();
  } finally {
    shell.close();
  }
}

/** A session on the given server, or on the first one that accepts. */
export async function connect(cluster: DockerCluster, server?: ServerName): Promise<ClusterClient> {
  let reason = "";
  for (let attempt = 0; attempt < 300; attempt++) {
    const at = server ?? cluster.servers[attempt % cluster.servers.length]!;
    const result = await cluster.connect({ server: at, sessionTimeoutMs: 10_000, connectTimeoutMs: 1_000 });
    if (result.connected) return result.client;
    reason = `${at}: ${result.reason}`;
    await sleep(50);
  }
  throw new Error(`no session: ${reason}`);
}

export async function ask(client: ClusterClient, request: ZnodeRequest): Promise<ZnodeResponse> {
  const outcome = await client.request(request);
  if (outcome.outcome !== "answered") throw new Error(`${request.op}: ${outcome.outcome}: ${outcome.reason}`);
  return outcome.response;
}

/**
 * Writes through a new session, and creates the znode if necessary. Repeats the write until it is answered.
 * Returns the duration of the answered write in ms.
 */
export async function write(cluster: DockerCluster, path: string, data: string): Promise<number> {
  for (let attempt = 0; attempt < 100; attempt++) {
    const client = await connect(cluster);
    const from = performance.now();
    let outcome = await client.request({ op: "create", path, data, mode: "persistent" });
    if (outcome.outcome === "answered" && outcome.response.error === "NodeExists") {
      outcome = await client.request({ op: "setData", path, data, version: -1 });
    }
    const tookMs = performance.now() - from;
    client.disconnect();
    if (outcome.outcome === "answered" && outcome.response.error === null) return tookMs;
    await sleep(100);
  }
  throw new Error(`no write to ${path} was acknowledged`);
}

/** The value on a server that has caught up; null if the znode does not exist. */
export async function read(cluster: DockerCluster, path: string, at: ServerName): Promise<string | null> {
  const client = await connect(cluster, at);
  await ask(client, { op: "sync", path });
  const response = await ask(client, { op: "getData", path });
  client.disconnect();
  return response.error === null ? (response.result.data ?? null) : null;
}

/** The numbers of the servers in the ensemble's configuration. */
export async function membersOf(cluster: DockerCluster): Promise<string> {
  const client = await connect(cluster);
  const response = await ask(client, { op: "getData", path: "/zookeeper/config" });
  client.disconnect();
  const text = response.error === null ? (response.result.data ?? "") : "";
  return [...text.matchAll(/^server\.(\d+)=/gm)].map(([, number]) => number).join(" ");
}

export async function leaderOf(cluster: DockerCluster): Promise<ServerName> {
  const leader = [...(await cluster.roles())].find(([, role]) => role === "leader" || role === "standalone");
  if (leader === undefined) throw new Error("nobody leads");
  return leader[0];
}

export async function followerOf(cluster: DockerCluster): Promise<ServerName> {
  const follower = [...(await cluster.roles())].find(([, role]) => role === "follower");
  if (follower === undefined) throw new Error("nobody follows");
  return follower[0];
}

/** Waits for a condition. */
export async function until(isSo: () => Promise<boolean>, what: string, timeoutMs = 15_000): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!(await isSo())) {
    if (performance.now() > deadline) throw new Error(`no ${what} within ${timeoutMs} ms`);
    await sleep(50);
  }
}

export async function logOf(cluster: DockerCluster, server: ServerName): Promise<string> {
  const container = (await connectEngine()).getContainer(`zabcheck-${cluster.run}-${server}`);
  return String(await container.logs({ stdout: true, stderr: true }));
}

/** The ids of a run's running containers. */
export async function containersOf(run: string): Promise<readonly string[]> {
  const filters = { label: [`${runLabel}=${run}`] };
  return (await (await connectEngine()).listContainers({ filters })).map(({ Id }) => Id);
}

/**
 * What a run has left on this machine, if the Engine runs here: loop devices, mounts, and processes of its
 * containers.
 */
export function tracesOf(run: string, containers: readonly string[]): readonly string[] {
  const traces: string[] = [];
  for (const device of readdirSync("/sys/block").filter((name) => name.startsWith("loop"))) {
    const file = textOf(`/sys/block/${device}/loop/backing_file`);
    if (file.includes(run)) traces.push(`${device}: ${file.trim()}`);
  }
  for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    const cgroup = textOf(`/proc/${pid}/cgroup`);
    if (containers.some((id) => cgroup.includes(id))) {
      traces.push(`process ${pid}: ${textOf(`/proc/${pid}/cmdline`).replaceAll("\0", " ").slice(0, 80)}`);
    }
    if (textOf(`/proc/${pid}/mountinfo`).includes(run)) traces.push(`a mount that process ${pid} sees`);
  }
  return traces;
}

/** Processes may exit in the meantime. Information that the kernel does not provide is ignored. */
function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

/**
 * The time in ms for a TCP connection from one server to a port of another, or the error. Measured in the
 * first server's network.
 */
export async function dial(
  cluster: DockerCluster,
  from: ServerName,
  to: ServerName,
  timeoutMs = 2_000,
): Promise<number | string> {
  const address = await inside(cluster, to, "side", "hostname -i");
  const script = `use Socket; use constant CLOCK_MONOTONIC => 1;
    sub now { open(my $f, "<", "/proc/uptime"); (split / /, <$f>)[0] * 1000 }
    $SIG{ALRM} = sub { print "timeout"; exit }; alarm(${Math.ceil(timeoutMs / 1000)});
    socket(S, AF_INET, SOCK_STREAM, 0); my $t = now();
    connect(S, pack_sockaddr_in(3888, inet_aton("${address}"))) or do { print $!; exit }; print now() - $t;`;
  const output = await inside(cluster, from, "side", `perl -e '${script}'`);
  const ms = Number(output);
  return Number.isNaN(ms) ? output : ms;
}
