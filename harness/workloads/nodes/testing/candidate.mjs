// A node that leads while it owns /leader. Its effect is a file with its process id, which outlasts a freeze.
//   stays     it steps down only when it hears that its session has expired
//   resigns   it never runs for the lead again after a lost connection
//   crashes   it exits with 1 when its session has expired
import { rmSync, writeFileSync } from "node:fs";
import { has, open } from "../../programs/testing/session.mjs";

const file = `${process.env.ZABCHECK_DATA}/${process.env.ZABCHECK_NODE}`;
let hasResigned = false;

async function run() {
  if (hasResigned) return;
  await zk.create("/leader", 1);
  const znode = await zk.watch("/leader");
  if (znode === undefined) return run();
  if (znode.isMine) writeFileSync(file, String(process.pid));
  console.log(znode.isMine ? "I lead" : "I follow");
}

const zk = open((event) => {
  if (event === "expired" || (event === "disconnected" && !has("stays"))) rmSync(file, { force: true });
  if (event === "expired" && has("crashes")) throw new Error("expired");
  hasResigned ||= event === "disconnected" && has("resigns");
  if (event === "connected" || event === "watch") run().catch(() => {});
});
