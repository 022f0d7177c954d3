import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import type { WatchEvent } from "../../model/index.ts";
import {
  type ContractOptions,
  type Declare,
  ContractContext,
  create,
  getData,
  setData,
  answer,
  ok,
} from "./contract-context.ts";
import { declarePartitions, declareCrashes, declareFault, declareLifeCycle } from "./contract-faults.ts";

/** Tests that every kind of cluster must pass. Call this in a test file. */
export function clusterContract(name: string, options: ContractOptions): void {
  describe(`${name}: the contract of a cluster`, () => {
    const context = new ContractContext(options);

    beforeAll(() => context.begin(), options.testTimeoutMs);
    afterEach(() => context.recover(), options.testTimeoutMs);
    afterAll(() => context.end(), options.testTimeoutMs);

    const test = (title: string, body: (context: ContractContext) => Promise<void>): void => {
      it(title, { timeout: options.testTimeoutMs }, () => body(context));
    };
    declareService(test);
    declareSessions(test);
    declareWatches(test);
    declarePartitions(test);
    declareCrashes(test);
    for (const kind of options.faults) declareFault(test, kind);
    declareLifeCycle(test);
  });
}

function declareService(test: Declare): void {
  test("starts with one leader, and the other servers follow", async ({ cluster }) => {
    const roles = [...(await cluster.roles()).values()].sort();
    const followers = cluster.servers.length - 1;
    expect(roles.filter((role) => role === "leader")).toHaveLength(1);
    expect(roles.filter((role) => role === "follower" || role === "observer")).toHaveLength(followers);
    expect([...(await cluster.roles()).keys()].sort()).toEqual([...cluster.servers].sort());
  });

  test("answers writes and reads on every server, with versions and definite errors", async (context) => {
    for (const server of context.cluster.servers) {
      const client = await context.connect(server);
      const path = context.path();
      expect(await ok(client, create(path, "one"))).toMatchObject({ result: { path } });
      expect(await ok(client, getData(path))).toMatchObject({
        result: { data: "one", stat: { version: 0 } },
      });
      expect(await ok(client, setData(path, "two", 0))).toMatchObject({ result: { stat: { version: 1 } } });
      expect((await answer(client, setData(path, "three", 0))).error).toBe("BadVersion");
      expect((await answer(client, getData(`${path}/none`))).error).toBe("NoNode");
      expect((await answer(client, create(path, "again"))).error).toBe("NodeExists");
      expect(await ok(client, getData(path))).toMatchObject({
        result: { data: "two", stat: { version: 1 } },
      });
    }
  });

  test("gives each reply a zxid that never decreases within a session", async (context) => {
    const client = await context.connect();
    const path = context.path();
    await ok(client, create(path, ""));
    const requests = Array.from({ length: 40 }, (_, i) =>
      i % 3 === 0 ? setData(path, `${i}`) : getData(path),
    );
    const responses = await Promise.all(requests.map((request) => ok(client, request)));
    const zxids = responses.map(({ zxid }) => zxid);
    expect(zxids).toEqual([...zxids].sort((a, b) => a - b));
    expect(new Set(responses.filter((_, i) => i % 3 === 0).map(({ zxid }) => zxid)).size).toBe(14);
    expect(client.credentials.lastZxidSeen).toBe(zxids.at(-1));
  });

  test("shows a write on every server once it was synced there", async (context) => {
    const path = context.path();
    await ok(await context.connect(), create(path, "seen"));
    for (const server of context.cluster.servers) {
      const reader = await context.connect(server);
      await ok(reader, { op: "sync", path });
      expect(await ok(reader, getData(path))).toMatchObject({ result: { data: "seen" } });
    }
  });

  test("applies a multi completely or not at all", async (context) => {
    const client = await context.connect();
    const path = context.path();
    const parts = [create(path, ""), create(`${path}/a`, ""), { op: "check", path, version: 7 }] as const;
    expect((await answer(client, { op: "multi", operations: parts })).error).not.toBeNull();
    expect((await answer(client, getData(path))).error).toBe("NoNode");
    await ok(client, { op: "multi", operations: parts.slice(0, 2) });
    expect(await ok(client, { op: "getChildren", path })).toMatchObject({ result: { children: ["a"] } });
  });
}

