import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import type { StoredFinding } from "../../../model/findings/index.ts";
import type { Verdict } from "../../../checkers/index.ts";
import { storedFinding } from "../../../checkers/verdicts/sentences/index.ts";
import { type Event, HistoryBuilder } from "../../../model/history/index.ts";
import { clientSessionDraft } from "../../../model/recipes/index.ts";
import { renderRun } from "../../site/index.ts";
import type { RunManifest } from "../../store/manifest.ts";
import { HistoryRecorder } from "../../store/recorder.ts";
import { RunDirectory } from "../../store/run-directory.ts";
import { pageTests } from "../testing/index.ts";
import { manifestFor } from "../testing/store.ts";

const { store, served, inlined, test } = pageTests();

const hostile = `</script><script>document.title="owned"</script>\u202Egnp.exe`;
let id = "";

/** Four clients on three znodes, a fault, and a read that misses an acknowledged write. */
function history(): readonly Event[] {
  const builder = new HistoryBuilder();
  const fault = { process: "faults", type: "info", f: "kill" } as const;
  for (let i = 0; i < 400; i++) {
    const process = i % 4;
    const path = `/znode-${i % 3}`;
    builder.at(i * 10_000_000);
    if (i === 100) {
      const plan = { target: "leader" };
      const killed = { kind: "kill", servers: ["s2"] };
      builder.add({ ...fault, value: { id: 0, action: "apply", plan, fault: killed } });
    }
    if (i === 200) builder.add({ ...fault, value: { id: 0, action: "undone" } });
    const evidence = { server: `s${(i % 3) + 1}`, zxid: 4294967296 + i };
    if (i % 5 === 0) {
      const written = { path, data: i === 300 ? hostile : `value ${i}`, version: -1 };
      builder.invoke(process, "setData", written).at(i * 10_000_000 + 6_000_000);
      if (i % 50 === 0) builder.fail(process, written, { ...evidence, error: "BadVersion" });
      else builder.ok(process, written, evidence);
    } else {
      builder.invoke(process, "getData", { path }).at(i * 10_000_000 + 3_000_000);
      builder.ok(process, { path, data: `value ${i - 4}` }, evidence);
    }
  }
  return builder.events;
}

beforeAll(() => {
  const events = history();
  const invoked = events.filter(
    ({ f, value }) => f === "setData" && JSON.stringify(value).includes("value 305"),
  );
  const read = events.filter(({ time }) => time >= 3_070_000_000 && time < 3_080_000_000);
  const verdict: Verdict = {
    name: "acknowledged-writes",
    verdict: "violated",
    meaning: "A write that was acknowledged is never lost.",
    detail: "a write was lost",
    violation: {
      summary: "The write of `305` was lost, and `a`b` too.",
      events: [...invoked, ...read],
      earliest: read[1]!,
    },
  };
  ({ id } = storeRun(events, { outcome: "violated", verdicts: [verdict], operations: 400 }));
});

/**
 * Write n sets /a to "value n", has the zxid 1:n, and ends at n s. Write 3 is a violation. Two servers log in
 * between.
 */
function storeRunWithLogs(): string {
  const builder = new HistoryBuilder();
  const logs = { s1: "", s2: "" };
  for (let n = 1; n <= 9; n++) {
    const zxid = 2 ** 32 + n;
    const write = { path: "/a", data: `value ${n}` };
    const stat = {
      czxid: 1,
      mzxid: zxid,
      pzxid: 1,
      ctime: 0,
      mtime: 0,
      version: n,
      cversion: 0,
      aversion: 0,
      ephemeralOwner: "0x0",
      dataLength: 7,
      numChildren: 0,
    };
    builder.at(n * 1e9 - 1e8).invoke(0, "setData", write);
    builder.at(n * 1e9).ok(0, { ...write, stat }, { zxid });
    logs[n % 2 === 0 ? "s2" : "s1"] +=
      `2026-01-02 00:00:0${n},500 [myid:1] - WARN  [main:Learner@1] - after write ${n}\njava.io.IOException: ${hostile}\n`;
  }
  const violation = { summary: "It is wrong.", events: builder.events.slice(4, 6) };
  const { id, run } = storeRun(builder.events, {
    seed: 4,
    outcome: "violated",
    verdicts: [{ name: "rule", verdict: "violated", detail: "", violation }],
    cluster: { kind: "docker", version: "3.9.5", servers: ["s1", "s2"], voters: ["s1", "s2"] },
    logsZeroMs: Date.parse("2026-01-02T00:00:00Z"),
  });
  for (const [server, text] of Object.entries(logs)) {
    mkdirSync(join(run.file("servers"), server), { recursive: true });
    writeFileSync(join(run.file("servers"), server, "server.log"), text);
  }
  return id;
}

