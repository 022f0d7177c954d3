import {
  describeBounds,
  describeKind,
  describeLoop,
  describeSearch,
  describeSkipped,
  pathLines,
  type Counterexample,
  type ExplorationResult,
  type ShownExpressions,
  type StepDetails,
} from "../../../checkers/models/index.ts";
import type { Verdict } from "../../../checkers/verdicts/verdict.ts";
import { isMeasuring, type Event, formatZxid, plural, formatCount } from "../../../model/index.ts";
import { marked } from "../../io/terminal/marked-lines.ts";
import { allVerdictLines } from "../../io/terminal/verdicts.ts";
import { historyFiles, violatingExample, type ShownExploration } from "./histories.ts";
import type { StepLabels } from "./step-labels.ts";
import type { ViolationReason } from "./why-broken.ts";

/** What is reported about an exploration besides its result. */
export interface ShownDetails extends StepLabels, StepDetails {
  readonly watch: ShownExpressions;
  /** What the variant changes. */
  readonly variant: string | undefined;
  /** Why a property is broken; undefined if there is nothing to say. */
  readonly whyOf: (counterexample: Counterexample) => ViolationReason | undefined;
}

/**
 * All about an exploration, for `--verbose`. `directory` is where the exploration is stored. The text begins
 * like this, and continues with the verdicts and the paths:
 *
 *     MODEL: its bounds
 *     4 generated, 4 distinct, up to 3 steps deep; 0.1 s, 40 states/s
 *
 *     action         generated            new
 *     Increment              3              3
 *     Reset                  0              0  never enabled
 *
 *     coverage  reached: WITNESS
 */
export function linesOf(
  explored: ShownExploration,
  shownDetails: ShownDetails,
  directory: string | null,
): readonly string[] {
  const { result } = explored;
  // If the counterexample is that of a history, `exampleLines` prints it, and it must not appear twice.
  const paths = violatingExample(explored) === undefined ? counterexamplesOf(result) : [];
  return [
    `${result.model}: ${describeBounds(result)}`,
    ...(shownDetails.variant === undefined ? [] : [`variant ${result.variant}: ${shownDetails.variant}`]),
    statisticsLine(result),
    "",
    ...actionLines(result),
    "",
    ...searchLines(result),
    ...witnessLines(result, shownDetails),
    ...verdictLinesOf(result.verdicts),
    ...notCheckedLines(result),
    ...paths.flatMap((path) => counterexampleLines(path, result, shownDetails)),
    ...exampleLines(explored, shownDetails, directory),
    "",
    `probability that a state was missed (a collision of fingerprints): below ${result.collisionProbability.toExponential(1)}`,
  ];
}

function statisticsLine(result: ExplorationResult): string {
  const states = `${formatCount(result.generated)} generated, ${formatCount(result.distinct)} distinct`;
  // The depth counts the states of a path, which are one more than its steps.
  const depth = `up to ${plural(Math.max(0, result.depth - 1), "step")} deep`;
  const speed = `${result.seconds.toFixed(1)} s, ${formatCount(Math.round(result.generatedPerSecond))} states/s`;
  const rest = result.unexpanded > 0 ? `; ${formatCount(result.unexpanded)} left unexplored` : "";
  return `${states}, ${depth}; ${speed}${rest}`;
}

export function searchLines(result: ExplorationResult): readonly string[] {
  const { searches = [], parameters } = result;
  const skipped = describeSkipped(result);
  return [
    ...searches.flatMap((search) => marked("explored", describeSearch(search, parameters))),
    ...(skipped === undefined ? [] : marked("skipped", skipped)),
  ];
}

/** One path for each property that is broken. */
export function counterexamplesOf({
  counterexample,
  counterexamples,
}: ExplorationResult): readonly Counterexample[] {
  return counterexamples ?? (counterexample === null ? [] : [counterexample]);
}

/** Witnesses that measure something are reported by their measure. */
function witnessLines(
  { witnesses, ending, view }: ExplorationResult,
  { measures }: ShownDetails,
): readonly string[] {
  const others = witnesses.filter(({ name }) => !isMeasuring(measures, name));
  // A view treats states as equal that differ in ghost variables, so even a complete search skips some.
  const hasSeenAllStates = ending === "complete" && view.length === 0;
  const extent = hasSeenAllStates ? "" : " in what was explored";
  const coverageLines = others.map(({ name, meaning, seen }) => {
    if (seen) return `coverage  reached: ${name}`;
    const line = `coverage  not exercised: ${name}${extent}`;
    return meaning === undefined ? line : `${line}: ${meaning}`;
  });
  const measureLines = measures.map(
    ({ name, greatest }) => `measured  ${name}: ${greatest} at most${extent}`,
  );
  return [...coverageLines, ...measureLines];
}

/** Properties that are undecided for the same reason share a line. */
function verdictLinesOf(verdicts: readonly Verdict[]): readonly string[] {
  const undecidedVerdicts = verdicts.filter(({ verdict }) => verdict === "unknown");
  const groups = [...Map.groupBy(undecidedVerdicts, ({ detail }) => detail).values()].filter(
    (group) => group.length > 1,
  );
  const grouped = new Set(groups.flat());
  return [
    ...allVerdictLines(verdicts.filter((verdict) => !grouped.has(verdict))),
    ...groups.map((group) => `unknown   ${group[0]!.detail}: ${listNames(group)}`),
  ];
}

