import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { beforeAll, expect } from "vitest";
import { storedVerdict, type Verdict } from "../../../../checkers/verdicts/verdict.ts";
import type { Finding } from "../../../../model/findings/index.ts";
import { type Event, HistoryBuilder } from "../../../../model/history/index.ts";
import { HistoryRecorder } from "../../../store/recorder.ts";
import { RunDirectory } from "../../../store/run-directory.ts";
import { pageTests } from "../../testing/index.ts";
import { manifestFor } from "../../testing/store.ts";

const { store, served, inlined, test } = pageTests();

const clients = 30;
const zxidOf = (second: number): number => 2 ** 32 + second;
let id = "";

/** In second n, client n reads /a. Faults begin at 1.5 s and at 10.5 s, and a watch fires at 25.5 s. */
function history(): readonly Event[] {
  const builder = new HistoryBuilder();
  for (let second = 0; second < clients; second++) {
    const stat = { version: 77, cversion: 4 };
    builder.at(second * 1e9).invoke(second, "getData", { path: "/a" });
    builder
      .at(second * 1e9 + 1e8)
      .ok(second, { path: "/a", data: "x", stat }, { zxid: zxidOf(second), server: "s1" });
    builder.at(second * 1e9 + 5e8);
    const f = { 1: "partition", 10: "delay" }[second];
    if (f !== undefined)
      builder.add({ process: "faults", type: "info", f, value: { id: second, action: "apply" } });
    if (second === 25)
      builder.add({
        process: "watches",
        type: "info",
        f: "NodeDeleted",
        value: { path: "/gone", process: 24 },
      });
  }
  return builder.events;
}

/**
 * "wrong cversion" begins with a read at 5.1 s, and shows in a snapshot at 20 s. The check of reads has that
 * and an earlier read of a known defect, to which its violation belongs. A watch event and an exit follow.
 */
function verdictsOf(events: readonly Event[]): readonly Verdict[] {
  const operation = (client: number): readonly Event[] => events.filter(({ process }) => process === client);
  const common = { severity: "violation", blame: { all: ["s1"] }, events: [] } as const;
  const wrongRead = (client: number, field: string, more: Partial<Finding>): Finding => {
    const [request, response] = operation(client) as [Event, Event];
    const named = { f: "getData", path: "/a", index: request.index, server: "s1", zxid: zxidOf(client) };
    const values = { expected: { field, value: 8 }, found: { field, value: 4 } };
    return {
      ...common,
      kind: "wrong-read",
      timeNs: response.time,
      events: [request.index, response.index],
      details: { operation: named, path: "/a", ...values, given: [] },
      ...more,
    };
  };
  const difference = { path: "/a", field: "cversion", on: ["snapshot", "log"], values: [-5, 3] };
  const watch = events.find(({ process }) => process === "watches")!;
  const violated = (name: string, findings: readonly Finding[], shown: readonly Event[] = []): Verdict =>
    storedVerdict({
      name,
      verdict: "violated",
      detail: "",
      violation: { summary: `${name} is violated`, events: shown },
      findings,
    });
  return [
    violated("recovery", [
      { ...common, kind: "server-down", blame: { all: ["s2"] }, timeNs: 29e9, details: { server: "s2" } },
    ]),
    violated("watches", [
      {
        ...common,
        kind: "other",
        timeNs: watch.time,
        // The page must add the request of this response.
        events: [operation(13)[1]!.index, watch.index],
        details: { text: "a watch fired" },
      },
    ]),
    violated(
      "reads",
      [
        wrongRead(3, "aversion", { causes: ["ZOOKEEPER-1"] }),
        wrongRead(5, "cversion", {}),
        wrongRead(28, "numChildren", {}),
      ],
      operation(3),
    ),
    violated("digests", [
      {
        ...common,
        kind: "snapshot-differs-from-log",
        timeNs: 20e9,
        details: { server: "s1", file: "snapshot.1", difference },
      },
    ]),
  ];
}

beforeAll(() => {
  const events = history();
  const run = RunDirectory.create(
    store,
    manifestFor({ outcome: "violated", verdicts: verdictsOf(events), clients, logsZeroMs: 0 }),
  );
  const recorder = new HistoryRecorder(run.file("history"), false);
  for (const { index: _, ...event } of events) recorder.append(event);
  recorder.close();
  mkdirSync(join(run.file("servers"), "s2"), { recursive: true });
  writeFileSync(
    join(run.file("servers"), "s2", "server.log"),
    "0.000000 starts\n2.000000 leads in epoch 1\n",
  );
  id = run.path.slice(store.length + 1);
});

/** Waits until the timeline shows these seconds, and less than `lengthMax` in all. */
async function expectInView(page: Page, seconds: readonly number[], lengthMax: number): Promise<void> {
  const isInView = async (): Promise<boolean> => {
    const [from = 0, to = 0] = (await page.innerText(".controls .seen")).split(" to ").map(Number.parseFloat);
    return seconds.every((second) => from <= second && second <= to) && to - from < lengthMax;
  };
  await expect.poll(isInView).toBe(true);
}

