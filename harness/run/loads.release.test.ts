import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { soloWorkloads } from "./dimensions/load.ts";
import { performIn, trial } from "../testing/trial.ts";
import { workloadNames } from "../workloads/index.ts";

const docker = await dockerForTests();
const results = mkdtempSync(join(tmpdir(), "zabcheck-loads-"));
afterAll(() => rmSync(results, { recursive: true, force: true }));

test.for(workloadNames)(
  "%s is conclusive with the fewest and the most clients",
  { tags: "soak" },
  async (name) => {
    // The barrier's clients form two groups, and each needs two members.
    const few = name === "double-barrier" ? 4 : 2;
    for (const clients of soloWorkloads.includes(name) ? [1, few, 50] : [few, 50]) {
      const { verdicts } = await trial(name, { clients, time: "12s", rate: 150, faults: "kill,partition" });
      expect(verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
    }
  },
);

const neverThrottles = `RULE never stop reading
CLASS org.apache.zookeeper.server.ZooKeeperServer
METHOD shouldThrottle
AT ENTRY
IF true
DO return false
ENDRULE
`;

describe.skipIf(docker.reason !== undefined)(docker.title("a flood"), () => {
  test.for(["floods", ...sized([], ["netty,floods", "client-tls,floods"])])(
    "%s finds only the server that reads on",
    { timeout: 600_000 },
    async (dimensions) => {
      const mutant = join(results, "never-throttles.btm");
      writeFileSync(mutant, neverThrottles);
      const verdictWith = async (seeded: object): Promise<unknown> => {
        const options = { cluster: "docker", dimensions, faults: "none", time: "8s", rate: 200 } as const;
        // With this seed, TLS has a port of its own.
        const { manifest } = await performIn(results, "register", { ...options, seed: 7, ...seeded });
        return manifest.verdicts.find(({ name }) => name === "back-pressure");
      };
      expect(await verdictWith({})).toMatchObject({
        verdict: "holds",
        detail: expect.stringMatching(/held/),
      });
      expect(await verdictWith({ mutant })).toMatchObject({ verdict: "violated" });
    },
  );
});
