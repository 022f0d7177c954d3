import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import type { RunOptions } from "../../run/spec.ts";
import { installed } from "../../testing/index.ts";
import { runJob } from "../plan/make-job.ts";
import { doJob } from "../scheduler/do-job.ts";
import { findMutants } from "../../schedules/mutant-files.ts";
import { type MutantScore, scoreMutants } from "./score.ts";
import { trialsIn, whyUnfit } from "./trial.ts";

const { zabcheck } = await installed();
const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("the workload api on real servers"), () => {
  const place = { directory: mkdtempSync(join(tmpdir(), "zabcheck-mutants-")), command: [zabcheck] };
  afterAll(() => rmSync(place.directory, { recursive: true, force: true }));
  const jobFor = (time: string, more: RunOptions = {}) =>
    runJob(
      `api-${time}`,
      parseRunSpec("api", { cluster: "docker", time, rate: 1000, seed: 1, set: { snapCount: 400 }, ...more }),
    );
  const { signal } = new AbortController();

  test("a stock server answers like the znode model", async () => {
    // On a busy machine, a few seconds are not enough for a watch to fire.
    const { result } = await doJob(
      jobFor("20s", { dimensions: "high-ids", options: { loneCheck: 1 } }),
      place,
      signal,
    );
    expect(result.failed).toEqual([]);
    expect(result.held).toEqual(
      expect.arrayContaining([
        "transactions",
        "reads-from-snapshot",
        "watches",
        "client-order",
        "wire-protocol",
        "watch-leaks",
      ]),
    );
  });

  test("a rule that does not compile, and one that stops the servers, cost no other score", async () => {
    const ruleFile = (name: string, className: string, method: string, action: string): string => {
      const path = join(place.directory, `${name}.btm`);
      const lines = [`RULE ${name}`, `CLASS org.apache.zookeeper.server.${className}`, `METHOD ${method}`];
      writeFileSync(path, [...lines, "IF true", `DO ${action}`, "ENDRULE\n"].join("\n"));
      return path;
    };
    const mutants = [
      ruleFile("halts", "quorum.QuorumPeerMain", "main", "Runtime.getRuntime().halt(9)"),
      ruleFile("typo", "ZooKeeperServer", "shouldThrottle", "$0.noSuchMethod()"),
    ];
    const scores: MutantScore[] = [];
    await scoreMutants(mutants, [jobFor("2s", { servers: 1 })], {
      timeMs: 240_000,
      parallel: 1,
      stop: signal,
      tryMutants: trialsIn(place, signal),
      whyUnfit,
      onScore: (score) => scores.push(score),
    });
    expect(scores.map(({ unfit }) => unfit)).toEqual([
      expect.stringMatching(/^the servers start only without it: .*exit code 9/),
      expect.stringMatching(/^Byteman rejects it: .*"typo"/),
    ]);
  });

  test("a server starts with all built-in mutants at once, as in the first job of a score", async () => {
    const job = jobFor("2s", { servers: 1, patches: "all" });
    const trial = await trialsIn(place, signal)(job, findMutants(undefined), 240_000);
    expect(trial.noStart).toBeUndefined();
  });

  test("a server that checks no ACLs is caught", async () => {
    // On a busy machine, a short run may end before any request that an ACL forbids.
    const jobs = [jobFor("6s"), jobFor("30s")];
    const scores: MutantScore[] = [];
    const onScore = (each: MutantScore) => scores.push(each);
    await scoreMutants(findMutants("m14"), jobs, {
      timeMs: 240_000,
      parallel: 1,
      stop: signal,
      tryMutants: trialsIn(place, signal),
      whyUnfit,
      onScore,
    });
    const score = scores[0]!;
    expect(score).toMatchObject({
      tookEffect: true,
      blamedOn: [],
    });
    // The first forbidden request may be a write or a read.
    expect(score.caughtBy.join()).toMatch(/\b(writes-linearizable|reads-from-snapshot)\b/);
  });
});
