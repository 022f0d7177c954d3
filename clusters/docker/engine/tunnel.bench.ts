import { defaultRelease } from "../../../model/index.ts";
import type { ConnectOptions, ConnectResult } from "../../cluster.ts";
import { connectToServer } from "../../protocol/index.ts";
import { clientPort } from "../configuration/configuration.ts";
import { createDockerCluster } from "../docker-cluster.ts";

/*
 * The throughput of three real servers through the Engine, beside that of direct connections. Half of the
 * requests are writes, and the messages between the servers are watched, as in a run. The direct connections
 * need a local Engine on Linux.
 */

const roundMs = 1000;
const rounds = 10;

const cluster = await createDockerCluster({ release: defaultRelease, servers: 3, progress: console.error });

type Connect = (options: ConnectOptions) => Promise<ConnectResult>;

const throughEngine: Connect = (options) => cluster.connect(options);
const directly: Connect = (options) =>
  connectToServer({ ...options, host: cluster.endpoints().get(options.server)!.address!, port: clientPort });

/** Each client has one request open at a time. */
async function requestsPerSecond(connect: Connect, clients: number): Promise<number> {
  let answered = 0;
  const work = async (number: number): Promise<void> => {
    const result = await connect({ server: cluster.servers[number % 3]!, sessionTimeoutMs: 10_000 });
    if (!result.connected) throw new Error(result.reason);
    for (const until = performance.now() + roundMs; performance.now() < until; answered += 2) {
      await result.client.request({ op: "setData", path: "/", data: `value ${answered}`, version: -1 });
      const read = await result.client.request({ op: "getData", path: "/" });
      if (read.outcome !== "answered") throw new Error(read.reason);
    }
    await result.client.close();
  };
  await Promise.all(Array.from({ length: clients }, (_, number) => work(number)));
  return (1000 * answered) / roundMs;
}

try {
  cluster.recordMessages("/dev/null");
  await cluster.start();
  // The JVMs and both ends of the tunnel compile their code first.
  for (let round = 0; round < rounds; round++) await requestsPerSecond(throughEngine, 30);
  for (const clients of [10, 100]) {
    let [direct, tunnelled] = [0, 0];
    for (let round = 0; round < rounds; round++) {
      direct += (await requestsPerSecond(directly, clients)) / rounds;
      tunnelled += (await requestsPerSecond(throughEngine, clients)) / rounds;
    }
    const rates = `${Math.round(tunnelled)} requests/s through the Engine, ${Math.round(direct)} directly`;
    console.log(`${clients} clients: ${rates}; ratio ${(tunnelled / direct).toFixed(2)}`);
  }
} finally {
  await cluster.stop();
}
