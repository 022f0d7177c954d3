// A candidate for `zabcheck run leader-election --program`, with the client node-zookeeper-client.
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import zookeeper from "node-zookeeper-client";

const { ZABCHECK_SERVERS, ZABCHECK_PATH, ZABCHECK_SESSION_MS } = process.env;
const client = zookeeper.createClient(ZABCHECK_SERVERS, { sessionTimeout: Number(ZABCHECK_SESSION_MS) });
const call = (method, ...values) => promisify(client[method]).apply(client, values);
const say = (line) => console.log(JSON.stringify(line));
let candidate; // the path of its znode
let leads = false;

function lead(value) {
  if (value !== leads) say({ event: "leader", value });
  leads = value;
}

/** Leads if no candidate is before this one, else waits until that one has gone. */
async function look() {
  if (candidate === undefined) return;
  const names = (await call("getChildren", ZABCHECK_PATH)).map((name) => `${ZABCHECK_PATH}/${name}`).sort();
  const before = names[names.indexOf(candidate) - 1];
  if (before === undefined) lead(candidate !== undefined);
  else if ((await call("exists", before, look)) === null) await look();
}

const requests = {
  start: () => new Promise((resolve) => client.once("connected", resolve) && client.connect()),
  async join() {
    candidate = await call(
      "create",
      `${ZABCHECK_PATH}/candidate-`,
      null,
      zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL,
    );
    await look();
  },
  async leave() {
    lead(false);
    const path = candidate;
    candidate = undefined;
    await call("remove", path);
  },
};

client.on("disconnected", () => lead(false));
client.on("connected", look);
// Nobody knows what is left of a session that failed. Another copy of this program begins a new one.
client.on("expired", () => process.exit(1));
process.on("unhandledRejection", () => process.exit(1));

for await (const line of createInterface(process.stdin)) {
  const { id, op } = JSON.parse(line);
  await requests[op]();
  say({ id, ok: true });
}
process.exit();
