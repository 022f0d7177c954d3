import {
  forAll,
  checkundefinedtep,
  vacuous,
  type Action,
  type PropertyResult,
  type Model,
  type Now,
  type Value,
} from "../../../model/specification/index.ts";
import type { PlainRun, PlainStep } from "./plain-run.ts";

/** Something that one function of the model says about a state. */
export interface AuditQuestion {
  readonly name: string;
  /** The function that the model's author wrote. */
  readonly author: unknown;
  /** The answer of plain execution. Throws what the model throws. */
  readonly answer: (run: PlainRun) => string;
  /** The engine's answer, if it has one. It may use the run only to describe steps. */
  readonly claim?: (run: PlainRun) => string;
  /** For a function that reads the states after steps: its answer on the engine's objects for these states. */
  readonly onEngineStates?: (run: PlainRun) => string;
}

/** A condition on a state that must be true for each of its parameter lists. */
export interface Condition {
  readonly name: string;
  readonly author: unknown;
  readonly parameters: readonly (readonly Value[])[];
  readonly test: (now: Now<unknown>, ...parameters: readonly Value[]) => PropertyResult;
}

/** A step as the engine has found and checked it. */
export interface ClaimedStep extends PlainStep {
  readonly action: Action<unknown>;
  /** The first step property that it breaks. */
  readonly breaks: string | undefined;
  readonly isWithinBounds: boolean;
}

/** What a condition says. `claimed` is the engine's result. */
export function aboutCondition(
  { name, author, parameters, test }: Condition,
  claimed?: PropertyResult,
): AuditQuestion {
  const answer = ({ now }: PlainRun): string => wordFor(forAll(parameters, (list) => test(now, ...list)));
  return { name, author, answer, ...(claimed === undefined ? {} : { claim: () => wordFor(claimed) }) };
}

function wordFor(evaluation: PropertyResult): string {
  return evaluation === vacuous ? "vacuous" : String(evaluation);
}

/** Which steps some actions take, which of them leave the constraint, and which break each step property. */
export function aboutSteps(
  { constraint, stepProperties = [] }: Model<unknown>,
  actions: readonly Action<unknown>[],
  claimed: readonly ClaimedStep[],
): AuditQuestion[] {
  type Test<Step> = (step: Step, action: Action<unknown>, run: PlainRun) => boolean;
  const plainly = (asked: readonly Action<unknown>[], test: Test<PlainStep>) => (run: PlainRun) =>
    asked
      .map((action) =>
        run.describe(
          action,
          run.steps(action).filter((step) => test(step, action, run)),
        ),
      )
      .join("");
  const ofEngine = (asked: readonly Action<unknown>[], test: Test<ClaimedStep>) => (run: PlainRun) =>
    asked
      .map((action) =>
        run.describe(
          action,
          claimed.filter((step) => step.action === action && test(step, action, run)),
        ),
      )
      .join("");
  const checking = (
    name: string,
    author: unknown,
    test: Test<PlainStep>,
    isClaimed: Test<ClaimedStep>,
  ): AuditQuestion => ({
    name,
    author,
    answer: plainly(actions, test),
    claim: ofEngine(actions, isClaimed),
    onEngineStates: ofEngine(actions, test),
  });
  const always = (): boolean => true;
  const questions = actions.map((action): AuditQuestion => ({
    name: action.name,
    author: action.effect,
    answer: plainly([action], always),
    claim: ofEngine([action], always),
  }));
  if (constraint !== undefined)
    questions.push(
      checking(
        "the constraint",
        constraint,
        ({ after }) => !constraint(after),
        (step) => !step.isWithinBounds,
      ),
    );
  for (const [index, property] of stepProperties.entries()) {
    const breaksFirst: Test<PlainStep> = ({ after, parameters }, { name }, { now }) => {
      const breaks = (each: typeof property): boolean =>
        checkundefinedtep(each, now, after, { action: name, parameters }) === false;
      return breaks(property) && !stepProperties.slice(0, index).some(breaks);
    };
    questions.push(
      checking(property.name, property.holds, breaksFirst, (step) => step.breaks === property.name),
    );
  }
  return questions;
}
