import {
  InputError,
  eventsOf,
  type Event,
  type HistoryGuarantee,
  type Model,
  formatCount,
} from "../../model/index.ts";
import {
  decodeValue,
  describeBounds,
  explore,
  noProperty,
  type Counterexample,
  type ExplorationOptions,
  type ExplorationResult,
} from "../exploration/index.ts";
import type { Verdict, Violation } from "../verdict.ts";
import { checkedEvents, findChecker } from "./checkers.ts";
import { historyObserver, recordedIn, modelSeeking, Tally, type GuaranteeTally } from "./tally.ts";

/** How much of a model's histories was checked. */
export type HistoryCoverage =
  /** Every history that any run produces within the bounds. */
  | "every"
  /** One for each state: the history of the first path that reached it. */
  | "one a state"
  /** The histories of the walks that were taken. */
  | "walks"
  /** The histories seen before the exploration ended early. */
  | "some"
  /**
   * The histories seen after the exploration was resumed. A checkpoint does not keep what was found before.
   */
  | "since a checkpoint";

/** A history that breaks a guarantee, or shows a known anomaly, and the steps that lead to it. */
export interface HistoryExample {
  readonly guarantee: HistoryGuarantee;
  readonly kind: "violation" | "anomaly";
  readonly counterexample: Counterexample;
  /** The part of the history that the guarantee is about, as `zabcheck check --as` takes it. */
  readonly events: readonly Event[];
  /** The checker's verdict on it; undefined for an anomaly. */
  readonly violation: Violation | undefined;
}

export interface HistoryExploration {
  /** The exploration, with the guarantees among its verdicts. */
  readonly result: ExplorationResult;
  readonly coverage: HistoryCoverage;
  readonly tallies: readonly GuaranteeTally[];
  readonly examples: readonly HistoryExample[];
}

/**
 * Explores a model that records its clients' operations, and runs the history checkers on what it records.
 *
 * WHAT IS COVERED. Without `view`, the history is part of a state's identity, so a state is visited once for
 * each history that leads to it. A complete breadth-first exploration then sees every history of every run
 * within the model's bounds, and every prefix of one. Checking all of them also checks the complete runs,
 * because each guarantee is prefix-closed: once broken, it stays broken. Then `holds` covers every history.
 * With `view`, only one history is kept for each state, and walks see only the histories that they walk.
 * Violations found there are real; otherwise the verdict is `unknown`.
 *
 * A separate search then looks for each violated guarantee and each known anomaly that was seen. If it is
 * breadth-first, it finds a shortest path. For that search, a guarantee is an invariant of the variable that
 * holds the history. Throws InputError for a model that records no history, and for several workers, which
 * cannot be told what to check.
 */
export async function exploreHistories(
  model: Model<unknown>,
  options: ExplorationOptions = {},
  search: (model: Model<unknown>, options: ExplorationOptions) => Promise<ExplorationResult> = explore,
): Promise<HistoryExploration> {
  const { history } = model;
  if (history === undefined)
    throw new InputError(`the model ${model.name} records no history`, "explore it without its histories");
  if ((options.workers ?? 1) > 1)
    throw new InputError(`${options.workers} workers and histories`, "histories are checked by one worker");

  const tallies = history.guarantees.map((guarantee) => new Tally(guarantee));
  const addHistory = (events: readonly Event[]): void => {
    for (const tally of tallies) tally.add(events);
  };
  const explored = await search(model, { ...options, observe: historyObserver(model, addHistory) });
  const found = tallies.map((tally) => tally.result);
  const coverage = options.resume === undefined ? coverageOf(explored) : "since a checkpoint";

  const examples: HistoryExample[] = [];
  for (const tally of tallies) {
    const { violated, anomalous } = tally.result;
    if (violated > 0) examples.push(...(await findExample(model, tally, "violation", options)));
    if (anomalous > 0) examples.push(...(await findExample(model, tally, "anomaly", options)));
  }

  const guarantees = found.map((tally): Verdict => {
    const { meaning } = tally.guarantee;
    const verdict = tallyVerdict(tally, coverage, explored, examples);
    return meaning === undefined ? verdict : { ...verdict, meaning };
  });
  // The placeholder for a model without properties is wrong once there are guarantees.
  const verdicts = [
    ...explored.verdicts.filter(({ name }) => name !== noProperty || guarantees.length === 0),
    ...guarantees,
  ];
  const first = examples.find(({ kind }) => kind === "violation");
  const counterexample = explored.counterexample ?? first?.counterexample ?? null;
  return { result: { ...explored, verdicts, counterexample }, coverage, tallies: found, examples };
}