/** Expects the znodes, the server logs and the timeline of that run to show this time. */
async function expectMoment(page: Page, seconds: number): Promise<void> {
  await page.getByRole("tab", { name: "Znodes" }).click();
  await expect.poll(() => page.innerText("#tree tbody")).toContain(`value ${Math.floor(seconds)}`);
  await page.getByRole("tab", { name: "Server logs" }).click();
  await expect
    .poll(() => page.innerText(".log-moment + .log-line"))
    .toContain(`after write ${Math.round(seconds)}`);
  const isInView = async (): Promise<boolean> => {
    const { from, to } = Object.fromEntries(await parameters(page));
    return Number(from) < seconds && seconds < Number(to);
  };
  await expect.poll(isInView).toBe(true);
}

function storeRun(events: readonly Event[], facts: Partial<RunManifest>): { id: string; run: RunDirectory } {
  const run = RunDirectory.create(store, manifestFor(facts));
  const recorder = new HistoryRecorder(run.file("history"), false);
  for (const { index: _, ...event } of events) recorder.append(event);
  recorder.close();
  return { id: run.path.slice(store.length + 1), run };
}

async function parameters(page: Page): Promise<URLSearchParams> {
  return new URLSearchParams(((await page.evaluate("location.hash")) as string).split("?")[1]);
}

/** Clicks the operations canvas; x and y are fractions of its size. */
async function clickOperations(page: Page, x: number, y: number): Promise<void> {
  const canvas = page.locator("#timeline .rows canvas");
  const box = (await canvas.boundingBox())!;
  await canvas.click({ position: { x: box.width * x, y: box.height * y } });
}

test("a violation opens in focus, and its operations lead to their events", async () => {
  await served({ hash: `#/run/${id}` }, async ({ page, text }) => {
    const seen = await text("Why this is a violation");
    expect(seen).toContain("Guaranteed by acknowledged-writes: A write that was acknowledged is never lost.");
    expect(seen).toContain("400 operations");
    await page.locator(".znode svg text", { hasText: "setData" }).first().waitFor();
    expect(await page.locator(".says").innerText()).toBe("The write of 305 was lost, and `a`b` too.");
    await page.setViewportSize({ width: 480, height: 900 });
    await page.locator(".znode a text", { hasText: /…$/ }).first().waitFor();
    const overflow = `[...document.querySelectorAll(".znode a text")].filter((label) =>
      label.getComputedTextLength() + 6 > label.parentNode.width.baseVal.value).length`;
    expect(await page.evaluate(overflow)).toBe(0);
    // The address names the moment.
    await page.waitForURL(/from=/);
    const { from, to } = Object.fromEntries(await parameters(page)) as { readonly [name: string]: string };
    expect(Number(from)).toBeGreaterThan(2.9);
    expect(Number(to)).toBeLessThan(3.3);
    await page.getByRole("button", { name: "show operation 1 in the timeline" }).first().click();
    expect(await text("Request")).toContain('"data": "value 305"');
    await page.getByRole("button", { name: "Next" }).first().click();
    await text("event 620");
    await page.keyboard.press("Escape");
    await page.getByText("Request").waitFor({ state: "detached" });
  });
});

test("one moment drives the timeline, the znodes and the server logs, whichever of them selects it", async () => {
  await inlined(storeRunWithLogs(), {}, async ({ page, text, flaws }) => {
    await text("3.000 s: the violation");
    expect(await flaws("#timeline", ".log-moment")).toEqual([]);
    await expectMoment(page, 3);

    await page.getByRole("button", { name: "6.500 s" }).click();
    await expectMoment(page, 6.5);

    await page.getByRole("tab", { name: "Znodes" }).click();
    await page.getByRole("button", { name: "previous zxid" }).click();
    await expectMoment(page, 5);

    await page.getByRole("button", { name: "Go to the violation" }).click();
    await expectMoment(page, 3);

    await page.getByRole("button", { name: "show operation 1" }).click();
    await page.getByRole("button", { name: "Previous of this process" }).click();
    await expectMoment(page, 2);

    await page.getByRole("button", { name: "Whole run" }).click();
    await text("0.00 s to 9.00 s");
    await clickOperations(page, 0.93, 0.5);
    await text("At the selected time, 8.");
    await expectMoment(page, 8.25);

    await page.getByLabel("log of").selectOption("s2");
    await expect.poll(() => page.locator(".log-line").count()).toBe(4);
    await page.locator(".log-line summary").last().click();
    expect(await page.innerText(".log-lines")).toMatch(/server.log:7\n.*Learner@1.*\njava.io.*<U\+202E>/);
  });
});

