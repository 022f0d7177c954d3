import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { packagePath } from "../../../clusters/index.ts";
import { readRunManifest } from "../../../results/index.ts";
import { run } from "../library.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-searches-"));
afterAll(() => rmSync(results, { recursive: true }));
const program = `${process.execPath} ${packagePath("examples/programs/node_lock.mjs")}`;
const lock = { workload: "lock", program, results };

test("finds a repeated create, with a schedule that fails again and that the correct lock survives", async () => {
  const wrong = { ...lock, program: `${program} repeats-create` };
  const { verdict, directory } = await run(wrong);
  expect(verdict).toBe("violated");
  expect(readRunManifest(directory).search?.faults.join()).toMatch(/create reply/);
  expect((await run({ ...wrong, schedule: directory })).verdict).toBe("violated");
  expect((await run({ ...lock, schedule: directory })).verdict).toBe("holds");
});

test.each([
  ["lock", "node_lock.mjs"],
  ["leader-election", "node_election.mjs"],
])("the example for %s passes the whole plan", async (workload, file) => {
  const example = `${process.execPath} ${packagePath(`examples/programs/${file}`)}`;
  expect((await run({ workload, program: example, results })).verdict).toBe("holds");
});

/** The models' variants, except those that break only NoHerd or Fencing; then other mistakes. */
test.each([
  ...[
    "no-protection",
    "never-resigns",
    "lead-when-notified",
    "lost-wake-up",
    "guid-of-closing-session",
    "keeps-leadership",
    "takes-leadership-back",
    "lock-in-memory",
    "lock-kept-by-the-dead",
  ].map((name) => ["leader-election", name] as const),
  ...["fixed-path", "fixed-path-never-held", "never-released", "lost-wake-up"].map(
    (name) => ["lock", name] as const,
  ),
  ...["setup-once", "no-sync", "crashes"].map((name) => ["lock", name] as const),
])("the default search of %s finds %s", async (workload, mistake) => {
  const wrong = `${process.execPath} ${packagePath("harness/workloads/programs/testing/turns.mjs")} ${mistake}`;
  expect((await run({ workload, program: wrong, results })).verdict).toBe("violated");
});

const views = `${process.execPath} ${packagePath("harness/workloads/programs/testing/views.mjs")} gives-up`;

test.each(["membership", "configuration"])(
  "a correct program passes the whole plan of %s",
  async (workload) => {
    const { verdict, search } = await run({ workload, program: views, results });
    expect(verdict).toBe("holds");
    expect(search?.sums.catchUps).toBeGreaterThan(search!.singles.tried);
  },
);

test("with continue, one mistake does not hide another, and each has a run that fails again", async () => {
  const request = {
    workload: "membership",
    program: `${views} forgets stays`,
    results,
    sessionTimeout: "1s",
  };
  const { verdict, search, directory } = await run({ ...request, continue: true });
  expect(verdict).toBe("violated");
  expect(readRunManifest(directory).search).toEqual(search);
  const { singles, failures = [] } = search!;
  expect(singles.tried + singles.missed).toBe(singles.of);
  expect(failures.map(({ scenario }) => scenario)).toContain("a member's session expires");
  const lostDelete = failures.find(({ faults }) => faults.join() === "lose delete request 1 of c1");
  const schedule = join(directory, "..", lostDelete!.run);
  expect((await run({ ...request, schedule })).verdict).toBe("violated");
  expect((await run({ ...request, program: `${views} forgets`, schedule })).verdict).toBe("holds");
});
