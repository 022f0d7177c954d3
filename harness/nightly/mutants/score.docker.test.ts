import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { largeTest } from "../../../model/testing/index.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import type { RunOptions } from "../../run/spec.ts";
import { installed } from "../../testing/index.ts";
import { runJob } from "../plan/make-job.ts";
import { doJob } from "../scheduler/do-job.ts";
import { findMutants } from "../../faults/mutant-files.ts";
import { type MutantScore, scoreMutants } from "./score.ts";
import { trialsIn } from "./trial.ts";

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

  largeTest("a stock server answers like the znode model", async () => {
    // On a busy machine, a few seconds are not enough for a watch to fire.
    const { result } = await doJob(jobFor("20s", { firstId: 201, options: { loneCheck: 1 } }), place, signal);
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