function notCheckedLines({ notChecked }: ExplorationResult): readonly string[] {
  const propertiesByReason = Map.groupBy(notChecked, ({ reason }) => reason);
  return [...propertiesByReason].map(
    ([reason, properties]) => `not checked  ${listNames(properties)}: ${reason}`,
  );
}

function listNames(properties: readonly { readonly name: string }[]): string {
  return properties.map(({ name }) => name).join(", ");
}

const countColumns = 14;

function actionLines({ actions, ending }: ExplorationResult): string[] {
  const idleNote = ending === "complete" ? "  never enabled" : "  not enabled so far";
  const width = Math.max("action".length, ...actions.map(({ name }) => name.length));
  const row = (name: string, generated: string, distinct: string): string =>
    `${name.padEnd(width)} ${generated.padStart(countColumns)} ${distinct.padStart(countColumns)}`;

  const lines = [row("action", "generated", "new")];
  for (const { name, generated, distinct } of actions) {
    const line = row(name, formatCount(generated), formatCount(distinct));
    lines.push(generated > 0 ? line : line + idleNote);
  }
  return lines;
}

/** "Agreement is broken: a shortest path there, of 12 steps" */
export function pathHeading(path: Counterexample, result: ExplorationResult): string {
  const { loop, steps } = path;
  const how =
    loop === undefined ? describePathLength(path, result) : describeLoop(loop.at, steps.length, loop);
  return `${describeKind(path)}: ${how}`;
}

function describePathLength({ length }: Counterexample, result: ExplorationResult): string {
  const isShortest = result.mode === "breadth-first" && result.reduction === undefined;
  return `${isShortest ? "a shortest path" : "a path"} there, of ${plural(length - 1, "step")}`;
}

function counterexampleLines(
  counterexample: Counterexample,
  result: ExplorationResult,
  shownDetails: ShownDetails,
): readonly string[] {
  return [
    "",
    pathHeading(counterexample, result),
    ...whyLines(shownDetails.whyOf(counterexample)),
    ...stepLines(counterexample, shownDetails),
  ];
}

function stepLines(path: Counterexample, shownDetails: ShownDetails): readonly string[] {
  return pathLines(path, shownDetails.wordsOf(path), shownDetails, shownDetails.departureOf(path));
}

/**
 * What is false at the end of a counterexample, and where the model defines it:
 *
 *     false: now.counter === now.written
 *       now.counter  1
 *       now.written  2
 *     the property: lost-update.js:29; the last step: lost-update.js:21
 */
export function whyLines(why: ViolationReason | undefined): readonly string[] {
  if (why === undefined) return [];
  const { part, values, property, action } = why;
  const width = Math.max(0, ...values.map(([expression]) => expression.length));
  const lines: string[] = [];
  if (part !== null) lines.push(`     false: ${part}`);
  for (const [expression, value] of values) lines.push(`       ${expression.padEnd(width)}  ${value}`);

  const locations: string[] = [];
  if (property !== null) locations.push(`the property: ${property}`);
  if (action !== null) locations.push(`the last step: ${action}`);
  if (locations.length > 0) lines.push(`     ${locations.join("; ")}`);
  return lines;
}

/**
 * Histories that break a guarantee, or show known behaviour that is not a violation: the steps, and what the
 * clients saw.
 */
function exampleLines(
  explored: ShownExploration,
  shownDetails: ShownDetails,
  directory: string | null,
): readonly string[] {
  const { examples, result } = explored;
  const files = directory === null ? [] : historyFiles(explored, directory);
  return examples.flatMap((example, index) => {
    const { guarantee, kind, counterexample, events } = example;
    const what =
      kind === "violation" ? `breaks ${guarantee.name}` : `shows the anomaly ${guarantee.anomaly ?? ""}`;
    const file = files[index];
    const lines = [
      "",
      `a history ${what}: ${describePathLength(counterexample, result)}`,
      ...stepLines(counterexample, shownDetails),
      file === undefined ? "     the history (--history FILE writes it):" : "     the history:",
      ...events.map(eventLine),
    ];
    if (file !== undefined) lines.push(`     again: zabcheck check ${file.path}`);
    return lines;
  });
}

/** "       2  ok      getData  {"path":"/x","data":""}  zxid 1:1 of s2": only the plain fields. */
function eventLine({ process, type, f, value, zxid, server }: Event): string {
  const fields = Object.entries(typeof value === "object" && value !== null ? value : { value });
  const plain = fields.filter(([, field]) => typeof field !== "object" || field === null);
  const seen = zxid === undefined ? "" : `  zxid ${formatZxid(zxid)}`;
  const where = server === undefined ? "" : ` of ${server}`;
  return `       ${process}  ${type.padEnd(6)}  ${f}  ${JSON.stringify(Object.fromEntries(plain))}${seen}${where}`;
}
