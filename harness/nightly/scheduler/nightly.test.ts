import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { plantedIn } from "../../testing/planted.ts";
import { openNightlyRun } from "./nightly.ts";

test("a nightly run stores no secret, and resumes with those of its plan", async () => {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-nightly-"));
  onTestFinished(() => rmSync(results, { recursive: true }));
  const config = [`ssl.keyStore.password=it's "planted" 11`];
  const settings = { config, set: { "a.password": "planted" }, jvm: ["-Db.secret=planted-12"] };
  const written = { runs: [{ workload: "register", cluster: "docker", seeds: 2, ...settings }] };
  const request = { results, name: "resumed", written, seed: undefined, fresh: false };
  const { nightlyRun, release } = await openNightlyRun(request);
  const { directory, jobs } = nightlyRun;
  release();
  expect((await openNightlyRun(request)).nightlyRun).toMatchObject({ directory, jobs });
  expect(plantedIn(results)).toEqual([]);
});
