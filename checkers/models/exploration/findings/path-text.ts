import { showCall, showValue } from "../states/show-value.ts";
import type { EncodedValue } from "../states/value-codec.ts";
import { describeReturn } from "./liveness-violation.ts";
import { changeLines } from "./changes.ts";
import type { Counterexample, CounterexampleStep } from "./counterexample.ts";
import type { Departure } from "./departures.ts";

/*
 * Prints the path of a counterexample. Remarks between its steps point out three things:
 *
 * - A *trap* is a state from which a property can no longer be reached. It is the last of the path's first
 *   `length` states, and any further steps only show why.
 * - A *loop* is a final part of the path that repeats forever.
 * - A *departure* is a step at which a variant differs from the original model.
 *
 * A path with a loop, with the kind of each row on the right:
 *
 *       0. at first                           step
 *            now.x = 0                        value (watched)
 *       1. Start(c1)                          step
 *            x  0  ->  1                      value (changed)
 *            now.x = 1                        value (watched)
 *          the next steps repeat forever:     remark
 *       2. ...
 *          back to the state after step 1     remark
 */

/** What is watched in a state: "now.log[s1].length = 2". */
export type ShownExpressions = (state: EncodedValue) => readonly string[];

/** How much of a step is shown. */
export interface StepDetails {
  /** What each step changes is shown, even if the model has words for it. */
  readonly changes: boolean;
  /** Variables whose changes are not shown. */
  readonly hidden: readonly string[];
  /** True if the model has several initial states. Then a path says where it begins. */
  readonly hasSeveralStarts?: boolean;
  /** A step and its changes share one line. */
  readonly isCompact?: boolean;
}

/** A line of a path: a step with its number from 1, a remark between steps, or a value below one. */
export type PathRow =
  | { readonly kind: "step"; readonly number: number; readonly text: string }
  | { readonly kind: "remark" | "value"; readonly text: string };

/** The columns at which the texts of rows begin. */
const indents = { step: 5, remark: 5, value: 7 } as const;

/** The prefix of a row's text: "  3. ", or its indentation. */
export function rowHead(row: PathRow): string {
  const label = row.kind === "step" ? `${row.number}. ` : "";
  return label.padStart(indents[row.kind]);
}

const remark = (text: string): PathRow => ({ kind: "remark", text });
const valueRow = (text: string): PathRow => ({ kind: "value", text });

/** `pathRows` as lines of text. */
export function pathLines(...path: Parameters<typeof pathRows>): readonly string[] {
  return pathRows(...path).map((row) => rowHead(row) + row.text);
}

/**
 * The steps of a path, with what is watched in each state. `words` has the model's own description of each
 * step, or null if there is none.
 */
export function pathRows(
  path: Counterexample,
  words: readonly (string | null)[],
  { watch, ...details }: StepDetails & { readonly watch: ShownExpressions },
  departure?: Departure,
): readonly PathRow[] {
  const { initial, steps, trap } = path;
  // If the model describes its steps in words, raw values are shown only on request.
  const hasWords = (words[0] ?? null) !== null;
  const showsValues = details.changes || !hasWords;
  const initialRows: PathRow[] = [];
  if (details.hasSeveralStarts === true && showsValues) {
    initialRows.push(...variableRows(initial, details.hidden));
  }
  initialRows.push(...watch(initial).map(valueRow));

  const rows: PathRow[] = [];
  if (initialRows.length > 0) rows.push({ kind: "step", number: 0, text: "at first" }, ...initialRows);
  if (departure?.step === 0) rows.push(remark(departure.sentence));
  rows.push(...announcementsAfter(0, path));

  for (const [index, step] of steps.entries()) {
    const stepNumber = index + 1;
    rows.push(...stepRows(step, index, words[index] ?? null, details));
    if (departure?.step === stepNumber) rows.push(remark(`^ ${departure.sentence}`));
    rows.push(...watch(step.state).map(valueRow));
    rows.push(...announcementsAfter(stepNumber, path));
  }

  if (trap !== undefined) rows.push(remark(trapEndings[trap]));
  return rows;
}

/** The remarks which say that the trap begins after this many steps, or that the loop begins or ends. */
function announcementsAfter(
  stepsTaken: number,
  { length, steps, trap, loop, property }: Counterexample,
): readonly PathRow[] {
  const hasMoreSteps = stepsTaken < steps.length;
  const entersTrap = trap !== undefined && stepsTaken === length - 1;
  const remarks: PathRow[] = [];
  if (entersTrap && (hasMoreSteps || stepsTaken === 0))
    remarks.push(remark(`from here on, ${property} cannot be reached; the next steps show why:`));
  if (loop !== undefined && stepsTaken === length - 1)
    remarks.push(...loopLines(loop, stepsTaken).map(remark));
  else if (loop?.at === stepsTaken) remarks.push(remark("the next steps repeat forever:"));
  return remarks;
}

function variableRows(state: EncodedValue, hidden: readonly string[]): readonly PathRow[] {
  return Object.entries(state as Record<string, EncodedValue>)
    .filter(([name]) => !hidden.includes(name))
    .map(([name, value]) => valueRow(`${name}: ${showValue(value)}`));
}

/** How a loop closes, and which steps it starves. */
export function loopLines(loop: NonNullable<Counterexample["loop"]>, steps: number): readonly string[] {
  const { enabledAlways, enabledSometimes } = loop;
  const lines = [describeReturn(loop, steps)];
  if (enabledAlways.length > 0) lines.push(`always enabled and never taken: ${enabledAlways.join(", ")}`);
  if (enabledSometimes.length > 0)
    lines.push(`enabled infinitely often and never taken: ${enabledSometimes.join(", ")}`);
  return lines;
}

const trapEndings: { readonly [end in NonNullable<Counterexample["trap"]>]: string } = {
  stuck: "here nothing can happen any more",
  repeats: "from here on, only the same states come again and again",
  cut: "too many states follow to show why",
};

/** "  3. Follow(s2, s1)" and what it changed; or only its words, if the model has any. */
export function stepLines(...step: Parameters<typeof stepRows>): string[] {
  return stepRows(...step).map((row) => rowHead(row) + row.text);
}

function stepRows(
  step: Pick<CounterexampleStep, "action" | "parameters" | "changes">,
  index: number,
  words: string | null,
  { changes, hidden, isCompact }: StepDetails,
): readonly PathRow[] {
  const shown = changes || words === null ? changeLines(step.changes, hidden) : [];
  const number = index + 1;
  const title = words ?? showCall(step.action, step.parameters);
  if (isCompact === true && shown.length > 0) {
    // The changes are padded into columns. In a single line, that padding is removed again.
    const inOneLine = shown.join("; ").replaceAll(/ {2,}/g, " ");
    return [{ kind: "step", number, text: `${title}: ${inOneLine}` }];
  }
  return [{ kind: "step", number, text: title }, ...shown.map(valueRow)];
}
