import { plural, type Model, type Property, formatCount } from "../../../../model/index.ts";
import { omitUndefined } from "../../../support/collections.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import type { Recovery } from "../graph/recoverability.ts";
import { deadlockName } from "../input/check-model.ts";
import { invariantFlag, stepPropertyFlags } from "../properties/property-flags.ts";
import { encodeValue } from "../states/value-codec.ts";
import { describeLoop } from "./liveness-violation.ts";
import { withParameters } from "./counterexample.ts";
import { decide, undecided, type Examination } from "./decide.ts";
import type { EndedExploration, TemporalResult, WhyUnchecked } from "./ended.ts";
import { describeBounds, type Ending, type ExplorationResult } from "./result.ts";

/*
 * Turns the raw results of an exploration into verdicts. A counterexample gives `violated`. `holds` needs a
 * complete search that explored something, and a property that has read no ghost hidden by a view. Everything
 * else is `unknown`, with the reason and the option that would help.
 *
 * A property is *exercised* if its premise was true at least once; otherwise it holds vacuously.
 */

/** The result of an exploration, before its properties are checked. */
type ExplorationCounts = Omit<ExplorationResult, "verdicts" | "notChecked">;

/** A verdict without the property's name and meaning. */
type Outcome = Omit<Verdict, "name" | "meaning">;

const deadlock: Property = { name: deadlockName, meaning: "Every state has a successor." };

/** The name of the verdict that stands in for an empty list, which would look like a pass. */
export const noProperty = "(no property)";

/**
 * Gives each property of the model exactly one verdict, or else lists it as switched off. Each verdict is
 * worded twice, with long and with short *bounds*, which say what was examined:
 *
 *     detail   holds in all 20 states, up to 6 steps deep; servers 3; audited 20 of 20 states
 *     brief    holds in all 20 states
 */
export function verdictsOf(
  endedExploration: EndedExploration,
  counts: ExplorationCounts,
): Pick<ExplorationResult, "verdicts" | "notChecked"> {
  const { distinct, depth, audited } = counts;
  const states = plural(distinct, "state");
  const deep = `up to ${plural(Math.max(0, depth - 1), "step")} deep`;
  const { reduction } = endedExploration.program.model;
  const shortBounds = reduction === undefined ? states : `${states} (${reduction})`;
  const longBounds = `${shortBounds}, ${deep}; ${describeBounds(counts)}; audited ${formatCount(audited)} of ${states}`;

  // The bounds change only the wording, so both calls give the same properties in the same order.
  const long = checkProperties(endedExploration, counts, longBounds);
  const short = checkProperties(endedExploration, counts, shortBounds);
  const verdicts = long.verdicts.map((verdict, index) => ({
    ...verdict,
    // A violation has a brief form of its own (see `violated`).
    brief: verdict.brief ?? short.verdicts[index]!.detail,
  }));
  return { verdicts, notChecked: long.notChecked };
}

/** `bounds` says in the verdicts what was examined. */
function checkProperties(
  endedExploration: EndedExploration,
  counts: ExplorationCounts,
  bounds: string,
): Pick<ExplorationResult, "verdicts" | "notChecked"> {
  const { model, knowledge, predicates } = endedExploration.program;
  const { invariants = [], stepProperties = [], recoverable = [], temporalProperties = [] } = model;
  const rules = new VerdictRules(endedExploration, counts, bounds);

  const verdicts: Verdict[] = [];
  const notChecked: { name: string; reason: string }[] = [];
  const add = ({ name, meaning }: Property, outcome: Outcome): void => {
    verdicts.push({ name, ...outcome, ...omitUndefined({ meaning }) });
  };
  const addSafety = (property: Property, exercisedFlag: number): void => {
    const isExercised = knowledge.flag(exercisedFlag);
    add(property, rules.forSafety(property.name, { isExercised, reads: predicates.readBy(property.name) }));
  };
  const addUnchecked = (property: Property, unchecked: WhyUnchecked): void => {
    if (unchecked.why === "switched off")
      notChecked.push({ name: property.name, reason: `switched off; --${unchecked.option} checks it` });
    else if (unchecked.why === "incomplete")
      add(property, undecided(rules.whyIncomplete({ wasEvaluated: false })));
    else add(property, undecided(`not checked: ${unchecked.reason}`));
  };

  for (const [index, property] of invariants.entries()) addSafety(property, invariantFlag(index));
  for (const [index, property] of stepProperties.entries())
    addSafety(property, stepPropertyFlags(model, index).exercised);
  if (endedExploration.deadlock)
    add(deadlock, rules.forSafety(deadlock.name, { isExercised: true, reads: [] }));

  // These two kinds need the graph of all states. A result with a `why` says why there was none.
  for (const [index, property] of recoverable.entries()) {
    const result = endedExploration.recoveries[index]!;
    if ("why" in result) addUnchecked(property, result);
    else add(property, rules.forRecoverable(result));
  }
  for (const [index, property] of temporalProperties.entries()) {
    const result = endedExploration.temporalResults[index]!;
    if ("why" in result) addUnchecked(property, result);
    else add(property, rules.forTemporal(result));
  }

  if (verdicts.length === 0)
    add(
      { name: noProperty },
      undecided("nothing was checked: give the model a property, leave one switched on, or use --deadlock"),
    );
  return { verdicts, notChecked };
}

