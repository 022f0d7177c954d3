import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { incidentsOf } from "../../../checkers/verdicts/incidents/index.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { sourceOf } from "../../../model/findings/index.ts";
import { findMutants, mutantName, witnessFileOf } from "../../schedules/mutant-files.ts";
import { installed } from "../../testing/index.ts";
import { runJob } from "../plan/make-job.ts";
import { doJob } from "../scheduler/do-job.ts";
import { newestRun } from "../scheduler/job-files.ts";
import { firedIn, threwIn } from "./trial.ts";
import { readWitness } from "./witness.ts";

const { zabcheck } = await installed();
const docker = await dockerForTests();
const witnessed = findMutants("real")
  .filter((rules) => existsSync(witnessFileOf(rules)))
  .slice(0, sized(1, Infinity));

describe.skipIf(docker.reason !== undefined)(docker.title("the witnesses of real bugs"), () => {
  const place = { directory: mkdtempSync(join(tmpdir(), "zabcheck-witnesses-")), command: [zabcheck] };
  afterAll(() => rmSync(place.directory, { recursive: true, force: true }));
  const { signal } = new AbortController();

  describe.each(witnessed.map((rules) => [mutantName(rules), rules]))("%s", (name, rules) => {
    // Some of these bugs are races, which one run can miss. Stock servers get no second try.
    test("harms a client", { retry: 2 }, async () => {
      const job = runJob(name, { ...readWitness(rules), mutant: rules });
      const { result } = await doJob(job, place, signal);
      expect(result, result.detail).toMatchObject({ status: "done", verdict: "violated" });
      const run = newestRun(place.directory, job)!;
      expect(firedIn(run, [rules])).toEqual([rules]);
      expect(threwIn(run, [rules])).toEqual([]);
      // A wrong log, message or disk alone is no harm yet.
      const sources = incidentsOf(run.manifest.verdicts)
        .filter(({ verdict }) => verdict === "violated")
        .flatMap(({ evidence }) => evidence.map(({ kind }) => sourceOf(kind)));
      expect(sources.filter((source) => source === "responses" || source === "recipes")).not.toEqual([]);
    });

    test("holds on stock servers", async () => {
      const { result } = await doJob(runJob(`${name}-stock`, readWitness(rules)), place, signal);
      expect(result, result.detail).toMatchObject({ status: "done" });
      // This defect of stock servers has no patch.
      expect(result.failed.filter(({ title }) => title !== "late-collection")).toEqual([]);
      expect(result.verdict).toBe(result.failed.length === 0 ? "holds" : "known-defect");
    });
  });
});
