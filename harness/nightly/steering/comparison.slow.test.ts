import { describe, expect, test } from "vitest";
import { parseBlockingCalls } from "../../../clusters/index.ts";
import { type JobResult, describeBehaviour } from "../../../results/nightly/index.ts";
import { type Job, optionOfJob } from "../plan/job.ts";
import { notRun } from "../scheduler/job-result.ts";
import { type ComparedBuilds, type ObservedRun, compareBuilds } from "./comparison.ts";

const server = "org.apache.zookeeper.server";

/** A line as a server writes it. The frames are those of ZooKeeper, the innermost first. */
function line(
  kind: string,
  thread: string,
  monitors: readonly string[],
  ...frames: readonly string[]
): string {
  const stack = [
    "java.net.Socket.write(Socket.java:9)",
    ...frames.map((frame) => `${server}.${frame}(File.java:7)`),
  ];
  const held = ["java.io.BufferedOutputStream@1f", ...monitors.map((name) => `${server}.${name}@2e`)];
  return `${kind}\t${thread}\t[${held.join(", ")}]\t${stack.join("|")}|\n`;
}

const plainSend = line("send", "Sender-/10.0.0.2:41", [], "Tree.serialize", "Handler.run");
const lockedSend = line("send", "Sender-/10.0.0.3:57", ["Tree"], "Tree.serialize", "Handler.run");

interface Side {
  /** For each round. The last one repeats. */
  readonly calls?: readonly string[];
  readonly exceptions?: number;
  readonly settings?: object;
}

/** Runs the comparison to its end. `ending` changes the results of jobs. */
async function compared(
  build: Side,
  baseline: Side,
  ending: (job: Job) => Partial<JobResult> = () => ({}),
  plannedMs = 600_000,
) {
  const observe = async ({ id, purpose }: Job): Promise<ObservedRun> => {
    const {
      calls = [plainSend],
      exceptions = 0,
      settings = {},
    } = purpose === "observe build" ? build : baseline;
    const text = calls[Number(/\d/.exec(id)![0]) - 1] ?? calls.at(-1)!;
    const counts = new Map([["NullPointerException", exceptions]]);
    return { job: id, calls: parseBlockingCalls(text), exceptions: counts, settings };
  };
  const builds: ComparedBuilds = {
    where: "zookeeper mine",
    planned: { image: "mine", patches: "all" },
    baseline: "3.9.5",
    changed: async () => new Set(["Tree.serialize"]),
    plannedMs,
    observe,
  };
  const results = new Map<string, JobResult>();
  const jobs: Job[] = [];
  for (;;) {
    const { comparison, needed } = await compareBuilds(builds, results);
    if (needed.length === 0)
      return { comparison, jobs, holds: jobs.filter(({ purpose }) => purpose === "hold") };
    for (const job of needed) results.set(job.id, { ...notRun(job, ""), status: "done", ...ending(job) });
    jobs.push(...needed);
  }
}

describe("a comparison", () => {
  test("of equal builds takes one job on each, without patches", async () => {
    const { comparison, jobs } = await compared({}, {});
    expect(comparison).toMatchObject({ calls: [], exceptions: [] });
    expect(
      jobs.map((job) => ["--image", "--release", "--patches"].map((flag) => optionOfJob(job, flag))),
    ).toEqual([
      ["mine", undefined, undefined],
      [undefined, "3.9.5", undefined],
    ]);
  });

  test("names a new monitor, and the changed method", async () => {
    const { comparison } = await compared({ calls: [lockedSend] }, {});
    expect(comparison.jobs).toHaveLength(6);
    expect(describeBehaviour(comparison)[1]).toMatch(
      /^It now sends while it holds Tree \(changed: Tree\.serialize\)\./,
    );
  });

  test.each<[string, Side, Side]>([
    ["the build lacks once", { calls: [lockedSend, lockedSend, plainSend] }, {}],
    ["the baseline makes once", { calls: [lockedSend] }, { calls: [plainSend, plainSend, lockedSend] }],
    [
      "closes, where nothing has changed",
      { calls: [plainSend + line("close", "Worker", [], "Worker.run")] },
      {},
    ],
    ...["org.slf4j.simple.SimpleLoggerConfiguration", "ch.qos.logback.core.ConsoleAppender"].map(
      (name): [string, Side, Side] => [
        `holds only ${name}`,
        { calls: [plainSend.replace("[", `[${name}@3c, `)] },
        {},
      ],
    ),
    ["is on a torn line", { calls: [plainSend + lockedSend.trimEnd()] }, {}],
  ])("ignores a call that %s", async (_, build, baseline) => {
    expect((await compared(build, baseline)).comparison.calls).toEqual([]);
  });

  test("shows a call that is gone, or has only new callers, and holds neither", async () => {
    const lookup = (caller: string) => line("lookup", "Peer", [], "Tree.serialize", caller);
    const { comparison, holds } = await compared({ calls: [lookup("A.run")] }, { calls: [lookup("B.run")] });
    expect(comparison.calls).toMatchObject([
      { change: "new", by: "stack", name: "Tree.serialize < A.run" },
      { change: "gone", by: "stack", name: "Tree.serialize < B.run" },
    ]);
    expect(holds).toEqual([]);
  });

  test.each([
    [10, 1, 1],
    [9, 0, 0],
    [300, 2, 0],
  ])("of %i exceptions with %i has %i differences", async (inBuild, inBaseline, differences) => {
    const { comparison } = await compared({ exceptions: inBuild }, { exceptions: inBaseline });
    expect(comparison.exceptions).toHaveLength(differences);
  });

  test("never says that there is no difference if it could not look", async () => {
    const incomplete = [
      await compared({}, {}, () => ({ status: "crashed" })),
      await compared({ settings: { tickTime: 1 } }, {}),
      await compared({}, {}, undefined, 60_000),
    ];
    for (const { comparison } of incomplete)
      expect(describeBehaviour(comparison)).toEqual([expect.stringContaining("is incomplete")]);
  });
});

