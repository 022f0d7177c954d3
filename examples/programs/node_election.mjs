// A candidate for `zabcheck run leader-election --program`, with the client node-zookeeper-client.
import { randomUUID } from "node:crypto";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import zookeeper from "node-zookeeper-client";

const { ZABCHECK_SERVERS, ZABCHECK_PATH, ZABCHECK_SESSION_MS } = process.env;
const client = zookeeper.createClient(ZABCHECK_SERVERS, {
  sessionTimeout: Number(ZABCHECK_SESSION_MS),
  spinDelay: 200,
});
const call = (method, ...values) => promisify(client[method]).apply(client, values);
const say = (line) => console.log(JSON.stringify(line));
const prefix = `${ZABCHECK_PATH}/${randomUUID()}-`;
let takesPart = false;
let leads = false;

function lead(value) {
  if (value !== leads) say({ event: "leader", value });
  leads = value;
}

/** Reads the candidates, and takes the next step. Returns true if there is nothing more to do for now. */
async function step() {
  const line = (await call("getChildren", ZABCHECK_PATH)).map((name) => `${ZABCHECK_PATH}/${name}`);
  line.sort((one, other) => one.slice(-10) - other.slice(-10));
  const place = line.findIndex((path) => path.startsWith(prefix));
  if (!takesPart) {
    if (place >= 0) await call("remove", line[place]);
    return true;
  }
  lead(place === 0);
  if (place >= 0) return leads || (await call("exists", line[place - 1], look)) !== null;
  await call("create", prefix, zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL);
  return false;
}

async function takeSteps() {
  for (let isUnsure = false; ; isUnsure = true) {
    try {
      // A write whose reply was lost may have happened, and the new server may not have it yet. This client
      // has no sync, but another write also brings its server up to date.
      if (isUnsure) await call("setData", ZABCHECK_PATH, Buffer.of(0));
      while (!(await step()));
      return;
    } catch (error) {
      if (error.code !== zookeeper.Exception.CONNECTION_LOSS) throw error;
    }
  }
}

let looking = Promise.resolve();
/** One look runs at a time, so that two cannot both create a znode. */
function look() {
  looking = looking.then(takeSteps);
  return looking;
}

const requests = {
  start: () => new Promise((resolve) => client.once("connected", resolve) && client.connect()),
  join() {
    takesPart = true;
    void look();
  },
  async leave() {
    takesPart = false;
    lead(false);
    await look();
  },
};

// This library never notices a silent connection. Like Apache's client, we drop it before the session can expire.
client.on("connected", () => {
  const { socket } = client.connectionManager;
  const silence = setTimeout(() => socket.destroy(), (2 / 3) * client.getSessionTimeout());
  socket.on("data", () => silence.refresh());
});
client.on("connected", () => {
  if (takesPart) void look();
});
client.on("disconnected", () => lead(false));
// Another copy of this program begins a new session.
client.on("expired", () => process.exit(1));

for await (const line of createInterface(process.stdin)) {
  const { id, op } = JSON.parse(line);
  await requests[op]();
  say({ id, ok: true });
}
process.exit();
