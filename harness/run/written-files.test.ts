import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { readHistory } from "../../checkers/index.ts";
import { readServerDisks } from "../../clusters/index.ts";
import { readManifest } from "../../results/index.ts";
import { noProgress } from "../terminal/progress.ts";
import { type RunRequest, run } from "./library.ts";
import { prepareRun } from "./prepare.ts";
import type { RunResult } from "./run.ts";

const seeds = [1, 2, 3];

let results = "";
beforeEach(() => {
  results = mkdtempSync(join(tmpdir(), "zabcheck-written-"));
});
afterEach(() => rmSync(results, { recursive: true, force: true }));

/** A run with few operations over a long time, so that clients are idle when their servers fail. Nothing is judged. */
async function written(
  name: string,
  flags: Partial<RunFlags> & { readonly seed: number },
  given?: Given,
): Promise<RunResult & { readonly request: RunRequest }> {
  const whole: RunFlags = {
    cluster: "embedded",
    servers: 3,
    observers: flags.seed % 2,
    faults: "all",
    time: 25_000,
    clients: 12,
    rate: 15,
    sessionTimeout: 400,
    option: {},
    results,
    ...flags,
  };
  const request = await prepareRun(name, whole, noProgress, given);
  const workload = { ...request.workload, checks: [] };
  const unjudged = { ...request, workload, report: false };
  return { ...(await run(unjudged, noProgress, new AbortController().signal)), request };
}

describe("everything that a run writes can be read again", { timeout: 180_000 }, () => {
  for (const { name } of workloads) {
    test(`${name}: history, faults, manifest, schedule and the servers' disks`, async () => {
      for (const seed of seeds) {
        const { directory, history, request } = await written(name, { seed });
        const { events, torn } = await readHistory(history);
        expect(torn).toBe(false);
        expect(events.length).toBeGreaterThan(100);

        const steps = readFileSync(join(directory, "faults.jsonl"), "utf8").trim().split("\n");
        expect(steps.length).toBeGreaterThan(1);
        for (const step of steps)
          expect(JSON.parse(step)).toMatchObject({ time: expect.toSatisfy(Number.isSafeInteger) });

        const manifest = readManifest(directory);
        expect(repeatable(manifest, directory)).toMatchObject({
          workload: name,
          seed,
          schedule: request.schedule,
        });
        const printed = join(results, "schedule.json");
        writeFileSync(printed, JSON.stringify(request.schedule, null, 2));
        expect(readScheduleFile(printed)).toEqual(request.schedule);
        expect(readScheduleFile(join(directory, "manifest.json"))).toEqual(request.schedule);

        const disks = await readServerDisks([join(directory, "servers")]);
        expect(disks.map((disk) => disk.name)).toEqual(request.cluster.servers);
      }
    });

    test(`${name}: what it read decides the same run`, async () => {
      const before = await written(name, { seed: 7 });
      const { flags, seed, schedule } = repeatable(readManifest(before.directory), before.directory);
      const again = await written(name, { ...flags, seed }, { schedule });
      expect(readFileSync(again.history).equals(readFileSync(before.history))).toBe(true);
    });
  }
});
