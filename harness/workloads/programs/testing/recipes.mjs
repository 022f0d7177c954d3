// A program for every workload but leader-election. With the argument "wrong", it makes a mistake in each.
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import zookeeper from "node-zookeeper-client";

const { ZABCHECK_SERVERS, ZABCHECK_PATH: root, ZABCHECK_CLIENT, ZABCHECK_SESSION_MS } = process.env;
const isWrong = process.argv.includes("wrong");
const client = zookeeper.createClient(ZABCHECK_SERVERS, { sessionTimeout: Number(ZABCHECK_SESSION_MS) });
const call = (method, ...values) => promisify(client[method]).apply(client, values);
const { PERSISTENT, PERSISTENT_SEQUENTIAL, EPHEMERAL } = zookeeper.CreateMode;

/** Returns undefined instead of an error with this name. */
const unless = (name, promise) =>
  promise.catch((error) => {
    if (error.name !== name) throw error;
  });
const make = (path, mode = PERSISTENT, data = null) =>
  unless("NODE_EXISTS", call("create", path, data, mode));
const childrenOf = async (path) => (await unless("NO_NODE", call("getChildren", path))) ?? [];
const until = async (isTrue) => {
  while (!(await isTrue())) await sleep(20);
};
let known; // the first configuration that it has read

const requests = {
  start: () => new Promise((resolve) => client.once("connected", resolve) && client.connect()),
  acquire: () => isWrong || until(() => make(`${root}/lock`, EPHEMERAL)),
  release: () => isWrong || call("remove", `${root}/lock`),

  async enqueue(value) {
    await make(`${root}/queue`);
    if (!isWrong) await call("create", `${root}/queue/element-`, Buffer.from(value), PERSISTENT_SEQUENTIAL);
  },
  async dequeue() {
    for (const name of (await childrenOf(`${root}/queue`)).sort()) {
      const path = `${root}/queue/${name}`;
      const data = await unless("NO_NODE", call("getData", path));
      if (data === undefined) continue;
      const isTaken =
        isWrong ||
        (await unless(
          "NO_NODE",
          call("remove", path).then(() => true),
        ));
      if (isTaken) return data.toString();
    }
    return null;
  },

  async enter({ barrier, size }) {
    const path = `${root}/barrier-${barrier}`;
    await make(path);
    await make(`${path}/${ZABCHECK_CLIENT}`, EPHEMERAL);
    if (isWrong) return;
    await until(
      async () => (await childrenOf(path)).length >= size || (await call("exists", `${path}-open`)),
    );
    await make(`${path}-open`);
  },
  async leave(value) {
    if (typeof value === "string") return isWrong || call("remove", `${root}/members/${value}`);
    const path = `${root}/barrier-${value.barrier}`;
    await call("remove", `${path}/${ZABCHECK_CLIENT}`);
    if (!isWrong) await until(async () => (await childrenOf(path)).length === 0);
  },

  async join(name) {
    await make(`${root}/members`);
    await make(`${root}/members/${name}`, EPHEMERAL);
  },
  members: () => childrenOf(`${root}/members`),

  async write(number) {
    await make(`${root}/configuration`);
    await call("setData", `${root}/configuration`, Buffer.from(String(number)));
  },
  async read() {
    const data = await unless("NO_NODE", call("getData", `${root}/configuration`));
    const number = data === undefined ? null : Number(data.toString());
    known ??= number;
    return isWrong ? known : number;
  },
};

client.on("expired", () => process.exit(1));
process.on("unhandledRejection", () => process.exit(1));

for await (const line of createInterface(process.stdin)) {
  const { id, op, value } = JSON.parse(line);
  const answer = (await requests[op](value)) ?? null;
  console.log(JSON.stringify({ id, ok: true, value: answer }));
}
process.exit();
