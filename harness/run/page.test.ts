import { relative } from "node:path";
import { expect } from "vitest";
import { pageTests } from "../../results/page/testing/index.ts";
import { main } from "../main.ts";
import { catchPrinted, stdout } from "../testing/printed.ts";

const { store, served, test } = pageTests();
catchPrinted();

test("the page of a run shows what its servers did, and a lost write in the tree", async () => {
  const run = "run register --defect commit-without-quorum --faults partition --time 20s --rate 200 --seed 1";
  expect(await main([...run.split(" "), "--json", "--results", store])).toBe(1);
  const { directory } = JSON.parse(stdout) as { readonly directory: string };
  await served({ hash: `#/run/${relative(store, directory)}` }, async ({ page, text, picture }) => {
    const [, lost = ""] = /writes were lost: `([\d.]+)`/.exec(await text("Why this is a violation"))!;
    await page.waitForURL(/from=/);
    await picture("report", { height: 1560 });

    const bands = page.locator(".timeline > canvas").first();
    const pointAtFirstServer = async (): Promise<string> => {
      const { width, height } = (await bands.boundingBox())!;
      await bands.hover({ position: { x: width - 20, y: height / 2 } });
      return page.innerText("#timeline");
    };
    await expect.poll(pointAtFirstServer, { timeout: 60_000 }).toContain("follows server-2, epoch 2");

    await page.getByRole("button", { name: "show operation 1 in the timeline" }).first().click();
    await page.getByText("The tree then").click();
    await text("This source has no transaction");
    await page.getByLabel("Read from").selectOption("answers");
    await text("What clients' answers showed");
    const tree = page.locator("#tree");
    await tree.getByRole("button", { name: "Compare" }).click();
    await text("Show all znodes");
    expect(await tree.innerText()).toContain(lost);
  });
});
