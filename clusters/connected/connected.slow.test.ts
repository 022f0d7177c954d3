import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync } from "node:fs";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { afterEach, expect, test } from "vitest";
import { type ZnodeRequest, permission } from "../../model/index.ts";
import type { ClusterClient } from "../cluster.ts";
import { connectToServer } from "../protocol/index.ts";
import { ServedCluster } from "../serving/index.ts";
import { ConnectedCluster, type ConnectedOptions } from "./connected-cluster.ts";

const running: { stop(): Promise<void> }[] = [];

afterEach(async () => {
  for (const each of running.splice(0).toReversed()) await each.stop();
});

async function ensemble(): Promise<ServedCluster> {
  const served = new ServedCluster({ seed: 1, port: 0 });
  running.push(served);
  await served.start();
  return served;
}

async function connected(
  served: ServedCluster,
  options: Partial<ConnectedOptions> = {},
): Promise<ConnectedCluster> {
  const cluster = new ConnectedCluster({ endpoints: [...served.endpoints().values()], ...options });
  running.push(cluster);
  await cluster.start();
  return cluster;
}

/** A client that sees the whole ensemble. */
async function outside(served: ServedCluster, server: string = "s1"): Promise<ClusterClient> {
  const endpoint = served.endpoints().get(server)!;
  const result = await connectToServer({ server, ...endpoint, sessionTimeoutMs: 5000 });
  if (!result.connected) throw new Error(result.reason);
  return result.client;
}

async function respond(client: ClusterClient, request: ZnodeRequest): Promise<unknown> {
  const outcome = await client.request(request);
  if (outcome.outcome !== "answered") throw new Error(outcome.reason);
  return outcome.response.error ?? outcome.response.result;
}

test("a client lives in its folder, and nothing is left when the run ends", async () => {
  const served = await ensemble();
  const cluster = await connected(served);
  const events: string[] = [];
  const result = await cluster.connect({
    server: "s2",
    sessionTimeoutMs: 5000,
    onEvent: ({ path }) => events.push(path),
  });
  if (!result.connected) throw new Error(result.reason);
  const { client } = result;
  await respond(client, { op: "exists", path: "/a", watch: true });
  const create = { op: "create", data: "", mode: "persistent" } as const;
  expect(await respond(client, { ...create, path: "/a" })).toMatchObject({ path: "/a" });
  const multi = { op: "multi", operations: [{ ...create, path: "/a/b" }] } as const;
  expect(await respond(client, multi)).toMatchObject({ results: [{ op: "create", path: "/a/b" }] });
  expect(events).toEqual(["/a"]);

  const watcher = await outside(served);
  expect(await respond(watcher, { op: "exists", path: `${cluster.folder}/a/b` })).toHaveProperty("stat");
  expect(await respond(watcher, { op: "exists", path: "/a" })).toBe("NoNode");
  await client.close();
  await cluster.stop();
  expect(await respond(watcher, { op: "exists", path: "/zabcheck-runs" })).toBe("NoNode");
  await watcher.close();
});

test("a run removes what a killed run has left, but nothing of a run that has not ended", async () => {
  const served = await ensemble();
  const watcher = await outside(served);
  const other = await connected(served);
  const create = { op: "create", data: "", mode: "persistent" } as const;
  await respond(watcher, { ...create, path: "/zabcheck-runs/dead" });
  await respond(watcher, { ...create, path: "/zabcheck-runs/dead/zabcheck" });
  const careful = await connected(served);
  expect(await respond(watcher, { op: "exists", path: "/zabcheck-runs/dead" })).toHaveProperty("stat");
  await careful.stop();
  await served.clock.sleep(20);
  const next = await connected(served, { killedAfterMs: 10 });
  expect(await respond(watcher, { op: "exists", path: "/zabcheck-runs/dead" })).toBe("NoNode");
  expect(await respond(watcher, { op: "exists", path: other.folder })).toHaveProperty("stat");
  expect(await respond(watcher, { op: "exists", path: next.folder })).toHaveProperty("stat");
  await watcher.close();
});

/** Creates a znode with a child, and leaves everybody only these permissions on it. */
async function createGuarded(client: ClusterClient, path: string, permissions: number): Promise<void> {
  for (const each of [path, `${path}/child`])
    await respond(client, { op: "create", path: each, data: "", mode: "persistent" });
  const acl = [{ permissions, scheme: "world", id: "anyone" }];
  await respond(client, { op: "setACL", path, acl, version: -1 });
}

test("the cleanup lifts an ACL that is in its way", async () => {
  const served = await ensemble();
  const cluster = await connected(served);
  const watcher = await outside(served);
  await createGuarded(watcher, `${cluster.folder}/a`, permission.admin);
  await cluster.stop();
  expect(await respond(watcher, { op: "exists", path: "/zabcheck-runs" })).toBe("NoNode");
  await watcher.close();
});

test("a folder that cannot be removed is named, and does not prevent the next run", async () => {
  const served = await ensemble();
  const cluster = await connected(served);
  const watcher = await outside(served);
  await createGuarded(watcher, `${cluster.folder}/a`, permission.read);
  await watcher.close();
  await expect(cluster.stop()).rejects.toThrow(`${cluster.folder} is left in the ensemble`);
  await connected(served, { killedAfterMs: 10 });
});

