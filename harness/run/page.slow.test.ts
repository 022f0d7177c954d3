import { execFileSync } from "node:child_process";
import { mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect } from "vitest";
import { readRunManifest, runFiles } from "../../results/index.ts";
import { type Look, pageTests } from "../../results/page/testing/index.ts";
import { main } from "../main.ts";
import { catchPrinted, stdout } from "../testing/printed.ts";

const { store, served, reported, test } = pageTests();
catchPrinted();

test(
  "the page of a run shows what its servers did, and a lost write in the tree",
  { tags: "soak" },
  async () => {
    const run =
      "run register --variant commit-without-quorum --faults partition --time 20s --rate 200 --seed 1";
    expect(await main([...run.split(" "), "--json", "--results", store])).toBe(1);
    const { directory } = JSON.parse(stdout) as { readonly directory: string };
    await served({ hash: `#/run/${relative(store, directory)}` }, async ({ page, text, flaws }) => {
      await page.getByRole("tab", { name: "Verdicts" }).click();
      await page
        .locator(".verdict", { hasText: "writes were lost" })
        .locator(".incident-buttons button")
        .first()
        .click();
      const [, lost = ""] = /lost:\s+setData \S+ "([\d.]+)"/.exec(await text("Why this is a violation"))!;
      await page.waitForURL(/from=/);
      expect(await page.locator(".figures .bad").innerText()).toMatch(/^Lost writes\s+[1-9]/);
      expect(await flaws(".figures", "#timeline .rows", "#evidence li", ".log-lines")).toEqual([]);

      const bands = page.locator(".timeline > canvas").first();
      const pointAtFirstServer = async (): Promise<string> => {
        const { width, height } = (await bands.boundingBox())!;
        await bands.hover({ position: { x: width - 20, y: height / 2 } });
        return page.innerText("#timeline");
      };
      await expect.poll(pointAtFirstServer).toContain("follows s2, epoch 2");

      await text("partition leader-alone: s3 (s3↔s1, s3↔s2), at 4.9");

      await page.getByRole("button", { name: "show operation 1 in the timeline" }).first().click();
      await page.getByText("Show the znodes").click();
      await text("This source has no transaction");
      await page.getByLabel("Read from").selectOption("responses");
      await text("What clients' responses showed");
      const tree = page.locator("#tree");
      await tree.getByRole("button", { name: "Compare" }).click();
      await text("Show all znodes");
      expect(await tree.innerText()).toContain(lost);
    });
  },
);

test("two leaders in a run open as a counterexample", async () => {
  const run = "run leader-election --variant lead-when-notified --time 1s --seed 1";
  expect(await main([...run.split(" "), "--json", "--results", store])).toBe(1);
  const { directory } = JSON.parse(stdout) as { readonly directory: string };
  await served({ hash: `#/run/${relative(store, directory)}` }, async ({ page, text, flaws }) => {
    expect(await text("receives NodeDeleted")).toMatch(
      /closes its session.*receives NodeDeleted.*is now leading/s,
    );
    // Of ten clients, only the two leaders and the one that left have a lane.
    expect(await page.locator(".lanes b").count()).toBe(4);
    expect(await flaws(".state-pane")).toEqual([]);
  });
});

test(
  "the page of a system names its nodes, who led when, and what they wrote",
  { tags: "soak" },
  async () => {
    const candidate = join(import.meta.dirname, "../workloads/nodes/testing/candidate.mjs");
    const words = [
      ["--node", `left,right=echo '<b>up</b>'; ZABCHECK_SESSION_MS=3000 node ${candidate}`],
      ["--probe", 'test -e "$ZABCHECK_DATA/$ZABCHECK_NODE"'],
      ["--schedule", '["freeze node leader", "wait 6s", "heal", "wait 1s", "end"]'],
    ];
    expect(await main(["run", ...words.flat(), "--json", "--results", store])).toBe(1);
    const { directory } = JSON.parse(stdout) as { readonly directory: string };
    await served({ hash: `#/run/${relative(store, directory)}` }, async ({ page, text, flaws }) => {
      expect(await text("both led")).toMatch(/(left|right) and (left|right) both led .* 'freeze node \1'/);
      const [, sent] = / sent (\d+ operations)/.exec(await text("What ran"))!;
      await text(`${sent}, and`);
      await page.getByRole("tab", { name: "Application" }).click();
      await text("What the nodes wrote");
      expect(await page.innerText("#observations")).toMatch(
        /(left|right) and (left|right)\s+[\d.]+\s+[\d.]+/,
      );
      await expect
        .poll(() => page.innerText("#node-output"))
        .toMatch(/<b>up<\/b>.*freeze node \w+.*I lead.*freeze node \w+ ends.*I follow/s);
      await page.getByRole("searchbox", { name: "Search the output" }).fill("follow");
      await expect.poll(() => page.innerText("#node-output")).not.toContain("I lead");
      await page.getByRole("button", { name: "Jump to the violation" }).click();
      const row = page.locator("#node-output tr", { hasText: "both led" });
      await expect.poll(async () => (await row.boundingBox())!.y).toBeLessThan(page.viewportSize()!.height);
      expect(await flaws("#observations", "#node-output")).toEqual([]);
    });
  },
);

