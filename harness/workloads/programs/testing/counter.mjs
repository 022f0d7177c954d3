// An application for the tests of `run --app`, with a client that is not ours.
import zookeeper from "node-zookeeper-client";

function connect() {
  const client = zookeeper.createClient(process.env.ZABCHECK_SERVERS, {
    sessionTimeout: 1500,
    spinDelay: 50,
  });
  const count = () =>
    client.getData("/counter", (_, data, stat) => {
      if (stat !== undefined)
        client.setData("/counter", Buffer.from(String(Number(data) + 1)), stat.version, () => {});
    });
  client.once("connected", () => client.create("/counter", Buffer.from("0"), () => setInterval(count, 20)));
  client.once("connected", () => client.create("/not-text", Buffer.from([0x80, 0]), () => {}));
  client.once("expired", connect);
  client.connect();
}

for (let i = 0; i < 3; i++) connect();
