// A program for the workloads membership and configuration. Its arguments choose mistakes:
//   forgets        after an expiry, it does not register again
//   deaf           after an expiry, it does not watch again
//   takes-any      it takes a znode of an earlier session for its own
//   gives-up       it abandons a session that it cannot reach; that is no mistake
//   no-reread      after a lost reply, it does not read again
//   stays          it does not repeat a delete that was lost
//   container      it keeps the members in a container, which it creates only at its start
//   blinks         it answers three lists in four as empty
// If COUNTER names a file, it numbers the copies of a run, so that one of them can have bad luck:
//   bad-start=N    that copy exits during `start`
//   stalls=N       that copy gets no processor for two session timeouts when it joins, and then `forgets`
import { appendFileSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { has, lost, open, root, say, sessionMs } from "./session.mjs";

const { COUNTER } = process.env;
if (COUNTER !== undefined) appendFileSync(COUNTER, `${process.pid}\n`);
const copy = COUNTER && readFileSync(COUNTER, "utf8").split("\n").indexOf(`${process.pid}`) + 1;
if (has(`bad-start=${copy}`)) process.exit(1);
const stalls = has(`stalls=${copy}`);

const group = has("container") ? `${root}/group` : root;
const setting = `${root}/setting`;
let zk, name, look, view;
let lists = 0;
let hasExpired = false;
let hasLostRead = false;
let queue = Promise.resolve();
const inTurn = (work) => (queue = queue.then(work));

async function persist(work) {
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (error !== lost) throw error;
      await sleep(20);
    }
  }
}

async function register() {
  const path = `${group}/${name}`;
  await zk.sync(root);
  while ((await zk.create(path, 1)) === undefined && !has("takes-any") && !has("container")) {
    if ((await zk.watch(path))?.isMine) return;
    await zk.remove(path);
  }
}

const members = async () => (await zk.children(group, true)).map((path) => path.slice(group.length + 1));
const number = async () => {
  const data = (await zk.watch(setting)) && (await zk.read(setting));
  return data ? Number(data) : null;
};

async function refresh() {
  if (look === undefined || (has("deaf") && hasExpired) || hasLostRead) return;
  if (!has("no-reread")) return void (view = await persist(look));
  await persist(() => zk.sync(root));
  view = await look().catch(() => ((hasLostRead = true), view));
}

function onEvent(event) {
  if (event === "expired") {
    hasExpired = true;
    if (!has("forgets") && !stalls) void inTurn(() => name && persist(register));
  }
  if (event === "connected" || event === "watch") void inTurn(refresh);
}

async function follow(how) {
  if (look === undefined) {
    look = how;
    await inTurn(async () => (view = await persist(look)));
  }
  return view;
}

const requests = {
  async start() {
    zk = open(onEvent, has("gives-up") ? { abandonMs: sessionMs } : {});
    while (!zk.connected) await sleep(10);
    if (has("container")) await persist(() => zk.create(group, 4));
  },
  async join(value) {
    await inTurn(() => ((name = value), persist(register)));
    if (stalls) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * sessionMs);
  },
  leave: (value) =>
    inTurn(async () => {
      name = undefined;
      const remove = () => zk.remove(`${group}/${value}`);
      await (has("stays") ? remove().catch(() => {}) : persist(remove));
    }),
  members: () => (has("blinks") && ++lists % 4 !== 0 ? [] : follow(members)),
  write: (value) =>
    persist(async () => {
      await zk.create(setting, 0);
      await zk.write(setting, `${value}`);
    }),
  read: () => follow(number),
};

for await (const line of createInterface(process.stdin)) {
  const { id, op, value } = JSON.parse(line);
  say({ id, ok: true, value: (await requests[op](value)) ?? null });
}
process.exit();