async function wordsOf(page: Page, selector: string): Promise<readonly string[]> {
  await page.locator(selector).first().waitFor();
  return (await page.locator(selector).allInnerTexts()).map((text) => text.replaceAll(/\s+/g, " ").trim());
}

test("a run opens at the start of its first incident, with the deepest evidence", async () => {
  await inlined(id, {}, async ({ page, text, flaws }) => {
    await text("At the violation, 5.100 s");
    expect(await wordsOf(page, ".incidents li")).toEqual([
      "1 wrong cversion 5.1 s · s1",
      "2 watches 25.5 s · s1",
      "3 wrong numChildren 28.1 s · s1 · guess: caused by 1",
      "4 server down 29.0 s · s2 · guess: caused by 1",
      "5 ZOOKEEPER-1 3.1 s · s1 · known defect",
    ]);
    expect(await wordsOf(page, ".comparison tr")).toEqual([
      "Field Expected from the log Observed in the snapshot of s1",
      "≠ cversion 3 -5",
    ]);
    // The delay begins before the snapshot, but after the incident.
    await text("The last fault before the incident: partition, at 1.5 s");
    await expectInView(page, [5.1, 20], 30);
    expect(await flaws(".incidents", ".differs", "#timeline .rows")).toEqual([]);
  });
});

test("one click opens another piece of evidence, with its own events, and back returns", async () => {
  await served({ hash: `#/run/${id}` }, async ({ page, text, flaws }) => {
    await page.getByRole("button", { name: "wrong read 5.1 s" }).click();
    await text("The rest of the response");
    expect(await wordsOf(page, ".differs, .rest .field")).toEqual([
      "≠ cversion 8 4",
      'data "x"',
      "version 77",
    ]);
    expect(await wordsOf(page, "#evidence li")).toEqual([
      expect.stringMatching(/^1 5.000 s · c5 .* explained.$/),
    ]);
    await expectInView(page, [5, 5.1], 1);
    expect(await flaws(".differs", "#evidence li")).toEqual([]);
    await page.goBack();
    await text("Observed in the snapshot of s1");
  });
});

test("one click opens another incident, and the lanes of its clients are on a laptop's first screen", async () => {
  await served({ hash: `#/run/${id}?process=2` }, async ({ page, text }) => {
    await page.setViewportSize({ width: 1366, height: 768 });
    await page.getByRole("button", { name: /^2 watches/ }).click();
    await text("NodeDeleted /gone");
    expect((await wordsOf(page, "#evidence li"))[0]).toContain('getData /a → ok data="x" version=77');
    expect(await page.innerText("h1")).toBe("Incident 2 of 5, watches is violated");
    await text("The last fault before the incident: delay, at 10.5 s");
    await expectInView(page, [13, 25.5], 25);
    // The first two lanes have the operations of c13 and of c24, which got the watch event.
    const { x, y, width } = (await page.locator("#timeline .rows").boundingBox())!;
    expect(y + 2 * 19).toBeLessThan(768);
    for (const [lane, client] of [13, 24].entries()) {
      await page.getByRole("button", { name: "Whole run" }).click();
      await expectInView(page, [0, 29], 30);
      await page.mouse.move(x + 120 + ((width - 120) * (client + 0.05)) / 29.1, y + 19 * lane + 9);
      await page.getByRole("tooltip").getByText(`process ${client},`).waitFor();
    }
  });
});

test("a link opens the incident with its title, and an unknown title opens the first", async () => {
  await served({ hash: `#/run/${id}?incident=server+down` }, async ({ page, text, go }) => {
    await text("A guess: it may be a consequence of the incident 'wrong cversion'");
    const bands = page.locator(".timeline > canvas").first();
    const pointAtServer = async (): Promise<string> => {
      const { width, height } = (await bands.boundingBox())!;
      await bands.hover({ position: { x: width - 20, y: height - 8 } });
      return page.innerText("#timeline");
    };
    await expect.poll(pointAtServer).toContain("is down");
    await go(`#/run/${id}?incident=nothing&evidence=2`);
    await text("Observed in the snapshot of s1");
  });
});

test("a verdict leads to its own evidence in each of its incidents", async () => {
  await served({ hash: `#/run/${id}?tab=verdicts` }, async ({ page, text }) => {
    const buttons = page.locator(".verdict", { hasText: /reads/ }).locator(".incident-buttons button");
    await buttons.first().waitFor();
    expect(await buttons.allInnerTexts()).toEqual(["wrong cversion", "wrong numChildren", "ZOOKEEPER-1"]);
    await buttons.first().click();
    await text("The rest of the response");
    await expectInView(page, [5.1], 1);
  });
});
