import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator } from "playwright-core";
import { beforeAll, expect, onTestFinished } from "vitest";
import type { RunManifest } from "../../store/manifest.ts";
import { pageTests } from "../testing/index.ts";
import { manifestFor } from "../testing/store.ts";

const { store, served, written, test } = pageTests();

const script = `<script>document.title = "owned"</script><img src=x onerror="document.title='owned'">`;
const broken = (summary: string): Partial<RunManifest> => ({
  outcome: "violated",
  verdicts: [{ name: "session-order", verdict: "violated", detail: "", violation: { summary, events: [] } }],
});

function write(name: string, manifest: string | Uint8Array): void {
  mkdirSync(join(store, "register", name), { recursive: true });
  writeFileSync(join(store, "register", name, "manifest.json"), manifest);
}

beforeAll(() => {
  const { cluster } = manifestFor();
  write("20260101T000001Z-1", JSON.stringify(manifestFor()));
  write(
    "20260101T000002Z-1",
    JSON.stringify(
      manifestFor({ ...broken(`a path ${script} \u202Egnp.exe`), startedAt: "2026-01-03T00:00:00Z" }),
    ),
  );
  writeFileSync(join(store, "register", "20260101T000002Z-1", `a#b%2e<img src=x>.txt`), "the file");
  write(
    "20260101T000003Z-1",
    JSON.stringify(manifestFor({ ...broken("x".repeat(1 << 20)), cluster: { ...cluster, version: "long" } })),
  );
  // Invalid UTF-8 within a text, and a manifest that was torn.
  const [before, after] = JSON.stringify(manifestFor({ scenario: "SPLIT" })).split("SPLIT");
  write(
    "20260101T000004Z-1",
    Buffer.concat([Buffer.from(before!), Buffer.of(0xff, 0xfe), Buffer.from(after!)]),
  );
  write("20260101T000005Z-1", JSON.stringify(manifestFor()).slice(0, 100));
});

async function contentOf(link: Locator): Promise<string> {
  const href = (await link.getAttribute("href"))!;
  return (await fetch(new URL(href, link.page().url()))).text();
}

test("hostile and damaged data appear as text, on a narrow screen, too", async () => {
  await served({ width: 390, scheme: "dark" }, async ({ page, text }) => {
    const all = await text("2 of 5 results");
    for (const words of [
      `a path ${script} <U+202E>gnp.exe`,
      "seed 1",
      "1048276 more characters",
      "\ufffd\ufffd on embedded",
      "is not valid JSON, and may be damaged",
    ]) {
      expect(all).toContain(words);
    }
    expect(await page.title()).toBe("zabcheck");
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
    // With the keyboard alone: choose the broken ones, and look at the files of the first.
    await page.getByLabel("Verdict").focus();
    await page.keyboard.press("v");
    await page.getByText("All 2 properties").first().waitFor({ state: "detached" });
    await page.locator(".results a").first().focus();
    await page.keyboard.press("Enter");
    await page.getByRole("tab", { name: "Repeat and files" }).press("Enter");
    const file = page.getByRole("link", { name: "a#b%2e<img src=x>.txt" });
    expect(await contentOf(file)).toBe("the file");
  });
});

test("the same works as files on any web server", async () => {
  await written({ hash: "#/?verdict=violated&words=gnp" }, async ({ page, text }) => {
    expect(await text("2 of 5 results")).not.toContain("All 2 properties");
    await page.getByRole("link", { name: "register on embedded" }).click();
    await page.getByRole("tab", { name: "Repeat and files" }).click();
    await text("a path <script>");
    const file = page.getByRole("link", { name: "a#b%2e<img src=x>.txt" });
    expect(await contentOf(file)).toBe("the file");
  });
});

test("the filters go by what the list shows", async () => {
  write("20260103T000003Z-4", JSON.stringify(manifestFor({ seed: 3, status: "interrupted" })));
  write("20260103T000004Z-5", JSON.stringify(manifestFor({ seed: 31 })));
  onTestFinished(() => {
    for (const name of ["20260103T000003Z-4", "20260103T000004Z-5"])
      rmSync(join(store, "register", name), { recursive: true });
  });
  await served({}, async ({ page }) => {
    const setups = (): Promise<string[]> => page.locator(".results .setup").allInnerTexts();
    await page.getByLabel("Words").fill("register Seed 3");
    await expect.poll(setups).toEqual([expect.stringMatching(/seed 3$/)]);
    await page.getByLabel("Words").fill("zabcheck-results/register/20260103T000004Z-5");
    await expect.poll(setups).toEqual([expect.stringMatching(/seed 31$/)]);
    await page.getByLabel("Words").fill("");
    await page.getByLabel("Verdict").selectOption("ended early");
    await expect.poll(setups).toEqual([expect.stringMatching(/seed 3$/)]);
  });
});
