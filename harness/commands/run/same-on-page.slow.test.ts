import { rmSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import * as fc from "fast-check";
import { expect } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { findRun, readRunManifest } from "../../../results/index.ts";
import { pageTests, type Seen } from "../../../results/page/testing/index.ts";
import { startProcess } from "../../../results/testing/index.ts";
import { main } from "../../main.ts";
import type { RunResult } from "../../run/run-kind.ts";
import { installed } from "../../testing/index.ts";
import { catchPrinted, forgetPrinted, stdout } from "../../testing/printed.ts";
import { runTerminalSummary } from "./text.ts";

const { zabcheck } = await installed();
const { store, served, test } = pageTests();
catchPrinted();

/** The options that lead to each ending, and what the verdict's line then begins and ends with. */
const endings = {
  holds: ["--time 15s --rate 50", /^holds: .*\d$/],
  fails: ["--time 15s --rate 50 --variant commit-without-quorum", /^violated: /],
  "is undecided": ["--time 20ms --rate 1", /^unknown: /],
  "is interrupted": ["--time 20m --rate 10", /; ended early$/],
} as const;

const choices = fc.record({
  workload: fc.constantFrom("register", "compare-and-set", "lock"),
  faults: fc.constantFrom("kill", "partition", "pause,partition"),
  seed: fc.integer({ min: 1, max: 9999 }),
});

for (const [ending, [options, verdictLine]] of Object.entries(endings).filter(([name]) =>
  sized(name === "fails", true),
)) {
  test(`page and terminal have the same verdict and figures for a run that ${ending}`, () =>
    served({}, async (seen) => {
      const property = fc.property(choices, async ({ workload, faults, seed }) => {
        const words = `run ${workload} --faults ${faults} --seed ${seed} ${options}`.split(" ");
        const printed = (await run(words, store, ending === "is interrupted")).replaceAll(/\s+/g, " ");
        const directory = findRun("latest", store);
        const line = / ((?:holds|violated|unknown): .*?) (?:hint|report): /.exec(printed)![1]!;
        fc.pre(verdictLine.test(line));
        await seen.go(`#/run/${relative(store, directory)}`);
        await seen.text(new RegExp(`seed ${seed}$`));
        await expectSameVerdict(seen, line);
        await expectSameFigures(seen, printed, directory);
      });
      await fc.assert(property, { numRuns: sized(1, 12), maxSkipsPerRun: 10, endOnFailure: true });
    }));
}

/** Returns what the run has printed. An interruption comes once it has had some faults. */
async function run(words: readonly string[], results: string, isInterrupted: boolean): Promise<string> {
  const all = [...words, "--results", results];
  if (!isInterrupted) {
    forgetPrinted();
    await main(all);
    return stdout;
  }
  rmSync(join(results, "latest"), { force: true });
  const child = startProcess(zabcheck, all);
  const history = join(results, "latest", "history.jsonl");
  try {
    const bytes = (): number => statSync(history, { throwIfNoEntry: false })?.size ?? 0;
    await expect.poll(bytes, { interval: 5 }).toBeGreaterThan(100_000);
  } finally {
    child.process.kill("SIGINT");
  }
  return (await child.ended).stdout;
}

async function expectSameVerdict({ page }: Seen, line: string): Promise<void> {
  const badge = page.locator("header .badge");
  const [outcome, ...remarks] = (await badge.innerText()).replace(/^\W+/, "").split(", ");
  const [title, setup] = await page.locator(".subtitle > *").allInnerTexts();
  expect([`${outcome}: ${title}, ${setup!.split(", ").at(-1)}`, ...remarks].join("; ")).toBe(line);
  const isGreen = (await badge.getAttribute("class"))!.split(" ").includes("holds");
  expect(isGreen).toBe(outcome === "holds" && remarks.length === 0);
}

/** Each figure as the terminal words it, and as the page does. Both may lack it. */
const figures = [
  [/(\d+) faults? (?:was|were) injected|(No) fault was injected/, /Faults (\d+) injected/],
  [/(\d+) had no visible effect/, /(\d+) had no visible effect/],
  [/(\d+) faults? (?:was|were) planned but not injected/, /(\d+) planned but not injected/],
  [/write outage was (.*?), from (\S+) s on/, /Longest outage (.*?) without writes, from (\S+) s on/],
] as const;

async function expectSameFigures({ page, text }: Seen, printed: string, directory: string): Promise<void> {
  const work = /\d+ clients sent .*? of virtual time\./.exec(printed)![0];
  if (await page.getByRole("tab", { name: "Counterexample" }).isVisible())
    await page.getByRole("tab", { name: "Timeline" }).click();
  const [, holding] = /All (\d+) properties/.exec(await text(work)) ?? [];
  if (holding !== undefined) {
    const names = await page.locator(".tested div", { hasText: "Holds in" }).locator("dd").innerText();
    expect(names.split(", ")).toHaveLength(Number(holding));
  }
  const shown = (await page.innerText(".figures")).replaceAll(/\s+/g, " ");
  const valuesIn = (all: string, figure: RegExp): string | undefined =>
    figure.exec(all)?.slice(1).join(" ").trim().replace("No", "0");
  expect(figures.map(([, onPage]) => valuesIn(shown, onPage))).toEqual(
    figures.map(([inTerminal]) => valuesIn(printed, inTerminal)),
  );

  const verbose = runTerminalSummary({ manifest: readRunManifest(directory), directory } as RunResult).full();
  await page.getByRole("tab", { name: "Faults and latency" }).click();
  await text("Faults and their effects");
  const counts = await page.locator("#exercised .counts > span").allInnerTexts();
  expect(verbose).toContain(`exercised ${counts.join(", ")}`);
}
