import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { readHistory } from "../../../checkers/index.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { parseFaultEvent } from "../../../model/index.ts";
import { performIn } from "../../testing/trial.ts";

const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("a learner that stalls in a SNAP"), () => {
  test("is held until the others have answered writes, which stock servers do", async () => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-stalled-snap-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const { manifest, history } = await performIn(results, "register", {
      cluster: "docker",
      dimensions: "small-buffers,bulk-data",
      schedule: [{ startMs: 1000, holdMs: 100, family: "stalled-snap", plan: { first: 0 } }],
      time: "2s",
      rate: 50,
      clients: 3,
    });
    expect(manifest.evidence?.faults.find(({ id }) => id === 0)?.outcome).toBe("applied");
    expect(manifest.verdicts.filter(({ verdict }) => verdict === "violated")).toEqual([]);

    const { events } = await readHistory(history, "zabcheck");
    const [applied, undo] = ["applied", "undo"].map((action) =>
      events.findIndex(
        (event) => parseFaultEvent(event)?.id === 0 && parseFaultEvent(event)?.action === action,
      ),
    );
    const lateNs = events[applied!]!.time + 3e9;
    const late = events.slice(applied, undo).filter(({ time }) => time > lateNs);
    const serving = late
      .filter(({ type, f }) => type === "ok" && f === "setData")
      .map(({ server }) => server);
    expect(new Set(serving).size).toBe(2);
  });
});
