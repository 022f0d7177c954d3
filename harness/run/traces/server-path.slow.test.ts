import { expect, test } from "vitest";
import { buildModel, decodePath, namedWalk, traceOf } from "../../../checkers/models/index.ts";
import { readHistory } from "../../../checkers/index.ts";
import { type Event, defaultRelease, evaluateInvariant } from "../../../model/index.ts";
import { coveringPaths, takePath, zookeeperModel } from "../../../model/zookeeper/index.ts";
import { parseRunSpec } from "../parse-spec.ts";
import { builtInTrace, compareServers, scheduleOfTrace } from "./server-path.ts";

/**
 * Histories of `run register --cluster docker --schedule model:truncation` on 3.10.0, the second with
 * `--mutant m18`.
 */
async function recorded(name: "stock" | "m18"): Promise<readonly Event[]> {
  return (await readHistory(`${import.meta.dirname}/testing/truncation-${name}.jsonl.gz`)).events;
}

function compare(history: readonly Event[], trace = builtInTrace("truncation", "3.10.0")) {
  return compareServers(trace, scheduleOfTrace(trace), history);
}

test("the built-in paths have schedules, break no invariant, and take all actions but six", () => {
  const taken = Object.keys(coveringPaths).flatMap((name) => {
    const trace = builtInTrace(name, defaultRelease);
    expect(scheduleOfTrace(trace).checkpoints.length).toBeGreaterThan(1);
    const { invariants = [] } = zookeeperModel.build(trace.parameters);
    const last = decodePath(trace.counterexample).states.at(-1);
    expect(invariants.filter((each) => evaluateInvariant(each, last as never) === false)).toEqual([]);
    return trace.counterexample.steps.map(({ action }) => action);
  });
  const all = buildModel(zookeeperModel, {}).actions.map(({ name }) => name);
  expect(all.filter((name) => !taken.includes(name))).toEqual([
    "DiskErrorInGetEpochToPropose",
    "AckProposalBeforeNewLeader",
    "ProposeInStartZkServer",
    "OrphanedSyncRequestProcessor",
    "OrphanedCommitProcessor",
    "Upgrade",
  ]);
});

test("stock servers agree with the model", async () => {
  expect(compare(await recorded("stock"))).toMatchObject([
    { verdict: "holds", coverage: { examined: 11 } },
    { verdict: "holds", coverage: { examined: 9, skipped: 0 } },
  ]);
});

test("a server that ignores TRUNC differs in its log and in its responses", async () => {
  expect(compare(await recorded("m18"))).toMatchObject([
    { verdict: "violated", evidence: { ensemble: "a read at s1 sees [1:2 1:3 1:4 1:5 2:1]" } },
    { verdict: "violated", evidence: { ensemble: expect.stringContaining("[1:2 1:3 1:4 1:5 2:1]") } },
  ]);
});

test("a model that sends SNAP too early differs in a log, which is undecided for a path of the user's", async () => {
  const path = coveringPaths["truncation"]!;
  const model = buildModel(zookeeperModel, { parameters: { ...path.parameters, committedLog: 1 } });
  const walk = namedWalk(model, "a walk", takePath(model, path) as never);
  expect(compare(await recorded("stock"), traceOf(model, null, walk))).toMatchObject([
    { verdict: "holds" },
    { verdict: "unknown", evidence: { model: expect.stringContaining("s2 with the log [1:2 2:1]") } },
  ]);
});

test("a run that ends before the last checkpoint does not hold", async () => {
  const history = await recorded("stock");
  const cut = history.slice(
    0,
    history.findLastIndex(({ f }) => f === "read-logs"),
  );
  expect(compare(cut)).toMatchObject([{ verdict: "unknown" }, { verdict: "unknown" }]);
});

test.each([{ faults: "kill" }, { patches: "all" }, { servers: 5 }])("a path refuses %j", (options) => {
  expect(() => parseRunSpec("register", { cluster: "docker", path: "truncation", ...options })).toThrow(
    "exclude each other",
  );
});
