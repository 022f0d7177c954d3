import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { recipeModels } from "../../../model/registry.ts";
import { defaultRelease } from "../../../model/releases.ts";
import { patches } from "../../../model/zookeeper/index.ts";
import type { NightlySummary } from "../../../results/nightly/index.ts";
import { reproductions } from "../../defects/reproductions.ts";
import { dimensions } from "../../run/dimensions/index.ts";
import { drawActions } from "../../run/dimensions/styles.ts";
import { aimsAtKindMax } from "../../run/peers/kind.ts";
import type { RunOptions } from "../../run/spec.ts";
import { dockerFamilies, families } from "../../schedules/faults/index.ts";
import { makeProgram } from "../../main.ts";
import { workloadNames } from "../../workloads/index.ts";
import { checkExplorations } from "../../commands/nightly/check-explorations.ts";
import { type PlanFlags, choosePlan } from "../../commands/nightly/choose-plan.ts";
import { exercisedIn } from "../summary/coverage-gaps.ts";
import { type Job, commandOfJob, dimensionsOfJob, optionOfJob } from "./job.ts";
import { jobsOf, specOfJob } from "./jobs-of-plan.ts";
import { parsePlan } from "./parse-plan.ts";
import { formatPlan, readPlan } from "./plan-file.ts";
import { planJsonSchema } from "./plan-schema.ts";
import type { NightlyPlan } from "./plan.ts";
import { shippedPlans } from "./shipped.ts";
import * as fc from "fast-check";

