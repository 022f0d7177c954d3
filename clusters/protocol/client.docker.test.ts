import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sized } from "../../model/testing/index.ts";

import { afterAll, beforeAll, describe, expect, test } from "vitest";

import type { ServerDisk, WatchEvent, ZnodeResponse, ZnodeRequest } from "../../model/index.ts";
import type { ClusterClient, ConnectOptions, ConnectResult } from "../cluster.ts";
import { createDockerCluster, type DockerCluster } from "../docker/index.ts";
import { handshakeForms, replyToHandshake } from "../testing/handshakes.ts";
import { dockerForTests } from "../testing/index.ts";
import { type Dialect, dialectOf } from "./codes.ts";
import { readServerDisks } from "./disk/index.ts";

// Compares the wire client and the readers of the disk formats with real servers of the newest and the oldest
// release.

const docker = await dockerForTests();
const releases = ["3.9.5", "3.4.14"] as const;

describe.skipIf(docker.reason !== undefined).each(releases.filter((_, at) => sized(at === 0, true)))(
  docker.title("the wire client beside ZooKeeper %s"),
  (release) => {
    const dialect: Dialect = dialectOf(release);
    const newest = dialect === "3.6";
    let cluster: DockerCluster;
    let client: ClusterClient;
    const log: string[] = [];

    async function connect(options: Partial<ConnectOptions> = {}): Promise<ConnectResult> {
      return cluster.connect({ server: "s1", sessionTimeoutMs: 4_000, ...options });
    }
    async function connected(options: Partial<ConnectOptions> = {}): Promise<ClusterClient> {
      const result = await connect(options);
      if (!result.connected) throw new Error(result.reason);
      return result.client;
    }
    async function ask(request: ZnodeRequest, from: ClusterClient = client): Promise<ZnodeResponse> {
      const outcome = await from.request(request);
      if (outcome.outcome !== "answered")
        throw new Error(`${request.op}: ${outcome.outcome}, ${outcome.reason}`);
      return outcome.response;
    }
    const told = (event: WatchEvent): void =>
      void log.push(`${event.type} ${event.path} ${event.zxid === -1 ? "-" : "zxid"}`);

    beforeAll(async () => {
      cluster = await createDockerCluster({
        release,
        servers: 1,
        jvmFlags: ["-Dzookeeper.extendedTypesEnabled=true"],
      });
      await cluster.start();
      client = await connected({ onEvent: told });
    });
    afterAll(async () => {
      client?.disconnect();
      await cluster?.stop();
    });

    // The embedded ensemble imitates recent releases. A null password sends 3.4 into an endless loop.
    test.each(newest ? handshakeForms : [])(
      "a handshake gets the embedded ensemble's reply: %s",
      async (_, hex, reply) => {
        expect(await replyToHandshake(cluster.endpoints().get("s1")!, hex)).toBe(reply);
      },
    );

    test("creates nodes of every mode that the release has", async () => {
      expect(await ask({ op: "create", path: "/a", data: "hé", mode: "persistent" })).toMatchObject({
        error: null,
        result: { path: "/a" },
      });
      expect(await ask({ op: "create", path: "/a", data: null, mode: "persistent" })).toMatchObject({
        error: "NodeExists",
      });
      expect(
        await ask({ op: "create", path: "/a/e-", data: null, mode: "ephemeral-sequential" }),
      ).toMatchObject({ result: { path: "/a/e-0000000000" } });
      const container = { op: "create", path: "/c", data: null, mode: "container" } as const;
      const ttl = { op: "create", path: "/t", data: "", mode: "persistent-ttl", ttlMs: 100_000 } as const;
      if (!newest) {
        expect(await client.request(container)).toEqual({
          outcome: "unsent",
          reason: "ZooKeeper 3.4 has no container nodes",
        });
        return;
      }
      expect(await ask(container)).toMatchObject({
        result: { path: "/c", stat: { ephemeralOwner: "0x0" } },
      });
      expect(await ask(ttl)).toMatchObject({ result: { stat: { ephemeralOwner: "0x0" } } });
    });

    test("reads, writes, and keeps the zxid of every reply", async () => {
      const read = await ask({ op: "getData", path: "/a" });
      expect(read).toMatchObject({
        error: null,
        result: { data: "hé", stat: { version: 0, dataLength: 3, numChildren: 1 } },
      });
      const written = await ask({ op: "setData", path: "/a", data: "x", version: 0 });
      expect(written.zxid).toBe(read.zxid + 1);
      expect(written).toMatchObject({ result: { stat: { version: 1, mzxid: written.zxid } } });
      expect(await ask({ op: "setData", path: "/a", data: "y", version: 0 })).toMatchObject({
        error: "BadVersion",
        zxid: written.zxid + 1,
      });
      expect(client.credentials.lastZxidSeen).toBe(written.zxid + 1);
      expect(await ask({ op: "exists", path: "/none" })).toMatchObject({ error: "NoNode" });
      expect(await ask({ op: "getChildren", path: "/a" })).toMatchObject({
        result: { children: ["e-0000000000"] },
      });
      expect(await ask({ op: "sync", path: "/a" })).toMatchObject({ error: null, result: { path: "/a" } });
      expect(await ask({ op: "check", path: "/a", version: 1 })).toMatchObject({ error: null });
      expect(await ask({ op: "check", path: "/a", version: 7 })).toMatchObject({ error: "BadVersion" });
      expect(await ask({ op: "create", path: "no slash", data: null, mode: "persistent" })).toMatchObject({
        error: "BadArguments",
      });
    });

    test("a multi is applied as a whole, or not at all with the part that failed", async () => {
      const response = await ask({
        op: "multi",
        operations: [
          { op: "create", path: "/m", data: "1", mode: "persistent" },
          { op: "setData", path: "/m", data: "2", version: 0 },
          { op: "check", path: "/m", version: 1 },
          { op: "delete", path: "/m", version: 1 },
        ],
      });
      expect(response).toMatchObject({
        error: null,
        result: {
          results: [
            { op: "create", path: "/m" },
            { op: "setData", stat: { version: 1 } },
            { op: "check" },
            { op: "delete" },
          ],
        },
      });
      const failed = await ask({
        op: "multi",
        operations: [
          { op: "create", path: "/m", data: "1", mode: "persistent" },
          { op: "check", path: "/m", version: 1 },
          { op: "delete", path: "/m", version: -1 },
        ],
      });
      expect(failed).toEqual({
        error: "BadVersion",
        zxid: failed.zxid,
        results: [
          { op: "error", error: "ok" },
          { op: "error", error: "BadVersion" },
          { op: "error", error: "RuntimeInconsistency" },
        ],
      });
    });

    test("delivers events between the replies before and after them", async () => {
      log.length = 0;
      const note = (request: ZnodeRequest): Promise<void> =>
        ask(request).then(() => void log.push(request.op));
      await Promise.all([
        note({ op: "getData", path: "/a", watch: true }),
        note({ op: "getChildren", path: "/a", watch: true }),
        note({ op: "setData", path: "/a", data: "z", version: -1 }),
        note({ op: "getData", path: "/a" }),
        note({ op: "create", path: "/a/b", data: null, mode: "persistent" }),
      ]);
      const zxid = newest ? "zxid" : "-";
      expect(log).toEqual([
        "getData",
        "getChildren",
        `NodeDataChanged /a ${zxid}`,
        "setData",
        "getData",
        `NodeChildrenChanged /a ${zxid}`,
        "create",
      ]);
    });

    test("sets watches again, and gets missed changes without a zxid", async () => {
      log.length = 0;
      const watches = {
        op: "setWatches",
        relativeZxid: 0,
        data: ["/a", "/none"],
        exists: ["/a"],
        children: ["/a"],
      } as const;
      expect(await ask({ ...watches, persistent: [], persistentRecursive: [] })).toMatchObject({
        error: null,
      });
      expect([...log].sort()).toEqual([
        "NodeChildrenChanged /a -",
        "NodeCreated /a -",
        "NodeDataChanged /a -",
        "NodeDeleted /none -",
      ]);
      if (!newest) return;
      log.length = 0;
      expect(await ask({ op: "addWatch", path: "/a", mode: "persistent-recursive" })).toMatchObject({
        error: null,
      });
      await ask({ op: "setData", path: "/a/b", data: "1", version: -1 });
      await ask({ op: "setData", path: "/a/b", data: "2", version: -1 });
      expect(log).toEqual(["NodeDataChanged /a/b zxid", "NodeDataChanged /a/b zxid"]);
      expect(await ask({ op: "removeWatches", path: "/a", kind: "any" })).toMatchObject({ error: null });
      expect(await ask({ op: "removeWatches", path: "/a", kind: "any" })).toMatchObject({
        error: "NoWatcher",
      });
      expect(
        await ask({
          ...watches,
          data: [],
          exists: [],
          children: [],
          persistent: ["/a"],
          persistentRecursive: ["/a"],
        }),
      ).toMatchObject({ error: null });
    });

    test("authenticates, and is refused without credentials", async () => {
      await ask({ op: "create", path: "/secret", data: "s", mode: "persistent" });
      expect(await ask({ op: "addAuth", scheme: "digest", auth: "user:password" })).toMatchObject({
        error: null,
      });
      await ask({
        op: "setACL",
        path: "/secret",
        acl: [{ permissions: 31, scheme: "auth", id: "" }],
        version: -1,
      });
      const { result } = (await ask({ op: "getACL", path: "/secret" })) as Extract<
        ZnodeResponse,
        { error: null }
      >;
      expect(result.acl).toEqual([
        { permissions: 31, scheme: "digest", id: expect.stringMatching(/^user:/) },
      ]);
      const other = await connected();
      expect(await ask({ op: "getData", path: "/secret" }, other)).toMatchObject({ error: "NoAuth" });
      await other.close();
    });

    test("stays alive by pings alone, longer than the session's timeout", async () => {
      const idle = await connected({ sessionTimeoutMs: 1_000 });
      // A younger session with a longer timeout expires meanwhile.
      const silent = await connected({ sessionTimeoutMs: 2 * idle.credentials.timeoutMs });
      expect(
        await ask({ op: "create", path: "/silent", data: null, mode: "ephemeral" }, silent),
      ).toMatchObject({ error: null });
      silent.disconnect();
      await expect.poll(() => ask({ op: "exists", path: "/silent" })).toMatchObject({ error: "NoNode" });
      expect(await ask({ op: "exists", path: "/a" }, idle)).toMatchObject({ error: null });
      await idle.close();
    });

    test("moves its session, unless it was closed or the server lags behind", async () => {
      const first = await connected();
      await ask({ op: "create", path: "/mine", data: null, mode: "ephemeral" }, first);
      first.disconnect();
      const second = await connected({ resume: first.credentials });
      expect(second.credentials.session).toBe(first.credentials.session);
      expect(await ask({ op: "exists", path: "/mine" }, second)).toMatchObject({ error: null });
      const ahead = { ...second.credentials, lastZxidSeen: second.credentials.lastZxidSeen + 2 ** 40 };
      expect(await connect({ resume: ahead })).toMatchObject({ connected: false, failure: "closed" });
      await second.close();
      expect(await connect({ resume: second.credentials })).toMatchObject({
        connected: false,
        failure: "expired",
      });
      expect(await ask({ op: "exists", path: "/mine" })).toMatchObject({ error: "NoNode" });
    });

    test("finds its requests in the server's transaction log", async () => {
      const folder = mkdtempSync(join(tmpdir(), "zabcheck-client-"));
      try {
        const { session } = client.credentials;
        const outcome = await client.request({ op: "setData", path: "/a", data: "last", version: -1 });
        if (outcome.outcome !== "answered") throw new Error(outcome.reason);
        await cluster.collect(folder);
        const [disk] = readServerDisks([folder]) as [ServerDisk];
        const records = disk.logs.flatMap((file) => file.records);
        const last = records.find(({ transaction }) => transaction.header.zxid === outcome.response.zxid);
        expect(last?.transaction).toMatchObject({
          header: { session, cxid: outcome.xid },
          body: { type: "setData", path: "/a", data: "last" },
        });
        expect(records.map(({ transaction }) => transaction.body.type)).toEqual(
          expect.arrayContaining([
            "createSession",
            "create",
            "setData",
            "multi",
            "error",
            "setACL",
            "closeSession",
          ]),
        );
        expect(disk.logs.every((file) => file.end.kind === "clean" && file.end.salvaged === undefined)).toBe(
          true,
        );
        expect(disk.snapshots.every((snapshot) => snapshot.invalid === undefined)).toBe(true);
      } finally {
        rmSync(folder, { recursive: true, force: true });
      }
    });
  },
);
