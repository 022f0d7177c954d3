import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { asTrace, replay } from "../../../checkers/models/index.ts";
import { models } from "../../../model/registry.ts";
import { zabModel } from "../../../model/zab/index.ts";
import { pageTests } from "../testing/index.ts";

const { store, served, test } = pageTests();

test("a model is explored by hand: steps, back, branches, and the address is the path", async () => {
  await served({ hash: "#/explore" }, async ({ page, text, go }) => {
    await text("Choose a model");
    await page.getByRole("link", { name: "zab", exact: true }).click();
    await text("What can happen next");
    await page.locator('.next a[title="Follow(s2, s1)"]').click();
    await page.locator('.next a[title="DropFollower(s1, s2)"]').click();
    await text("2 of 2");
    expect(await page.locator(".steps [aria-current]").innerText()).toContain("s1 gives up on s2");
    await page.locator(".space-time .cut.link").waitFor();
    // From an earlier state another step begins another branch, and the first one is not lost.
    await page.keyboard.press("ArrowLeft");
    await text("this path takes it");
    await page.locator('.next a[title="Follow(s3, s1)"]').click();
    await text("Paths that you left");
    const shared = new URL(page.url()).hash;
    await page.getByRole("button", { name: "Undo" }).click();
    await text("1 of 1");
    await go(shared);
    await text("Step 2 of 2");
    await page.getByRole("button", { name: "10 random steps" }).click();
    await text("12 of 12");
    await page.keyboard.press("Home");
    await text("0 of 12");
    await page.getByRole("button", { name: "10 random steps" }).click();
    await text("10 of 10");
  });
});

test(
  "properties are checked, and a path to a violation is found and saved as a trace",
  { tags: "soak" },
  async () => {
    await served({ hash: "#/explore/zab?variant=half-quorum&pane=properties" }, async ({ page, text }) => {
      await text("half of the servers count as a quorum");
      await page.getByLabel("what to look for").selectOption("Agreement");
      await page.getByRole("button", { name: "Find" }).click();
      const broken = page.locator(".property.violated").first();
      expect(await broken.innerText()).toContain("Agreement violated");
      expect(await page.locator("h1").innerText()).toMatch(/: two orders$/);
      await page.getByRole("button", { name: "Undo" }).click();
      await page.getByRole("link", { name: "violates Agreement" }).click();
      expect(await broken.innerText()).toContain("Agreement violated");
      await page.getByRole("tab", { name: "Save" }).click();
      const download = page.waitForEvent("download");
      await page.getByRole("button", { name: "trace" }).click();
      const file = join(store, "..", "trace.json");
      writeFileSync(file, readFileSync(await (await download).path()));
      const replayed = replay(zabModel, asTrace(JSON.parse(readFileSync(file, "utf8")), file));
      expect(replayed).toMatchObject({ outcome: "broken", differs: false });
    });
  },
);

test("a path keeps its violation when it continues, and its trace replays as one", async () => {
  await served({ hash: "#/explore/leader-election?variant=lead-when-notified" }, async ({ page, text }) => {
    await page.getByLabel("what to look for").selectOption("OneLeader");
    await page.getByRole("button", { name: "Find" }).click();
    await page.locator(".badge.violated").first().waitFor();
    const headline = await page.locator("h1").innerText();
    await page.locator('.next a[title*="resign"]').first().click();
    await text("At step");
    expect(await page.locator("h1").innerText()).toBe(headline);
    await page.getByRole("tab", { name: "Save" }).click();
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: "trace" }).click();
    const trace = asTrace(JSON.parse(readFileSync(await (await download).path(), "utf8")), "the page");
    expect(
      replay(
        models.find(({ name }) => name === trace.model)!,
        trace,
      ),
    ).toMatchObject({
      outcome: "broken",
      detail: expect.stringMatching(/^OneLeader is broken after/),
    });
  });
});

test("the histories of clients are checked by hand, too", async () => {
  const hash = "#/explore/zab?variant=stale-read";
  await served({ hash }, async ({ page }) => {
    await page.getByLabel("what to look for").selectOption("ReadsLinearizable");
    await page.getByRole("button", { name: "Find" }).click();
    await page.locator(".badge.violated").first().waitFor();
    expect(await page.locator("h1").innerText()).toMatch(/read/i);
  });
});

test("a search blocks no step, can be cancelled, and ends with its path", async () => {
  await served({ hash: "#/explore/zab?p.servers=5" }, async ({ page, text }) => {
    const [find, cancel] = ["Find", "Cancel"].map((name) => page.getByRole("button", { name }));
    await page.getByLabel("what to look for").selectOption("Agreement");
    await find!.click();
    await cancel!.click();
    await cancel!.waitFor({ state: "detached" });
    await find!.click();
    await page.locator('.next a[title="Follow(s2, s1)"]').click();
    await text("1 of 1");
    await cancel!.waitFor({ state: "detached" });
  });
});

