import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { testSeed } from "../../../model/testing/index.ts";
import { type Diagnosis, diagnose } from "../../../checkers/index.ts";
import { readServerDisks } from "../../../clusters/index.ts";
import {
  type StockServers,
  damage,
  damages,
  disksOf,
  emptyEnsemble,
  stockServers,
} from "./testing/stock-servers.ts";

const [older, newer] = ["3.8.7", "3.9.6"] as const;
const root = mkdtempSync(join(tmpdir(), "zabcheck-stock-servers-"));
const stock: { [release: string]: StockServers } = {};
const soundOf = (release: string): string => join(root, `sound-${release}`);
const seed = testSeed;

beforeAll(async () => {
  for (const release of [older, newer]) {
    stock[release] = await stockServers(release, join(root, `jars-${release}`));
    const sound = emptyEnsemble(soundOf(release));
    expect(await stock[release]("write", [sound, sound])).toEqual(["written", "written"]);
  }
}, 600_000);
afterAll(() => rmSync(root, { recursive: true, force: true }));

function copyOf(folder: string): string {
  const copy = mkdtempSync(join(root, "copy-"));
  cpSync(folder, copy, { recursive: true });
  return copy;
}

function diagnosisOf(disks: readonly string[], release: string): Diagnosis {
  return diagnose(
    readServerDisks(disks).map((disk) => ({ name: disk.name, disk })),
    { release },
  );
}

test.each([older, newer])(
  "predicts on which damaged disks a stock %s starts, and with which zxid",
  async (release) => {
    const numRuns = Number(process.env["ZABCHECK_DISKS"] ?? 80);
    const cases = (await fc.sample(fc.noBias(damages), { numRuns, seed })).map((list, at) => {
      const sound = disksOf(soundOf(release));
      const disk = copyOf(sound[at % 3]!);
      const how = list.map((each) => damage(disk, each)).join(", ");
      // Only another server's myid shows that this one's is missing, and was not just left out.
      const { starts, lastZxid } = diagnosisOf([disk, sound[(at + 1) % 3]!], release).overview.find(
        ({ name }) => !name.startsWith("zk"),
      )!;
      return { disk, how, predicted: starts === "yes" ? lastZxid : starts };
    });
    const loaded = await stock[release]!(
      "start",
      cases.map(({ disk }) => disk),
    );
    const found = cases.map((each, at) => ({ ...each, loaded: loaded[at]! }));
    expect(found.filter((each) => each.predicted !== each.loaded.split(/[ :]/)[0])).toEqual([]);
    const refused = found.filter(({ predicted }) => predicted === "no").length;
    expect(Math.min(refused, cases.length - refused)).toBeGreaterThan(numRuns / 10);
  },
  600_000,
);

test("no alarm for copies under load, compressed snapshots, a purge, or an upgrade", async () => {
  const alarms = (disks: readonly string[]): readonly string[] =>
    diagnosisOf(disks, newer).checks.flatMap(({ verdict, detail }) => (verdict === "holds" ? [] : [detail]));
  const ensemble = copyOf(soundOf(older));
  const copies: string[] = [];
  const state = { isWriting: true };
  const writing = stock[newer]!(
    "write",
    [ensemble],
    ["-Dznodes=400", "-Dzookeeper.snapCount=100", "-Dzookeeper.snapshot.compression.method=gz"],
  ).finally(() => (state.isWriting = false));
  while (state.isWriting && copies.length < 100) {
    const copy = join(root, `live-${copies.length}`);
    mkdirSync(copy);
    // Files can be renamed while cp reads the folder. An operator would copy again.
    if (spawnSync("cp", ["-r", ...disksOf(ensemble), copy]).status === 0) copies.push(copy);
    else rmSync(copy, { recursive: true });
    await sleep(300);
  }
  expect(await writing).toEqual(["written"]);
  expect(copies.flatMap((copy) => alarms(disksOf(copy)))).toEqual([]);
  await stock[newer]!("write", [ensemble], ["-Dzookeeper.snapshot.compression.method=snappy"]);
  expect(alarms([disksOf(soundOf(older))[0]!, ...disksOf(ensemble).slice(1)])).toEqual([]);
  await stock[newer]!("purge", disksOf(ensemble));
  expect(alarms(disksOf(ensemble))).toEqual([]);
}, 600_000);
