import { judgeState, ModelError, type Invariant, type Model, type Now } from "../../../model/index.ts";
import type { Verdict } from "../../verdict.ts";
import { Coverage } from "../storage/coverage.ts";
import { describeLoop, loopOf } from "./broken-promise.ts";
import {
  replayInstances,
  tellCounterexample,
  withParameters,
  type Counterexample,
} from "./counterexample.ts";
import type { ViolatingStep } from "../search/expansion.ts";
import { fewestSwitches, statesMax as fewestSwitchesStatesMax } from "./fewest-switches.ts";
import { intoTrap } from "./into-trap.ts";
import { pathTo, type Path } from "../search/paths.ts";
import type { Program } from "../search/program.ts";
import type { Kept } from "../graph/promises.ts";
import type { Recovery } from "../graph/recoverability.ts";
import {
  describeBounds,
  type ActionCoverage,
  type Ending,
  type ExplorationResult,
  type WitnessCoverage,
} from "./result.ts";
import { encodeValue } from "../states/value-codec.ts";
import { attempt } from "../steps/attempt.ts";
import { comparesByIdentity } from "../steps/equal-values.ts";
import { stepFlags } from "../properties/step-properties.ts";
import { stopReason, word, type SharedMemory } from "../storage/shared-memory.ts";

/** An exploration that has ended, in any mode. */
export interface Ended {
  readonly program: Program;
  readonly memory: SharedMemory;
  readonly mode: ExplorationResult["mode"];
  /** What was violated, and the path on which it was found. */
  readonly violation: ViolatingPath | undefined;
  readonly view: boolean;
  readonly symmetry: boolean;
  readonly workers: number;
  readonly seconds: number;
  readonly unexpanded: number;
  readonly visitedBytes: number;
  readonly frontierBytes: number;
  readonly recoveries: readonly Recovery[];
  readonly promises: readonly Promised[];
  readonly notJudged: ExplorationResult["notJudged"];
  /** Temporal properties that could not be judged, and why. */
  readonly undecided: ExplorationResult["notJudged"];
  readonly walks?: ExplorationResult["walks"];
}

/** The result for a temporal property. */
export interface Promised extends Kept {
  /** The number of states on which it was judged, if they were explored once more, without symmetry or a view. */
  readonly statesApart: number | undefined;
}

export interface ViolatingPath {
  readonly kind: Counterexample["kind"];
  readonly property: string;
  readonly path: Path;
}

/** Builds the result of an exploration from what it left in memory. */
export function summarise(ended: Ended): ExplorationResult {
  const { program, memory, seconds } = ended;
  const { model } = program;
  const control = new Int32Array(memory.control);
  const { actionsOfInstances, valuePairs } = program.census();
  const actions = actionCoverage(ended, actionsOfInstances);
  const generated = model.initial.length + actions.reduce((sum, action) => sum + action.generated, 0);
  const distinct = control[word.distinct]!;
  const partial = {
    model: model.name,
    parameters: model.parameters,
    variant: model.variant ?? null,
    mode: ended.mode,
    symmetry: ended.symmetry,
    view: ended.view ? (model.ghosts ?? []) : [],
    workers: ended.workers,
    ending: endingOf(control[word.stop]!),
    generated,
    distinct,
    depth: control[word.level]!,
    seconds,
    generatedPerSecond: generated / Math.max(seconds, 1e-9),
    unexpanded: ended.unexpanded,
    actions,
    witnesses: witnessCoverage(ended),
    counterexample: counterexampleOf(ended),
    notJudged: ended.notJudged,
    // TLC's estimate: each successor that was taken for a known state could collide with each stored state.
    // Any two values of a variable could collide, too.
    collisionProbability: (distinct * Math.max(1, generated - distinct) + valuePairs) / 2 ** 64,
    memory: { visitedBytes: ended.visitedBytes, frontierBytes: ended.frontierBytes },
    ...(ended.walks === undefined ? {} : { walks: ended.walks }),
  };
  return { ...partial, verdicts: verdictsOf(ended, partial) };
}

