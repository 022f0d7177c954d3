import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { packagePath } from "../../../clusters/index.ts";
import { readRunManifest } from "../../../results/index.ts";
import { run } from "../library.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-searches-"));
afterAll(() => rmSync(results, { recursive: true }));
const program = `${process.execPath} ${packagePath("examples/programs/node_lock.mjs")}`;
const lock = { workload: "lock", program, results };

test("a correct lock survives a schedule of faults at its packets", async () => {
  const faults = ["lose getChildren reply 1 of c0", "delay create request 1 of c1"];
  const schedule = [...faults, "c0 joins", "c1 joins", "expire c0", "resume c1", "all take turns", "end"];
  const { verdict, evidence } = await run({ ...lock, schedule });
  expect(verdict).toBe("holds");
  expect(evidence?.faults.map(({ outcome }) => outcome)).toEqual(["applied", "applied", "applied"]);
});

test("a fault whose packet never comes has tested nothing", async () => {
  const schedule = ["lose multi reply 1 of c0", "all take turns", "end"];
  expect((await run({ ...lock, clients: 1, schedule })).verdict).toBe("unknown");
});

test("a search that has no time for its scenarios does not hold", async () => {
  expect((await run({ ...lock, clients: 2, time: "100ms" })).verdict).toBe("unknown");
});

test("a search refuses a program whose session would outlast every fault", async () => {
  await expect(run({ ...lock, program: `ZABCHECK_SESSION_MS=4000 ${program}` })).rejects.toThrow("4000 ms");
});

test("a search stores its first failure as a schedule", async () => {
  const wrong = `${process.execPath} ${packagePath("harness/workloads/programs/testing/recipes.mjs")} wrong`;
  const { verdict, directory } = await run({ ...lock, program: wrong, sessionTimeout: "1s" });
  expect(verdict).toBe("violated");
  expect(readRunManifest(directory).schedule).toContain("all take turns");
});

/** The kinds of findings of a program with these mistakes. */
async function findingsOf(workload: string, mistakes: string, steps: string): Promise<readonly string[]> {
  const turns = `${process.execPath} ${packagePath("harness/workloads/programs/testing/turns.mjs")} ${mistakes}`;
  const schedule = [...steps.split(", "), "end"];
  // A crash is forgiven after half a timeout of silence, which a busy machine can cause.
  const patience = mistakes === "crashes" && { sessionTimeout: "6s" };
  const { directory } = await run({ workload, program: turns, clients: 2, schedule, results, ...patience });
  const { verdicts } = readRunManifest(directory);
  return [...new Set(verdicts.flatMap(({ findings = [] }) => findings.map(({ kind }) => kind)))];
}

const two = "c0 joins, c1 joins";
const election = "leader-election";

/** The holder regains its role. The request to give it up crosses its report of that. */
const crossing = `${two}, disconnect c0, resume c0, c0 leaves, time passes`;

test.concurrent.for(["lock", election])(
  "a late claim that crosses the request to give up a %s is no second holder",
  { tags: "soak" },
  async (workload, { expect }) => {
    expect(await findingsOf(workload, "late-output quiet-release", crossing)).toEqual([]);
  },
);

test.concurrent.for(["claims-again", "claims-again late-output"])(
  "a claim after the response to release counts: %s",
  { tags: "soak" },
  async (mistakes, { expect }) => {
    expect(await findingsOf("lock", mistakes, crossing)).toContain("two-holders");
  },
);

test.concurrent.for(
  (
    [
      ["no-heartbeat", "unaware-holder", "lock", `${two}, silence c0 beyond the session`],
      ["keeps-leadership", "unaware-holder", election, `${two}, freeze c0 beyond the session`],
      ["no-sync", "no-progress", "lock", `lag at create request 2 of c0, ${two}`],
      ["release-fails", "no-progress", "lock", `${two}, lose delete reply 1 of c0, c0 leaves`],
      [
        "gives-up-delete",
        "no-progress",
        "lock",
        `${two}, disconnect at delete request 1 of c0 within the session, c0 leaves`,
      ],
      [
        "guid-of-closing-session fencing",
        "two-holders",
        election,
        `disconnect at create reply 2 of c0 beyond the timeout, ${two}, c0 leaves`,
      ],
      ["late-step-down", "two-holders", election, `${two}, c0 leaves`],
      ["leads-on-error warms-up", "two-holders", election, `lose exists reply 1 of c1, ${two}, c0 leaves`],
      ["crashes", "unexpected-exit", "lock", `delay exists request 1 of c1, ${two}, c0 leaves, resume c1`],
    ] as const
  ).filter(([mistakes]) => sized(mistakes === "late-step-down", true)),
)("%s gives %s, where the right program passes", async ([mistakes, kind, workload, steps]) => {
  expect(await findingsOf(workload, mistakes, steps)).toContain(kind);
  expect(await findingsOf(workload, "", steps)).toEqual([]);
});

test("a program that relies on fencing may step down late", async () => {
  const steps = `${two}, silence c0, time passes, resume c0`;
  expect(await findingsOf("lock", "no-heartbeat fencing", steps)).toEqual([]);
});

test.concurrent.for(
  (
    [
      ["never-steps-down", '{"event": "leader", "value": false}'],
      ["fencing no-tokens", '"token": 17'],
    ] as const
  ).filter((_, at) => sized(at === 0, true)),
)("the error for %s says what to send", async ([mistakes, line]) => {
  await expect(findingsOf(election, mistakes, "c0 joins, c0 leaves")).rejects.toMatchObject({
    hint: expect.stringContaining(line),
  });
});

test("other workloads have no scenarios", async () => {
  await expect(run({ ...lock, workload: "queue", faults: "systematic" })).rejects.toThrow(
    "a workload with scenarios",
  );
});