test("the cleanup continues on another server if its connection breaks", async () => {
  const served = await ensemble();
  const cluster = await connected(served);
  await Promise.all([cluster.stop(), served.apply({ kind: "kill", servers: ["s1"] })]);
  const watcher = await outside(served, "s2");
  expect(await respond(watcher, { op: "exists", path: "/zabcheck-runs" })).toBe("NoNode");
  await watcher.close();
});

test("a name and password are sent to the servers", async () => {
  const served = await ensemble();
  const cluster = await connected(served, { digest: "me:secret" });
  const result = await cluster.connect({ server: "s1", sessionTimeoutMs: 5000 });
  if (!result.connected) throw new Error(result.reason);
  const acl = [{ permissions: 31, scheme: "auth", id: "" }];
  const create = { op: "create", path: "/a", data: "", mode: "persistent", acl } as const;
  expect(await respond(result.client, create)).toMatchObject({ path: "/a" });
  expect(await respond(result.client, { op: "getACL", path: "/a" })).toMatchObject({
    acl: [{ scheme: "digest", id: expect.stringMatching(/^me:/) as string }],
  });
  await respond(result.client, { op: "delete", path: "/a", version: -1 });
  await result.client.close();
});

test("the liveness marker moves to another server when its own dies", { tags: "soak" }, async () => {
  const served = await ensemble();
  const cluster = await connected(served);
  const watcher = await outside(served, "s2");
  const fault = await served.apply({ kind: "kill", servers: ["s1"] });
  // Longer than the session would last without a connection.
  await served.clock.sleep(11_000);
  const sign = { op: "exists", path: `${cluster.folder}/running` } as const;
  expect(await respond(watcher, sign)).toHaveProperty("stat");
  await fault.undo();
  await watcher.close();
});

test("a fault by a command is undone when the cluster is healed, and at the latest when it stops", async () => {
  const served = await ensemble();
  const told = join(mkdtempSync(join(tmpdir(), "zabcheck-command-")), "told.txt");
  const cluster = await connected(served, { faultCommand: `f() { echo $1 >> ${told}; }; f` });
  const said = (): string => readFileSync(told, "utf8");
  expect(await cluster.supports("command")).toMatchObject({ supported: true });
  expect(await cluster.supports("kill")).toMatchObject({ supported: false });
  const fault = await cluster.apply({ kind: "command" });
  await fault.undo();
  await fault.undo();
  expect(said()).toBe("apply\nundo\n");
  await cluster.apply({ kind: "command" });
  await cluster.heal();
  await cluster.apply({ kind: "command" });
  await cluster.stop();
  expect(said()).toBe("apply\nundo\n".repeat(3));
});

test("a failing command is named, and still nothing is left in the ensemble", async () => {
  const served = await ensemble();
  const cluster = new ConnectedCluster({
    endpoints: [...served.endpoints().values()],
    faultCommand: "exit 3;",
  });
  await cluster.start();
  await expect(cluster.apply({ kind: "command" })).rejects.toThrow("'exit 3; apply' ended with 3");
  await expect(cluster.stop()).rejects.toThrow("'exit 3; undo' ended with 3");
  const watcher = await outside(served);
  expect(await respond(watcher, { op: "exists", path: "/zabcheck-runs" })).toBe("NoNode");
  await watcher.close();
});

test("servers behind TLS are reached with the right certificate, and not without", async () => {
  const served = await ensemble();
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-tls-"));
  const [key, cert] = [join(folder, "key.pem"), join(folder, "cert.pem")];
  const subject = ["-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost"];
  const files = ["-nodes", "-keyout", key, "-out", cert, "-days", "1"];
  execFileSync("openssl", ["req", "-x509", "-newkey", "rsa:2048", ...files, ...subject], { stdio: "ignore" });
  const { port } = served.endpoints().get("s1")!;
  const options = { key: readFileSync(key), cert: readFileSync(cert) };
  const gate = createServer(options, (secure) => {
    const plain = connect(port, "127.0.0.1").on("error", () => secure.destroy());
    secure
      .on("error", () => plain.destroy())
      .pipe(plain)
      .pipe(secure);
  });
  await new Promise<void>((resolve) => gate.listen(0, "127.0.0.1", resolve));
  running.push({ stop: async () => void gate.close() });
  const endpoints = [{ host: "localhost", port: (gate.address() as AddressInfo).port }];
  const cluster = new ConnectedCluster({ endpoints, tls: { ca: options.cert } });
  await cluster.start();
  const watcher = await outside(served);
  expect(await respond(watcher, { op: "exists", path: cluster.folder })).toHaveProperty("stat");
  await watcher.close();
  await cluster.stop();
  const strict = new ConnectedCluster({ endpoints, tls: {} });
  await expect(strict.start()).rejects.toThrow(/no server opened a session: .*certificate/);
});

test("an ensemble that does not answer is named", async () => {
  const cluster = new ConnectedCluster({ endpoints: [{ host: "127.0.0.1", port: 1 }] });
  await expect(cluster.start()).rejects.toThrow(/no server opened a session: s1: .*ECONNREFUSED/);
});
