import { cpSync, readFileSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Random } from "../../../model/index.ts";
import { type Command, type Row, beforehand, file, script, upTo, zabcheck } from "./row.ts";

/* Runs on the embedded ensemble, what they store, nightly runs and explorations. */

const workloads =
  "register compare-and-set leader-election lock read-write-lock queue sequential-ids set append-list membership configuration double-barrier multi api sessions";
const models =
  "zab zookeeper fast-leader-election leader-election lock read-write-lock queue double-barrier configuration membership unique-ids paxos raft";

/** A short run may not exercise all that its workload is for. */
const undecidedOrHolds = [0, 2];

const candidate = resolve("harness/workloads/nodes/testing/candidate.mjs");
const lease = resolve("examples/additions/lease.ts");

function run(
  random: Random,
  workload: string,
  seconds: number,
  ...more: readonly (string | number)[]
): Command {
  return zabcheck("run", workload, "--time", `${seconds}s`, "--seed", random.below(1e6), ...more);
}

function failingRun(seconds: number): Command {
  const defect = ["--variant", "commit-without-quorum", "--faults", "partition", "--seed", 8];
  return zabcheck("run", "register", ...defect, "--rate", 100, "--time", `${seconds}s`);
}

/** Copies the one result in a folder to earlier days. */
function backdate(folder: string, count: number, change?: (copy: string, startedAt: string) => void): void {
  const first = readdirSync(folder).find((name) => /^\d/.test(name))!;
  for (const days of upTo(count - 1)) {
    const startedAt = new Date(Date.now() - (days + 1) * 86_400_000).toISOString();
    const copy = join(folder, `${startedAt.replaceAll(/[-:]|\.\d+/g, "")}-1`);
    cpSync(join(folder, first), copy, { recursive: true });
    change?.(copy, startedAt);
  }
}

function afterRuns(name: string, command: Command): Row {
  return {
    name: `${name}: earlier runs`,
    size: 100,
    prepare(size, random) {
      beforehand(run(random, "register", 2, "--rate", 50, "--faults", "none"));
      backdate("zabcheck-results/register", size);
      return command;
    },
  };
}

function afterRun(command: Command, exit: number): Row {
  return {
    name: `${command.slice(1).join(" ")}: seconds of the run`,
    size: exit === 0 ? 12 : 30,
    exits: [exit],
    prepare(size, random) {
      beforehand(exit === 0 ? run(random, "register", size, "--rate", 500) : failingRun(size));
      return command;
    },
  };
}

function nightly(jobs: number, random: Random): Command {
  const runs = [{ workloads: ["register"], faults: ["none"], time: "2s", rate: 50, seeds: jobs }];
  return zabcheck(
    "nightly",
    file("plan.json", JSON.stringify({ name: "p", runs })),
    "--seed",
    random.below(1e6),
  );
}

/** `work` has the client `zk`, `ask` for one request, `open` for another client, and `repeat`. */
function clientRow(name: string, size: number, work: (size: number) => string): Row {
  const prepare = (each: number): Command =>
    script(`import { promisify } from "node:util";
      import zookeeper from "node-zookeeper-client";
      import { startEnsemble } from "zabcheck/harness";
      const ensemble = await startEnsemble({ seed: 1 });
      async function open() {
        const client = zookeeper.createClient(ensemble.connect, { sessionTimeout: 30000 });
        await new Promise((resolve) => client.once("connected", resolve).connect());
        return client;
      }
      const ask = (client, name, ...words) => promisify(client[name].bind(client))(...words);
      async function repeat(times, act) {
        for (let at = 0; at < times; at += 50) await Promise.all(Array.from({ length: 50 }, (_, i) => act(at + i)));
      }
      const zk = await open();
      await ask(zk, "create", "/a");
      ${work(each)};
      await ask(zk, "getData", "/a");
      process.exit(Number((await ensemble.check()).verdict !== "holds"));`);
  return { name: `startEnsemble with a real client: ${name}`, size, prepare };
}

