import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { packagePath } from "../../../clusters/index.ts";
import { type RunReport, run } from "../library.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-views-"));
afterAll(() => rmSync(results, { recursive: true }));
const views = `${process.execPath} ${packagePath("harness/workloads/programs/testing/views.mjs")}`;
const common = { results, sessionTimeout: "1s", seed: 1 };

const kindsIn = ({ checks }: RunReport): readonly string[] =>
  checks.flatMap(({ findings = [] }) => findings.map(({ kind }) => kind));

function play(workload: string, program: string, steps: string): Promise<RunReport> {
  return run({
    ...common,
    workload,
    program,
    clients: 2,
    // These runs share a processor, and an old session must not end before its successor has registered.
    sessionTimeout: "2s",
    schedule: [...steps.split(", "), "all catch up", "end"],
  });
}

const group = "c0 reads, c0 joins, c1 reads, c1 joins";
const followed = "c0 writes, c1 reads";

test.concurrent.for(
  (
    [
      ["forgets", "missing-final-member", "membership", `${group}, expire c0`],
      // Its list is right until the last step changes the group.
      ["deaf", "surviving-member", "membership", `${group}, expire c0`],
      ["takes-any", "missing-final-member", "membership", `${group}, c0 dies`],
      ["takes-any", "missing-final-member", "membership", `${group}, outage`],
      ["stays", "surviving-member", "membership", `${group}, lose delete request 1 of c1, c1 leaves`],
      [
        "container",
        "missing-final-member",
        "membership",
        `${group}, c0 leaves, c1 leaves, time passes, c0 joins`,
      ],
      ["blinks", "member-returns", "membership", `${group}${", c1 reads".repeat(8)}`],
      ["deaf", "stale-configuration", "configuration", `${followed}, expire c1`],
      [
        "no-reread",
        "stale-configuration",
        "configuration",
        // The read follows the watch event, and must come before the faults end.
        `${followed}, lose getData reply 1 of c1, c0 writes, time passes`,
      ],
    ] as const
  ).filter(([mistake]) => sized(["forgets", "container", "no-reread"].includes(mistake), true)),
)("%s gives %s in %s after '%s'", async ([mistake, kind, workload, steps], { expect }) => {
  expect(kindsIn(await play(workload, `${views} gives-up ${mistake}`, steps))).toContain(kind);
  expect((await play(workload, `${views} gives-up`, steps)).verdict).toBe("holds");
});

test("a dead copy's session waits for a successor that is slow to start", { tags: "soak" }, async () => {
  const report = await play("membership", `sleep 4; exec ${views} takes-any`, `${group}, c0 dies`);
  expect(kindsIn(report)).toContain("missing-final-member");
});

test.concurrent.for([
  ["forgets", "violated", 0],
  // Nobody leaves, so only a change at the end shows it.
  ["deaf", "violated", 60_000],
  ["", "holds", 0],
] as const)(
  "under random faults, a member with '%s' gives %s",
  { tags: "soak" },
  async ([mistake, verdict, keepMs], { expect }) => {
    // A member that leaves at the wrong moment hides its mistake, so that one gets more expiries.
    const time = mistake === "forgets" ? "24s" : "12s";
    const faults = { faults: "freeze-client,cut-client", time, options: { keepMs } };
    const report = await run({
      ...common,
      ...faults,
      workload: "membership",
      program: `${views} ${mistake}`,
    });
    expect(report.checks.find(({ name }) => name === "final-members")?.verdict).toBe(verdict);
  },
);

test.concurrent("two bad starts in a row are forgiven, and a third is an error", async ({ expect }) => {
  const starting = (name: string, bad: string): Promise<RunReport> =>
    run({
      ...common,
      workload: "membership",
      program: `COUNTER=${join(results, name)} ${views} ${bad}`,
      clients: 1,
      schedule: ["c0 joins", "end"],
    });
  const { checks } = await starting("two", "bad-start=1 bad-start=2");
  expect(
    checks.filter(({ name }) => ["exits", "final-members"].includes(name)).map(({ verdict }) => verdict),
  ).toEqual(["holds", "holds"]);
  await expect(starting("three", "bad-start=1 bad-start=2 bad-start=3")).rejects.toThrow("exit code 1");
});

test("a step of another workload is refused", async () => {
  await expect(play("configuration", views, "c0 joins")).rejects.toThrow("has no step 'c0 joins'");
});

test("the search is the default, and survives a bad start", { tags: "soak" }, async () => {
  const program = `COUNTER=${join(results, "search")} ${views} forgets bad-start=5`;
  const { verdict, search } = await run({ ...common, workload: "membership", program });
  expect(verdict).toBe("violated");
  expect(search?.scenarios.of).toBe(14);
  expect(search?.failures).toBeUndefined();
});

test(
  "a trial in which a copy lost its session without a fault is repeated, and blames nobody",
  { tags: "soak" },
  async () => {
    const program = `COUNTER=${join(results, "stalls")} ${views} stalls=3`;
    const { verdict, search } = await run({ ...common, workload: "membership", program, time: "3s" });
    expect(verdict).toBe("unknown");
    expect(search?.unconfirmed).toBe(0);
    expect(search?.disturbed).toBeGreaterThan(0);
  },
);
