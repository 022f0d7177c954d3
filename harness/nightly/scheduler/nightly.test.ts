import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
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

test.each([
  { isBuiltIn: true, patches: "none", isResumed: true },
  { isBuiltIn: true, patches: "all", isResumed: false },
  { isBuiltIn: false, patches: "none", isResumed: false },
])(
  "a stored night with paths, and a plan with peers in their place: %j",
  async ({ isBuiltIn, patches, isResumed }) => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-nightly-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const first = { workload: "register", cluster: "docker", patches: "none" };
    const request = { results, name: "docker", seed: undefined, fresh: false, isBuiltIn };
    const old = await openNightlyRun({
      ...request,
      written: { runs: [first, { ...first, path: "truncation" }] },
    });
    old.release();
    const written = { runs: [{ ...first, patches }, { cluster: "peers" }] };
    const { nightlyRun, release } = await openNightlyRun({ ...request, written });
    release();
    expect(nightlyRun.directory === old.nightlyRun.directory).toBe(isResumed);
    expect(nightlyRun.jobs.some(({ words }) => words.includes("model:truncation"))).toBe(isResumed);
  },
);

test.each(["mine.js", "imported.js", "client.sh"])(
  "a nightly run begins anew after %s has changed",
  async (name) => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-nightly#"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const file = (each: string): string => join(results, each);
    writeFileSync(
      file("mine.js"),
      'import "./imported.js"; export const mine = { name: "mine", async work() {} };',
    );
    writeFileSync(file("imported.js"), "");
    writeFileSync(file("client.sh"), "");
    const runs = [{ workload: file("mine.js") }, { workload: "lock", program: `sh ${file("client.sh")}` }];
    const notes: string[] = [];
    const open = async (): Promise<string> => {
      const request = { results, name: "changed", written: { runs }, seed: undefined, fresh: false };
      const { nightlyRun, release } = await openNightlyRun({ ...request, note: (line) => notes.push(line) });
      release();
      return nightlyRun.directory;
    };
    const first = await open();
    expect(await open()).toBe(first);

    // The clock of a file system is coarse.
    await setTimeout(30);
    appendFileSync(file(name), "\n");
    expect(await open()).not.toBe(first);
    expect(notes).toEqual([expect.stringContaining(`${name} has changed`)]);
  },
);
