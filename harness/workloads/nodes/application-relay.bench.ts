import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker, isMainThread, parentPort, workerData } from "node:worker_threads";
import { once } from "node:events";
import { type Endpoint, ServedCluster, connectToServer } from "../../../clusters/index.ts";
import { HistoryRecorder } from "../../../results/index.ts";
import { ApplicationRelay } from "./application-relay.ts";

/*
 * The latency that the relay adds to a request, with decoding, hashing and a write of each event. It has its
 * own thread, as it has its own process in use. The server is simulated, so reads take almost no time there.
 * Both ways take turns, and so meet the same load.
 */

const requests = 2000;

async function serveRelay(server: Endpoint): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-bench-"));
  const recorder = new HistoryRecorder(join(folder, "history.jsonl"), true);
  const now = (): number => Math.round(performance.now() * 1e6);
  const relay = new ApplicationRelay(
    { now, record: (event) => void recorder.append({ time: now(), ...event }) },
    new Map([["s1", server]]),
    { nodes: 1, isOnOwnEnsemble: true, note: console.error },
  );
  const network = await relay.open(0);
  parentPort!.postMessage(network.ports[0], []);
  await once(parentPort!, "message");
  await relay.close();
  rmSync(folder, { recursive: true });
}

/** The sorted latencies of reads of this size, in ms, for each port. */
async function latenciesMs(ports: readonly number[], bytes: number): Promise<readonly number[][]> {
  const clients = await Promise.all(
    ports.map(async (port) => {
      const result = await connectToServer({
        server: "s1",
        host: "127.0.0.1",
        port,
        sessionTimeoutMs: 10_000,
      });
      if (!result.connected) throw new Error(result.reason);
      return { client: result.client, times: [] as number[] };
    }),
  );
  await clients[0]!.client.request({ op: "setData", path: "/", data: "x".repeat(bytes), version: -1 });
  for (let count = 0; count < requests; count++) {
    for (const { client, times } of clients) {
      const startMs = performance.now();
      const outcome = await client.request({ op: "getData", path: "/" });
      if (outcome.outcome !== "answered") throw new Error(outcome.reason);
      times.push(performance.now() - startMs);
    }
  }
  await Promise.all(clients.map(({ client }) => client.close()));
  return clients.map(({ times }) => times.toSorted((one, other) => one - other));
}

async function measure(): Promise<void> {
  const served = new ServedCluster({ seed: 1, port: 0, servers: 1 });
  await served.start();
  const server = served.endpoints().get("s1")!;
  const thread = new Worker(new URL(import.meta.url), { workerData: server });
  const [relayPort] = (await once(thread, "message")) as [number];
  const ports = [server.port, relayPort];
  // The first round only lets Node compile the code.
  await latenciesMs(ports, 100);
  for (const bytes of [100, 100_000]) {
    const [direct = [], relayed = []] = await latenciesMs(ports, bytes);
    for (const [name, share] of [
      ["median", 0.5],
      ["99th percentile", 0.99],
    ] as const) {
      const directMs = direct[share * requests]!;
      const addedMs = relayed[share * requests]! - directMs;
      console.log(
        `a read of ${bytes} bytes, ${name}: the relay adds ${addedMs.toFixed(2)} ms to ${directMs.toFixed(2)} ms`,
      );
    }
  }
  thread.postMessage("end", []);
  await once(thread, "exit");
  await served.stop();
}

await (isMainThread ? measure() : serveRelay(workerData as Endpoint));
