import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test, vi } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { readRunManifest } from "../../../results/index.ts";
import { analyzeRun } from "../../run/analysis/analyze-run.ts";
import { type RunReport, type RunRequest, run } from "../../run/library.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-nodes-test-"));
afterAll(() => rmSync(results, { recursive: true }));

const candidate = (...mistakes: string[]) =>
  `ZABCHECK_SESSION_MS=3000 node ${join(import.meta.dirname, "testing/candidate.mjs")} ${mistakes.join(" ")}`;
const probe = 'kill -0 "$(cat "$ZABCHECK_DATA/$ZABCHECK_NODE")"';

function runTwo(command: string, options: Partial<RunRequest>): Promise<RunReport> {
  return run({ workload: "app", nodes: { a: command, b: command }, seed: 1, results, ...options });
}
const verdictOf = ({ checks }: RunReport, name: string) => checks.find((each) => each.name === name)!;
const deposing = (act: string) => [`${act} node leader`, "wait 6s", "heal", "wait 500ms", "end"];

test(
  "a probe passes a leader that steps down in time, under faults on both sides of its real timeout",
  { tags: "soak" },
  async () => {
    const report = await runTwo(candidate(), { probe, faults: "cut-client", time: "1s" });
    expect(report.verdict).toBe("holds");
    expect(verdictOf(report, "OneLeader").vacuous).toBeUndefined();
    expect(verdictOf(report, "nodes-return").vacuous).toBeUndefined();
    const { schedule, observations } = readRunManifest(report.directory);
    expect(schedule).toMatchObject([
      { plan: { target: "leader" }, holdMs: expect.toSatisfy((ms: number) => ms <= 1500) },
      { plan: { target: "leader" }, holdMs: expect.toSatisfy((ms: number) => ms >= 7500) },
    ]);
    expect(observations![0]!.summary).toMatch(/^[ab], then [ab] led\. The longest time without a leader/);
  },
);

describe.concurrent("a probe", () => {
  test.for(
    (
      [
        ["cut", ["stays"]],
        ["freeze", []],
      ] as const
    ).filter((_, at) => sized(at === 0, true)),
  )("shows two leaders after the step %s, and names both and the fault", async ([act, mistakes]) => {
    const report = await runTwo(candidate(...mistakes), { probe, schedule: deposing(act) });
    const { verdict, detail } = verdictOf(report, "OneLeader");
    expect(verdict).toBe("violated");
    expect(detail).toMatch(new RegExp(`^([ab]) and [ab] both led for .*, after the fault '${act} node \\1'`));
    expect((await analyzeRun(report.directory)).verdicts).toEqual(report.checks);
  });

  test("may print roles, each of which is aimed at", { tags: "soak" }, async () => {
    const roles = `echo holds own-$ZABCHECK_NODE; if ${probe}; then echo holds shared; fi`;
    const schedule = ["freeze node leader:shared", "wait 6s", "heal", "end"];
    const report = await runTwo(candidate(), { probe: roles, schedule });
    expect(verdictOf(report, "OneLeader").detail).toMatch(
      /^([ab]) and [ab] both held shared .*'freeze node \1'/,
    );
  });

  test("earns no pass while the leader never changes", { tags: "soak" }, async () => {
    const report = await runTwo(candidate("stays"), { probe, faults: "none", time: "1s" });
    expect(report.verdict).toBe("unknown");
    expect(verdictOf(report, "OneLeader").detail).toMatch(/^not exercised: .*a second leader/);
  });

  test("that never answers for one node earns no pass", { tags: "soak" }, async () => {
    const nodes = { a: candidate(), b: candidate(), c: `sleep 2; ${candidate()}` };
    const hanging = `test $ZABCHECK_NODE = c && sleep 600; ${probe}`;
    const report = await runTwo("", { nodes, probe: hanging, faults: "none", time: "1s" });
    expect(verdictOf(report, "OneLeader")).toMatchObject({
      verdict: "unknown",
      detail: expect.stringMatching(/^The probe of c never said yes or no/),
    });
  });

  test("that hangs shows no leader", { tags: "soak" }, async () => {
    const hanging = `test -e "$ZABCHECK_DATA/hang" && sleep 600; ${probe}`;
    const app = 'touch "$ZABCHECK_DATA/hang"';
    const report = await runTwo(candidate(), { probe: hanging, app, faults: "none", time: "1s" });
    expect(verdictOf(report, "SomebodyWillLead").verdict).toBe("violated");
  });

  test("shows two leaders in a long cut that overlaps with a short one", { tags: "soak" }, async () => {
    const cut = { family: "cut-client", startMs: 0, plan: { target: "leader" } } as const;
    const schedule = [500, 9000].map((holdMs) => ({ ...cut, holdMs }));
    const report = await runTwo(candidate("stays"), { probe, schedule, time: "1s" });
    expect(verdictOf(report, "OneLeader").verdict).toBe("violated");
  });

  test("that cannot be executed is an error at once", async () => {
    await expect(runTwo(candidate(), { probe: "./no-such-probe" })).rejects.toThrow(
      /--probe cannot be executed: .*exit code 127.*no-such-probe/,
    );
  });
});

