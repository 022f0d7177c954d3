import { plural, type Model, type Property } from "../../../model/index.ts";
import type { Verdict } from "../../verdict.ts";
import type { Recovery } from "../graph/recoverability.ts";
import { deadlockName } from "../input/check-model.ts";
import { stepFlags } from "../properties/step-properties.ts";
import { encodeValue } from "../states/value-codec.ts";
import { describeLoop } from "./liveness-violation.ts";
import { withParameters } from "./counterexample.ts";
import type { Ended, TemporalResult, Unchecked } from "./ended.ts";
import { describeBounds, type Ending, type ExplorationResult } from "./result.ts";

/** The result of an exploration, before its properties are checked. */
type Counted = Omit<ExplorationResult, "verdicts" | "notChecked">;

/** A verdict without what it says about the property itself. */
type Finding = Omit<Verdict, "name" | "meaning">;

const deadlock: Property = { name: deadlockName, meaning: "Every state has a successor." };

/** The name of the verdict that stands in for an empty list, which would look like a pass. */
export const noProperty = "(no property)";

/** Gives each property of the model exactly one verdict, or else lists it as switched off. */
export function verdictsOf(
  ended: Ended,
  counted: Counted,
): Pick<ExplorationResult, "verdicts" | "notChecked"> {
  const { distinct, depth, audited } = counted;
  const states = `${number(distinct)} states`;
  const bounds = `${states}, up to ${plural(Math.max(0, depth - 1), "step")} deep; ${describeBounds(counted)}; audited ${number(audited)} of ${states}`;
  const { verdicts, notChecked } = checkProperties(ended, counted, bounds);
  const brief = checkProperties(ended, counted, states).verdicts;
  return {
    verdicts: verdicts.map((verdict, at) => ({ ...verdict, brief: verdict.brief ?? brief[at]!.detail })),
    notChecked,
  };
}

/** `bounds` says in the verdicts what was examined. */
function checkProperties(
  ended: Ended,
  counted: Counted,
  bounds: string,
): Pick<ExplorationResult, "verdicts" | "notChecked"> {
  const { model, knowledge, predicates } = ended.program;
  const {
    invariants = [],
    witnesses = [],
    stepProperties = [],
    recoverable = [],
    temporalProperties = [],
  } = model;
  const checker = new Checker(ended, counted, bounds);
  const verdicts: Verdict[] = [];
  const notChecked: { name: string; reason: string }[] = [];
  const add = ({ name, meaning }: Property, finding: Finding): void => {
    verdicts.push({ name, ...checker.unlessEmpty(finding), ...(meaning === undefined ? {} : { meaning }) });
  };
  const addSearched = (property: Property, flag: number): void =>
    add(property, checker.searched(property.name, knowledge.flag(flag), predicates.readBy(property.name)));
  const addUnchecked = (property: Property, unchecked: Unchecked): void => {
    if (unchecked.why === "switched off")
      notChecked.push({ name: property.name, reason: `switched off; --${unchecked.option} checks it` });
    else
      add(
        property,
        unchecked.why === "incomplete"
          ? checker.incomplete(false)
          : unknown(`not checked: ${unchecked.reason}`),
      );
  };
  for (const [index, property] of invariants.entries()) addSearched(property, index);
  for (const [index, property] of stepProperties.entries())
    addSearched(property, invariants.length + witnesses.length + stepFlags * index);
  if (ended.deadlock) add(deadlock, checker.searched(deadlock.name, true, []));
  for (const [index, property] of recoverable.entries()) {
    const result = ended.recoveries[index]!;
    if ("why" in result) addUnchecked(property, result);
    else add(property, checker.recovery(result));
  }
  for (const [index, property] of temporalProperties.entries()) {
    const result = ended.temporalResults[index]!;
    if ("why" in result) addUnchecked(property, result);
    else add(property, checker.operator(result));
  }
  if (verdicts.length === 0)
    add(
      { name: noProperty },
      unknown("nothing was checked: give the model a property, leave one switched on, or use --deadlock"),
    );
  return { verdicts, notChecked };
}

/** Why an exploration ended early, and what to do about it. */
const endings: { readonly [E in Exclude<Ending, "complete">]: string } = {
  violation: "the exploration ended when another property was violated; --continue checks it",
  time: "the time ran out before everything was explored; raise --time",
  memory: "the memory ran out before everything was explored; raise --memory, or use --spill",
  depth: "deeper states were not explored; raise --depth",
  interrupted: "it was interrupted before everything was explored",
};

/** Says what the results of one exploration mean. */
class Checker {
  readonly #ended: Ended;
  readonly #counted: Counted;
  /** What was examined: "20 states, up to 6 steps deep; servers 3; audited 20 of 20 states". */
  readonly #bounds: string;

  constructor(ended: Ended, counted: Counted, bounds: string) {
    this.#ended = ended;
    this.#counted = counted;
    this.#bounds = bounds;
  }

