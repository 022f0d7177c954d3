// A hand-written lock for `zabcheck run lock --program`, with the client node-zookeeper-client.
// With the argument `repeats-create`, it makes the classic mistake (docs/guides/lock.md).
import { randomUUID } from "node:crypto";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import zookeeper from "node-zookeeper-client";

const { ZABCHECK_SERVERS, ZABCHECK_PATH, ZABCHECK_SESSION_MS } = process.env;
const client = zookeeper.createClient(ZABCHECK_SERVERS, {
  sessionTimeout: Number(ZABCHECK_SESSION_MS),
  spinDelay: 50,
});
const call = (method, ...values) => promisify(client[method]).apply(client, values);
const say = (line) => console.log(JSON.stringify(line));
const { CONNECTION_LOSS, NO_NODE } = zookeeper.Exception;
let mine; // the name of its znode
let holds = false;

/** Tries again whenever the connection is lost. */
async function retry(attempt) {
  for (let isAgain = false; ; isAgain = true) {
    try {
      return await attempt(isAgain);
    } catch (error) {
      if (error.code !== CONNECTION_LOSS) throw error;
      await sleep(50);
    }
  }
}

/** Joins the line. A create whose reply was lost may have happened all the same. */
function enqueue() {
  const tag = randomUUID().slice(0, 8);
  return retry(async (isAgain) => {
    if (isAgain && !process.argv.includes("repeats-create")) {
      await call("setData", ZABCHECK_PATH, null); // This client has no sync. A write also brings its server up to date.
      const found = (await call("getChildren", ZABCHECK_PATH)).find((name) => name.startsWith(tag));
      if (found !== undefined) return found;
    }
    const path = await call("create", `${ZABCHECK_PATH}/${tag}-`, zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL);
    return path.split("/").at(-1);
  });
}

const requests = {
  start: () => new Promise((resolve) => client.once("connected", resolve) && client.connect()),
  async acquire() {
    mine = await enqueue();
    while (!holds) {
      const line = await retry(() => call("getChildren", ZABCHECK_PATH));
      line.sort((one, other) => one.slice(-10) - other.slice(-10));
      const before = line[line.indexOf(mine) - 1];
      if (before === undefined) holds = true;
      else await retry(() => untilGone(`${ZABCHECK_PATH}/${before}`));
    }
  },
  async release() {
    holds = false;
    await retry(() => call("remove", `${ZABCHECK_PATH}/${mine}`)).catch((error) => {
      if (error.code !== NO_NODE) throw error;
    });
  },
};

/** Waits until a znode has gone, or for a second. */
function untilGone(path) {
  return new Promise((resolve, reject) => {
    setTimeout(resolve, 1000);
    call("exists", path, resolve).then((stat) => stat === null && resolve(), reject);
  });
}

client.on("disconnected", () => {
  if (holds) say({ event: "lock", value: false });
  holds = false;
});
// Another copy of this program begins a new session.
client.on("expired", () => process.exit(1));

for await (const line of createInterface(process.stdin)) {
  const { id, op } = JSON.parse(line);
  await requests[op]();
  say({ id, ok: true });
}
process.exit();