describe.concurrent("a node", () => {
  test(
    "that was killed starts again, and the owner of --election counts as the leader",
    { tags: "soak" },
    async () => {
      const report = await runTwo(candidate(), {
        election: "/leader",
        schedule: ["wait 500ms", ...deposing("kill")],
      });
      expect(report.verdict).toBe("holds");
      const [, killed] = /^kill node ([ab])$/.exec(report.evidence!.faults[0]!.label)!;
      const log = readFileSync(join(report.directory, `${killed}.log`), "utf8");
      expect(log).toMatch(/^ +\d+\.\d{3} I lead\n[^]* I follow\n/);
    },
  );

  test("whose session we end, or whose reply we lose, accuses no server", { tags: "soak" }, async () => {
    const schedule = [
      "lose-reply node a",
      "expire node a",
      "expire node b",
      "wait 1s",
      "expire all",
      "wait 1s",
      "end",
    ];
    const report = await runTwo(candidate(), { schedule });
    expect(report.verdict).toBe("holds");
    expect(report.evidence!.faults.map(({ outcome }) => outcome)).toEqual(Array(4).fill("applied"));
  });

  test("that fails by itself is a violation", async () => {
    const report = await runTwo(candidate("crashes"), { schedule: ["expire node b", "wait 3s", "end"] });
    expect(verdictOf(report, "application")).toMatchObject({
      verdict: "violated",
      detail: expect.stringMatching(/^b ended with exit code 1, after the fault 'expire node b'/),
    });
  });

  test(
    "can give its own verdict when it is asked to end, also behind another command",
    { tags: "soak" },
    async () => {
      const judge = `true; sh -c 'trap "echo broken; exit 3" TERM; ${candidate()} & wait'`;
      const report = await runTwo(judge, { faults: "none", time: "500ms" });
      expect(verdictOf(report, "application").detail).toMatch(
        /^[ab] ended with exit code 3 when it was asked to end; it last wrote "broken"/,
      );
    },
  );

  test("that dies in the background is missing, also without a fault", { tags: "soak" }, async () => {
    const dying = `${candidate()} & (sleep 8; kill -9 $!) &`;
    const report = await runTwo("", { nodes: { a: candidate(), b: dying }, faults: "none", time: "9s" });
    expect(verdictOf(report, "nodes-return").detail).toMatch(/^b has not connected again/);
  });

  test("earns no pass if only one of its two sessions returns", { tags: "soak" }, async () => {
    const second = `mkdir "$ZABCHECK_DATA/$ZABCHECK_NODE.ran" && ${candidate()} &`;
    const schedule = ["wait 2s", "kill node b", "wait 500ms", "end"];
    const report = await runTwo(`${second} ${candidate()}`, { schedule });
    expect(verdictOf(report, "nodes-return")).toMatchObject({
      verdict: "unknown",
      detail: expect.stringContaining("b has only 1 of its 2 sessions again"),
    });
  });

  test("ends the run if it was the last, and fails", { tags: "soak" }, async () => {
    const nodes = { a: candidate("crashes") };
    const report = await runTwo("", { nodes, schedule: ["expire node a", "wait 1s"], time: "1h" });
    expect(verdictOf(report, "application").verdict).toBe("violated");
  });

  test(
    "that stays away after a cut is a violation, although the next kill brings it back",
    { tags: "soak" },
    async () => {
      const nodes = { a: candidate(), b: `${candidate("crashes")}; sleep 600` };
      const report = await runTwo("", {
        nodes,
        schedule: ["expire node b", "wait 2s", "kill node b", "heal", "end"],
      });
      expect(verdictOf(report, "nodes-return").detail).toMatch(/^b has not connected again/);
    },
  );

  test("that does not start is quoted with its last error", async () => {
    const failing = "echo 'FATAL: no such data directory'; echo shutting down; exit 1";
    await expect(runTwo(failing, {})).rejects.toThrow(
      'it last logged the error "FATAL: no such data directory"',
    );
  });

  test("gets the faults of --fault-command, which learns its name", async () => {
    const told = join(results, "told");
    const faultCommand = `echo >>${told} $ZABCHECK_NODE`;
    await runTwo(candidate(), { faultCommand, schedule: ["command node b", "end"] });
    expect(readFileSync(told, "utf8")).toBe("b apply\nb undo\n");
  });

  test(
    "that never returns is a violation, and so is a system without a leader",
    { tags: "soak" },
    async () => {
      const once = `mkdir "$ZABCHECK_DATA/$ZABCHECK_NODE.ran" || exec sleep 600; ${candidate("resigns")}`;
      const schedule = ["cut node a", "kill node b", "wait 5s", "end"];
      const report = await runTwo(once, { probe, schedule });
      expect(verdictOf(report, "nodes-return").detail).toMatch(
        /^b has not connected again, [\d.]+ s after all/,
      );
      expect(verdictOf(report, "SomebodyWillLead").verdict).toBe("violated");
    },
  );
});