  /** For a property that the search itself checks. `reads`: the components that it has read. */
  searched(name: string, isExercised: boolean, reads: readonly number[]): Finding {
    const { counterexample, ending } = this.#counted;
    if (counterexample?.property === name) {
      const steps = counterexample.length - 1;
      const brief = `broken by a path of ${plural(steps, "step")}`;
      return violated(`broken within ${this.#bounds}`, `${name} is ${brief}`, brief);
    }
    if (ending !== "complete") return this.incomplete(true);
    return (
      this.#ifHidden(reads) ??
      (isExercised ? holds(`holds in all ${this.#bounds}`) : this.#vacuous("its premise is false"))
    );
  }

  /** For a search that has left states out. `wasWatched`: the property was checked in the states that the search reached. */
  incomplete(wasWatched: boolean): Finding {
    const { ending, walks } = this.#counted;
    // The state that broke another property may break this one, too.
    if (ending === "violation") return unknown(`not decided in ${this.#bounds}: ${endings.violation}`);
    if (walks === undefined)
      return unknown(
        `${wasWatched ? "not broken in" : "not checked in"} ${this.#bounds}, ${wasWatched ? "but" : "because"} ${endings[ending as keyof typeof endings]}`,
      );
    if (!wasWatched)
      return unknown("not checked: random walks do not show what never happens; leave out --simulate");
    return unknown(
      `not broken in ${number(walks.count)} random walks; ${this.#bounds}; only a search without --simulate can show that it holds`,
    );
  }

  recovery({ name, required, cutOff, reads, trap }: Recovery): Finding {
    const hidden = this.#ifHidden(reads);
    if (hidden !== undefined) return hidden;
    if (trap !== undefined) {
      const summary = `After ${trap.path.instances.length} steps, ${name} cannot be reached any more: it is false in all ${number(trap.states)} states that can follow`;
      return violated(`not always possible within ${this.#bounds}`, summary);
    }
    if (cutOff > 0)
      return unknown(
        `these bounds are too small to tell: from ${number(cutOff)} of the states it can be reached only outside of them, if at all; widen the model's constraint; ${this.#bounds}`,
      );
    if (required === 0) return this.#vacuous("never required");
    return holds(
      `always possible, from each of the ${number(required)} states that require it; ${this.#bounds}`,
    );
  }

  operator({ name, given, leaving, cutOff, broken, statesUnmerged }: TemporalResult): Finding {
    const { counterexample, symmetry, view } = this.#counted;
    const merging = [...(symmetry ? ["symmetry"] : []), ...(view.length > 0 ? ["a view"] : [])].join(" and ");
    const unmerged =
      statesUnmerged === undefined ? "" : `; checked without ${merging}, on ${number(statesUnmerged)} states`;
    const where = `${this.#bounds}${unmerged}`;
    if (broken !== undefined) {
      const loop = counterexample?.property === name ? counterexample.loop : undefined;
      const whom = withParameters(name, broken.parameters.map(encodeValue));
      const how = `broken: ${describeLoop(broken.loopAt, broken.path.instances.length, loop)}`;
      return violated(
        `broken within ${where}`,
        `${whom} is ${how}`,
        broken.parameters.length === 0 ? how : undefined,
      );
    }
    if (given === 0) return this.#vacuous("its premise is false", where);
    if (cutOff > 0)
      return unknown(
        `these bounds are too small to tell: every behaviour leaves them from ${number(cutOff)} state${cutOff === 1 ? "" : "s"} in which the temporal property is still pending; widen the model's constraint; ${where}`,
      );
    if (leaving === 0) return holds(`holds in every behaviour that fairness allows; ${where}`);
    return holds(
      `holds within these bounds; from ${number(leaving)} states a step leaves them before the temporal property is kept; ${where}`,
    );
  }

  /** Turns `holds` into `unknown` if there was nothing to explore. */
  unlessEmpty(finding: Finding): Finding {
    const reason =
      finding.verdict === "holds" ? whyEmpty(this.#ended.program.model, this.#counted) : undefined;
    return reason === undefined ? finding : unknown(`nothing was tested: ${reason}`);
  }

  #vacuous(why: string, where: string = this.#bounds): Finding {
    return { verdict: "holds", vacuous: true, detail: `not tested: ${why} in all ${where}` };
  }

  /** A view keeps only the first value that a ghost has in each state, so it says nothing about the others. */
  #ifHidden(reads: readonly number[]): Finding | undefined {
    const { components } = this.#ended.program.layout;
    const ghost = reads.map((component) => components[component]!.variable).find(({ isHidden }) => isHidden);
    return (
      ghost &&
      unknown(`not checked: it reads the ghost ${ghost.name}, which the view hides; leave out --view`)
    );
  }
}

function whyEmpty(
  { initial, constraint, actions }: Model<unknown>,
  { generated, distinct }: Counted,
): string | undefined {
  if (actions.every(({ parameters }) => typeof parameters !== "function" && parameters.length === 0))
    return "no action has a parameter list (an action without parameters needs [[]])";
  if (distinct === 0) return "the model's constraint leaves no state to explore";
  const isCut = constraint !== undefined && generated > initial.length && distinct <= initial.length;
  return isCut ? "the model's constraint leaves no state beyond the initial ones to explore" : undefined;
}

function holds(detail: string): Finding {
  return { verdict: "holds", detail };
}

function unknown(detail: string): Finding {
  return { verdict: "unknown", detail };
}

function violated(detail: string, summary: string, brief: string = summary): Finding {
  return { verdict: "violated", detail, brief, violation: { summary, events: [] } };
}

function number(value: number): string {
  return value.toLocaleString("en");
}