function endingOf(stop: number): Ending {
  const [name] = Object.entries(stopReason).find(([, reason]) => reason === stop) ?? ["none"];
  return name === "none" ? "complete" : (name as Ending);
}

function actionCoverage(
  { program: { model }, memory }: Ended,
  actionsOfInstances: readonly number[],
): ActionCoverage[] {
  const coverage = new Coverage(memory.coverage);
  const sums = model.actions.map(() => [0, 0] as [number, number]);
  for (const [instance, actionIndex] of actionsOfInstances.entries()) {
    const [generated, distinct] = coverage.of(instance);
    const sum = sums[actionIndex] as [number, number];
    sum[0] += generated;
    sum[1] += distinct;
  }
  return model.actions.map(({ name, fault }, index) => {
    const [generated, distinct] = sums[index] as [number, number];
    return { name, fault: fault === true, generated, distinct };
  });
}

function witnessCoverage(ended: Ended): WitnessCoverage[] {
  const { model, knowledge } = ended.program;
  const first = (model.invariants ?? []).length;
  return (model.witnesses ?? []).map((witness, index) => ({
    name: witness.name,
    ...meaningOf(witness),
    seen: knowledge.flag(first + index),
  }));
}

/** The properties that were judged, in the order of the model. */
function judged(ended: Ended): { property: Property; exercised: boolean }[] {
  const { model, knowledge } = ended.program;
  const { invariants = [], witnesses = [], stepProperties = [] } = model;
  const firstOfSteps = invariants.length + witnesses.length;
  return [
    ...invariants.map((property, index) => ({ property, exercised: knowledge.flag(index) })),
    ...stepProperties.map((property, index) => ({
      property,
      exercised: knowledge.flag(firstOfSteps + stepFlags * index),
    })),
  ];
}

/**
 * Picks the violation to report: a deadlock first, because its path is one step shorter, then the first one in the
 * order of the model's properties.
 */
export function chosenViolation(
  program: Program,
  memory: SharedMemory,
  findings: readonly ViolatingStep[],
  unexpanded: number,
): ViolatingPath | undefined {
  const { invariants = [], stepProperties = [] } = program.model;
  const order = [...invariants, ...stepProperties].map(({ name }) => name);
  const rank = ({ kind, property }: ViolatingStep): number => {
    if (kind === "deadlock") return -1;
    const position = order.indexOf(property);
    return position < 0 ? order.length : position;
  };
  const [finding] = findings.toSorted((a, b) => rank(a) - rank(b));
  if (finding === undefined) return undefined;
  const found = foundPath(program, new Int32Array(memory.parents), finding);
  const expanded = new Int32Array(memory.control)[word.distinct]! - unexpanded;
  const best =
    expanded > fewestSwitchesStatesMax
      ? undefined
      : fewestSwitches(program.model, finding, found.instances.length + 1);
  return { kind: finding.kind, property: finding.property, path: best ?? found };
}

function foundPath(
  program: Program,
  parents: Int32Array,
  { kind, parent, instance, state }: ViolatingStep,
): Path {
  if (kind === "deadlock") return pathTo(program, parents, state);
  if (parent < 0) return { initial: instance, instances: [] };
  const { initial, instances } = pathTo(program, parents, parent);
  return { initial, instances: [...instances, program.transitions.instances[instance]!] };
}