let folder = "";
beforeAll(() => (folder = mkdtempSync(join(tmpdir(), "zabcheck-plan-"))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const run = { workloads: ["register"], faults: ["kill"] };

/** The message and hint of the error for an invalid plan. */
async function refusal(plan: unknown): Promise<string> {
  try {
    await checkExplorations(await parsePlan(plan, "plan.json"), "plan.json");
  } catch (error) {
    const { name, message, hint } = error as { name: string; message: string; hint: string };
    return `${name}: ${message} (${hint})`;
  }
  return "accepted";
}

const wrong: readonly (readonly [name: string, plan: unknown, message: RegExp])[] = [
  ["a list", [], /plan\.json: Invalid input: expected object/],
  ["an empty one", {}, /the plan has no runs, explorations/],
  ["an unknown key", { rnus: [run] }, /unknown key 'rnus'; did you mean 'runs'\?/],
  [
    "an unknown key of a run",
    { runs: [run, { ...run, fautls: [] }] },
    /runs\[1\]: unknown key 'fautls'; did you mean 'faults'/,
  ],
  [
    "an unknown workload",
    { runs: [{ ...run, workloads: ["register", "registr"] }] },
    /runs\[0\]: unknown workload 'registr' \(did you mean 'register'/,
  ],
  [
    "workloads that are none",
    { runs: [{ ...run, workloads: 7 }] },
    /runs\[0\]\.workloads: expected a list such as/,
  ],
  [
    "an unknown fault",
    { runs: [{ ...run, faults: ["kill", "kill,flood"] }] },
    /runs\[0\]: unknown fault 'flood'/,
  ],
  [
    "faults that are no list",
    { runs: [{ ...run, faults: 3 }] },
    /runs\[0\]\.faults: expected a list such as/,
  ],
  [
    "both seed and seeds",
    { runs: [{ workloads: "all", seed: 1, seeds: 2 }] },
    /seed and seeds exclude each other/,
  ],
  [
    "a time without a unit",
    { runs: [{ ...run, time: "60" }] },
    /runs\[0\]: time: expected a duration such as/,
  ],
  ["a size that is none", { memory: "lots", runs: [run] }, /memory: expected a size such as/],
  [
    "too many servers",
    { runs: [{ ...run, servers: 99 }] },
    /runs\[0\]: servers: expected a whole number from 1 to 9/,
  ],
  [
    "seeds that are none",
    { runs: [{ ...run, seeds: "x" }] },
    /runs\[0\]\.seeds: expected a number of new seeds for each nightly run, or a list/,
  ],
  [
    "an upgrade of an embedded ensemble",
    { runs: [{ ...run, faults: ["upgrade"], upgradeTo: "3.9.5" }] },
    /runs\[0\]: upgradeTo does not apply to the embedded ensemble/,
  ],
  [
    "a release to upgrade to, and no upgrade",
    { runs: [{ ...run, cluster: "docker", upgradeTo: "3.9.5" }] },
    /runs\[0\]: upgradeTo: needs the fault "upgrade"/,
  ],
  [
    "releases of an embedded ensemble",
    { runs: [{ ...run, releases: ["3.9.5"] }] },
    /runs\[0\]: release does not apply to the embedded ensemble \(.* cluster docker/,
  ],
  [
    "an invalid release",
    { runs: [{ ...run, cluster: "docker", releases: ["3.9; rm"] }] },
    /runs\[0\]: release: expected one release/,
  ],
  [
    "a defect of real servers",
    { runs: [{ ...run, cluster: "docker", variant: "reused-epoch" }] },
    /runs\[0\]: real servers have no variant/,
  ],
  [
    "a workload's option that it does not know",
    { runs: [{ ...run, options: { kees: 3 } }] },
    /runs\[0\]: workload register: .*kees.*its options are: keys/,
  ],
  [
    "an unknown model",
    { explorations: [{ model: "zap" }] },
    /explorations\[0\]\.model: unknown model 'zap' \(did you mean 'zab'/,
  ],
  [
    "a model's parameter that it does not know",
    { explorations: [{ model: "zab", options: { serves: 3 } }] },
    /explorations\[0\]\.options: unknown option '--serves' \(did you mean --servers\? see: zabcheck explore zab --help\)/,
  ],
  [
    "a model's parameter out of bounds",
    { explorations: [{ model: "zab", options: { servers: 99 } }] },
    /explorations\[0\]\.options: .*--servers.*99/,
  ],
  [
    "a name that is a path",
    { name: "../x", runs: [run] },
    /name: expected letters, digits, dots and hyphens/,
  ],
  ["no attempts", { attempts: 0, runs: [run] }, /attempts: Too small/],
];

for (const [name, plan, message] of wrong) {
  test(`a plan with ${name} is refused with its place and what was expected`, async () => {
    const told = await refusal(plan);
    expect(told).toMatch(message);
    expect(told).toMatch(/^InputError: plan\.json: .* \(.+\)$/s);
    expect(told).not.toContain("\n");
  });
}

test("refuses invalid JSON with line and column, and names a plan after its file", async () => {
  const path = join(folder, "My plan.json");
  writeFileSync(path, '{\n  "runs": [}\n');
  await expect(readPlan(path)).rejects.toThrow(/My plan\.json:2:12: is not valid JSON/);
  writeFileSync(path, JSON.stringify({ runs: [run] }));
  expect((await readPlan(path)).name).toBe("My-plan");
  writeFileSync(path, JSON.stringify({ name: "other", runs: [run] }));
  expect((await readPlan(path)).name).toBe("other");
  await expect(readPlan(join(folder, "missing.json"))).rejects.toThrow(/missing\.json: cannot be read/);
});

async function jobs(written: unknown, seed = 1): Promise<ReturnType<typeof jobsOf>> {
  return jobsOf(await parsePlan(written, "plan.json"), seed);
}

test("a plan is every combination of workloads, releases, faults and seeds, a round of them before the next seed", async () => {
  const expanded = await jobs({
    explorations: [{ model: "zab", options: { servers: 2, symmetry: true }, time: "5s", memory: "1g" }],
    runs: [
      {
        workloads: ["register", "leader-election"],
        cluster: "docker",
        releases: ["3.9.5", "3.8.6+3.9.5"],
        faults: ["kill", "pause,partition"],
        seeds: [7, 8],
        options: {},
      },
    ],
  });
  expect(expanded).toHaveLength(1 + 2 * 2 * 2 * 2);
  expect(expanded[0]).toMatchObject({
    id: "explore-zab-servers-2-symmetry",
    words: [
      "explore",
      "zab",
      "--servers",
      "2",
      "--symmetry",
      "--continue",
      "--time",
      "5s",
      "--memory",
      "1024m",
    ],
  });
  expect(expanded.slice(1).map(({ topic }) => topic.seed)).toEqual([
    ...Array(8).fill(7),
    ...Array(8).fill(8),
  ]);
  expect(expanded[2]?.id).toBe("register-3.9.5-pause+partition-7");
  expect(commandOfJob(expanded[1]!)).toBe(
    "zabcheck run register --faults kill --time 60s --seed 7 --clients 10 --rate 2000 --session-timeout 2s --cluster docker --servers 3 --release 3.9.5",
  );
});

test("what earlier nightly runs have exercised least comes first in each round", async () => {
  const plan = await parsePlan(
    {
      runs: [
        { workloads: ["register", "lock"], faults: ["kill,pause", "targeted"], seeds: [1, 2], time: "9s" },
      ],
    },
    "plan.json",
  );
  const cell = (workload: string, fault: string) => ({ workload, fault, runs: 1, applied: 1, effective: 1 });
  const cells = [cell("register", "kill"), cell("register", "pause"), cell("lock", "pause")];
  const nightlyRun = { coverage: { cells } } as unknown as NightlySummary;
  const order = jobsOf(plan, 1, exercisedIn([nightlyRun])).map(
    ({ topic }) => `${topic.name} ${topic.faults}`,
  );
  const round = ["register targeted", "lock targeted", "lock kill,pause", "register kill,pause"];
  expect(order).toEqual([...round, ...round]);
});

test("each run has its own faults, and a nightly run begins among peers, and then with a smoke test", async () => {
  const plan = await parsePlan(await shippedPlans["docker"]!(1_800_000, 1, ["3.8.4"]), "shipped");
  const expanded = jobsOf(plan, 1);
  const seeds = new Set(expanded.map(({ topic }) => topic.seed));
  expect(seeds.size).toBe(expanded.length);
  expect(new Set(expanded.map(({ topic }) => topic.where))).toEqual(new Set(["zookeeper 3.8.4"]));
  expect(expanded.slice(0, 2).map(({ topic }) => `${topic.name} ${topic.faults}`)).toEqual([
    "episodes none",
    "api none",
  ]);
});

const isAmongPeers = (job: Job): boolean => optionOfJob(job, "--cluster") === "peers";

async function jobsOfNight(flags: PlanFlags, build: RunOptions = {}, ownPatches: readonly string[] = []) {
  const { written } = await choosePlan("docker", { processors: 2, ...flags }, build, ownPatches);
  const plan = await parsePlan(written, "shipped");
  const all = jobsOf(plan, 1);
  return { all, amongPeers: all.filter(isAmongPeers).map((job) => specOfJob(plan, job)!) };
}

test.each([
  [60_000, 20_000],
  [300_000, 30_000],
  [3_600_000, 360_000],
])("a night of %i ms begins with %i ms among peers, even before its models", async (time, peersMs) => {
  const { all, amongPeers } = await jobsOfNight({ time });
  expect(amongPeers).toMatchObject([
    { time: peersMs, release: defaultRelease, patches: "all", continue: true },
  ]);
  expect(all[0]).toMatchObject({ topic: { name: "episodes" }, memoryBytes: 1.5 * 2 ** 30 });
  await accepted(all[0]!.words);
});

test("the job among peers gets the night's build, settings, patches and baseline", async () => {
  const build = { distribution: "lib", fixed: "4882", set: { snapCount: "9" }, jvm: ["-Xmx1g"] };
  const { amongPeers } = await jobsOfNight({ time: 60_000, baseline: "3.9.5" }, build, ["mine.btm"]);
  const lacking = { release: undefined, upgradeFrom: undefined, coverage: false };
  expect(amongPeers).toMatchObject([{ ...build, ...lacking, baseline: "3.9.5", ownPatch: ["mine.btm"] }]);
  expect((await jobsOfNight({ time: 60_000, patches: false })).amongPeers).toMatchObject([
    { patches: "none" },
  ]);
});

test("releases share the time among peers, each by itself, unless they are too old", async () => {
  const { amongPeers } = await jobsOfNight({ time: 600_000, release: "3.8.7+3.9.5,3.9.5,3.4.14" });
  expect(amongPeers.map(({ release, time }) => `${release} ${time}`)).toEqual(["3.8.7 30000", "3.9.5 30000"]);
});

test.each([
  [{}, { episodes: 250, time: 1_800_000 }, 250],
  [{ episodes: 1000 }, { episodes: 1000, time: 1_800_000 }, 500],
  [{ time: "20s" }, { episodes: undefined, time: 20_000 }, 0],
])(
  "a job among peers with %j has time for its episodes and its cover condition",
  async (given, budget, least) => {
    const plan = await parsePlan({ runs: [{ cluster: "peers", ...given }] }, "plan");
    const [job] = jobsOf(plan, 1);
    expect(specOfJob(plan, job!)).toMatchObject(budget);
    await accepted(job!.words);
    // With dozens of busy processes, an episode takes up to 3 s, and the JVMs need minutes to start.
    expect(job!.limitMs).toBeGreaterThan((least + 11 * aimsAtKindMax) * 3000 + 240_000);
  },
);

test("a plan of the user's can have runs among peers, and paths of the model", async () => {
  const path = { workloads: ["register"], cluster: "docker", path: "truncation", seeds: [1] };
  const planned = await jobs({ runs: [path, { cluster: "peers", seeds: [2] }] });
  expect(planned.map(({ id }) => id)).toEqual([
    `episodes-${defaultRelease}-none-2`,
    `register-${defaultRelease}-truncation-1`,
  ]);
  expect(await refusal({ runs: [{ ...run, cluster: "peers" }] })).toContain(
    "register does not apply to cluster peers",
  );
});

test("every job has a unique and stable name that is valid for a file", async () => {
  const names = fc.record({
    workloads: fc.constantFrom("all", ["register"]),
    faults: fc.uniqueArray(fc.constantFrom("all", "none", "kill", "kill,pause"), { minLength: 1 }),
    seeds: fc.oneof(fc.integer({ min: 1, max: 4 }), fc.constant([1, 2])),
    servers: fc.constantFrom(1, 3, 5),
    clients: fc.constantFrom(3, 4),
  });
  await fc.assert(
    fc.property(fc.array(names, { minLength: 1, maxLength: 4 }), fc.nat(), async (runs, seed) => {
      const ids = (await jobs({ runs }, seed)).map(({ id }) => id);
      expect(new Set(ids).size).toBe(ids.length);
      for (const id of ids) expect(id).toMatch(/^[\w.+~-]+$/);
      expect((await jobs({ runs }, seed)).map(({ id }) => id)).toEqual(ids);
    }),
    { numRuns: sized(3, 12) },
  );
});

test("new seeds depend on the nightly run's seed, and differ between nightly runs and runs", async () => {
  const written = {
    runs: [
      { ...run, seeds: 3 },
      { ...run, seeds: 3 },
    ],
  };
  const seedsOf = async (nightlyRun: number): Promise<readonly (number | null)[]> =>
    (await jobs(written, nightlyRun)).map(({ topic }) => topic.seed);
  const [first, second] = [await seedsOf(1), await seedsOf(2)];
  expect(new Set([...first, ...second]).size).toBe(12);
  expect(await seedsOf(1)).toEqual(first);
});

/** Parses the words as the command line does. Throws if it would refuse them. */
async function accepted(words: readonly string[]): Promise<void> {
  const program = await makeProgram();
  for (const command of program.commands) command.action(() => undefined);
  program.parse([...words], { from: "user" });
}

test("a job's arguments are valid on the command line", async () => {
  const everything = {
    runs: [
      {
        ...run,
        servers: 5,
        clients: 3,
        rate: 0,
        sessionTimeout: "1500ms",
        options: { keys: 3 },
        variant: "ack-before-log",
      },
      { ...run, cluster: "docker", releases: ["3.6.4"] },
      { ...run, cluster: "docker", image: "some/image:1" },
    ],
  };
  for (const { words } of await jobs(everything)) await accepted(words);
  await expect(accepted(["run", "register", "--no-such"])).rejects.toThrow();
});

test("a job with large values gets the memory for them", async () => {
  // Measured: 555 such writes took 1,175 MiB.
  const [job] = await jobs({ runs: [{ ...run, rate: 10, time: "55s", options: { size: 500_000 } }] });
  expect(job!.processBytes).toBeGreaterThan(1400 * 2 ** 20);
});

test("a job's memory depends on its operations, and its time limit is far above the expected duration", async () => {
  const [short, long] = await jobs({ runs: [run, { ...run, time: "30m" }] });
  expect(long!.processBytes).toBeGreaterThan(4 * short!.processBytes);
  for (const job of [short!, long!]) expect(job.limitMs).toBeGreaterThan(2 * job.expectedMs);
  const [limited] = await jobs({ runs: [{ ...run, limit: "7s" }] });
  expect(limited?.limitMs).toBe(7000);
});

test("the embedded plan is twenty runs that use every workload, and every fault that the ensemble knows", async () => {
  const written = await shippedPlans["embedded"]!(undefined, 1);
  const expanded = await jobs(written);
  expect(expanded).toHaveLength(20);
  const used = new Set(expanded.map(({ topic }) => topic.name));
  expect([...used].toSorted()).toEqual(workloadNames.toSorted());
  const faults = new Set(expanded.flatMap(({ topic }) => topic.faults.split(",")));
  for (const basic of ["partition", "kill", "pause"]) expect(faults).toContain(basic);
  for (const fault of faults) expect(families.map(({ name }) => name)).toContain(fault);
  expect(await parsePlan(JSON.parse(formatPlan(written)), "printed")).toEqual(
    await parsePlan(written, "shipped"),
  );
});

test.for([{ system: "etcd" }, { connect: "127.0.0.1:2181" }])(
  "a job on %j has a name and a size",
  async (where) => {
    const [job] = await jobs({ runs: [{ workloads: ["register"], faults: ["none"], ...where }] });
    expect(job!.id).not.toContain("undefined");
    expect(job!.memoryBytes).toBeGreaterThan(0);
  },
);

test.each([1, 3, 5])("the plan docker of %i minutes has only jobs that fit", async (minutes) => {
  const jobs = jobsOf(await parsePlan(await shippedPlans["docker"]!(minutes * 60_000, 1), "shipped"), 1);
  expect(jobs.length).toBeGreaterThan(0);
  expect(jobs.reduce((sum, { expectedMs }) => sum + expectedMs, 0)).toBeLessThanOrEqual(minutes * 60_000);
});

test.each([2, 3, 5, 8, 12])(
  "a night of %i minutes requires no more than half of its time",
  async (minutes) => {
    const written = await shippedPlans["docker"]!(minutes * 60_000, 1);
    const runs = written.runs.filter(({ workloads }) => workloads !== undefined);
    const required = jobsOf(await parsePlan({ ...written, runs }, "shipped"), 1);
    expect(required.length).toBeGreaterThan(0);
    expect(required.reduce((sum, { expectedMs }) => sum + expectedMs, 0)).toBeLessThanOrEqual(
      minutes * 30_000,
    );
  },
);

test.each([1, 2])("nightly run %i of 15 minutes has the essentials, and most dimensions", async (seed) => {
  const plan = await parsePlan(await shippedPlans["docker"]!(900_000, 1), "shipped");
  const planned = jobsOf(plan, seed);
  const topics = planned.map(({ topic }) => `${topic.name} ${topic.faults}`);
  expect(topics).toEqual(
    expect.arrayContaining([
      "leader-election partition",
      "api upgrade,kill",
      "api none",
      "register truncation",
    ]),
  );
  const searches = topics.filter((topic) => topic.includes("failpoints"));
  expect(searches.map((topic) => topic.split(" ")[0])).toEqual(["api", "api"]);
  expect(topics).toContainEqual(expect.stringContaining("silent-minority"));
  expect(planned.filter(({ topic }) => topic.name === "api").map(dimensionsOfJob)[0]).toEqual([]);
  expect(new Set(planned.flatMap(dimensionsOfJob)).size).toBeGreaterThan(0.75 * dimensions.length);
  for (const job of planned) expect(specOfJob(plan, job)?.seed).toBe(job.topic.seed);
});

test.each([1, 2, 3])("nightly run %i of 10 minutes leaves little to chance", async (seed) => {
  const plan = await parsePlan(await shippedPlans["docker"]!(600_000, 1), "shipped");
  const specs = jobsOf(plan, seed).flatMap((job) => specOfJob(plan, job) ?? []);
  const large = specs.filter(({ servers, clients }) => servers !== 1 && clients > 3);
  expect(large.flatMap(({ dimensions = "" }) => dimensions.split(","))).toEqual(
    expect.arrayContaining(["disk-events", "floods", "last-versions"]),
  );
  expect(specs.find(({ faults }) => faults === "lost-minority")?.dimensions).toContain("hanging-connects");
  const search = specs.find(({ faults }) => faults.includes("failpoints"))!;
  expect(large).toContain(search);
  expect(drawActions(search.seed)).toEqual(expect.arrayContaining(["delay", "reset"]));
});

test("the flood that a short nightly run must have is not throttled", async () => {
  const plan = await parsePlan(await shippedPlans["docker"]!(600_000, 1), "shipped");
  for (let seed = 0; seed < 12; seed++) {
    const floods = jobsOf(plan, seed)
      .map(dimensionsOfJob)
      .filter((names) => names.includes("floods") && !names.includes("throttling"));
    expect(floods).not.toEqual([]);
  }
});

test("the first job in Docker has no patches, nor have some later ones on each build", async () => {
  const { written } = await choosePlan(
    "docker",
    { time: 1_800_000, processors: 2, release: "3.9.5,3.8.7" },
    {},
  );
  const plan = await parsePlan(written, "shipped");
  const planned = jobsOf(plan, 1).filter((job) => !isAmongPeers(job));
  expect(specOfJob(plan, planned[0]!)?.patches).toBe("none");
  for (const release of ["3.9.5", "3.8.7"]) {
    const specs = planned
      .filter(({ topic }) => topic.where.endsWith(release))
      .map((job) => specOfJob(plan, job)!);
    expect(new Set(specs.slice(2).map(({ patches }) => patches))).toEqual(new Set(["all", "none"]));
    for (const { faults, patches } of specs) if (faults.includes("failpoints")) expect(patches).toBe("all");
  }
});

test("upgrades start on the baseline, and other runs do not name it", async () => {
  const { written } = await choosePlan("docker", { time: 3_600_000, processors: 2, baseline: "3.8.7" }, {});
  for (const job of jobsOf(await parsePlan(written, "shipped"), 1))
    expect(commandOfJob(job).includes("--upgrade-from 3.8.7")).toBe(
      /upgrade|rollback/.test(job.topic.faults),
    );
});

test("the docker plan fills its time with one release, every workload and every kind of faults", async () => {
  const of = async (hours: number, parallel = 1): Promise<readonly Job[]> =>
    jobsOf(await parsePlan(await shippedPlans["docker"]!(hours * 3_600_000, parallel), "shipped"), 1);
  const all = await of(8);
  const topics = all.map(({ topic }) => topic).filter(({ kind }) => kind === "run");
  expect(new Set(topics.map(({ name, where }) => `${name} ${where}`)).size).toBe(
    [...workloadNames, "episodes"].length,
  );
  expect(topics.flatMap(({ faults }) => faults.split(","))).toEqual(
    expect.arrayContaining(["none", "failpoints", "targeted", ...dockerFamilies.map(({ name }) => name)]),
  );
  const hours = all.reduce((sum, { expectedMs }) => sum + expectedMs, 0) / 3_600_000;
  expect(hours).toBeLessThanOrEqual(8);
  expect(hours).toBeGreaterThan(7.9);
  expect((await of(0.25, 2)).length).toBeGreaterThan(1.8 * (await of(0.25)).length);
});

test("a longer nightly run explores more models, and begins with walks of a ZooKeeper without known defects", async () => {
  const of = async (minutes: number): Promise<NightlyPlan> =>
    parsePlan(await shippedPlans["embedded"]!(minutes * 60_000, 1), "shipped");
  expect((await of(5)).explorations).toEqual([]);
  const short = await of(8);
  expect(short.explorations).toMatchObject([
    { model: "zookeeper", options: { simulate: true, with: patches(defaultRelease) } },
  ]);
  // The id is the name of a folder.
  expect(jobsOf(short, 1)[0]!.id.length).toBeLessThan(100);
  const explored = (await of(480)).explorations.map(({ model }) => model);
  for (const { name } of recipeModels) expect(explored).toContain(name);
});

test("the plan defects makes the harness find every known defect again", async () => {
  const plan = await parsePlan(await shippedPlans["defects"]!(undefined, 1), "shipped");
  const expanded = jobsOf(plan, 1);
  expect(expanded.map(({ words }) => words.join(" "))).toEqual(
    reproductions.map(({ name }) => `reproduce ${name}`),
  );
  expect(expanded.length).toBeGreaterThan(9);
  await expect(parsePlan({ reproductions: ["4924"] }, "plan.json")).rejects.toThrow(
    /reproductions\[0\]: unknown defect/,
  );
});

test("a plan can name where upgrades lead, and the job's command and name say so", async () => {
  const upgrades = {
    cluster: "docker",
    releases: ["3.8.6"],
    upgradeTo: "3.9.5",
    faults: ["upgrade"],
    seeds: [1],
  };
  const plan = await parsePlan({ runs: [{ workloads: ["register"], ...upgrades }] }, "plan.json");
  const [job] = jobsOf(plan, 0);
  expect(job?.words.join(" ")).toContain("--release 3.8.6 --upgrade-to 3.9.5");
  expect(job?.topic.where).toBe("zookeeper 3.8.6 to 3.9.5");
});

test("the JSON Schema of plans is up to date", async () => {
  await expect(
    `${JSON.stringify(planJsonSchema(), null, 2)}\n`,
    "run: npx vitest run plan -u",
  ).toMatchFileSnapshot("../../../results/schemas/plan.schema.json");
});

test("random walks take the nightly run's seed, unless the plan gives one", async () => {
  const explorations = [{ simulate: true }, { simulate: true, seed: 5 }, {}].map((options) => ({
    model: "zookeeper",
    options,
  }));
  const jobs = jobsOf(await parsePlan({ explorations }, "plan.json"), 77);
  const seeds = jobs.map(({ words }) => words.filter((_, at) => words[at - 1] === "--seed"));
  expect(seeds).toEqual([["77"], ["5"], []]);
});

test("reproductions run on the plan's build, or the plan is refused", async () => {
  const plan = { reproductions: ["4925"], reproduceOn: { image: "mine", fixed: "4882" } };
  const [job] = jobsOf(await parsePlan(plan, "plan.json"), 1);
  expect(job?.words.join(" ")).toMatch(/^reproduce 4925 --image[ =]mine --fixed[ =]4882$/);
  await expect(parsePlan({ ...plan, reproductions: ["kazoo-lock"] }, "plan.json")).rejects.toThrow(
    "not of a build",
  );
});
