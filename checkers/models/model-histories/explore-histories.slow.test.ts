import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { zabModel } from "../../../model/zab/index.ts";
import {
  successors,
  type Model,
  type ModelDefinition,
  type Parameters as ModelParameters,
} from "../../../model/index.ts";
import { buildModel, explore, replay, traceOf, type ExplorationOptions } from "../index.ts";
import { exploreHistories, type HistoryExploration } from "./explore-histories.ts";
import { historyObserver, withGuarantees } from "./tally.ts";

function modelOf(parameters: ModelParameters, variant?: string): Model<unknown> {
  return buildModel(zabModel, { parameters, ...(variant === undefined ? {} : { variant }) });
}

function said({ result }: HistoryExploration): { readonly [name: string]: string } {
  return Object.fromEntries(
    result.verdicts.map(({ name, verdict, vacuous }) => [name, vacuous === true ? "vacuous" : verdict]),
  );
}

function found({ examples }: HistoryExploration): { readonly [name: string]: number } {
  return Object.fromEntries(
    examples.map(({ guarantee, kind, counterexample }) => [
      `${guarantee.name} ${kind}`,
      counterexample.length,
    ]),
  );
}

const symmetric: ExplorationOptions = { symmetry: true };

const oneRead = { transactions: 1, failures: 0, reads: 1 };

describe("the histories of ZAB", () => {
  it("keep every guarantee, although a sync at a deposed leader is stale", { tags: "soak" }, async () => {
    const exploration = await exploreHistories(
      modelOf({ transactions: 1, failures: 1, reads: 2 }),
      symmetric,
    );
    expect(exploration.coverage).toBe("every");
    expect(said(exploration)).toMatchObject({
      WritesLinearizable: "holds",
      ConsistentReads: "holds",
      SessionOrder: "holds",
      SingleSystemImage: "holds",
      SyncedReads: "holds",
    });
    expect(Object.keys(found(exploration))).toEqual(["SyncedReads anomaly"]);
    expect(exploration.examples[0]?.events.at(-1)).toMatchObject({ f: "sync+getData", value: { data: "" } });
  });

  it("are linearizable in their reads, too, if reads ask a quorum", async () => {
    const exploration = await exploreHistories(modelOf({}, "quorum-reads"), symmetric);
    expect(said(exploration)).toMatchObject({ ReadsLinearizable: "holds", SyncsLinearizable: "holds" });
    expect(exploration.examples).toEqual([]);
  });

  it.each(
    (
      [
        ["old-snapshot", "SessionOrder", { servers: 2 }],
        ["takes-anybody", "SingleSystemImage", {}],
        ["stale-sync", "SyncsLinearizable", {}],
        ["corrupted-proposal", "ConsistentReads", oneRead],
        ["own-history", "ConsistentReads", { reads: 1 }],
      ] as const
    ).filter(([variant]) => sized(variant === "takes-anybody", true)),
  )("break with %s the guarantee %s", async (variant, guarantee, bounds) => {
    const exploration = await exploreHistories({ ...modelOf(bounds, variant), invariants: [] }, symmetric);
    expect(said(exploration)[guarantee]).toBe("violated");
  });
});