describe.concurrent("the verify command", () => {
  const quick = { schedule: ["wait 300ms", "kill node b", "heal", "end"] };

  test.for([
    ['test "$(cat "$ZABCHECK_DATA/load")" = a,b && echo complete', "holds", /complete$/],
    ["echo 1 of 9 is lost; echo giving up; exit 1", "violated", /exit code 1: 1 of 9 is lost \/ giving up/],
    ["./no-such-command", "unknown", /^It cannot be executed/],
    ["echo no broker answers; exit 2", "unknown", /^It could not decide.*no broker answers$/],
  ] as const)("%s gives %s", async ([verify, verdict, detail]) => {
    const app = 'echo "$ZABCHECK_NODES" > "$ZABCHECK_DATA/load"; exec sleep 600';
    const report = await runTwo(candidate(), { ...quick, app, verify });
    expect(report.verdict).toBe(verdict);
    expect(verdictOf(report, "verify").detail).toMatch(detail);
    expect(report.evidence!.spared).toEqual(["a"]);
  });

  test("must not overwrite the run's history", { tags: "soak" }, async () => {
    const verify = 'echo > "$ZABCHECK_FOLDER/history.jsonl"';
    await expect(runTwo(candidate(), { ...quick, verify })).rejects.toThrow("the run's own history");
  });

  test("runs after the load has stopped", { tags: "soak" }, async () => {
    const app = 'while :; do echo >> "$ZABCHECK_DATA/load"; sleep 0.05; done';
    const verify = 'cd "$ZABCHECK_DATA"; cp load old; sleep 1; cmp load old';
    expect((await runTwo(candidate(), { ...quick, app, verify })).verdict).toBe("holds");
  });

  test("is not reached if the load cannot be executed", async () => {
    await expect(runTwo(candidate(), { faults: "none", app: "./no-such-load" })).rejects.toThrow(
      /exit code 127/,
    );
  });

  test("ends with an interruption, which is no violation", { tags: "soak" }, async () => {
    const [interruption, begun] = [new AbortController(), join(results, "begun")];
    const { signal } = interruption;
    const running = runTwo(candidate(), { ...quick, verify: `touch ${begun}; sleep 600`, signal });
    await vi.waitUntil(() => existsSync(begun), { timeout: 100_000 });
    interruption.abort();
    expect(verdictOf(await running, "verify").detail).toMatch(/^The run did not get to it/);
  });

  test("has a user's own checks beside it", async () => {
    const leaders = {
      name: "Claims",
      run: (events: readonly { f: string }[]) => ({
        name: "Claims",
        verdict: "violated" as const,
        detail: `${events.filter(({ f }) => f === "believes").length} claim`,
      }),
    };
    const workload = { name: "mine", work: () => Promise.reject(new Error("unused")), checks: [leaders] };
    const report = await runTwo(candidate(), { faults: "none", time: "1s", workload, probe });
    expect(report.checks.filter(({ verdict }) => verdict === "violated")).toMatchObject([
      { detail: "1 claim" },
    ]);
  });
});

test.for([
  [{ schedule: ["cut node c"] }, "unknown node 'c'"],
  [{ schedule: ["cut node leader"] }, "names the node that leads"],
  [
    { schedule: [{ family: "cut-client", startMs: 0, holdMs: 1, plan: { targt: "a" } }] },
    "unknown key 'targt'",
  ],
  [{ schedule: ["cut node leader:x"], election: "/x" }, "names the role x"],
  [{ schedule: ["cut node a from b"] }, "all in containers"],
  [{ faults: "isolate-node" }, "all in containers"],
  [{ faults: "command-node" }, "needs nodes and a command"],
  [{ program: "true" }, "needs a workload"],
  [{ program: "true", workload: "membership" }, "cannot be the load"],
  [{ program: "true", workload: "set", options: { nodes: "a,c" } }, "unknown node 'c'"],
  [{ program: "true", workload: "set", programImage: "any" }, "cannot reach nodes"],
  [{ nodes: { leader: "true" } }, "expected names"],
  [{ nodes: { a: "true" }, probe }, "needs two nodes"],
  [{ workload: "register" }, "replaces the workload"],
  [{ faults: "none", faultLength: "3s" }, "draws no faults"],
] as const)("%j is refused", async ([options, message]) => {
  await expect(runTwo("true", options)).rejects.toThrow(message);
});
