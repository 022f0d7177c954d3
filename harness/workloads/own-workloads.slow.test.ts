import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import { createIfAbsent } from "../clients/create-if-absent.ts";
import type { Session } from "../clients/session.ts";
import type { Worker } from "../clients/worker.ts";
import { analyzeRun } from "../run/analysis/analyze-run.ts";
import { run } from "../run/library.ts";
import type { Check, Workload } from "./workload.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-own-workloads-"));
afterAll(() => rmSync(results, { recursive: true }));

const short = { time: "1s", rate: 200, seed: 1, results };
const path = "/p";
const write = (session: Session) => session.perform({ op: "setData", path, data: "x", version: -1 });

/** `step` gets two sessions of one worker. */
function repeating(
  step: (one: Session, other: Session, worker: Worker) => Promise<unknown>,
  ...checks: readonly Check[]
): Workload {
  return {
    name: "mine",
    setup: (session) => createIfAbsent(session, path, ""),
    async work(worker) {
      const [one, other] = [worker.session(), worker.session()];
      while (await worker.pace()) await step(one, other, worker);
    },
    checks,
  };
}

const returning = (...verdicts: readonly Partial<Verdict>[]): Check => ({
  name: "own",
  run: () => verdicts.map((each) => ({ name: "own", verdict: "holds", detail: "d", ...each })),
});

describe("a workload may", () => {
  const acl = [{ permissions: 31, scheme: "world", id: "anyone" }];

  test.each<[string, Parameters<typeof repeating>[0]]>([
    ["overlap the requests of a session", (one) => Promise.all([write(one), write(one)])],
    ["use two sessions at once", (one, other) => Promise.all([write(one), write(other)])],
    ["read the root by the empty path", (one) => one.perform({ op: "getChildren", path: "" })],
    ["send a check alone", (one) => one.perform({ op: "check", path, version: -1 })],
    [
      "change an ACL that it has sent",
      async (one, _, { number, random }) => {
        if (number > 0) return;
        acl[0]!.permissions = random.pick([31, 23, 19]);
        await one.perform({ op: "setACL", path, acl, version: -1 });
        await one.perform({ op: "getACL", path });
      },
    ],
  ])("%s", async (_, step) => {
    const faults = { ...short, time: "10s", rate: 50, faults: "kill" };
    expect((await run({ ...faults, workload: repeating(step) })).verdict).toBe("holds");
  });

  test("sort the history in a check, which no other check sees", async () => {
    const reversing: Check = { name: "own", run: (history) => returning({}).run((history as []).reverse()) };
    expect((await run({ ...short, workload: repeating(write, reversing) })).verdict).toBe("holds");
  });
});

test.each([
  [{ op: "get", path }, "unknown op 'get'"],
  [{ op: "setData", path, data: Buffer.from("x"), version: -1 }, "expected data to be text or null"],
])("the request %j is refused", async (request, message) => {
  const workload = repeating((one) => one.perform(request as never));
  await expect(run({ ...short, workload })).rejects.toThrow(message);
});

test("an error in a callback names the module", async () => {
  const workload = join(results, "throwing.js");
  writeFileSync(
    workload,
    `export const throwing = { name: "throwing", async work(worker) {
      const session = worker.session({ onWatch() { throw new Error("my assertion"); } });
      await session.perform({ op: "getChildren", path: "/", watch: true });
      while (await worker.pace()) await session.perform({ op: "create", path: "/n", data: "", mode: "persistent" });
    } };`,
  );
  await expect(run({ ...short, workload })).rejects.toThrow(/throwing\.js(:2)?: my assertion/);
});

test.each<[string, readonly Partial<Verdict>[], string, string]>([
  [
    "has the name of one of ours",
    [{ name: "session-order", vacuous: true }],
    "session-order-2",
    "not exercised",
  ],
  ["has the name of another", [{}, { vacuous: true }], "own-2", "not exercised"],
  ["never met its cover condition", [{ covered: 0 }], "own", "not exercised"],
  ["cannot be stored", [{ counts: { mean: Number.NaN } }], "own", "counts.mean"],
])("a verdict that %s is no pass", async (_, verdicts, name, reason) => {
  const { checks } = await run({ ...short, workload: repeating(write, returning(...verdicts)) });
  expect(checks.filter(({ verdict }) => verdict !== "holds")).toMatchObject([
    { name, verdict: "unknown", detail: expect.stringContaining(reason) },
  ]);
});

test("a violation stays if its run is checked with a workload that lacks the check", async () => {
  const failing = returning({ verdict: "violated", violation: { summary: "bad" } as never });
  const { verdict, directory } = await run({ ...short, workload: repeating(write, failing) });
  expect(verdict).toBe("violated");
  expect(await analyzeRun(directory, { workload: repeating(write) })).toMatchObject({
    outcome: "violated",
    warnings: [expect.stringContaining("does not check own")],
  });
  expect((await analyzeRun(directory, { workload: repeating(write, returning({})) })).outcome).toBe("holds");
});