test("a run shows no tab or figure for which it has no data", async () => {
  const { id } = storeRun(new HistoryBuilder().invoke(0, "read").at(1e6).ok(0, 1).events, { seed: 5 });
  await served({ hash: `#/run/${id}` }, async ({ page, text }) => {
    await text("Latency, p99");
    expect(await page.locator(".figures dt").allInnerTexts()).toEqual(["Latency, p99"]);
    expect(await page.locator("#moment [role=tab]").allInnerTexts()).toEqual(["Latency and throughput"]);
  });
});

test("rows, filters and the search change what is shown, and a link shows the same", async () => {
  await served({ hash: `#/run/${id}?from=0&to=4` }, async ({ page, text, go }) => {
    const rows = page.locator("#timeline .rows");
    await rows.and(page.getByLabel(/^400 operations in 4 rows/)).waitFor();
    await page.getByRole("button", { name: "Filters" }).click();
    await page.getByLabel("server", { exact: true }).first().check();
    await rows.and(page.getByLabel(/in 3 rows/)).waitFor();
    await page.getByRole("combobox", { name: "outcome" }).selectOption("fail");
    await rows.and(page.getByLabel(/^8 operations/)).waitFor();
    await page.getByRole("combobox", { name: "znode" }).selectOption("/znode-1");
    await rows.and(page.getByLabel(/^2 operations/)).waitFor();
    await page.getByRole("searchbox").fill("value 36");
    await page.getByRole("button", { name: "Find" }).click();
    await text("in 10 operations");
    await page.getByRole("button", { name: "next match" }).click();
    expect(await text("Request")).toContain("value 36");
    await go(`#/run/${id}?event=602`);
    expect(await text("gnp.exe")).toContain("</script><script>document.title");
    expect(await text("Request")).toContain("<U+202E>gnp.exe");
    expect(await page.title()).toBe("register on embedded: violated");
  });
});

test("the search finds what a report cites", async () => {
  await served({ hash: `#/run/${id}` }, async ({ page, text }) => {
    // The card has both events of its operation, because a sentence may cite either.
    await text("events 612-613");
    const find = async (cited: string): Promise<string> => {
      await page.getByRole("searchbox").fill("");
      await page.locator(".search [role=status]").waitFor({ state: "detached" });
      await page.getByRole("searchbox").fill(cited);
      await page.getByRole("button", { name: "Find" }).click();
      return page.locator(".search [role=status]", { hasText: /^in / }).innerText();
    };
    const counts = {
      "1:305": 1,
      c1: 100,
      "process 2": 100,
      setData: 80,
      "setData /znode-0": 27,
      'setData /znode-2 "value 305"': 1,
      'setData data="value 305" → ok': 1,
      "event 613": 1,
      "Event 613": 1,
      C1: 100,
      "client 1": 100,
      " /znode-0 ": 134,
    };
    for (const [cited, count] of Object.entries(counts))
      expect(await find(cited), cited).toMatch(new RegExp(`^in ${count} op`));
    await find("613");
    await page.getByRole("button", { name: "Go to event 613" }).click();
    expect(await text("Request")).toContain('"data": "value 305"');

    expect(await find("event 200")).toBe("in 0 operations");
    expect(await page.innerText(".found-event")).toContain("faults info kill");
    await page.getByRole("button", { name: "Go to event 200" }).click();
    await text("At the selected time, 1.000 s");

    expect(await find("kill")).toBe("in 0 operations");
    await page.getByRole("button", { name: "Go to event 200" }).waitFor();
    await page.evaluate(() => (location.hash = location.hash.replace("find=kill", "find=c1")));
    await text("in 100 operations");
    expect(await page.getByRole("searchbox").inputValue()).toBe("c1");
  });
});