describe("what is covered", () => {
  it("is not every history after a checkpoint, which does not keep what was checked", async () => {
    const checkpoint = mkdtempSync(join(tmpdir(), "zabcheck-histories-"));
    onTestFinished(() => rmSync(checkpoint, { recursive: true, force: true }));
    const model = modelOf({ ...oneRead, servers: 2 });
    await exploreHistories(model, { checkpoint, depthMax: 3 });
    const { result } = await exploreHistories(model, { resume: checkpoint });
    const guaranteed = result.verdicts.filter(({ counts }) => counts !== undefined);
    expect(new Set(guaranteed.map(({ verdict }) => verdict))).toEqual(new Set(["unknown"]));
  });

  it("is every history of every run, as enumerating all paths shows", async () => {
    const model = modelOf({ ...oneRead, servers: 2 });
    const seen = new Set<string>();
    await explore(model, { observe: historyObserver(model, (events) => seen.add(JSON.stringify(events))) });
    const met = new Set<string>();
    const look = historyObserver(model, (events) => met.add(JSON.stringify(events)));
    for (const state of everyWay(model)) look(state);
    expect(seen).toEqual(met);
    expect(seen.size).toBeGreaterThan(10);
  });

  it("is one history per state if states exclude the history, so finding nothing gives unknown", async () => {
    const model = modelOf({ servers: 2, reads: 2 }, "stale-read");
    const exploration = await exploreHistories(model, { ...symmetric, view: true });
    expect(exploration.coverage).toBe("one a state");
    expect(said(exploration)).toMatchObject({ SessionOrder: "unknown" });
    expect(exploration.result.distinct).toBeLessThan(5_000);
  });

  it("is what random walks visit, so finding nothing gives unknown", { tags: "soak" }, async () => {
    // About one walk in 1,000 has a stale read, so nearly every seed finds one.
    const options: ExplorationOptions = { mode: "simulation", walksMax: 10_000, seed: 1 };
    const exploration = await exploreHistories(modelOf({ reads: 4 }, "stale-read"), options);
    expect(exploration.coverage).toBe("walks");
    expect(said(exploration)).toMatchObject({ ReadsLinearizable: "violated", WritesLinearizable: "unknown" });
    expect(found(exploration)["ReadsLinearizable violation"]).toBeGreaterThanOrEqual(7);
  });

  it("is uncertain if the exploration ended early", async () => {
    const exploration = await exploreHistories(modelOf(oneRead), { ...symmetric, depthMax: 5 });
    expect(exploration.coverage).toBe("some");
    expect(new Set(Object.values(said(exploration)))).toEqual(new Set(["unknown"]));
  });
});

describe("a model that records histories", () => {
  it("has counterexamples that can be run again, and break the guarantee again", async () => {
    const model = modelOf({}, "stale-read");
    const { examples } = await exploreHistories(model, symmetric);
    const counterexample = examples[0]?.counterexample;
    if (counterexample === undefined) throw new Error("no counterexample");
    const checking: ModelDefinition = {
      ...zabModel,
      build: (...given) => withGuarantees(zabModel.build(...given)),
    };
    const again = replay(checking, traceOf(withGuarantees(model), null, counterexample));
    expect(again).toMatchObject({ outcome: "broken", differs: false });
  });

  it("lets a guarantee without a verdict's name stand for all verdicts of its checker", async () => {
    const model = modelOf({}, "takes-anybody");
    const { result } = await exploreHistories(model, { ...symmetric, properties: ["AllGuarantees"] });
    expect(result.verdicts).toMatchObject([{ name: "AllGuarantees", verdict: "violated" }]);
  });

  it("is refused with several workers, or if it records nothing", async () => {
    await expect(exploreHistories(modelOf(oneRead), { workers: 2 })).rejects.toThrow(
      "2 workers and histories",
    );
    const { history: _history, ...without } = modelOf(oneRead);
    await expect(exploreHistories(without)).rejects.toThrow("records no history");
  });

  it("reports its guarantees as unknown if its checker is unavailable", async () => {
    const model = { ...modelOf({ ...oneRead, servers: 2 }), invariants: [] };
    const guarantees = [{ name: "NoSuch", as: "zookeeper", verdict: "no-such-verdict" }];
    const exploration = await exploreHistories({
      ...model,
      history: { variable: "history" as never, guarantees },
    });
    expect(said(exploration)).toEqual({ NoSuch: "unknown" });
    const wrong = {
      ...model,
      history: { variable: "history" as never, guarantees: [{ name: "X", as: "no such" }] },
    };
    await expect(exploreHistories(wrong)).rejects.toThrow("no such");
  });
});

/** The states on every path through a model, path by path. Paths that meet are not merged. */
function* everyWay(model: Model<unknown>): Generator {
  const open: unknown[] = [...model.initial];
  for (let state = open.pop(); state !== undefined; state = open.pop()) {
    yield state;
    for (const step of successors(model, state)) open.push(step.state);
  }
}
