import { showCall, showValue } from "../states/show-value.ts";
import type { EncodedValue } from "../states/value-codec.ts";
import { describeReturn } from "./broken-promise.ts";
import { changeLines } from "./changes.ts";
import type { Counterexample, CounterexampleStep } from "./counterexample.ts";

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

const indent = "       ";

/** The steps of a path, with what is watched in each state. `words`: the steps in the words of the model's users. */
export function pathLines(
  { initial, length, steps, trap, loop, property }: Counterexample,
  words: readonly (string | null)[],
  { watch, ...details }: StepDetails & { readonly watch: ShownExpressions },
): readonly string[] {
  const watched = (state: Counterexample["initial"]): readonly string[] =>
    watch(state).map((line) => indent + line);
  const showsValues = details.changes || (words[0] ?? null) === null;
  const variables =
    details.hasSeveralStarts === true && showsValues
      ? Object.entries(initial as Record<string, EncodedValue>)
      : [];
  const shown = variables.filter(([name]) => !details.hidden.includes(name));
  const first = [
    ...shown.map(([name, value]) => `${indent}${name}: ${showValue(value)}`),
    ...watched(initial),
  ];
  const repeats = loop === undefined || loop.at === steps.length ? -1 : loop.at;
  const again = "     the next steps repeat forever:";
  const lost = `     from here on, ${property} cannot be reached; the next steps show why:`;
  return [
    ...(first.length === 0 ? [] : ["  0. at first", ...first]),
    ...(trap !== undefined && length === 1 ? [lost] : []),
    ...(repeats === 0 ? [again] : []),
    ...steps.flatMap((step, index) => [
      ...stepLines(step, index, words[index] ?? null, details),
      ...watched(step.state),
      ...(trap !== undefined && index + 2 === length && steps.length >= length ? [lost] : []),
      ...(repeats === index + 1 ? [again] : []),
    ]),
    ...(trap === undefined ? [] : [`     ${ends[trap]}`]),
    ...(loop === undefined ? [] : loopLines(loop, steps.length)),
  ];
}

function loopLines(loop: NonNullable<Counterexample["loop"]>, steps: number): readonly string[] {
  const line = (what: string, calls: readonly string[]): readonly string[] =>
    calls.length === 0 ? [] : [`     ${what}: ${calls.join(", ")}`];
  return [
    `     ${describeReturn(loop, steps)}`,
    ...line("always possible and never taken", loop.enabledAlways),
    ...line("possible again and again and never taken", loop.enabledSometimes),
  ];
}

const ends: { readonly [end in NonNullable<Counterexample["trap"]>]: string } = {
  stuck: "here nothing can happen any more",
  repeats: "from here on, only the same states come again and again",
  cut: "too many states follow to show why",
};

/** "  3. FollowerProcessNEWEPOCH(s2, s1)" and what it changed; or only its words, if the model has any. */
export function stepLines(
  step: Pick<CounterexampleStep, "action" | "parameters" | "changes">,
  index: number,
  words: string | null,
  { changes, hidden, isCompact }: StepDetails,
): string[] {
  const head = `${String(index + 1).padStart(3)}. `;
  const shown = changes || words === null ? changeLines(step.changes, hidden) : [];
  const first = head + (words ?? showCall(step.action, step.parameters));
  if (isCompact === true && shown.length > 0)
    return [`${first}: ${shown.join("; ").replaceAll(/ {2,}/g, " ")}`];
  return [first, ...shown.map((line) => indent + line)];
}
