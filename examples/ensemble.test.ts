// npm install --save-dev zabcheck vitest node-zookeeper-client @types/node-zookeeper-client
// npx vitest run ensemble.test.ts
import { once } from "node:events";
import { promisify } from "node:util";
import zookeeper from "node-zookeeper-client";
import { expect, onTestFinished, test } from "vitest";
import { startEnsemble } from "zabcheck/harness";

async function connect(servers: string) {
  const client = zookeeper.createClient(servers, { sessionTimeout: 10_000, retries: 20, spinDelay: 50 });
  onTestFinished(() => client.close());
  client.connect();
  await once(client, "connected");
  return {
    client,
    create: promisify<string, number, string>(client.create.bind(client)),
    exists: promisify<string, unknown>(client.exists.bind(client)),
  };
}

test("an ephemeral znode survives the leader, but not its session", { timeout: 30_000 }, async () => {
  await using zk = await startEnsemble();
  const owner = await connect(zk.connect);
  await owner.create("/owner", zookeeper.CreateMode.EPHEMERAL);

  await zk.fault("kill leader", "wait until leader leads");
  await zk.heal();
  expect(await owner.exists("/owner")).toMatchObject({ version: 0, numChildren: 0 });

  await Promise.all([once(owner.client, "expired"), zk.fault("expire all")]);
  const other = await connect(zk.connect);
  expect(await other.exists("/owner")).toBeNull();

  expect(await zk.check()).toMatchObject({ verdict: "holds" });
});