test("a partition names its links, and draws them between the rows of its servers", async () => {
  const pictures = new Set<string>();
  for (const [cuts, named] of [
    [[["s1", "s2"]], "s1→s2"],
    [[["s2", "s1"]], "s2→s1"],
  ] as const) {
    const value = { id: 0, action: "apply", plan: { shape: "one-way" }, fault: { kind: "partition", cuts } };
    const builder = new HistoryBuilder().add({ process: "faults", type: "info", f: "partition", value });
    const { id, run } = storeRun(builder.invoke(0, "sync", null).at(2e9).ok(0, null).events, {
      logsZeroMs: 0,
    });
    for (const server of ["s1", "s2"]) {
      mkdirSync(join(run.file("servers"), server), { recursive: true });
      writeFileSync(join(run.file("servers"), server, "server.log"), "0.000000 starts\n");
    }
    await served({ hash: `#/run/${id}` }, async ({ page, text }) => {
      const canvas = page.locator(".timeline > canvas").first();
      await expect.poll(async () => (await canvas.boundingBox())?.height).toBeGreaterThan(80);
      // The rows of the two servers, without the fault's label above them.
      const { x, y, width, height } = (await canvas.boundingBox())!;
      const clip = { x, y: y + height - 40, width, height: 40 };
      pictures.add((await page.screenshot({ clip })).toString("base64"));
      await page.getByText("in view, as text").press("Enter");
      await text(`partition one-way (${named})`);
    });
  }
  expect(pictures.size).toBe(2);
});

test("the timeline moves by hand, by keyboard and by its buttons, also on a small dark screen", async () => {
  const small = { hash: `#/run/${id}?from=1&to=2`, width: 390, scheme: "dark" } as const;
  await served(small, async ({ page, text }) => {
    await text("1.00 s to 2.00 s");
    const rows = page.locator("#timeline .rows");
    await rows.focus();
    // Each key comes while the last one's movement is still under way.
    for (const key of ["ArrowRight", "ArrowRight", "ArrowLeft"]) await page.keyboard.press(key);
    await text("1.25 s to 2.25 s");
    await page.keyboard.press("Enter");
    await text(/"data": "value 125"/);
    await page.keyboard.press("Escape");
    await page.keyboard.press("Home");
    await text("0.00 s to 3.99 s");
    await page.getByRole("button", { name: "Go to the violation" }).click();
    await text(/^3\.0\d+ s to 3\.\d+ s$/);
    await page.getByRole("button", { name: "Whole run" }).click();
    await text("0.00 s to 3.99 s");
    await clickOperations(page, 0.6, 0.3);
    await text("Request");
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
  });
});