function coverageOf({ mode, view, ending }: ExplorationResult): HistoryCoverage {
  if (mode === "simulation") return "walks";
  if (view.length > 0) return "one a state";
  return ending === "complete" ? "every" : "some";
}

/**
 * A path to a history that breaks the guarantee or shows its anomaly. A breadth-first search finds the
 * shortest.
 */
async function findExample(
  model: Model<unknown>,
  tally: Tally,
  kind: HistoryExample["kind"],
  options: ExplorationOptions,
): Promise<readonly HistoryExample[]> {
  // These options belong to the main exploration.
  const {
    checkpoint: _checkpoint,
    resume: _resume,
    onProgress: _onProgress,
    properties: _properties,
    ...searchOptions
  } = options;
  // The tally has only counted histories. To get a path, we search again with an invariant that such a
  // history breaks.
  const seeking = modelSeeking(model, tally, kind === "violation" ? "violated" : "anomaly");
  const { counterexample } = await explore(seeking, { ...searchOptions, deadlock: false });
  // None if time ran out before it was found again.
  if (counterexample === null) return [];
  const last = counterexample.steps.at(-1)?.state ?? counterexample.initial;
  const { guarantee } = tally;
  const events = eventsOf(recordedIn(model, decodeValue(last)));
  const { violation } = findChecker(guarantee)(events);
  return [{ guarantee, kind, counterexample, events: checkedEvents(guarantee, events), violation }];
}

function tallyVerdict(
  tally: GuaranteeTally,
  coverage: HistoryCoverage,
  explored: ExplorationResult,
  examples: readonly HistoryExample[],
): Verdict {
  const { guarantee, checked, exercised, violated, unknown, anomalous } = tally;
  const { name, anomaly } = guarantee;
  const bounds = describeBounds(explored);
  const counts = {
    histories: checked,
    exercised,
    violated,
    ...(anomaly === undefined ? {} : { [anomaly]: anomalous }),
  };
  const names = explored.symmetry ? ", and up to the names of clients" : "";
  const histories = `${formatCount(checked)} histories (beginnings included${names})`;
  const anomalyNote =
    anomalous === 0
      ? ""
      : `; ${formatCount(anomalous)} of them show the known anomaly ${anomaly ?? ""}, which is not a violation`;

  if (violated > 0) {
    const example = examples.find(
      (example) => example.guarantee === guarantee && example.kind === "violation",
    );
    const why = example?.violation === undefined ? "" : `; one of them: ${example.violation.summary}`;
    const summary = `${formatCount(violated)} of ${histories} break ${name}${why}`;
    // The example is missing if its search ran out of time. The violation then has no events.
    const violation = { events: [], ...example?.violation, summary, isInDetail: false };
    return { name, verdict: "violated", detail: `broken within ${bounds}`, violation, counts };
  }
  if (unknown > 0) {
    const detail = `its checker could not decide ${formatCount(unknown)} of ${histories}`;
    return { name, verdict: "unknown", detail, counts };
  }

  const withBounds = (brief: string) => ({ detail: `${brief}; ${bounds}`, brief, counts });
  if (coverage !== "every") {
    const brief = `not broken in ${histories}${anomalyNote}: ${describeCoverage(coverage)}`;
    return { name, verdict: "unknown", ...withBounds(brief) };
  }
  if (exercised === 0)
    return { name, verdict: "holds", vacuous: true, ...withBounds(`never exercised in ${histories}`) };
  return { name, verdict: "holds", ...withBounds(`holds in all ${histories} that runs leave${anomalyNote}`) };
}

/** Describes what was checked, if that is not everything. */
function describeCoverage(coverage: HistoryCoverage): string {
  switch (coverage) {
    case "every":
      return "every history was checked";
    case "one a state":
      return "one history was checked for each state, that of the first path to it; leave out --view";
    case "walks":
      return "those of random walks were checked";
    case "since a checkpoint":
      return "those before the checkpoint were not checked again; leave out --resume";
    case "some":
      return "the exploration is incomplete";
  }
}
