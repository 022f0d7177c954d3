import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import { readHistory } from "../../checkers/index.ts";
import { readServerDisks } from "../../clusters/index.ts";
import { readRunManifest } from "../../results/index.ts";
import { scheduleOfRun } from "../schedules/schedule.ts";
import { catchPrinted, expectSameWhenChecked } from "../testing/printed.ts";
import { performIn } from "../testing/trial.ts";
import { workloadNames } from "../workloads/index.ts";
import { parseRunSpec } from "./parse-spec.ts";
import type { RunResult } from "./run-kind.ts";
import { specOfRun } from "./stored-spec.ts";

catchPrinted();

const seeds = sized([1], [1, 2, 3]);

let results = "";
beforeEach(() => {
  results = mkdtempSync(join(tmpdir(), "zabcheck-written-"));
});
afterEach(() => rmSync(results, { recursive: true, force: true }));

/** A run with few operations over a long time, so that clients are idle when their servers fail. */
function written(name: string, seed: number): Promise<RunResult> {
  return performIn(results, name, {
    seed,
    observers: seed % 2,
    faults: "all",
    time: "25s",
    clients: 12,
    rate: 15,
    sessionTimeout: "400ms",
  });
}

describe.each(workloadNames.filter((name) => sized(name === "api", true)))(
  "what a run of %s writes",
  (name) => {
    test("can be read again, and gives the same verdicts", async () => {
      for (const seed of seeds) {
        const { directory, history, manifest } = await written(name, seed);
        const { events, warnings } = await readHistory(history);
        expect(warnings).toEqual([]);
        expect(events.length).toBeGreaterThan(100);
        expect(readRunManifest(directory)).toEqual(manifest);
        expect(await specOfRun(manifest, directory)).toMatchObject({ workload: name, seed, time: 25_000 });
        expect(parseRunSpec(name, { schedule: directory }).schedule).toEqual(
          scheduleOfRun(manifest, directory),
        );
        const disks = await readServerDisks([join(directory, "servers")]);
        expect(disks.map((disk) => disk.name)).toEqual(manifest.cluster.servers);
        await expectSameWhenChecked(directory);
      }
    });

    test("decides the same run", async () => {
      const before = await written(name, 7);
      const { workload, ...options } = before.manifest.spec;
      const again = await performIn(results, workload, options);
      expect(readFileSync(again.history).equals(readFileSync(before.history))).toBe(true);
    });
  },
);
