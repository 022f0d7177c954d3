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
 * The steps of a path, with what is watched in each state. `words`: the steps in the words of the model's
 * users.
 */
export function pathRows(
  { initial, length, steps, trap, loop, property }: Counterexample,
  words: readonly (string | null)[],
  { watch, ...details }: StepDetails & { readonly watch: ShownExpressions },
  departure?: Departure,
): readonly PathRow[] {
  const watched = (state: Counterexample["initial"]): readonly PathRow[] => watch(state).map(valueRow);
  // If the model describes its steps in words, raw values are shown only on request.
  const hasWords = (words[0] ?? null) !== null;
  const showsValues = details.changes || !hasWords;
  const showsStart = details.hasSeveralStarts === true && showsValues;
  const initialRows = [...(showsStart ? variableRows(initial, details.hidden) : []), ...watched(initial)];

  const rows: PathRow[] = [];
  /** Says so if the trap or the loop begins after this many steps. */
  const announce = (stepsTaken: number): void => {
    const hasMoreSteps = stepsTaken < steps.length;
    const entersTrap = trap !== undefined && stepsTaken === length - 1;
    if (entersTrap && (hasMoreSteps || stepsTaken === 0))
      rows.push(remark(`from here on, ${property} cannot be reached; the next steps show why:`));
    if (loop?.at === stepsTaken && hasMoreSteps) rows.push(remark("the next steps repeat forever:"));
  };

  if (initialRows.length > 0) rows.push({ kind: "step", number: 0, text: "at first" }, ...initialRows);
  announce(0);
  for (const [index, step] of steps.entries()) {
    rows.push(...stepRows(step, index, words[index] ?? null, details));
    if (departure?.step === index + 1) rows.push(remark(`^ ${departure.sentence}`));
    rows.push(...watched(step.state));
    announce(index + 1);
  }
  if (trap !== undefined) rows.push(remark(trapEndings[trap]));
  if (loop !== undefined) rows.push(...loopLines(loop, steps.length).map(remark));
  return rows;
}

function variableRows(state: EncodedValue, hidden: readonly string[]): readonly PathRow[] {
  return Object.entries(state as Record<string, EncodedValue>)
    .filter(([name]) => !hidden.includes(name))
    .map(([name, value]) => valueRow(`${name}: ${showValue(value)}`));
}

function loopLines(loop: NonNullable<Counterexample["loop"]>, steps: number): readonly string[] {
  const line = (what: string, calls: readonly string[]): readonly string[] =>
    calls.length === 0 ? [] : [`${what}: ${calls.join(", ")}`];
  return [
    describeReturn(loop, steps),
    ...line("always enabled and never taken", loop.enabledAlways),
    ...line("enabled infinitely often and never taken", loop.enabledSometimes),
  ];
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
  const firstRow = {
    kind: "step",
    number: index + 1,
    text: words ?? showCall(step.action, step.parameters),
  } as const;
  // The changes are padded into columns. In a single line, that padding is removed again.
  if (isCompact === true && shown.length > 0)
    return [{ ...firstRow, text: `${firstRow.text}: ${shown.join("; ").replaceAll(/ {2,}/g, " ")}` }];
  return [firstRow, ...shown.map(valueRow)];
}
