// A candidate of etcd3's election, for `zabcheck run leader-election --system etcd --program`.
const { createInterface } = require("node:readline");
const { Etcd3 } = require("etcd3");

const client = new Etcd3({ hosts: process.env.ZABCHECK_SERVERS.split(",") });
const say = (line) => console.log(JSON.stringify(line));
let campaign;

function join() {
  const own = client.election(process.env.ZABCHECK_PATH, 5).campaign(process.env.ZABCHECK_CLIENT);
  campaign = own;
  own.on("elected", () => own === campaign && say({ event: "leader", value: true }));
  own.on("error", () => {
    if (own !== campaign) return;
    say({ event: "leader", value: false });
    join(); // a campaign ends with its first error
  });
}

const requests = {
  start: () => client.get("any"),
  join,
  async leave() {
    const own = campaign;
    campaign = undefined;
    say({ event: "leader", value: false });
    await own.resign();
  },
};

async function answer({ id, op }) {
  await requests[op]();
  say({ id, ok: true });
}

createInterface(process.stdin)
  .on("line", (line) => void answer(JSON.parse(line)))
  .on("close", () => process.exit());
