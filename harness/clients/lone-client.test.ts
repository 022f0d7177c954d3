import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readHistory } from "../../checkers/index.ts";
import { EmbeddedCluster } from "../../clusters/index.ts";
import { HistoryRecorder } from "../../results/index.ts";
import { runLoneClient } from "./lone-client.ts";
import { RunContext } from "./run-context.ts";

/** How many requests the lone client of a run of 8 s sends to each server. */
async function requestsSent(vary: boolean, killsLeader = false): Promise<number[]> {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-lone-"));
  const cluster = new EmbeddedCluster({ seed: 7, servers: 3 });
  onTestFinished(async () => {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  await cluster.start();
  const recorder = new HistoryRecorder(join(folder, "history.jsonl"), false);
  const times = { sessionTimeoutMs: 2000, requestTimeoutMs: 1300 };
  const context = new RunContext({ cluster, recorder, seed: 7, workers: 2, rate: 1, ...times });

  const sending = runLoneClient(context, { time: 8000, vary });
  if (killsLeader) {
    await context.sleep(50);
    const [leader] = [...(await cluster.roles())].find(([, role]) => role === "leader")!;
    await cluster.apply({ kind: "kill", servers: [leader] });
    await cluster.heal();
  }
  await sending;
  recorder.close();

  const { events } = await readHistory(recorder.path);
  const requests = events.filter(({ type, f }) => type === "invoke" && /^(exists|sync|setData)$/.test(f));
  return cluster.servers.map((name) => requests.filter(({ server }) => server === name).length);
}

test("only a varied run has about 2,250 requests, however short it is", async () => {
  expect(await requestsSent(true)).toEqual([751, 751, 751]);
  expect(Math.max(...(await requestsSent(false)))).toBeLessThan(751);
});

test("an election does not end the lone client", async () => {
  expect(Math.min(...(await requestsSent(true, true)))).toBeGreaterThan(700);
});