test("a search ends when the reader leaves its page", async () => {
  await served({ hash: "#/explore/zab?p.servers=5" }, async ({ page, go }) => {
    await page.getByLabel("what to look for").selectOption("Agreement");
    const started = page.waitForEvent("worker");
    await page.getByRole("button", { name: "Find" }).click();
    const ended = (await started).waitForEvent("close");
    await go("#/");
    await ended;
    expect(new URL(page.url()).hash).toBe("#/");
  });
});

test("the goal of a temporal property is found", async () => {
  await served(
    { hash: "#/explore/leader-election?p.clients=1&p.sessions-expire=0" },
    async ({ page, text }) => {
      await page.getByLabel("what to look for").selectOption("EveryCandidateLeads");
      await page.getByRole("button", { name: "Find" }).click();
      await text(/^Step [1-9]\d* of/);
      expect(await page.innerText(".steps [aria-current]")).toMatch(/c1 is now leading/);
    },
  );
});

test("an address that does not fit the model says so", async () => {
  await served({ hash: "#/explore/zab?steps=Nonsense(1)" }, async ({ text, go }) => {
    await text("The first step that is not enabled: Nonsense(1)");
    await go("#/explore/nothing");
    await text("The model nothing is not part of zabcheck");
    await go("#/explore/zab?p.servers=99");
    await text("expected a whole number from 2 to 7");
  });
});

test("Find ends where a server serves, and where it delivers, and not in a crash", async () => {
  await served({ hash: "#/explore/zab" }, async ({ page, text }) => {
    for (const [goal, shown] of [
      ["FollowerServes", /serves? clients/],
      ["RequestCommits", /delivers? 1:1/],
    ] as const) {
      await page.getByLabel("what to look for").selectOption(goal);
      await page.getByRole("button", { name: "Find" }).click();
      await text(/^Step [1-9]\d* of/);
      expect(await page.innerText(".steps [aria-current]")).toMatch(shown);
      await page.getByRole("button", { name: "Start again" }).click();
      await text("Step 0 of 0");
    }
  });
});

const byHand = (steps: readonly string[], more: string): string =>
  `#/explore/zab?steps=${encodeURIComponent(steps.join("\n"))}&${more}`;
const established = ["Follow(s1, s2)", "AcceptEpoch(s1)", "AcceptHistory(s1)", "AcceptHistory(s2)"];

test("the ring of a violation stays at its step when the path continues", async () => {
  const rival = established.map((step) => step.replace("s1", "s3").replace("s2", "s4"));
  const broken = [...established, ...rival, "Propose(s2)", "Propose(s4)"];
  const logged = ["s1", "s2", "s3", "s4"].map((server) => `AcceptProposal(${server})`);
  const hash = byHand([...broken, ...logged, "Crash(s1)"], "variant=half-quorum&p.failures=1");
  await served({ hash }, async ({ page, text }) => {
    await text("At step 14");
    const ring = (await page.locator("circle.culprit").first().boundingBox())!;
    const row = (await page.locator(".steps li", { hasText: /^14\D/ }).boundingBox())!;
    expect(ring.y + ring.height / 2 - row.y).toSatisfy((below: number) => below > 0 && below < row.height);
  });
});

test("Undo removes the step that is shown", async () => {
  await served({ hash: byHand(established, "step=2") }, async ({ page, text }) => {
    await page.getByRole("button", { name: "Undo" }).click();
    expect(await text(/^Step \d of [0-3]/)).toContain("Step 1 of 1");
  });
});

test("a step that is not a number shows the last step with its own choices", async () => {
  await served({ hash: byHand(established, "step=abc") }, async ({ text }) => {
    expect(await text("Step 4 of 4")).toContain("A client writes w1");
  });
});

test("what is typed into the form survives a new render", async () => {
  await served({ hash: "#/explore/zab?tab=model" }, async ({ page, go }) => {
    const field = (name: string) => page.getByRole("spinbutton", { name });
    await field("failures").fill("7");
    await go("#/explore/zab?tab=model&p.servers=5");
    await expect.poll(() => field("servers").inputValue()).toBe("5");
    expect(await field("failures").inputValue()).toBe("7");
  });
});

test("the form refuses more servers than the model takes", async () => {
  await served({ hash: "#/explore/zab?tab=model" }, async ({ page }) => {
    for (const [field, value] of [
      ["servers", "9"],
      ["failures", "1"],
    ] as const) {
      await page.getByRole("spinbutton", { name: field }).fill(value);
      await page.keyboard.press("Enter");
    }
    await page.waitForURL(/p\.failures=1/);
    expect(page.url()).not.toContain("p.servers");
  });
});
