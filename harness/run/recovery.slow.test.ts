import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import type { Cluster } from "../../clusters/index.ts";
import { OperationError, type OperationErrorCode, blamedServers } from "../../model/index.ts";
import { performIn } from "../testing/trial.ts";

let results = "";
beforeEach(() => {
  results = mkdtempSync(join(tmpdir(), "zabcheck-recovery-"));
});
afterEach(() => rmSync(results, { recursive: true, force: true }));

/** The verdict on recovery if the cluster changes its behaviour when the workload starts. */
function recoveryWith(broken: Partial<Cluster>): Promise<Verdict | undefined> {
  return verdictWith("recovery", broken, "register");
}

async function verdictWith(
  property: string,
  broken: Partial<Cluster>,
  workloadName: string,
  variant?: string,
): Promise<Verdict | undefined> {
  const options = { faults: "kill", time: "20s", clients: 3, rate: 20, variant };
  const { manifest } = await performIn(results, workloadName, options, ({ cluster, clients }) => ({
    clients: {
      ...clients,
      // Only after the ensemble has started, because the start uses the same methods.
      work(worker) {
        Object.assign(cluster, broken);
        return clients.work(worker);
      },
    },
  }));
  return manifest.verdicts.find(({ name }) => name === property);
}

const failing = (code: OperationErrorCode) => () =>
  Promise.reject(new OperationError(code, "s1 is still frozen", ""));

test("does not blame the servers for a fault that cannot be undone", async () => {
  expect(await recoveryWith({ heal: failing("disk") })).toMatchObject({
    verdict: "unknown",
    detail: expect.stringMatching(/^A fault could not be undone.*s1 is still frozen/),
  });
});

test("blames an ensemble that does not recover, unless something else hinders it", async () => {
  expect(await recoveryWith({ awaitQuorum: failing("hindered") })).toMatchObject({
    verdict: "unknown",
    detail: expect.stringContaining("s1 is still frozen"),
  });
  expect(await recoveryWith({ awaitQuorum: failing("no-quorum") })).toMatchObject({
    verdict: "violated",
    // The run's 20 s, within half a second.
    violation: { time: expect.closeTo(20e9, -9) },
  });
});

test("does not call one dead server a lost quorum", async () => {
  expect((await recoveryWith({ awaitQuorum: failing("server-died") }))?.detail).toMatch(
    /^A server is down after/,
  );
});

test.each([
  ["a survivor that joins late", ["s1"], 5, "server-down s1"],
  ["a survivor that never joins", ["s1"], Infinity, "server-down s1, not-serving s3"],
  ["a survivor without a quorum", ["s1", "s2"], Infinity, "server-down s1, server-down s2"],
])("whom it blames beside a dead server: %s", async (_, exited, pollsToJoin, expected) => {
  let polls = 0;
  const verdict = await recoveryWith({
    awaitQuorum: failing("server-died"),
    has(part): this is never {
      return ["znodes", "simulation", "processes"].includes(part);
    },
    async exited() {
      polls++;
      return exited;
    },
    roles: async () =>
      new Map([
        ["s1", "none"],
        ["s2", "leader"],
        ["s3", polls > pollsToJoin ? "follower" : "none"],
      ]),
  });
  const blamed = verdict?.findings?.map(({ kind, blame }) => `${kind} ${blamedServers(blame).join()}`);
  expect(blamed?.join(", ")).toBe(expected);
});

test("does not blame hindered servers for clients that do not finish in time", async () => {
  const progressWith = (broken: Partial<Cluster>): Promise<Verdict | undefined> =>
    verdictWith("progress", broken, "double-barrier", "watches-nothing");
  expect(await progressWith({})).toMatchObject({ verdict: "violated" });
  expect(await progressWith({ hindrance: () => Promise.resolve("the host is too busy") })).toMatchObject({
    verdict: "unknown",
    detail: expect.stringContaining("the host is too busy"),
  });
});

test("a run that ends with a dead server gets its verdict, although watch events still arrive", async () => {
  const connections: Parameters<Cluster["connect"]>[0][] = [];
  const options = { time: "1s", clients: 3, rate: 50 };
  const { manifest } = await performIn(results, "lock", options, ({ cluster, clients }) => {
    const [connect, collect] = [cluster.connect.bind(cluster), cluster.collect.bind(cluster)];
    cluster.connect = (wanted) => {
      connections.push(wanted);
      return connect(wanted);
    };
    // The history is closed by now. The embedded ensemble's recorder only writes after a batch of events.
    cluster.collect = (folder) => {
      for (let count = 0; count < 300; count++)
        for (const { onEvent } of connections) onEvent?.({ type: "NodeDeleted", path: "/late", zxid: 1 });
      return collect(folder);
    };
    const work: typeof clients.work = (worker) => {
      cluster.awaitQuorum = failing("server-died");
      return clients.work(worker);
    };
    return { clients: { ...clients, work } };
  });
  expect(manifest.verdicts.filter(({ verdict }) => verdict === "violated")).toMatchObject([
    { name: "recovery" },
  ]);
});
