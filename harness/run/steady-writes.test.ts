import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readHistory } from "../../checkers/index.ts";
import { EmbeddedCluster } from "../../clusters/index.ts";
import { HistoryRecorder } from "../../results/index.ts";
import { writeSteadily } from "../clients/steady-writes.ts";
import { RunContext } from "../clients/run-context.ts";

/** The time in which a leader of the Docker ensembles notices that it has lost its quorum. */
const noticeMs = 100;

test("whenever a follower dies, something is written at every server before the leader notices", async () => {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-steady-"));
  const cluster = new EmbeddedCluster({ seed: 7, servers: 3 });
  try {
    await cluster.start();
    const recorder = new HistoryRecorder(join(folder, "history.jsonl"), false);
    const times = { sessionTimeoutMs: 2000, requestTimeoutMs: 1300 };
    const context = new RunContext({ cluster, recorder, seed: 7, workers: 2, rate: 1, ...times });
    const writing = writeSteadily(context);
    await context.sleep(3000);
    context.stop();
    await writing;
    recorder.close();
    const { events } = await readHistory(recorder.path);
    for (const server of cluster.servers) {
      const written = events.filter(
        (event) => event.server === server && event.type === "invoke" && event.f === "setData",
      );
      const gapsMs = written.slice(1).map(({ time }, i) => (time - written[i]!.time) / 1e6);
      expect(gapsMs.length).toBeGreaterThan(20);
      expect(Math.max(...gapsMs)).toBeLessThan(noticeMs);
    }
  } finally {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
});