/** The counterexample of the violation, or else of the first `recoverable` or temporal property that fails. */
function counterexampleOf({ program, violation, recoveries, promises }: Ended): Counterexample | null {
  const trapped = recoveries.find(({ trap }) => trap !== undefined);
  const unkept = promises.find(({ broken }) => broken !== undefined);
  const told: ViolatingPath | undefined =
    violation ??
    (trapped?.trap !== undefined
      ? { kind: "recoverable", property: trapped.name, path: trapped.trap.path }
      : unkept?.broken !== undefined
        ? { kind: "temporal", property: unkept.name, path: unkept.broken.path }
        : undefined);
  if (told === undefined) return null;
  const initial = program.model.initial[told.path.initial];
  const path = replayInstances(initial, told.path.instances);
  const { layout, model } = program;
  if (told.kind === "invariant") confirmBroken(model, told.property, path.at(-1)?.state ?? initial);
  const counterexample = tellCounterexample(layout, told.property, told.kind, initial, path);
  if (told.kind === "temporal")
    return { ...counterexample, loop: loopOf(model, initial, path, unkept!.broken!) };
  if (told.kind !== "recoverable") return counterexample;
  const { steps, end } = intoTrap(model, path.at(-1)?.state ?? initial);
  const whole = [...path, ...steps];
  return {
    ...tellCounterexample(layout, told.property, told.kind, initial, whole),
    length: path.length + 1,
    trap: end,
  };
}

/** Throws ModelError if the replayed path ends in a state that keeps the invariant. Such a counterexample would be false. */
function confirmBroken(model: Model<unknown>, name: string, state: unknown): void {
  const invariant = model.invariants!.find((each) => each.name === name)!;
  if (attempt(name, invariant.holds, () => judgeState(invariant, state as Now<unknown>)) === false) return;
  throw new ModelError(
    `${name} was broken, but holds when the same steps are repeated; the model probably ${comparesByIdentity}`,
  );
}

function verdictsOf(ended: Ended, result: Omit<ExplorationResult, "verdicts">): Verdict[] {
  const count = result.distinct.toLocaleString("en");
  const bounds = `${count} states, depth ${result.depth}; ${describeBounds(result)}`;
  const verdicts = judged(ended).map(({ property, exercised }) =>
    verdictOf(property, exercised, bounds, result),
  );
  const { counterexample } = result;
  if (counterexample?.kind === "deadlock") verdicts.push(verdictOf(deadlock, true, bounds, result));
  const { recoverable = [] } = ended.program.model;
  const recoveries = recoverable.flatMap((property): Verdict[] => {
    const { name } = property;
    const recovery = ended.recoveries.find((each) => each.name === name);
    if (recovery !== undefined) return [{ ...recoveryVerdict(recovery, bounds), ...meaningOf(property) }];
    const reason = ended.undecided.find((each) => each.name === name)?.reason;
    return reason === undefined ? [] : [notJudged(property, reason)];
  });
  const { temporalProperties = [] } = ended.program.model;
  const promises = temporalProperties.flatMap((property): Verdict[] => {
    const { name } = property;
    const kept = ended.promises.find((each) => each.name === name);
    const reason = ended.undecided.find((each) => each.name === name)?.reason;
    if (kept !== undefined) return [{ ...promiseVerdict(kept, bounds, result), ...meaningOf(property) }];
    if (reason === undefined) return [];
    // The same text as for other undecided properties, so that the output groups them.
    if (result.ending !== "complete" && result.mode !== "simulation")
      return [verdictOf(property, false, bounds, result)];
    const why = result.mode === "simulation" ? "random walks do not show what never happens" : reason;
    return [notJudged(property, why)];
  });
  return [...verdicts, ...recoveries, ...promises];
}

/** What a verdict needs to know about a property. */
type Property = Pick<Invariant<unknown>, "name" | "meaning">;

const deadlock: Property = { name: "Deadlock", meaning: "Every state has a successor." };

function meaningOf(property: Property | undefined): Pick<Verdict, "meaning"> {
  return property?.meaning === undefined ? {} : { meaning: property.meaning };
}

function notJudged(property: Property, why: string): Verdict {
  return { name: property.name, verdict: "unknown", detail: `not judged: ${why}`, ...meaningOf(property) };
}