/** Why an exploration ended early, and what to do about it. */
const endings: { readonly [E in Exclude<Ending, "complete">]: string } = {
  violation: "the exploration ended when another property was violated; --continue checks it",
  time: "the time ran out before everything was explored; raise --time",
  memory: "the memory ran out before everything was explored; raise --memory, or use --spill",
  depth: "deeper states were not explored; raise --depth",
  interrupted: "a signal stopped zabcheck before everything was explored",
};

/** Decides the verdict for each kind of property. */
class VerdictRules {
  readonly #exploration: EndedExploration;
  readonly #counts: ExplorationCounts;
  /** What was examined: "20 states, up to 6 steps deep; servers 3; audited 20 of 20 states". */
  readonly #bounds: string;

  constructor(endedExploration: EndedExploration, counts: ExplorationCounts, bounds: string) {
    this.#exploration = endedExploration;
    this.#counts = counts;
    this.#bounds = bounds;
  }

  /** For an invariant, a step property or deadlock. `reads`: the components that the property has read. */
  forSafety(
    name: string,
    { isExercised, reads }: { isExercised: boolean; reads: readonly number[] },
  ): Outcome {
    const { counterexample, ending } = this.#counts;
    // A counterexample is a real path, so it counts even if the search was incomplete or used a view.
    if (counterexample?.property === name) {
      const steps = counterexample.length - 1;
      const brief = `broken by a path of ${plural(steps, "step")}`;
      return violated(`broken within ${this.#bounds}`, `${name} is ${brief}`, brief);
    }
    return this.#decide({
      gaps: [
        ending === "complete" ? undefined : this.whyIncomplete({ wasEvaluated: true }),
        this.#whyHidden(reads),
      ],
      exercised: Number(isExercised),
      ifExercised: `holds in all ${this.#bounds}`,
      ifNotExercised: `not tested: its premise is false in all ${this.#bounds}`,
    });
  }

  /**
   * For a search that has left states out. `wasEvaluated`: the property was checked in the states that the
   * search reached.
   */
  whyIncomplete({ wasEvaluated }: { wasEvaluated: boolean }): string {
    const { ending, walks } = this.#counts;
    // The state that broke another property may break this one, too.
    if (ending === "violation") return `not decided in ${this.#bounds}: ${endings.violation}`;

    if (walks !== undefined) {
      if (!wasEvaluated)
        return "not checked: random walks do not show what never happens; leave out --simulate";
      return `not broken in ${plural(walks.count, "random walk")}; ${this.#bounds}; only a search without --simulate can show that it holds`;
    }

    // The search has left states out, so its ending is not "complete".
    const reason = endings[ending as keyof typeof endings];
    return wasEvaluated
      ? `not broken in ${this.#bounds}, but ${reason}`
      : `not checked in ${this.#bounds}, because ${reason}`;
  }

  /**
   * A `trap` is a state from which the goal cannot be reached. `cutOff` counts the states from which it could
   * only be reached through states that the model's constraint excludes.
   */
  forRecoverable({ name, requiredStates, cutOff, reads, trap }: Recovery): Outcome {
    // Under a view, even a trap may not be real if the property has read a ghost.
    const hidden = this.#whyHidden(reads);
    if (hidden === undefined && trap !== undefined) {
      const summary = `After ${plural(trap.path.instances.length, "step")}, ${name} cannot be reached any more: it is false in ${trap.states === 1 ? "the one state" : `all ${formatCount(trap.states)} states`} that can follow`;
      return violated(`not always possible within ${this.#bounds}`, summary);
    }
    const tooSmall = `these bounds are too small to tell: from ${formatCount(cutOff)} of the states it can be reached only outside of them, if at all; widen the model's constraint; ${this.#bounds}`;
    return this.#decide({
      gaps: [hidden, cutOff > 0 ? tooSmall : undefined],
      exercised: requiredStates,
      ifExercised: `always possible, from each of the ${formatCount(requiredStates)} states that require it; ${this.#bounds}`,
      ifNotExercised: `not tested: never required in all ${this.#bounds}`,
    });
  }

  /**
   * `leaving` counts the states that await the property and have a step out of the model's constraint. That
   * only limits the claim. `cutOff` counts those from which every fair behaviour leaves, so nothing was
   * checked.
   */
  forTemporal({
    name,
    triggeredStates,
    leaving,
    cutOff,
    counterexample: broken,
    statesUnreduced,
  }: TemporalResult): Outcome {
    const { counterexample } = this.#counts;
    const where = this.#temporalBounds(statesUnreduced);
    if (broken !== undefined) {
      // Several properties can be broken, but only the one counterexample that is shown has a described loop.
      const loop = counterexample?.property === name ? counterexample.loop : undefined;
      const how = `broken: ${describeLoop(broken.loopAt, broken.path.instances.length, loop)}`;
      const summary = `${withParameters(name, broken.parameters.map(encodeValue))} is ${how}`;
      // The brief form stands beside the property's name. It repeats the name only to show the parameters.
      const brief = broken.parameters.length === 0 ? how : summary;
      return violated(`broken within ${where}`, summary, brief);
    }

    const tooSmall = `these bounds are too small to tell: the model's state constraint cuts off all paths from ${plural(cutOff, "state")} before the property is fulfilled; widen the constraint; ${where}`;
    return this.#decide({
      gaps: [cutOff > 0 ? tooSmall : undefined],
      exercised: triggeredStates,
      ifExercised:
        leaving === 0
          ? `holds in every behaviour that fairness allows; ${where}`
          : `holds within these bounds; from ${plural(leaving, "state")} a step leaves them before the property is fulfilled; ${where}`,
      ifNotExercised: `not tested: its premise is false in all ${where}`,
    });
  }

  /** If the search was reduced, temporal properties were checked in a second one, which was not. */
  #temporalBounds(statesUnreduced: number | undefined): string {
    if (statesUnreduced === undefined) return this.#bounds;
    const reductions: string[] = [];
    if (this.#counts.symmetry) reductions.push("symmetry");
    if (this.#counts.view.length > 0) reductions.push("a view");
    return `${this.#bounds}; checked without ${reductions.join(" and ")}, on ${formatCount(statesUnreduced)} states`;
  }

  /** A model with nothing to explore leaves a gap for every property. */
  #decide(examination: Examination): Outcome {
    const reason = whyEmpty(this.#exploration.program.model, this.#counts);
    return decide({ ...examination, gaps: [...examination.gaps, reason && `nothing was tested: ${reason}`] });
  }

  /**
   * The gap if a property has read a ghost that the view hides. Of the states that differ only in ghosts,
   * the view keeps the first, so the property was never evaluated in the others.
   */
  #whyHidden(reads: readonly number[]): string | undefined {
    const { components } = this.#exploration.program.layout;
    const ghost = reads.map((component) => components[component]!.variable).find(({ isHidden }) => isHidden);
    if (ghost === undefined) return undefined;
    return `not checked: it reads the ghost ${ghost.name}, which the view hides; leave out --view`;
  }
}

function whyEmpty(
  { initial, constraint, actions }: Model<unknown>,
  { generated, distinct }: ExplorationCounts,
): string | undefined {
  if (actions.every(({ parameters }) => typeof parameters !== "function" && parameters.length === 0))
    return "no action has a parameter list (an action without parameters needs [[]])";
  if (distinct === 0) return "the model's constraint leaves no state to explore";
  // Steps were taken, and yet no further state was stored.
  const isCut = constraint !== undefined && generated > initial.length && distinct <= initial.length;
  return isCut ? "the model's constraint leaves no state beyond the initial ones to explore" : undefined;
}

function violated(detail: string, summary: string, brief: string = summary): Outcome {
  return { verdict: "violated", detail, brief, violation: { summary, events: [] } };
}
