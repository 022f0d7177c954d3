import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { type Diagnosis, diagnose } from "../../../checkers/index.ts";
import { blamedServers, defaultRelease } from "../../../model/index.ts";
import { testSeed } from "../../../model/testing/index.ts";
import { makeProgress } from "../../io/terminal/progress.ts";
import { gather } from "./given-files.ts";
import { OperatedEnsemble, actions, without, writesIn } from "./testing/operated-ensemble.ts";
import { type OperatedServers, operatedServers } from "./testing/operated-servers.ts";
import { unpackRecordings } from "./testing/recordings.ts";
import { type Truth, liveThrough, runningIncidents } from "./testing/running-incidents.ts";

/* Stock servers are the oracle: they say what each disk has, before the advice is followed and after. */

const root = mkdtempSync(join(tmpdir(), "zabcheck-operators-"));
const seed = testSeed;
const numRuns = Number(process.env["ZABCHECK_DISKS"] ?? 200);
const timeout = 240_000;
/** The gate has only the stored ensembles, which need no server. */
let starting: Promise<OperatedServers> | undefined;
const stock = (): Promise<OperatedServers> =>
  (starting ??= operatedServers(defaultRelease, join(root, "jars")));
/** How many diagnoses had each kind of step. */
const followed = new Map<string, number>();

afterAll(async () => {
  (await starting)?.stop();
  console.log(`seed ${seed}; steps followed:`, Object.fromEntries(followed));
  if (process.env["ZABCHECK_KEEP"] === undefined) rmSync(root, { recursive: true, force: true });
});

async function diagnosisOf(folder: string): Promise<Diagnosis> {
  const scratch = mkdtempSync(join(root, "scratch"));
  const { servers } = await gather([folder], {
    scratch,
    progress: await makeProgress({ quiet: true }),
  });
  return diagnose(servers, { release: defaultRelease });
}

/**
 * Follows every step, also of the next diagnoses. Returns what it has extracted, and the trees of the servers
 * that it has started.
 */
async function follow(ensemble: OperatedEnsemble, first: Diagnosis) {
  const extracted: string[] = [];
  let { steps } = first;
  for (let round = 1; ; round++) {
    expect(steps.find(({ kind }) => kind !== "protect")?.kind ?? "copy").toBe("copy");
    const copiedBack: string[] = [];
    for (const step of steps) {
      if (step.kind === "move-aside") for (const server of step.servers) ensemble.wipe(server);
      if (step.kind !== "extract") continue;
      const tree = await ensemble.load(step.files);
      for (const [path, data] of [...(tree?.data ?? [])].filter(([each]) => step.znodes.includes(each))) {
        extracted.push(data);
        copiedBack.push(`${path}=${data}`);
      }
    }
    for (const kind of new Set(steps.map((step) => step.kind)))
      followed.set(kind, (followed.get(kind) ?? 0) + 1);
    const groups = steps.flatMap((step) => (step.kind === "start" ? [step.servers] : []));
    if (groups.length > 0) return { extracted, started: await ensemble.serve(groups) };
    if (round === 3 || !steps.some(({ kind }) => kind === "diagnose" || kind === "collect"))
      return { extracted };
    const kept = steps.flatMap((step) => (step.kind === "keep" ? step.servers : []));
    const others = ensemble.servers.filter((server) => !kept.includes(server));
    if (kept.length > 0 && others.length >= ensemble.quorum) await ensemble.serve([others], copiedBack, 5000);
    ({ steps } = await diagnosisOf(ensemble.collect()));
  }
}

/** All writes in the files, and those of the server that would lead. */
async function writesOn(ensemble: OperatedEnsemble) {
  const trees = await Promise.all(ensemble.servers.map((server) => ensemble.trees(server)));
  const votes = ensemble.servers.map((server, at) => ({
    epoch: ensemble.epoch(server),
    tree: trees[at]!.at(-1),
  }));
  const [leader] = votes
    .filter(({ tree }) => tree !== undefined)
    .toSorted((a, b) => b.epoch - a.epoch || b.tree!.zxid - a.tree!.zxid);
  return { all: writesIn(...trees.flat()), ofLeader: writesIn(leader?.tree) };
}

const accident = actions(
  "wipe",
  "wipe",
  "restore",
  "restore",
  "scale",
  "wipe data",
  "wipe datalog",
  "damage",
);
const routine = actions("restart", "restart", "purge");
/** An accident does most harm if its servers start first. */
const harmful = fc
  .tuple(accident, actions("restart"))
  .map(([first, restart]) => [first, { ...restart, order: first.order }]);
const incidents = fc.record({
  wasStandalone: fc.constantFrom(false, false, false, false, true),
  start: actions("scale"),
  episodes: fc.array(fc.oneof(harmful, harmful, fc.tuple(accident), fc.tuple(routine, routine)), {
    minLength: 1,
    maxLength: 3,
  }),
  omitted: fc.option(fc.constantFrom("zk2", "zk3", "zk1/datalog", "zk2/datalog", "zk3/data"), {
    freq: 2,
    nil: undefined,
  }),
});