test("a diagnosis shows the broken server and the next step on its first screen", async () => {
  const disks = ["zk1", "zk2", "zk3"].map((name) => `examples/broken-ensemble/${name}.tar.gz`);
  const diagnose = (file: string): Promise<number> => main(["diagnose", ...disks, "--report", file]);
  await reported(diagnose, async ({ page, flaws }) => {
    expect(await flaws("tr.marked", ".broken", "#repair li")).toEqual([]);
    expect(await page.locator("tr.marked td:first-child").allInnerTexts()).toEqual(["zk1"]);
    expect(await page.locator("#repair li").first().innerText()).toContain("Copy dataDir");
    for (const tab of await page.getByRole("tab").all()) {
      await tab.click();
      await page.locator("tbody tr, .verdict").first().waitFor();
    }
  });
});

test("the page of a capture counts its sessions, and has no empty figure", async () => {
  const check = (file: string): Promise<number> =>
    main(["check", "clusters/capture/testing/recipes/capture.pcap.gz", "--report", file]);
  await reported(check, async ({ page, text }) => {
    expect(await text("Latency, p99")).toMatch(/Sessions\s+13 /);
    expect(await page.locator(".figures dt").allInnerTexts()).toEqual(["Sessions", "Latency, p99"]);
  });
});

test("the page of a history without a clock or indexes shows the events that its sentence names", async () => {
  const lines = ["invoke write 1", "ok write 1", "invoke read nil", "ok read 2"].map((line) => {
    const [type, f, value] = line.split(" ");
    return `{:process 0 :type :${type} :f :${f} :value ${value}}`;
  });
  const check = (file: string): Promise<number> => {
    writeFileSync(`${file}.edn`, ["; a comment", ...lines].join("\n"));
    return main(["check", `${file}.edn`, "--as", "register", "--report", file]);
  };
  await reported(check, async ({ page, text }) => {
    // It has no times, so it has no latency.
    expect(await text("Why this is a violation")).not.toMatch(/latency|\d\s[mµ]?s\b/i);
    expect(await page.innerText("#evidence .earliest")).toMatch(/lines 4-5\s+read\s+→ ok 2/);
    await page.getByRole("button", { name: "show operation 1 in the timeline" }).first().click();
    expect(await text("Request")).not.toMatch(/took|\d\s[mµ]?s\b/);
  });
});

test("a key stays in the values of its picture, a get is a read, and the nemesis is drawn", async () => {
  const lines = [
    '0 :type :invoke :f :put :key "0" :value "a 0 b"',
    '0 :type :ok :f :put :key "0" :value "a 0 b"',
    ...["start", "start", "stop", "stop"].map((f) => `:nemesis :type :info :f :${f}-partition`),
    '1 :type :invoke :f :get :key "0" :value nil',
    '1 :type :ok :f :get :key "0" :value "x 0 y"',
  ].map((line, at) => `{:time ${at}000000000 :process ${line}}`.replace(":time 0000000000", ":time 0"));
  const check = (file: string): Promise<number> => {
    writeFileSync(`${file}.edn`, lines.join("\n"));
    return main(["check", `${file}.edn`, "--as", "kv", "--report", file]);
  };
  await reported(check, async ({ page, text }) => {
    await expect
      .poll(() => page.locator(".znode a:has(.read) text").allTextContents())
      .toContainEqual(expect.stringContaining("x 0 y"));
    await page.getByRole("button", { name: "Whole run" }).click();
    await page.getByText("in view, as text").click();
    await text(/^2\.0+ s faults: start-partition/);
  });
});

test("a proof has the terminal's sentence, and the failed and unanswered operations in it", async () => {
  const lines = [
    ...["3 invoke cas [0 2]", "3 fail cas [0 2]", "0 invoke read nil", "0 ok read nil"],
    ...["1 invoke write 2", "2 invoke write 4", "1 info write 2", "2 info write 4"],
    ...[2, 4, 2].flatMap((value) => ["11 invoke read nil", `11 ok read ${value}`]),
  ].map((line) => line.replace(/(\d+) (\w+) (\w+) (.*)/, "{:process $1 :type :$2 :f :$3 :value $4}"));
  const check = (file: string): Promise<number> => {
    writeFileSync(`${file}.edn`, lines.join("\n"));
    return main(["check", `${file}.edn`, "--as", "cas-register", "--verbose", "--report", file]);
  };
  await reported(check, async ({ page, text }) => {
    await text("Why this is a violation");
    expect(await page.locator("#evidence li .note:first-child").allInnerTexts()).toEqual([
      "process 3 · lines 1-2",
      "process 1 · line 5",
      "process 2 · line 6",
      ...["9-10", "11-12", "13-14"].map((numbers) => `process 11 · lines ${numbers}`),
    ]);
    // The old value of a cas is not a key, after which the picture would be named.
    await text("The operations involved");
    const sentence = await page.innerText("#evidence .seen");
    expect(sentence).toMatch(/unanswered write 2 .* and write 4 .* the cas of that value/);
    expect(stdout).toContain(sentence);
  });
});

