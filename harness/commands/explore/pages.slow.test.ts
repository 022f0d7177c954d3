import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { pageTests } from "../../../results/page/testing/index.ts";
import { startProcess } from "../../../results/testing/index.ts";
import { installed } from "../../testing/index.ts";

const { store, served, test } = pageTests();

let folder = "";
let command = "";
beforeAll(async () => {
  const installation = await installed();
  command = installation.zabcheck;
  folder = mkdtempSync(join(tmpdir(), "zabcheck-explored-pages-"));
  cpSync(join(installation.folder, "node_modules/zabcheck/examples/additions"), folder, { recursive: true });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const zabcheck = (words: string) => startProcess(command, words.split(" "), folder).ended;

/** `printed` is the terminal's output in one line, and `hash` the address of the page. */
async function explore(words: string): Promise<{ printed: string; hash: string }> {
  const { stdout, stderr } = await zabcheck(`explore ${words} --results ${store}`);
  const id = /explore-[\w-]+\/[\w-]+/.exec(stdout.replaceAll(store, ""))?.[0];
  expect(id, stderr).toBeDefined();
  return { printed: stdout.replaceAll(/\s+/g, " "), hash: `#/exploration/${id}` };
}

/** It has four searches, and Ctrl-C comes in the second. */
const interrupted = `import { vocabulary } from "zabcheck/model";
const { action, invariant } = vocabulary();
let isInterrupted = false;
export default {
  kind: "model", name: "counter", summary: "counts",
  parameters: { most: { kind: "integer", summary: "", default: 2, minimum: 0, maximum: 1e9 } },
  furtherSearches: () => [1e9, 3, 4].map((most) => ({ parameters: { most } })),
  build: (parameters) => ({
    name: "counter", parameters, identities: [], initial: [{ count: 0 }],
    actions: [action("Count", [[]], (now, next) => {
      if (now.count === 100 && !isInterrupted) isInterrupted = process.kill(process.pid, "SIGINT");
      next.count = Math.min(parameters.most, now.count + 1);
    })],
    invariants: [invariant("Positive", ({ count }) => count >= 0)],
    recoverable: [{ name: "Ends", to: ({ count }) => count === parameters.most }],
  }),
};`;

test("an interrupted exploration says what was finished and what was skipped", async () => {
  writeFileSync(join(folder, "counter.js"), interrupted);
  const { printed, hash } = await explore("./counter.js");
  await served({ hash: `${hash}?tab=coverage` }, async ({ page, text }) => {
    const all = await text("The exploration is incomplete");
    expect(all.match(/Search \d: \w+/g)).toEqual(["Search 1: all", "Search 2: only"]);
    expect(all).toContain("Skipped: 2 further searches");
    expect((await page.innerText("header.top")).match(/\d+ (distinct )?states/g)).toEqual(["3 states"]);
    await page.getByRole("tab", { name: "Verdicts" }).click();
    const finished = /Ends\s+always possible, from each of the 3 states.*but a signal stopped/s;
    expect(await text("Ends")).toMatch(finished);
    expect(printed).toMatch(finished);
    expect(printed).toMatch(/skipped 2 further searches.* 1 of 4 searches/);
  });
});

test("the terminal and the page give one duration", async () => {
  const { printed, hash } = await explore("die-hard --depth 2");
  await served({ hash: `${hash}?tab=coverage` }, async ({ text }) => {
    const durations = (await text("The exploration is incomplete")).match(/[\d.]+ m?s\b/g);
    expect([...new Set(durations)]).toEqual(printed.match(/[\d.]+ s\b/g));
  });
});

test("a liveness violation stays on its own path, in its trace, and when the path continues", async () => {
  const { hash } = await explore("zab --variant uncounted-leader");
  await served({ hash: `${hash}?step=3` }, async ({ page, text }) => {
    const headline = "s1 is part of a quorum, but never serves clients";
    await page.getByRole("link", { name: "this path takes it" }).click();
    await text("10 random steps");
    expect(await page.innerText("h1")).toBe(headline);
    await page.locator('.next a[title="Follow(s3, s2)"]').click();
    expect(await text(`At step 4: ${headline}`)).toContain("Here everything can stop forever");

    await page.getByRole("tab", { name: "Save" }).click();
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: "trace" }).click();
    writeFileSync(join(folder, "by-hand.json"), readFileSync(await (await download).path()));
    expect((await zabcheck("replay by-hand.json")).stdout).toContain("FollowerServes(s1) is broken");

    await page.getByRole("tab", { name: "Your path" }).click();
    await page.getByRole("slider").fill("3");
    await page.locator('.next a[title="Follow(s3, s2)"]').click();
    await text("Choose what happens next");
  });
});

test("the page of a lease marks the mistake, who has a lease, and what can happen next", async () => {
  const { printed, hash } = await explore(
    `zab --variant ./lease-forgotten.ts --history lease.jsonl${sized(" --property ReadsLinearizable --unreduced", "")}`,
  );
  await served({ hash }, async ({ page, text, flaws }) => {
    await text("forgets the lease");
    const marked = page.locator(".steps li:has(+ .remark.loop)");
    expect(await marked.innerText()).toMatch(/crashes and restarts/);
    expect(await page.innerText(".remark.loop")).toMatch(/grantee\[s\d\] would be s\d, not none/);
    expect(printed).toMatch(
      /crashes and restarts[^^]*\^ The variant departs here\. The violation needs.*VIOLATED ReadsLinearizable/,
    );
    expect(await page.innerText("h1")).toMatch(/answers a read with no write.*a stale read/);
    expect(await page.innerText(".part.marked")).toContain("has a lease");

    await page.keyboard.press("ArrowLeft");
    await page.getByText("What can happen next").click();
    expect(await page.innerText('.next a[title^="Answer"]')).toMatch(/violates ReadsLinearizable/);
    expect(await page.innerText(".next")).toMatch(/does not run your code.*The grant of s\d expires/s);
    if (sized(false, true)) expect(await flaws()).toEqual([]);
    await page.getByRole("tab", { name: "Histories" }).click();
    expect(await text("A history that violates")).toMatch(/invoke\s+getData/);
  });
  expect((await zabcheck("check lease.jsonl")).code).toBe(1);
});

test("an election's counterexample has its history", async () => {
  const { hash } = await explore("leader-election --variant lead-when-notified");
  await served({ hash }, async ({ page, text }) => {
    await text("both lead");
    expect(await page.getByRole("tab").allInnerTexts()).toContain("Histories");
    await page.getByRole("tab", { name: "Histories" }).click();
    expect(await text("on the path of OneLeader")).toMatch(/ok\s+create/);
  });
});

test("a witness has the same verdict in the terminal and on the page", async () => {
  const { printed, hash } = await explore("zab --transactions 0 --failures 1 --show TwoLeaders");
  await served({ hash }, async ({ page, text }) => {
    await text("A deposed leader");
    expect(printed).toContain("holds: TwoLeaders is seen");
    expect(await page.innerText("header.top .badge")).toMatch(/holds$/);
  });
});