// Elections differ from run to run, so shrinking would not end at the same failure.
test.concurrent.for(
  (await fc.sample(fc.noBias(incidents), { numRuns, seed })).map((each, at) => ({
    ...each,
    at,
  })),
)(
  "incident $at: a loss is reported, and the steps lose no write",
  { tags: "soak", timeout },
  async ({ wasStandalone, start, episodes, omitted, at }) => {
    const ensemble = new OperatedEnsemble(await stock(), join(root, `incident${at}`), wasStandalone ? 1 : 3);
    const all = [wasStandalone ? [start] : [], ...episodes].flat();
    expect(await ensemble.begin(start.writes)).toBe(true);
    for (const action of all) await ensemble.perform(action);
    const before = await writesOn(ensemble);
    const whole = ensemble.collect();
    const what = `${whole}: ${all.map(({ kind, order, count }) => `${kind} ${count} of ${order.join("")}`).join(", ")}`;
    const { checks, steps } = await diagnosisOf(whole);
    // Without their log, lost writes cannot be proven committed. The diagnosis must then be undecided, and
    // offer to extract them.
    const verdicts = checks.map(({ verdict }) => verdict);
    const offersExtract = steps.some(({ kind }) => kind === "extract");
    const isReported = verdicts.includes("violated") || (verdicts.includes("unknown") && offersExtract);
    if (!isReported) expect(without(before.all, before.ofLeader), `unreported in ${what}`).toEqual([]);

    const { extracted, started } = await follow(ensemble, await diagnosisOf(ensemble.collect(omitted)));
    const remaining = started?.map((tree) => writesIn(tree)) ?? [(await writesOn(ensemble)).all];
    for (const writes of remaining)
      expect(without(before.all, [...writes, ...extracted]), `lost in ${what}`).toEqual([]);
    // A server whose logs were left out can refuse to start.
    if (omitted?.endsWith("datalog") !== true)
      expect(started ?? ensemble.servers, `not serving in ${what}`).toHaveLength(ensemble.servers.length);
  },
);

test("a single damaged follower gets steps that stop no other server", { tags: "soak" }, async () => {
  const ensemble = new OperatedEnsemble(await stock(), join(root, "follower"), 3);
  await ensemble.begin(["create", "set", "delete"]);
  expect((await diagnosisOf(ensemble.collect())).steps).toEqual([]);
  const before = await writesOn(ensemble);
  await ensemble.perform({ kind: "damage", order: [1], count: 1, writes: [] });
  const diagnosis = await diagnosisOf(ensemble.collect());
  expect(diagnosis.steps.slice(1, 3)).toMatchObject([
    { kind: "stop", servers: ["zk1"] },
    { kind: "move-aside", servers: ["zk1"] },
  ]);
  const { started } = await follow(ensemble, diagnosis);
  expect(started?.map((tree) => without(before.all, writesIn(tree)))).toEqual([[], [], []]);
});

function expectTruth({ checks, summary }: Diagnosis, { down, hasLost, isRoutine }: Truth): void {
  const failed = checks.filter(({ verdict }) => verdict !== "holds");
  const outages = checks.find(({ name }) => name === "serves")?.findings ?? [];
  const checksOfLoss = ["nothing-forgotten", "nothing-missing", "one-history"];
  const reportsLoss = failed.some(
    ({ name, verdict }) => verdict === "violated" && checksOfLoss.includes(name),
  );
  const absent = outages.flatMap(({ blame }) => blamedServers(blame));
  // Without a quorum, or after a loss, a server that runs may not serve either.
  expect(absent, summary).toEqual(hasLost || down.length > 1 ? expect.arrayContaining([...down]) : down);
  expect(reportsLoss, summary).toBe(hasLost);
  if (isRoutine)
    expect(
      failed.map(({ name }) => name),
      summary,
    ).toEqual([]);
}

test.concurrent.for(Array.from({ length: 60 }, (_, at) => at + 1))(
  "running ensemble, seed %d: each dead server and each loss is reported, and nothing else",
  { tags: "soak", timeout },
  async (fixedSeed) => {
    const [incident] = await fc.sample(fc.noBias(runningIncidents), {
      numRuns: 1,
      seed: fixedSeed,
    });
    const { collected, truth } = await liveThrough(
      incident!,
      await stock(),
      join(root, `running${fixedSeed}`),
    );
    expectTruth(await diagnosisOf(collected), truth);
  },
);

const stored = unpackRecordings("running");

test.for(readdirSync(stored))("a stored running ensemble: %s", async (name) => {
  const { truth } = JSON.parse(readFileSync(join(stored, name, "incident.json"), "utf8")) as { truth: Truth };
  expectTruth(await diagnosisOf(join(stored, name, "collected")), truth);
});

test.for<[string, string, string]>([
  ["dataDir=/a/data\ndataLogDir=/b/datalog", "datalog", "holds"],
  ["dataDir=/a/data\ndataLogDir=/b/datalog", "data", "violated"],
  ["dataDir=/a/datalog\ndataLogDir=/b/data", "datalog", "violated"],
  ["dataDir=/a/data", "data", "holds"],
  ["dataDir=/a/data", "datalog", "violated"],
])("with %j and the logs in %s, `starts` is: %s", async ([settings, logs, expected]) => {
  const [from, to] = [join(stored, "rolling-restart/collected/zk1"), mkdtempSync(join(root, "folders"))];
  cpSync(join(from, "data"), join(to, "data"), { recursive: true });
  cpSync(join(from, "datalog"), join(to, logs), { recursive: true });
  writeFileSync(join(to, "zoo.cfg"), settings);
  expect((await diagnosisOf(to)).checks.find(({ name }) => name === "starts")?.verdict).toBe(expected);
});

test("if an empty quorum serves beside a full disk, the first step protects that disk", async () => {
  const ensemble = new OperatedEnsemble(await stock(), join(root, "endangered"), 3);
  await ensemble.begin(["create"]);
  for (const server of ["zk2", "zk3"]) ensemble.wipe(server);
  await ensemble.operate("start", 23);
  await ensemble.operate("settle", 60_000);
  const { checks, steps } = await diagnosisOf(ensemble.collect());
  await ensemble.operate("kill", 23);
  expect(checks.find(({ name }) => name === "one-history")?.verdict).toBe("violated");
  expect(steps[0]).toMatchObject({ kind: "protect", servers: ["zk1"] });
});