function declareSessions(test: Declare): void {
  test("removes ephemeral nodes when their session is closed", async (context) => {
    const owner = await context.connect();
    const path = context.path();
    await ok(owner, create(path, "", "ephemeral"));
    const reader = await context.connect(context.other(owner.server));
    await ok(reader, { op: "sync", path });
    const { stat } = (await ok(reader, { op: "exists", path })).result;
    expect(stat?.ephemeralOwner).toBe(owner.credentials.session);
    await owner.close();
    expect(owner.connected).toBe(false);
    await ok(reader, { op: "sync", path });
    expect((await answer(reader, { op: "exists", path })).error).toBe("NoNode");
  });

  test("expires a session that nobody keeps alive, and deletes its ephemeral nodes", async (context) => {
    const { clock } = context.cluster;
    const owner = await context.connect();
    const path = context.path();
    await ok(owner, create(path, "", "ephemeral"));
    const left = clock.now();
    owner.disconnect();
    const reader = await context.connect();
    await context.until(
      async () => (await answer(reader, { op: "exists", path })).error === "NoNode",
      "expiry",
      {
        timeoutMs: 4 * owner.credentials.timeoutMs,
      },
    );
    expect((clock.now() - left) / 1e6).toBeGreaterThan(owner.credentials.timeoutMs * 0.5);
    const resumed = await context.tryConnect({ server: context.any(), resume: owner.credentials });
    expect(resumed).toMatchObject({ connected: false, failure: "expired" });
  });

  test("keeps an idle, connected session alive", async (context) => {
    const client = await context.connect();
    const path = context.path();
    await ok(client, create(path, "", "ephemeral"));
    await context.cluster.clock.sleep(client.credentials.timeoutMs * 2);
    expect(await ok(client, { op: "exists", path })).toMatchObject({ result: { stat: { version: 0 } } });
  });

  test("moves a session to another server with everything it owns and has seen", async (context) => {
    const client = await context.connect();
    const path = context.path();
    await ok(client, create(path, "mine", "ephemeral"));
    client.disconnect();
    const moved = await context.connect(context.other(client.server), { resume: client.credentials });
    expect(moved.credentials.session).toBe(client.credentials.session);
    expect(await ok(moved, getData(path))).toMatchObject({ result: { data: "mine" } });
    // The numbers of requests continue, so that (session, xid) identifies one request.
    expect(moved.credentials.lastXid).toBe((client.credentials.lastXid ?? 0) + 1);
    await moved.close();
  });

  test("refuses a session with a wrong password", async (context) => {
    const client = await context.connect();
    const resume = { ...client.credentials, password: "00".repeat(16) };
    const result = await context.tryConnect({ server: client.server, resume });
    expect(result).toMatchObject({ connected: false, failure: "expired" });
  });

  test("refuses a session that has seen the future, without ending it", async (context) => {
    const client = await context.connect();
    const { credentials, server } = client;
    client.disconnect();
    const resume = { ...credentials, lastZxidSeen: credentials.lastZxidSeen + 2 ** 32 * 1000 };
    const result = await context.tryConnect({ server, resume });
    expect(result.connected).toBe(false);
    if (!result.connected) expect(["refused", "closed"]).toContain(result.failure);
    const again = await context.connect(server, { resume: credentials });
    expect(again.credentials.session).toBe(credentials.session);
  });

  test("answers nothing on a connection that its client has left", async (context) => {
    const client = await context.connect();
    client.disconnect();
    expect(client.connected).toBe(false);
    expect(await client.request(getData("/"))).toMatchObject({ outcome: "unsent" });
    await client.close();
  });
}

function declareWatches(test: Declare): void {
  test("fires a data watch once, before the change can be read", async (context) => {
    const events: WatchEvent[] = [];
    const watcher = await context.connect(context.any(), { onEvent: (event) => events.push(event) });
    const path = context.path();
    await ok(watcher, create(path, "old"));
    await ok(watcher, { op: "getData", path, watch: true });
    const writer = await context.connect(context.other(watcher.server));
    await ok(writer, setData(path, "new"));
    await ok(writer, setData(path, "newer"));
    await ok(watcher, { op: "sync", path });
    expect(await ok(watcher, getData(path))).toMatchObject({ result: { data: "newer" } });
    expect(events).toHaveLength(1);
    expect(events[0]).toMatchObject({ type: "NodeDataChanged", path });
  });

  test("sends watch events for children, creation and deletion", async (context) => {
    const events: WatchEvent[] = [];
    const watcher = await context.connect(context.any(), { onEvent: (event) => events.push(event) });
    const path = context.path();
    await ok(watcher, create(path, ""));
    await answer(watcher, { op: "exists", path: `${path}/child`, watch: true });
    await ok(watcher, { op: "getChildren", path, watch: true });
    const writer = await context.connect(context.other(watcher.server));
    await ok(writer, create(`${path}/child`, ""));
    await ok(watcher, { op: "sync", path });
    await ok(watcher, { op: "getData", path: `${path}/child`, watch: true });
    await ok(writer, { op: "delete", path: `${path}/child`, version: -1 });
    await ok(watcher, { op: "sync", path });
    expect(events.map(({ type, path: of }) => `${type} ${of.slice(path.length)}`)).toEqual([
      "NodeCreated /child",
      "NodeChildrenChanged ",
      "NodeDeleted /child",
    ]);
  });
}
