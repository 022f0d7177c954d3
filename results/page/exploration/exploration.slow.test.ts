import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect } from "vitest";
import { buildModel, describePath, explore, traceOf } from "../../../checkers/models/index.ts";
import { leaderElectionModel } from "../../../model/recipes/index.ts";
import { zabModel } from "../../../model/zab/index.ts";
import type { ModelDefinition } from "../../../model/index.ts";
import { storeExploration } from "../../exploration/index.ts";
import { pageTests } from "../testing/index.ts";

const { store, served, inlined, test } = pageTests();

const host = { platform: "linux", release: "", architecture: "", processors: 1, memoryBytes: 1, node: "" };

/** Explores a variant and keeps the result as `zabcheck explore` does. Returns its id. */
async function keep(definition: ModelDefinition, variant: string): Promise<string> {
  const result = await explore(definition, { variant });
  const model = buildModel(definition, { variant });
  const { path, ...described } = describePath(model, result.counterexample!);
  const directory = storeExploration(
    store,
    {
      result,
      ...described,
      about: {
        summary: definition.summary,
        variant: definition.variants![variant]!.summary,
        isBuiltIn: true,
      },
      command: `zabcheck explore ${definition.name} --variant ${variant}`,
      startedAt: "2026-01-01T00:00:00.000Z",
    },
    traceOf(model, null, path),
    { zabcheck: "0.1.0", host, seed: 0 },
  );
  return directory.slice(store.length + 1);
}

/** Only the followers of the shortest counterexample may follow. That spares a search of 170,000 states. */
const inTwoPairs: ModelDefinition = {
  ...zabModel,
  build(...given) {
    const model = zabModel.build(...given);
    const [s1, s2, s3, s4] = model.identities[0]!.members;
    const parameters = [
      [s1!, s2!],
      [s3!, s4!],
    ];
    const actions = model.actions.map((each) => (each.name === "Follow" ? { ...each, parameters } : each));
    return { ...model, actions };
  },
};

let halfQuorum = "";
let noProtection = "";

beforeAll(async () => {
  halfQuorum = await keep(inTwoPairs, "half-quorum");
  noProtection = await keep(leaderElectionModel, "no-protection");
});

test("keys, the slider and clicks move along a counterexample, and the address remembers the step", async () => {
  await served({ hash: `#/exploration/${halfQuorum}?pane=step` }, async ({ page, text }) => {
    await text("two orders");
    const now = page.locator(".path-now");
    expect(await now.innerText()).toBe("AcceptProposal(s3)");
    await page.keyboard.press("ArrowLeft");
    expect(await now.innerText()).toBe("AcceptProposal(s4)");
    await page.keyboard.press("Home");
    expect(await now.innerText()).toBe("The initial state");
    await page.getByRole("slider").fill("3");
    expect(await now.innerText()).toBe("AcceptHistory(s1)");
    expect(await page.locator(".changes").innerText()).toMatch(/currentEpoch\[s1\]\s+0 → 1/);
    expect(page.url()).toMatch(/step=3$/);
    await page.getByRole("button", { name: "s3 follows s4" }).click();
    expect(await now.innerText()).toBe("Follow(s3, s4)");
  });
});

test("the diagram has a lane for each server and an arrow for each message", async () => {
  await served({ hash: `#/exploration/${halfQuorum}` }, async ({ page }) => {
    const diagram = page.locator(".space-time");
    await diagram.waitFor();
    expect(await page.locator(".lanes b").allTextContents()).toEqual(["s1", "s2", "s3", "s4"]);
    expect(await page.locator(".lanes .role").allInnerTexts()).toEqual([
      "follower",
      "leader",
      "follower",
      "leader",
    ]);
    expect(await diagram.locator(".epoch text").allTextContents()).toEqual(["1", "1", "1", "1"]);
    expect(await page.locator(".part.marked .part-head > b").allInnerTexts()).toEqual(["s3"]);
    expect(await diagram.locator(".message.received").count()).toBe(18);
    expect(await diagram.locator(".message.waiting").count()).toBe(0);
  });
});