test(
  "a red night prints an entry that accepts an incident, whose link then still opens it",
  { tags: "soak" },
  async () => {
    const plan = join(store, "..", "plan.json");
    const triage = join(store, "..", "triage.json");
    const job = { workloads: ["register"], variant: "commit-without-quorum", faults: ["partition"] };
    writeFileSync(
      plan,
      JSON.stringify({ name: "red", runs: [{ ...job, seeds: [8], time: "30s", rate: 100 }] }),
    );
    const night = ["nightly", plan, "--fresh", "--results", store];
    expect(await main(night)).toBe(1);
    // The second incident has its evidence, too.
    expect(stdout.replaceAll(/\s+/g, " ")).toContain("the data watch on /zabcheck/register-0, set by");
    const latest = (): Look => ({
      hash: `#/nightly/${relative(store, realpathSync(join(store, "nightly-red", "latest")))}`,
    });
    await served(latest(), async ({ page, text }) => {
      expect(await text("What failed")).toContain("A session gets no other event.");
      const entry = await page
        .locator(".failure", { hasText: "missed watch event" })
        .last()
        .locator("details pre")
        .last()
        .textContent();
      writeFileSync(triage, entry!.replace("YOUR-ISSUE", "OPS-2"));
    });
    expect(await main([...night, "--triage", triage])).toBe(1);
    await served(latest(), async ({ page, text }) => {
      const head = page.locator(".failure-head", { hasText: "OPS-2" });
      expect(await head.innerText()).not.toContain("new");
      await head.getByRole("link", { name: "report" }).click();
      await text("Incident 2 of 2, missed watch event");
    });
  },
);

/** Explores Zab, and returns the address of its page. */
async function explored(options: string): Promise<string> {
  await main(["explore", "zab", ...options.split(" "), "--processors", "1", "--results", store]);
  return `#/exploration/${relative(store, realpathSync(join(store, "explore-zab", "latest")))}`;
}

test("the page of a witness says what it has reached", async () => {
  await served({ hash: await explored("--servers 2 --show TwoEpochsCommit") }, async ({ page, text }) => {
    await text("A server delivers transactions of two epochs");
    expect(await page.innerText("h1")).not.toMatch(/propert/);
  });
});

test("the page of a simulation shows an ordinary walk", async () => {
  await served({ hash: await explored("--simulate --walks 1 --depth 7") }, async ({ page, text }) => {
    await page.getByRole("tab", { name: "A random walk" }).click();
    await text("7 of 7");
  });
});

test(
  "a liveness violation names the steps that are never taken, as the terminal does",
  { tags: "soak" },
  async () => {
    await served({ hash: await explored("--variant silent-commits --verbose") }, async ({ text }) => {
      const [starved] = /enabled and never taken: .*/.exec(stdout)!;
      expect(await text("everything can stop forever")).toContain(starved);
    });
  },
);

test("the history of a model has the numbers of the events that its verdict cites", async () => {
  await served(
    { hash: `${await explored("--variant stale-read")}?tab=histories` },
    async ({ page, text }) => {
      await text("A history that violates");
      const numbers = await page.locator(".history").first().locator("td:first-child").allInnerTexts();
      expect(numbers).toEqual(numbers.map((_, index) => String(index)));
    },
  );
});

for (const [unfit, advice] of [
  [[], "With --patches all, the servers get a patch for it"],
  [[{ name: "ZOOKEEPER-4882", reason: "a rule did not fit" }], "Its patch does not fit these servers"],
] as const) {
  test(`the page of a run that has met a known defect says: ${advice}`, async () => {
    const directory = join(store, `unfit-${unfit.length}`);
    mkdirSync(directory, { recursive: true });
    const archive = join(import.meta.dirname, "analysis/testing/runs/4882-disk-full.tar.gz");
    execFileSync("tar", ["-xzf", archive, "-C", directory]);
    const manifest = readRunManifest(directory);
    const build = { ...manifest.build, patches: { loaded: [], unfit } };
    writeFileSync(join(directory, runFiles.manifest), JSON.stringify({ ...manifest, build }));
    const check = async (path: string) => expect(await main(["check", directory, "--report", path])).toBe(3);
    await reported(check, async ({ page, text }) => {
      await page.getByRole("tab", { name: "Verdicts" }).click();
      expect((await text(advice)).includes("--patches all")).toBe(unfit.length === 0);
    });
  });
}