export const runRows: readonly Row[] = [
  ...workloads.split(" ").map((name): Row => ({
    name: `run ${name}: seconds`,
    size: 4,
    exits: undecidedOrHolds,
    prepare: (size, random) => run(random, name, size, "--rate", 500, "--faults", "partition,kill"),
  })),
  ...["register", "lock", "membership"].map((name): Row => ({
    name: `run ${name}: clients`,
    size: 30,
    exits: undecidedOrHolds,
    prepare: (size, random) => run(random, name, 5, "--clients", size),
  })),
  {
    name: "run register: keys",
    size: 100,
    exits: undecidedOrHolds,
    prepare: (size, random) => run(random, "register", 5, "-o", `keys=${size}`),
  },
  {
    name: "run --schedule: steps",
    size: 100,
    prepare(size, random) {
      const steps = upTo(size / 4).flatMap(() => ["kill A", "wait 200ms", "start A", "wait until A serves"]);
      return run(
        random,
        "register",
        size / 2,
        "--rate",
        20,
        "--schedule",
        file("steps.json", JSON.stringify(steps)),
      );
    },
  },
  {
    name: "run --node: nodes",
    size: 2,
    prepare(size, random) {
      const nodes = `${upTo(size)
        .map((at) => `n${at}`)
        .join(",")}=ZABCHECK_SESSION_MS=10000 node '${candidate}'`;
      return run(random, "app", 2, "--node", nodes, "--verify", "true", "--faults", "none");
    },
  },
  afterRun(zabcheck("check", "latest"), 0),
  afterRun(zabcheck("serve", "--report"), 0),
  afterRun(zabcheck("replay", "latest"), 1),
  afterRun(zabcheck("shrink", "latest"), 1),
  afterRuns("check latest", zabcheck("check", "latest")),
  afterRuns("serve --static", zabcheck("serve", "--static", "site")),
  { name: "nightly: jobs", size: 50, prepare: nightly },
  {
    name: "nightly: earlier nights of 500 jobs",
    size: 30,
    prepare(size, random) {
      beforehand(nightly(1, random));
      backdate("zabcheck-results/nightly-p", size, (copy, startedAt) => {
        const path = join(copy, "summary.json");
        const summary = JSON.parse(readFileSync(path, "utf8")) as {
          readonly jobs: readonly [{ readonly id: string }];
        };
        const jobs = upTo(500).map((at) => ({ ...summary.jobs[0], id: `job-${at}` }));
        file(path, JSON.stringify({ ...summary, startedAt, jobs }));
      });
      return nightly(1, random);
    },
  },
  {
    name: "nightly docker --print: hours",
    size: 1,
    prepare: (size) => zabcheck("nightly", "docker", "--time", `${size}h`, "--print"),
  },
  ...["explore", "nightly embedded --print", "defects 3.9.3"].map((line): Row => ({
    name: `start of ${line}`,
    prepare: () => zabcheck(...line.split(" ")),
  })),
  ...models.split(" ").map((name): Row => ({
    name: `explore ${name}`,
    exits: [name === "zookeeper" ? 1 : 0],
    prepare: () => zabcheck("explore", name, "--processors", 1),
  })),
  {
    name: "explore zab with an added lease",
    prepare: () =>
      zabcheck("explore", "zab", "--variant", file("lease.ts", readFileSync(lease)), "--processors", 1),
  },
  {
    name: "explore --simulate: walks",
    size: 200,
    exits: [2],
    prepare: (size, random) =>
      zabcheck("explore", "zab", "--simulate", "--walks", size, "--seed", random.below(1e6)),
  },
  {
    name: "explore a model of your own: steps of the counterexample",
    size: 1000,
    exits: [1],
    prepare(size) {
      const source = `import { opaque, vocabulary } from "zabcheck/model";
        const { action, invariant } = vocabulary();
        const actions = [action("Count", [[]], (now, next) => void (next.count = now.count + 1))];
        const invariants = [invariant("Small", ({ count }) => count < ${size})];
        const common = { name: "counter", parameters: {} };
        const build = () => opaque({ ...common, identities: [], initial: [{ count: 0 }], actions, invariants });
        export const counter = { ...common, kind: "model", summary: "counts", build };`;
      return zabcheck("explore", file("./counter.mjs", source));
    },
  },
  {
    name: "library, run: runs in one process",
    size: 3,
    prepare: (size) =>
      script(`import { run } from "zabcheck/harness";
        for (let seed = 0; seed < ${size}; seed++) await run({ workload: "register", time: "2s", rate: 100, seed });`),
  },
  {
    name: "startEnsemble: ensembles",
    size: 10,
    prepare: (size) =>
      script(`import { startEnsemble } from "zabcheck/harness";
        for (let at = 0; at < ${size}; at++) await (await startEnsemble()).stop();`),
  },
  clientRow(
    "writes",
    3000,
    (size) => `await repeat(${size}, (at) => ask(zk, "setData", "/a", Buffer.from("v" + at)))`,
  ),
  clientRow("children", 3000, (size) => `await repeat(${size}, (at) => ask(zk, "create", "/a/n" + at))`),
  clientRow(
    "sessions with a watch",
    100,
    (size) => `await repeat(${size}, async () => ask(await open(), "getData", "/a", () => {}));
      await ask(zk, "setData", "/a", Buffer.from("x"))`,
  ),
  clientRow(
    "bytes in each value",
    50_000,
    (size) => `await repeat(100, () => ask(zk, "setData", "/a", Buffer.alloc(${size}, "x")))`,
  ),
];