test("the page alone explains the defect: what is expected, what happens instead, and why", async () => {
  await served({ hash: `#/exploration/${halfQuorum}` }, async ({ page, text }) => {
    const all = await text("half of the servers count as a quorum");
    expect(all).toContain("one has delivered everything that the other has delivered.");
    expect(all).toContain("The violation needs that, and also what it does at 2, 4");
    const source = page.getByRole("link", { name: "Follower.processPacket" });
    expect(await source.getAttribute("href")).toContain("/quorum/Follower.java#L");
    await page.getByRole("tab", { name: "Properties" }).click();
    const broken = await page.locator(".property.violated").first().innerText();
    expect(broken).toMatch(/Agreement violated/);
    expect(broken).toMatch(/for\s+s3/);
    await page.getByRole("tab", { name: "Changes" }).click();
    expect(await page.locator(".guards").innerText()).toContain('receive(zab.toFollower, s3, "PROPOSE")');
  });
  await served(
    { hash: `#/exploration/${noProtection}?step=2`, width: 390, scheme: "dark" },
    async ({ page, text }) => {
      const all = await text("From here on, the goal is unreachable.");
      expect(all).toContain("ZooKeeper creates candidate-0 for c1, but the reply is lost.");
      expect(await page.locator(".item.marked").innerText()).toMatch(/candidate-0\s+owner c1/);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
    },
  );
});

test("variables can be hidden, and an expression has a value in every state", async () => {
  await served({ hash: `#/exploration/${halfQuorum}` }, async ({ page, text }) => {
    await text("two orders");
    await page.getByRole("tab", { name: "Variables" }).click();
    await page.getByText("Variables (").click();
    expect(await page.locator(".state").innerText()).toContain("everProposed");
    await page.getByRole("checkbox", { name: "everProposed", exact: true }).uncheck();
    expect(await page.locator(".state").innerText()).not.toContain("everProposed");
    await page
      .getByLabel("Evaluate in every state")
      .fill("Object.values(now.term).filter((term) => term !== null).length");
    await page.getByRole("button", { name: "Evaluate" }).click();
    expect(
      (await page.locator(".expression li").allInnerTexts()).map((line) => line.replace(/\s+/, " ")),
    ).toEqual(["0 0", "1 1", "4 2"]);
    await page.getByLabel("Evaluate in every state").fill("now.constructor.constructor('alert(1)')()");
    await page.keyboard.press("Enter");
    await text("constructor cannot be called here");
  });
});

test("a path is saved as a picture and a text, also from a file on the disk", async () => {
  await inlined(halfQuorum, { hash: `#/exploration/${halfQuorum}` }, async ({ page, text }) => {
    await text("two orders");
    await page.getByRole("tab", { name: "Repeat and save" }).click();
    const saved = async (name: string): Promise<string> => {
      const download = page.waitForEvent("download");
      await page.getByRole("button", { name, exact: true }).click();
      return readFileSync(await (await download).path(), "utf8");
    };
    const picture = await saved("picture (SVG)");
    expect(picture).toMatch(/^<svg .*xmlns="http:\/\/www.w3.org\/2000\/svg"/);
    expect(picture).toContain("9. s2 logs 1:1");
    expect(await saved("text")).toMatch(/^ {2}1\. Follow\(s1, s2\)\n {7}acceptedEpoch\[s2\] +0 {2}-> {2}1/);
  });
});

test("a recipe's diagram shows ZooKeeper, the lost reply, the guards and the goal", async () => {
  await served({ hash: `#/exploration/${noProtection}?pane=step` }, async ({ page, text }) => {
    await text("Enabling conditions");
    await page.getByRole("tab", { name: "Properties" }).click();
    expect(await text("After the last failure")).toMatch(/SomebodyWillLead not reached/);
    const diagram = page.locator(".space-time");
    expect(await page.locator(".lanes b").allTextContents()).toEqual(["c1", "c2", "ZooKeeper"]);
    expect(await diagram.locator(".message.lost title").allTextContents()).toEqual([
      expect.stringMatching(/^Reply to create/),
    ]);
    expect(await diagram.locator(".message.received").count()).toBe(13);
    expect(await diagram.locator(".message.waiting").count()).toBe(0);
  });
});

test("a counterexample has no flaw on a laptop or on a phone, light or dark", async () => {
  for (const [id, scheme] of [
    [halfQuorum, "light"],
    [noProtection, "dark"],
  ] as const) {
    await served({ hash: `#/exploration/${id}`, scheme }, async ({ flaws }) => {
      expect(await flaws(".remark.bad", ".space-time", ".picture .marked")).toEqual([]);
    });
  }
});

test("hostile text in a model's sentences and pictures stays text", async () => {
  const hostile = `<img src=x onerror="document.title='owned'">(\u202E`;
  const file = join(store, halfQuorum, "exploration.json");
  const kept = readFileSync(file, "utf8");
  writeFileSync(file, kept.replaceAll(/s4|leader|NEWEPOCH/g, JSON.stringify(hostile).slice(1, -1)));
  try {
    await served({ hash: `#/exploration/${halfQuorum}` }, async ({ page, text }) => {
      expect(await text("two orders")).not.toContain("\u202E");
      expect(await page.locator(".picture").innerText()).toContain("<img src=x");
      expect(await page.locator("img").count()).toBe(0);
    });
  } finally {
    writeFileSync(file, kept);
  }
});
