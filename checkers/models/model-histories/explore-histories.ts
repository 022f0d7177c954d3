import {
  InputError,
  eventsOf,
  type Event,
  type HistoryGuarantee,
  type Model,
  formatCount,
  plural,
} from "../../../model/index.ts";
import type { Counterexample } from "../exploration/findings/counterexample.ts";
import { withDeadline, type ExplorationOptions } from "../exploration/options.ts";
import { explore } from "../exploration/explore.ts";
import { describeBounds, type ExplorationResult } from "../exploration/findings/result.ts";
import { decodeValue } from "../exploration/states/value-codec.ts";
import { decide } from "../exploration/findings/decide.ts";
import { omitUndefined } from "../../support/collections.ts";
import type { Verdict, Violation } from "../../verdicts/verdict.ts";
import { checkedEvents, findChecker } from "./checkers.ts";
import {
  historyObserver,
  recordedIn,
  seekingAnomaly,
  withGuarantees,
  Tally,
  type GuaranteeTally,
} from "./tally.ts";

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
 * Each guarantee is an invariant of the variable that holds the history, so the search ends at a violation.
 * Unless `seeksAnomalies` is false, a separate search finds a path to each known anomaly that was seen.
 * Throws InputError for a model that records no history, and for several workers, which cannot be told what
 * to check.
 */
export async function exploreHistories(
  model: Model<unknown>,
  { seeksAnomalies = true, ...given }: ExplorationOptions & { readonly seeksAnomalies?: boolean } = {},
  search: (model: Model<unknown>, options: ExplorationOptions) => Promise<ExplorationResult> = explore,
): Promise<HistoryExploration> {
  const options = withDeadline(given);
  const { history } = model;
  if (history === undefined)
    throw new InputError(`the model ${model.name} records no history`, "explore it without its histories");
  if ((options.workers ?? 1) > 1)
    throw new InputError(`${options.workers} workers and histories`, "histories are checked by one worker");

  const tallies = history.guarantees.map((guarantee) => new Tally(guarantee));
  const addHistory = (events: readonly Event[]): void => {
    for (const tally of tallies) tally.add(events);
  };
  const explored = await search(withGuarantees(model, tallies), {
    ...options,
    observe: historyObserver(model, addHistory),
  });
  const found = tallies.map((tally) => tally.result);
  const coverage = options.resume === undefined ? coverageOf(explored) : "since a checkpoint";

  const examples: HistoryExample[] = [];
  const paths = explored.counterexamples ?? [explored.counterexample];
  for (const tally of tallies) {
    const { guarantee, anomalous } = tally.result;
    const broken = paths.find((path) => path?.property === guarantee.name);
    if (broken) examples.push(exampleOf(model, guarantee, "violation", broken));
    const maySeek = seeksAnomalies && performance.now() < options.deadline;
    const odd = anomalous > 0 && maySeek ? await findAnomaly(model, tally, options) : null;
    if (odd !== null) examples.push(exampleOf(model, guarantee, "anomaly", odd));
  }

  const verdicts = explored.verdicts.map((verdict): Verdict => {
    const tally = found.find(({ guarantee }) => guarantee.name === verdict.name);
    if (tally === undefined) return verdict;
    const { meaning } = tally.guarantee;
    return { ...tallyVerdict(tally, coverage, explored, examples), ...omitUndefined({ meaning }) };
  });
  return { result: { ...explored, verdicts }, coverage, tallies: found, examples };
}

function coverageOf({ mode, view, ending }: ExplorationResult): HistoryCoverage {
  if (mode === "simulation") return "walks";
  if (view.length > 0) return "one a state";
  return ending === "complete" ? "every" : "some";
}

/** A path to a history that shows the guarantee's anomaly; null if the time runs out first. */
async function findAnomaly(
  model: Model<unknown>,
  tally: Tally,
  options: ExplorationOptions,
): Promise<Counterexample | null> {
  // These options belong to the main exploration.
  const {
    checkpoint: _checkpoint,
    resume: _resume,
    onProgress: _onProgress,
    properties: _properties,
    ...searchOptions
  } = options;
  return (await explore(seekingAnomaly(model, tally), { ...searchOptions, deadlock: false })).counterexample;
}

function exampleOf(
  model: Model<unknown>,
  guarantee: HistoryGuarantee,
  kind: HistoryExample["kind"],
  counterexample: Counterexample,
): HistoryExample {
  const last = counterexample.steps.at(-1)?.state ?? counterexample.initial;
  const events = eventsOf(recordedIn(model, decodeValue(last)));
  const { violation } = findChecker(guarantee)(events);
  return { guarantee, kind, counterexample, events: checkedEvents(guarantee, events), violation };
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
  const histories = plural(checked, "history", "histories");
  const anomalyNote =
    anomalous === 0
      ? ""
      : `; ${formatCount(anomalous)} of them show the known anomaly ${anomaly ?? ""}, which is not a violation`;

  const example = examples.find((each) => each.guarantee === guarantee && each.kind === "violation");
  if (example !== undefined) {
    const violation = {
      events: [],
      summary: `a history breaks ${name}`,
      ...example.violation,
      isInDetail: false,
    };
    return { name, verdict: "violated", detail: `broken within ${bounds}`, violation, counts };
  }
  if (explored.ending === "violation") return explored.verdicts.find((verdict) => verdict.name === name)!;

  const { detail: brief, ...decision } = decide({
    gaps: [
      unknown > 0 ? `its checker could not decide ${formatCount(unknown)} of ${histories}` : undefined,
      coverage === "every"
        ? undefined
        : `not broken in ${histories}${anomalyNote}: ${describeCoverage(coverage)}`,
    ],
    exercised,
    ifExercised: `holds in all ${histories} that clients can see${anomalyNote}`,
    ifNotExercised: `never exercised in ${histories}`,
  });
  return { name, ...decision, detail: `${brief}; ${bounds}`, brief, counts };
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