describe("a comparison gets a fifth of the time", () => {
  const taking = (seconds: number) => () => ({ seconds });

  test.each([
    [40, 10, 2, "1 difference after 1 of 3 rounds, unconfirmed"],
    [30, 10, 4, "1 difference after 2 of 3 rounds, unconfirmed"],
    [50, 25, 6, "not every new call was held"],
  ])("with jobs of %i s in %i minutes, it is cut short after %i", async (seconds, minutes, count, open) => {
    const { comparison, jobs } = await compared(
      { calls: [lockedSend] },
      {},
      taking(seconds),
      minutes * 60_000,
    );
    expect(jobs).toHaveLength(count);
    expect(comparison.calls).toHaveLength(count === 6 ? 1 : 0);
    expect(describeBehaviour(comparison).at(-1)).toMatch(new RegExp(`cut short.*; ${open}`));
  });

  test("and is complete if that is enough", async () => {
    const { comparison, jobs } = await compared({ calls: [lockedSend] }, {}, taking(30), 25 * 60_000);
    expect([jobs.length, comparison.problem]).toEqual([7, undefined]);
  });
});

describe("a job on the baseline", () => {
  const defect = { title: "ZOOKEEPER-4689", verdict: "known-defect", summary: "" } as const;
  const harm = [defect, { title: "checked-to-end", verdict: "unknown", summary: "" }] as const;
  const incident = [{ title: "acl missing", verdict: "violated", summary: "" }] as const;
  const failing =
    (ids: RegExp, failed: JobResult["failed"], seconds = 0) =>
    ({ id }: Job) => ({ seconds, failed: ids.test(id) ? failed : [] });

  test.each([
    ["is repeated if it has failed", failing(/1-baseline/, harm), 4],
    ["is not repeated for a mild defect", failing(/baseline/, [defect]), 2],
  ])("%s", async (_, ending, count) => {
    const { comparison, jobs } = await compared({}, {}, ending);
    expect([jobs.length, comparison.problem]).toEqual([count, undefined]);
  });

  test.each([
    ["each time", failing(/baseline/, incident), "acl missing"],
    ["without time for another", failing(/1-baseline/, harm, 50), "ZOOKEEPER-4689"],
  ])("that fails %s cuts the comparison short", async (_, ending, title) => {
    const [sentence, ...more] = describeBehaviour((await compared({}, {}, ending)).comparison);
    expect(more).toEqual([]);
    expect(sentence).toMatch(new RegExp(`cut short.* compare-snap-1-baseline failed \\(${title}\\)`));
  });
});

describe("a new call under a monitor is held", () => {
  const applied = (family: string) =>
    ({ faults: [{ family, outcome: "applied" }] }) as unknown as JobResult["evidence"];
  const lockedLookup = {
    calls: [plainSend + line("lookup", "Peer", ["Tree"], "Tree.serialize", "Peer.run")],
  };
  const scheduleOf = (job: Job): unknown[] => JSON.parse(optionOfJob(job, "--schedule")!) as unknown[];

  test("by silent peers and full buffers, if it is a send", async () => {
    const { holds } = await compared({ calls: [lockedSend] }, {});
    expect(holds).toHaveLength(1);
    expect(scheduleOf(holds[0]!)[0]).toMatchObject({ family: "stalled-snap", until: "others-serve" });
    expect(optionOfJob(holds[0]!, "--dimensions")).toContain("small-buffers");
  });

  test("at a failpoint otherwise, until a job has an incident", async () => {
    const { comparison, holds } = await compared(lockedLookup, {}, () => ({
      verdict: "violated",
      evidence: applied("failpoints"),
    }));
    expect(comparison.calls[0]!.held).toEqual({ job: holds[0]!.id, outcome: "violated" });
    expect(holds.map((job) => scheduleOf(job)[0])).toMatchObject([
      {
        until: "others-serve",
        plan: { at: "Tree.serialize before write", stack: ["Tree.serialize", "Peer.run:7"] },
      },
    ]);
  });

  test.each([
    ["failpoints", "holds"],
    ["step", "undecided"],
  ])(
    "in two jobs; if they pass with only the fault %s applied, that counts as %s",
    async (family, outcome) => {
      const { comparison, holds } = await compared(lockedLookup, {}, () => ({
        verdict: "holds",
        evidence: applied(family),
      }));
      expect([holds.length, comparison.calls[0]!.held?.outcome]).toEqual([2, outcome]);
    },
  );
});