test("a large history opens from its columns, unless it has changed since", async () => {
  const ballast = { process: "watches", type: "info", f: "event", value: "x".repeat(500_000) } as const;
  const events = [...history(), ...Array.from({ length: 33 }, () => ({ ...ballast, index: 0, time: 4e9 }))];
  const { id, run } = storeRun(events, { seed: 2 });
  await renderRun(run.path);
  // Without its header, the history cannot be read from the start. So the operations must come from the
  // columns.
  writeFileSync(run.file("history"), "X", { flag: "r+" });
  const look = { hash: `#/run/${id}?find=value+36` };
  for (const open of [served, inlined.bind(undefined, id)]) {
    await open(look, async ({ page, text }) => {
      await text("in 10 operations");
      await page.getByLabel(/^400 operations in/).waitFor();
      await page.getByRole("button", { name: "next match" }).click();
      await text(/"data": "value 36/);
    });
  }
  appendFileSync(run.file("history"), "\n");
  await served(look, async ({ text }) => {
    await text("this is not a history of zabcheck");
  });
});

test("messages between servers are arrows that say what they carry", async () => {
  const builder = new HistoryBuilder().invoke(0, "sync", null).at(2e9).ok(0, null);
  const { id, run } = storeRun(builder.events, { seed: 3, logsZeroMs: 0, messagesZeroMs: 5000 });
  for (const server of ["s1", "s2"]) {
    mkdirSync(join(run.file("servers"), server), { recursive: true });
    writeFileSync(join(run.file("servers"), server, "server.log"), "0.000000 starts\n");
  }
  const pictures: string[] = [];
  for (const type of ["PING", "COMMIT"]) {
    writeFileSync(run.file("messages"), `rules 1\n6999.000 pass 2>1 2888 2.1 6 ${type} 100000001\n`);
    await served({ hash: `#/run/${id}` }, async ({ page, text }) => {
      const canvas = page.locator(".timeline > canvas").first();
      await expect.poll(async () => (await canvas.boundingBox())?.height).toBeGreaterThan(50);
      pictures.push((await canvas.screenshot()).toString("base64"));
      if (type === "PING") return;
      const { width, height } = (await canvas.boundingBox())!;
      await canvas.hover({ position: { x: width - 3, y: height - 5 } });
      await text("s2 to s1: COMMIT 1:1");
      await page.getByText("in view, as text").press("Enter");
      await page.locator("details").getByText("s2 to s1: COMMIT").waitFor();
    });
  }
  expect(new Set(pictures).size).toBe(2);
});

test("two leaders open at the step that has both, and not at the fault before it", async () => {
  const builder = new HistoryBuilder();
  for (const client of [0, 1]) builder.add(clientSessionDraft(client, "session", `0x${client + 1}`));
  const claim = (process: string): HistoryBuilder =>
    builder.invoke(process, "lead").ok(process).add({ process, type: "info", f: "believes", value: null });
  claim("client-0").add({ process: "program-0", type: "info", f: "cut", value: null });
  const { events } = claim("client-1");
  const claims = events.filter(({ f }) => f === "believes").map(({ index }) => index);
  const finding = {
    kind: "two-holders",
    severity: "violation",
    blame: { oneOf: [] },
    events: claims,
    summary: "Both lead",
  } as const;
  const verdicts = [{ name: "OneLeader", verdict: "violated", detail: "", findings: [finding] }] as const;
  const { id } = storeRun(events, { outcome: "violated", verdicts });
  await served({ hash: `#/run/${id}` }, async ({ page, text }) => {
    await text("c0 is partitioned from the servers");
    expect(await page.innerText(".steps [aria-current]")).toContain("c1 is now leading");
  });
});

test("an exception without a frame says what has failed", async () => {
  const place = "FileTxnLog.commit before FileChannel.force";
  const details = { server: "s1", place, copy: "s1-1", exception: "java.io.IOException: CRC check failed" };
  const findings = [
    storedFinding({
      kind: "crash-prevents-start",
      severity: "violation",
      blame: { all: ["s1"] },
      events: [],
      details,
    }),
  ];
  const verdicts = [{ name: "crash-states", verdict: "violated", detail: "", findings }] as const;
  await served({ hash: `#/run/${storeRun([], { outcome: "violated", verdicts }).id}` }, async ({ page }) => {
    expect(await page.innerText("h1")).toMatch(
      /^Cannot start after a crash in FileTxnLog.commit:\s+IOException/,
    );
  });
});

const ack = { from: "s1", to: "s2", text: "ACK 1:250" };
const expiry = {
  index: 9999,
  time: 2.5e9,
  process: "sessions",
  type: "info",
  f: "session-expired",
  value: null,
} as const;
const withoutOperations: { readonly [what: string]: Partial<Verdict> } = {
  "a message": {
    messages: [
      { ...ack, time: 2.4 },
      { ...ack, time: 2.5, isUnexplained: true },
    ],
  },
  "an event of a session": { violation: { summary: "It is wrong.", events: [expiry], earliest: expiry } },
  "a line in a server's log": { violation: { summary: "It is wrong.", events: [], time: 2.5e9 } },
  "a disk": {
    findings: [
      {
        kind: "hole-in-log",
        severity: "violation",
        blame: { all: ["s2"] },
        timeNs: 2.5e9,
        zxid: 0x1_0000_00fa,
        events: [],
        summary: "s2 lacks 1:250",
      } as StoredFinding,
    ],
  },
};

for (const [what, evidence] of Object.entries(withoutOperations).filter((_, at) => sized(at === 0, true))) {
  test(`a violation by ${what} opens in focus, too`, async () => {
    const violation = { summary: "It is wrong.", events: [] };
    const verdicts: readonly Verdict[] = [
      { name: "rule", verdict: "violated", detail: "", violation, ...evidence },
      { name: "disks", verdict: "holds", detail: "", counts: { acknowledged: 72 } },
    ];
    const { id } = storeRun([...history(), { ...expiry, time: 60e9 }], { outcome: "violated", verdicts });
    await served({ hash: `#/run/${id}` }, async ({ page, text }) => {
      expect(await text("The last fault before the incident: kill")).toContain("0 of 72 acknowledged");
      await expect.poll(async () => Number((await parameters(page)).get("to") ?? 60)).toBeLessThan(11);
      const { from, to } = Object.fromEntries(await parameters(page));
      expect([Number(from) < 2.5, Number(to) > 2.5]).toEqual([true, true]);
    });
  });
}

test("the verdicts name the checks that lack their evidence", async () => {
  const verdicts: readonly Verdict[] = [{ name: "rule", verdict: "holds", detail: "" }];
  const { id } = storeRun(history(), { outcome: "holds", verdicts, withoutEvidence: ["disks", "restores"] });
  await served({ hash: `#/run/${id}?tab=verdicts` }, async ({ text }) => {
    expect(await text("Not checked, for lack of evidence")).toContain("disks, restores.");
  });
});
