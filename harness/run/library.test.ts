import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { connectToServer } from "../../clusters/index.ts";
import type { ZnodeRequest } from "../../model/index.ts";
import { readRunManifest } from "../../results/index.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import type { Check, Workload } from "../workloads/workload.ts";
import { run } from "./library.ts";
import { startEnsemble } from "./start-ensemble.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-library-"));
afterAll(() => rmSync(results, { recursive: true }));

const reading = (...checks: readonly Check[]): Workload => ({
  name: "reading",
  async work(worker) {
    const session = worker.session();
    while (await worker.pace()) await session.perform({ op: "exists", path: "/" });
  },
  checks,
});
const short = { time: "1s", rate: 50, seed: 1, results };

describe("run", () => {
  test("stores when a run has failed, so that a replay can tell which differences that explains", async () => {
    const failing: Workload = {
      name: "failing",
      async work(worker) {
        await worker.session().perform({ op: "exists", path: "/" });
        throw new Error("the workload is broken");
      },
      checks: [],
    };
    await expect(run({ ...short, workload: failing })).rejects.toThrow("the workload is broken");
    const folder = join(results, "failing");
    const { status, stoppedNs, operations } = readRunManifest(join(folder, readdirSync(folder)[0]!));
    expect(status).toBe("failed");
    expect(stoppedNs).toBeGreaterThan(0);
    expect(operations).toBeGreaterThan(0);
  });

  test.each(["/db:5432@eu", "/token=abcdefg"])("%s, which looks like a secret, is watched", async (path) => {
    const watching: Workload = {
      name: "watching",
      setup: (session) => createIfAbsent(session, path, ""),
      async work(worker) {
        const session = worker.session();
        while (await worker.pace()) {
          await session.perform({ op: "getData", path, watch: true });
          await session.perform({ op: "setData", path, data: "x", version: -1 });
        }
      },
    };
    const { verdict, checks } = await run({ ...short, rate: 200, workload: watching });
    expect(verdict).toBe("holds");
    expect(checks.filter(({ vacuous }) => !vacuous).map(({ name }) => name)).toContain("watches");
  });

  test("checks a workload that a program passes by its own checks and by ZooKeeper's guarantees", async () => {
    const own: Check = {
      name: "own",
      run: () => ({ name: "own", verdict: "violated", detail: "It never holds." }),
    };
    const { verdict, checks } = await run({ ...short, workload: reading(own) });
    expect(verdict).toBe("violated");
    expect(checks.map(({ name }) => name)).toEqual(expect.arrayContaining(["own", "session-order"]));
  });

  test.each([
    ["throws", () => Promise.reject(new Error("a bug"))],
    ["returns nothing", () => []],
    ["returns true", () => true as never],
  ])("does not pass if a check %s", async (_, checker) => {
    expect((await run({ ...short, workload: reading({ name: "own", run: checker }) })).verdict).toBe(
      "unknown",
    );
  });

  test("names an option that is wrong as the program wrote it", async () => {
    await expect(run({ workload: "register", upgradeTo: "3.9.5" })).rejects.toThrow(
      "upgradeTo does not apply to the embedded ensemble",
    );
  });
});

describe("startEnsemble", () => {
  test.each([
    [undefined, "holds"],
    ["ack-before-log", "violated"],
  ] as const)("checks what a client over TCP has seen, with the variant %s", async (variant, expected) => {
    await using zk = await startEnsemble({ seed: 1, variant });
    const ask = async (request: ZnodeRequest): Promise<void> => {
      const connection = await connectToServer({
        server: "s1",
        host: "127.0.0.1",
        port: zk.ports[0]!,
        sessionTimeoutMs: 30_000,
      });
      if (!connection.connected) throw new Error(connection.reason);
      await connection.client.request(request);
    };
    await ask({ op: "create", path: "/ephemeral", data: "", mode: "ephemeral" });
    await zk.fault("expire all", "wait 100ms");
    await ask({ op: "exists", path: "/ephemeral" });
    if (variant !== undefined) await zk.fault("slow-disk all by 1m");
    await ask({ op: "create", path: "/a", data: "", mode: "persistent" });
    await zk.fault("kill all");
    await zk.heal();
    await ask({ op: "exists", path: "/a" });
    expect((await zk.check()).verdict).toBe(expected);
  });

  test("does not pass an ensemble that nobody has used, and refuses what is not a step", async () => {
    const zk = await startEnsemble({ servers: 5 });
    onTestFinished(() => zk.stop());
    expect(new Set(zk.ports).size).toBe(5);
    expect((await zk.check()).verdict).toBe("unknown");
    await expect(zk.fault("kil leader")).rejects.toThrow("is not a step");
  });
});
