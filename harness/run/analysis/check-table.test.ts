import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type Verdict, readHistory } from "../../../checkers/index.ts";
import { type Event, fieldsOf } from "../../../model/index.ts";
import { performIn } from "../../testing/trial.ts";
import { loadWorkload } from "../../workloads/index.ts";
import { checksFor } from "./check-table.ts";
import { evidenceInHistory } from "./evidence.ts";
import { Missing } from "./missing.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-check-table-"));
afterAll(() => rmSync(results, { recursive: true }));

test("a check runs with its evidence, is unknown if that is missing, and is left out if such a run never has it", async () => {
  const verdictsWith = (wire?: true | Missing): Promise<unknown[]> =>
    Promise.all(checksFor({ events: [], wire }).map(async (check) => check.run([])));
  expect(await verdictsWith(true)).toMatchObject([{ name: "wire-protocol", verdict: "holds" }]);
  expect(await verdictsWith(new Missing(""))).toMatchObject([{ name: "wire-protocol", verdict: "unknown" }]);
  expect(await verdictsWith()).toEqual([]);
});

test("without the servers' logs, the history alone checks the responses of the workload api", async () => {
  const run = await performIn(results, "api", { time: "2s", rate: 200, faults: "kill", seed: 1 });
  const { events } = await readHistory(run.history, "zabcheck");
  const failed = async (history: readonly Event[]): Promise<readonly Verdict[]> => {
    const checks = checksFor(evidenceInHistory(history, await loadWorkload("api")));
    const verdicts = await Promise.all(checks.map(async (check) => check.run(history)));
    return verdicts.flat().filter(({ verdict }) => verdict !== "holds");
  };
  expect(await failed(events)).toEqual([]);
  const read = events.findLast(
    ({ type, f, value }) =>
      type === "ok" && f === "getData" && String(fieldsOf(value)["path"]).startsWith("/zabcheck"),
  )!;
  const wrong = await failed(
    events.with(read.index, { ...read, value: { ...fieldsOf(read.value), data: "?" } }),
  );
  expect(wrong.flatMap(({ findings }) => findings)).toContainEqual(
    expect.objectContaining({ kind: "unwritten-data", blame: { all: [read.server] } }),
  );
});
