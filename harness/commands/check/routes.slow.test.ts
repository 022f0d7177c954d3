import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import {
  ScriptedHistory,
  simulatedHistory,
  stepChoices,
} from "../../../checkers/histories/zookeeper/testing/scripts/index.ts";
import type { Verdict } from "../../../checkers/index.ts";
import { type Event, encodeEvent, encodeHeader } from "../../../model/index.ts";
import { sized } from "../../../model/testing/index.ts";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stdout } from "../../testing/printed.ts";
import { performIn } from "../../testing/trial.ts";

catchPrinted();

const folder = mkdtempSync(join(tmpdir(), "zabcheck-routes-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function check(...words: readonly string[]): Promise<{ code: number; checks: readonly Verdict[] }> {
  forgetPrinted();
  const code = await main(["check", ...words, "--json"]);
  return { code, checks: JSON.parse(stdout).checks };
}

/** The file is streamed or loaded, by its header or by `--as`, with or without a report. */
async function sameByEveryRoute(text: string): Promise<Awaited<ReturnType<typeof check>>> {
  const file = join(folder, "a.jsonl");
  writeFileSync(file, text);
  writeFileSync(`${file}.gz`, gzipSync(text));
  const plain = await check(file);
  const report = ["--report", join(folder, "report.html")];
  const as = ["--as", "zookeeper"];
  for (const words of [
    [file, ...as],
    [file, ...report],
    [file, ...as, ...report],
    [`${file}.gz`, ...as],
  ])
    expect(await check(...words)).toEqual(plain);

  const added = await check(file, "--as", "api");
  expect(added.checks).toEqual(
    expect.arrayContaining(plain.checks.filter(({ vacuous }) => vacuous !== true)),
  );
  expect(added.code).toBe(plain.code);
  return plain;
}

function textOf(events: readonly Event[]): string {
  return encodeHeader(undefined, { as: "zookeeper" }) + events.map(encodeEvent).join("");
}

test("each history gets the same verdicts by every route", { tags: "soak" }, async () => {
  const defects = [
    undefined,
    "lost-write",
    "wrong-data",
    "event-lost",
    "number-reused",
    "diverged-server",
  ] as const;
  const codes = new Set<number>();
  await fc.assert(
    fc.property(stepChoices(300), fc.constantFrom(...defects), async (steps, defect) => {
      const events = simulatedHistory({
        seed: 1,
        steps,
        losses: 30,
        expiries: 10,
        ...(defect && { defect }),
      });
      fc.pre(events.length > 0);
      codes.add((await sameByEveryRoute(textOf(events))).code);
    }),
    { numRuns: 300 },
  );
  expect([...codes]).toEqual(expect.arrayContaining([0, 1]));
});

test.each([
  ["a wrong password that is accepted", 1, "c1 create /a; c1 guesses s2 accepted"],
  [
    "a known defect whose trigger is a setting",
    3,
    "s1 has optimizedWatches=true; c1 create /a; c1 getChildren /a watch; c4 opens s1; c4 exists /a watch; c4 delete /a; c4 gets NodeDeleted /a; c1 exists /a",
  ],
])("%s gives exit code %i by every route", async (_, code, script) => {
  const text = textOf(new ScriptedHistory(script.split("; ")).events).replace(
    '"optimizedWatches":"true"',
    '"optimizedWatches":true',
  );
  expect((await sameByEveryRoute(text)).code).toBe(code);
});

test.each(
  [
    ["lock", {}, 0],
    ["lock", { clients: 1 }, 2],
    ["multi", { variant: "two-writes" }, 1],
    ["register", { faults: "kill" }, 0],
  ].filter(([workload]) => sized(workload !== "lock", true)),
)("the history of %s with %j gets the outcome of its run", async (workload, options, expected) => {
  const run = await performIn(folder, workload, { time: "3s", rate: 200, ...options });
  const { code, checks } = await sameByEveryRoute(readFileSync(run.history, "utf8"));
  expect([code, (await check(run.directory)).code]).toEqual([expected, expected]);
  const outcomes = (verdicts: readonly Verdict[]) =>
    verdicts.map(({ name, verdict, vacuous }) => ({ name, verdict, vacuous }));
  expect(outcomes(run.manifest.verdicts)).toEqual(expect.arrayContaining(outcomes(checks)));
});

test("--workload adds its checks to those of a built-in workload", async () => {
  const run = await performIn(folder, "multi", { time: "3s", rate: 200, variant: "two-writes" });
  const module = join(folder, "mine.mjs");
  const mine = `{ name: "Mine", run: () => ({ name: "Mine", verdict: "holds", detail: "fine" }) }`;
  writeFileSync(module, `export const mine = { name: "mine", async work() {}, checks: [${mine}] };`);
  const plain = await check(run.directory);
  const added = await check(run.directory, "--workload", module);
  expect(added.code).toBe(1);
  expect(added.checks.filter(({ name }) => name !== "Mine")).toEqual(plain.checks);
  expect(added.checks).toContainEqual(expect.objectContaining({ name: "Mine", verdict: "holds" }));
});