function recoveryVerdict({ name, required, trap }: Recovery, bounds: string): Verdict {
  const number = (value: number): string => value.toLocaleString("en");
  if (trap !== undefined) {
    const steps = trap.path.instances.length;
    const summary =
      `After ${steps} steps, ${name} cannot be reached any more: ` +
      `it is false in all ${number(trap.states)} states that can follow`;
    return {
      name,
      verdict: "violated",
      detail: `not always possible within ${bounds}`,
      violation: { summary, events: [] },
    };
  }
  if (required === 0)
    return { name, verdict: "holds", vacuous: true, detail: `not tested: never required in all ${bounds}` };
  return {
    name,
    verdict: "holds",
    detail: `always possible, from each of the ${number(required)} states that require it; ${bounds}`,
  };
}

function promiseVerdict(
  { name, given, leaving, isUntested, broken, statesApart }: Promised,
  bounds: string,
  { counterexample, symmetry, view }: Pick<ExplorationResult, "counterexample" | "symmetry" | "view">,
): Verdict {
  const number = (value: number): string => value.toLocaleString("en");
  const hiding = [...(symmetry ? ["symmetry"] : []), ...(view.length > 0 ? ["a view"] : [])].join(" and ");
  const apart =
    statesApart === undefined ? "" : `; judged without ${hiding}, on ${number(statesApart)} states`;
  const where = `${bounds}${apart}`;
  if (broken !== undefined) {
    const loop = counterexample?.property === name ? counterexample.loop : undefined;
    const whom = withParameters(name, broken.parameters.map(encodeValue));
    const summary = `${whom} is broken: ${describeLoop(broken.loopAt, broken.path.instances.length, loop)}`;
    return {
      name,
      verdict: "violated",
      detail: `broken within ${where}`,
      violation: { summary, events: [] },
    };
  }
  if (given === 0)
    return {
      name,
      verdict: "holds",
      vacuous: true,
      detail: `not tested: its premise is false in all ${where}`,
    };
  const left = `from ${number(leaving)} states a step leaves them before the promise is kept`;
  if (isUntested)
    return {
      name,
      verdict: "unknown",
      detail: `these bounds are too small to tell: every behaviour leaves them; ${where}`,
    };
  if (leaving > 0) return { name, verdict: "holds", detail: `holds within these bounds; ${left}; ${where}` };
  return { name, verdict: "holds", detail: `holds in every behaviour that fairness allows; ${where}` };
}

function verdictOf(
  property: Property,
  exercised: boolean,
  bounds: string,
  result: Omit<ExplorationResult, "verdicts">,
): Verdict {
  return { ...judgementOf(property.name, exercised, bounds, result), ...meaningOf(property) };
}

function judgementOf(
  name: string,
  exercised: boolean,
  bounds: string,
  { counterexample, ending, mode, walks }: Omit<ExplorationResult, "verdicts">,
): Verdict {
  if (counterexample?.property === name) {
    const steps = counterexample.length - 1;
    const summary = `${name} is broken by a path of ${steps} step${steps === 1 ? "" : "s"}`;
    return {
      name,
      verdict: "violated",
      detail: `broken within ${bounds}`,
      violation: { summary, events: [] },
    };
  }
  if (mode === "simulation") {
    const detail = `not broken in ${(walks?.count ?? 0).toLocaleString("en")} random walks; ${bounds}`;
    return { name, verdict: "unknown", detail };
  }
  // The state that broke another property may break this one, too.
  if (ending === "violation")
    return { name, verdict: "unknown", detail: `not decided in ${bounds}: ${describeEnding(ending)}` };
  if (ending !== "complete") {
    return { name, verdict: "unknown", detail: `not broken in ${bounds}, but ${describeEnding(ending)}` };
  }
  if (exercised) return { name, verdict: "holds", detail: `holds in all ${bounds}` };
  return {
    name,
    verdict: "holds",
    vacuous: true,
    detail: `not tested: its premise is false in all ${bounds}`,
  };
}

function describeEnding(ending: Ending): string {
  switch (ending) {
    case "violation":
      return "the exploration ended when another property was violated";
    case "time":
      return "the time ran out before everything was explored";
    case "memory":
      return "the memory ran out before everything was explored";
    case "depth":
      return "deeper states were not explored";
    case "interrupted":
      return "it was interrupted before everything was explored";
    default:
      return "everything was explored";
  }
}
