import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect } from "vitest";
import { explore } from "../../../checkers/models/index.ts";
import { fencingLock } from "../../../model/examples/index.ts";
import { storeExploration } from "../../exploration/index.ts";
import { pageTests } from "../testing/index.ts";

const { store, served, inlined, test } = pageTests();

const host = { platform: "linux", release: "", architecture: "", processors: 1, memoryBytes: 1, node: "" };
const hostile = `</script><script>document.title = "broken"</script>\u202Egnp.exe`;
let id = "";

beforeAll(async () => {
  const result = await explore(fencingLock, { variant: "no-fencing" });
  const startedAt = "2026-01-01T00:00:00.000Z";
  const kept = { result, spaceTime: null, command: `zabcheck explore ${hostile}`, startedAt };
  const directory = storeExploration(store, kept, null, { zabcheck: "0.1.0", host, seed: 0 });
  id = directory.slice(store.length + 1);
  const newer = join(store, "register", "20270101T000000Z-1");
  cpSync(directory, newer, { recursive: true });
  writeFileSync(join(newer, "manifest.json"), JSON.stringify({ formatVersion: 99, zabcheck: "7.0.0" }));
  mkdirSync(join(store, "nothing"));
});

test("the list leads to an exploration, and says what cannot be read", async () => {
  await served({}, async ({ page, text }) => {
    expect(await text("1 of 2 results")).toContain(
      "its format has version 99, and this zabcheck reads up to 3",
    );
    await page.getByRole("link", { name: "the model fencing-lock" }).click();
    await page.getByRole("tab", { name: "Repeat and save" }).click();
    await text("How to run it again");
    await page.getByRole("button", { name: "Copy" }).focus();
  });
});

test("a self-contained file shows the same from the disk, and hostile text as text", async () => {
  await inlined(id, { hash: `#/exploration/${id}?tab=again` }, async ({ page, text }) => {
    expect(await text("How to run it again")).toContain("</script><script>document.title");
    expect(await page.title()).not.toBe("broken");
  });
});

test("an address that leads nowhere says so", async () => {
  await served({ hash: "#/nowhere" }, async ({ text, go }) => {
    await text("There is no page at this address.");
    await go("#/run/register/none");
    await text("does not exist in this store");
  });
});

test("the search for flaws finds each kind", async () => {
  await served({}, async ({ page, text, flaws }) => {
    await text("1 of 2 results");
    await page.evaluate(() => {
      document.querySelector("main")!.innerHTML = `<h1>A \`raw\` word</h1><p role="alert">It failed</p>
        <p style="width: 30px; overflow-wrap: anywhere">synchronization</p><p style="width: 2000px; color: #eee">wide</p>
        <svg><text y="20">PROPOSAL</text><text x="20" y="22">COMMIT</text></svg><h2 style="margin-top: 900px">late</h2>`;
    });
    const found = (await flaws("h2")).join("\n");
    for (const flaw of [
      "raw backticks",
      "an error message",
      "a broken word: synchronization",
      "sideways scrolling",
      "labels overlap: PROPOSAL and COMMIT",
      "h2 is below the first screen",
      "axe-core finds color-contrast",
    ])
      expect(found).toContain(`at 1440: ${flaw}`);
  });
});
