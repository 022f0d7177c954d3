import { expect, onTestFinished, test, vi } from "vitest";
import type { AutomaticRepair } from "../../../model/index.ts";
import type { Fault } from "../../../model/fault.ts";
import { logFile, snapshotFile } from "../../protocol/disk/testing/index.ts";
import { small } from "../../testing/disk-contents.ts";
import type { DockerServer } from "../server/docker-server.ts";
import type { DockerEnsemble } from "./effect.ts";
import { repairIfStartRefused, restartAndRepair, rollingRestarts } from "./repair.ts";

/**
 * A dead server of three whose log ends with a known defect. With `startedMeanwhile`, another fault has
 * started it in the meantime.
 */
function ensembleOf(startedMeanwhile: boolean) {
  const did: string[] = [];
  const findings: AutomaticRepair[] = [];
  let running = false;
  const member = {
    name: "s2",
    plan: {},
    log: async () => "The current epoch, 1, is older than the last zxid, 8589934807",
    state: async () => ({ running, paused: false }),
    emptyData: async () => did.push("emptied"),
    startServer: async () => did.push("started"),
    namesItself: async () => true,
  } as unknown as DockerServer;
  const ensemble = {
    voters: ["s1", "s2", "s3"],
    member: () => member,
    inForce: () => [{ kind: "kill", servers: ["s2"] }],
    roles: async () => new Map([["s1", "leader"]]),
    awaitServing: async () => "ended",
    recordRepair: (finding: AutomaticRepair) => void findings.push(finding),
    inTurn: async <T>(work: () => Promise<T>) => {
      running = startedMeanwhile;
      return await work();
    },
  } as unknown as DockerEnsemble;
  return { ensemble, did, findings };
}

test("a server that refuses to start for a known reason is given an empty disk", async () => {
  const { ensemble, did, findings } = ensembleOf(false);
  await repairIfStartRefused("s2", ensemble);
  expect(did).toEqual(["emptied"]);
  expect(findings).toMatchObject([{ server: "s2", kind: "refusal", isEmptied: true }]);
});

test("a server that another fault has started in the meantime keeps its files", async () => {
  const { ensemble, did, findings } = ensembleOf(true);
  await repairIfStartRefused("s2", ensemble);
  expect(did).toEqual([]);
  expect(findings).toMatchObject([{ isEmptied: false }]);
});

test.each<[string, string[], Buffer?]>([
  ["snapshot.100000008", []],
  ["snapshot.100000008.gz", []],
  ["snapshot.100000008.snappy", []],
  ["snapshot.100000007.gz", ["hole-in-log"]],
  ["snapshot.100000008.gz.tmp", ["hole-in-log"]],
  ["snapshot.100000008.tmp", ["hole-in-log"]],
  ["snapshot.100000008.tmp", [], snapshotFile(small)],
])(
  "after a disk error, a log that begins at 1:9 beside %s has the findings %j",
  async (snapshot, kinds, bytes: Buffer = Buffer.alloc(0)) => {
    const log = logFile([
      {
        header: { session: "0x1", cxid: 1, zxid: 0x100000009, timeMs: 0 },
        body: { type: "setData", path: "/a", data: "x", version: 1 },
      },
    ]);
    const files = [
      [`data/version-2/${snapshot}`, bytes],
      ["data/version-2/log.100000009", log],
    ] as const;
    const { ensemble, findings } = ensembleOf(false);
    Object.assign(ensemble.member("s2"), {
      files: {
        readData: async (_: string, isWanted: (name: string) => boolean) =>
          Object.fromEntries(files.filter(([name]) => isWanted(name))),
      },
    });
    await restartAndRepair({ kind: "disk-error", servers: ["s2"], operation: "write" }, ensemble);
    expect(findings.map(({ kind }) => kind)).toEqual(kinds);
  },
);

/** What is done with a server of three that ended because its own configuration lacks it. */
async function doneWithForgetful(inForce: readonly Fault[]): Promise<readonly string[]> {
  const did: string[] = [];
  let running = false;
  const member = {
    name: "s1",
    log: async () => "java.lang.RuntimeException: My id 1 not in the peer list",
    state: async () => ({ running, paused: false }),
    namesItself: async () => did.includes("reset"),
    resetConfiguration: async () => did.push("reset"),
    startServer: async () => {
      running = true;
      did.push("started");
    },
  } as unknown as DockerServer;
  const ensemble = {
    voters: ["s1", "s2", "s3"],
    member: () => member,
    inForce: () => inForce,
    awaitServing: async () => (running ? "serves" : "ended"),
    found: () => did.push("blamed"),
    inTurn: async <T>(work: () => Promise<T>) => await work(),
  } as unknown as DockerEnsemble;
  await repairIfStartRefused("s1", ensemble);
  return did;
}

test("a server that was removed, and died before it learned that it had been added again, gets the new configuration", async () => {
  expect(await doneWithForgetful([])).toEqual(["reset", "started"]);
});

test("a server that is still removed need not serve", async () => {
  expect(await doneWithForgetful([{ kind: "reconfig", leaving: ["s1"], joining: [] }])).toEqual([]);
});

test.each([
  [0, 60],
  [100, 140],
  [Infinity, 180],
])(
  "beside a fault of %d s, a rolling restart gives up on a server after %d s",
  async (faultSeconds, seconds) => {
    let nowMs = 0;
    const now = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
    onTestFinished(() => now.mockRestore());
    const ensemble = {
      // The fault is being undone, which restarts its server.
      inForce: () => [],
      unfinished: () => [{ kind: "upgrade" }, ...(nowMs < 1000 * faultSeconds ? [{ kind: "reconfig" }] : [])],
      // Each look at the servers takes 20 s, or a minute while the fault lasts.
      roles: async () => {
        nowMs += nowMs + 60_000 < 1000 * faultSeconds ? 60_000 : 20_000;
        return new Map([["s2", "none"]]);
      },
    } as unknown as DockerEnsemble;
    await expect(rollingRestarts(["s1"], ensemble, () => true)).rejects.toThrow("s2 did not serve");
    expect(nowMs / 1000).toBe(seconds);
  },
);
