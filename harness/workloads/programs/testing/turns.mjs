// The usual recipe, as an election and as a lock. Without arguments it is right. Each argument adds a mistake:
//   no-heartbeat       it never notices that its connection is silent
//   slow-step-down     after a lost connection, it keeps its claim for 1.8 session timeouts
//   gives-up-delete    it stops trying to delete its znode after 0.4 session timeouts without a connection
//   release-fails      after a lost delete it forgets its znode, and refuses each further release
//   setup-once         a connection loss while it creates the parent ends its work for good
//   crashes            it throws if its predecessor has gone before the watch is set
//   late-step-down     it answers `leave`, and reports only a session timeout later that it has stopped leading
//   leads-on-error     it takes a connection loss during `exists` for the end of its predecessor
//   no-sync            after a lost create, it looks for its znode on a server that may lag
//   never-steps-down   it does not report the end of its claim when it leaves
//   claims-again       it answers `release`, and then says that it has the lock
// With `fencing`, it says that it relies on its tokens. With `no-tokens` too, it sends none.
// `warms-up` is no mistake: it waits a second before it claims the role, as an application that loads its state.
// `late-output` is no mistake either: its lines take 400 ms to arrive, as on a busy machine.
// Nor is `quiet-release`: it does not report the end of a claim that `release` has ended.
// The others have the names of the variants of `zabcheck explore leader-election` and `lock`.
import { createInterface } from "node:readline";
import { has, lost, open, root, say, sessionMs, written } from "./session.mjs";
const parent = `${root}/queue`;
const newTag = () => `${parent}/${Math.random().toString(36).slice(2, 8)}-`;
let zk,
  request,
  event,
  mine,
  tag,
  watched,
  timer,
  isUnsure,
  hasParent,
  isBroken,
  misled,
  warming,
  isRunning,
  isDirty;
let [wants, claims] = [false, false];

const token = () => (mine && has("fencing") && !has("no-tokens") ? Number(mine.slice(-10)) : undefined);
function answer(ok, ...ops) {
  if (!ops.includes(request?.op)) return;
  say({ id: request.id, ok, fencing: has("fencing"), token: token() });
  if (request.op === "release" && has("claims-again")) say({ event, value: true });
  request = undefined;
}
function claim(value, isWarm = !has("warms-up")) {
  if (value && !isWarm) return void (warming ??= setTimeout(claim, 1000, true, true));
  warming = clearTimeout(warming);
  clearTimeout(timer);
  if (value && request?.op === "acquire") answer(true, "acquire");
  else if (value !== claims) say({ event, value, token: token() });
  claims = value;
}

/** Brings ZooKeeper in line with `wants`. It begins again after each event. */
async function step() {
  if (isBroken) return answer(false, "leave", "release");
  if (wants && !hasParent) {
    isBroken = has("setup-once");
    await zk.create(parent, 0);
    [hasParent, isBroken] = [true, false];
  }
  if (isUnsure && !has("no-protection")) {
    if (!has("no-sync")) await zk.sync(parent);
    mine = (await zk.children(parent)).find((path) => path.startsWith(tag));
    isUnsure = false;
  }
  if (!wants) {
    // A leader must have said that it steps down before it lets go.
    if (request?.op === "leave") await written();
    isBroken = has("release-fails");
    if (mine && !["never-resigns", "never-released"].some(has)) await zk.remove(mine);
    [mine, isBroken] = [undefined, false];
    return answer(true, "leave", "release");
  }
  if (!mine) {
    [tag, isUnsure] = [newTag(), true];
    mine = await zk.create(tag, has("lock-kept-by-the-dead") ? 2 : 3);
    isUnsure = false;
  }
  const queue = await zk.children(parent, has("watch-parent"));
  const at = misled === mine ? 0 : queue.indexOf(mine);
  if (at < 0) [mine, isDirty] = [undefined, true];
  if (at === 0 && wants && zk.connected) claim(true);
  if (at <= 0 || has("watch-parent")) return;
  watched = queue[has("watch-leader") ? 0 : at - 1];
  if (has("leads-on-error")) misled = mine;
  const stat = await zk.watch(watched);
  misled = undefined;
  if (stat) return;
  if (has("crashes")) throw new Error("the predecessor has gone");
  if (!has("lost-wake-up")) isDirty = true;
}
/** One znode is the lock. */
async function stepOnFixedPath() {
  const path = `${root}/held`;
  if (!wants) {
    // The mistake: the znode may be another client's by now.
    if (request?.op === "release") await zk.remove(path);
    return answer(true, "release");
  }
  await zk.create(path, 1);
  const stat = await zk.watch(path);
  if (stat === undefined) isDirty = true;
  else if (stat.isMine) claim(wants);
  else if (has("fixed-path-never-held")) {
    // It gives up waiting, and releases as in a `finally`.
    await zk.remove(path);
    wants = false;
    answer(false, "acquire");
  }
}
async function wake() {
  isDirty = true;
  if (isRunning) return;
  for (isRunning = true; isDirty && zk.connected;) {
    isDirty = false;
    await (["fixed-path", "fixed-path-never-held"].some(has) ? stepOnFixedPath() : step()).catch((error) => {
      if (error !== lost) throw error;
    });
  }
  isRunning = false;
}

function report(what, path) {
  if (what === "connected") answer(true, "start");
  if (what === "disconnected" && has("slow-step-down")) {
    clearTimeout(timer);
    timer = setTimeout(claim, 1.8 * sessionMs, false);
  } else if ((what === "disconnected" || what === "expired") && !has("keeps-leadership")) claim(false);
  if (what === "expired" && !has("takes-leadership-back")) mine = undefined;
  if (what === "expired" && !has("guid-of-closing-session")) isUnsure = false;
  if (what === "watch" && has("lead-when-notified") && wants && path === watched) claim(true);
  else void wake();
}
const options = {};
if (has("no-heartbeat")) options.silenceMs = Infinity;
if (["takes-leadership-back", "guid-of-closing-session"].some(has)) options.abandonMs = sessionMs;

for await (const line of createInterface(process.stdin)) {
  const asked = (request = JSON.parse(line));
  if (asked.op === "start") zk = open(report, options);
  wants = asked.op === "join" || asked.op === "acquire";
  if (wants) event = asked.op === "join" ? "leader" : "lock";
  answer(true, "join");
  if (wants && has("lock-in-memory")) claim(true);
  if (!wants && has("never-steps-down")) claims = false;
  if (asked.op === "release" && has("quiet-release")) claims = false;
  if (!wants && claims && has("late-step-down")) {
    claims = false;
    timer = setTimeout(say, sessionMs, { event, value: false });
  } else if (!wants && (claims || warming)) claim(false);
  if (!wants && has("gives-up-delete"))
    setTimeout(() => {
      if (request !== asked || zk.connected) return;
      mine = undefined;
      answer(true, "leave", "release");
    }, 0.4 * sessionMs);
  void wake();
}
process.exit();
