import {
  evaluateInvariant,
  evaluateStepProperty,
  ModelError,
  successors,
  type Model,
  type Now,
} from "../../../../model/index.ts";
import { omitUndefined } from "../../../support/collections.ts";
import { terminated } from "../../../support/watchdog.ts";
import { runModelUntil } from "../../../support/running-calls.ts";
import { witnessFlag } from "../properties/property-flags.ts";
import { comparesByIdentity } from "../search/auditor.ts";
import type { ViolatingStep } from "../search/expansion.ts";
import { pathTo, type StatePath } from "../search/paths.ts";
import type { Program } from "../search/program.ts";
import { attempt } from "../steps/attempt.ts";
import { Coverage } from "../storage/coverage.ts";
import { ControlBlock } from "../storage/control.ts";
import { parentLinksIn, type ParentLinks } from "../storage/parent-links.ts";
import type { SharedMemory } from "../storage/shared-memory.ts";
import { loopOf } from "./liveness-violation.ts";
import {
  replayInstances,
  buildCounterexample,
  type Counterexample,
  type PathStep,
} from "./counterexample.ts";
import type { EndedExploration, ViolatingPath } from "./ended.ts";
import { fewestSwitches, statesMax as fewestSwitchesStatesMax } from "./fewest-switches.ts";
import { intoTrap } from "./into-trap.ts";
import type { ActionCoverage, Ending, ExplorationResult, WitnessCoverage } from "./result.ts";
import { verdictsOf } from "./verdicts.ts";

/*
 * The last phase of an exploration. The workers leave counters in shared memory, and a link from each state
 * to its parent. These links give a `StatePath`: an initial state and a list of instances. A path has no
 * other states, so the counterexample is made by replaying it with the model's own functions.
 */

/** Builds the result of an exploration from what it left in memory. */
export function summarise(endedExploration: EndedExploration): ExplorationResult {
  const { program, memory, seconds } = endedExploration;
  const { model } = program;
  const control = new ControlBlock(memory.control);
  const { actionsOfInstances, valuePairs } = program.census();
  const actions = actionCoverage(endedExploration, actionsOfInstances);
  const generated = model.initial.length + actions.reduce((sum, action) => sum + action.generated, 0);
  const distinct = control.distinctStates.value;
  const withoutVerdicts = {
    model: model.name,
    parameters: model.parameters,
    variant: model.variant ?? null,
    mode: endedExploration.mode,
    symmetry: endedExploration.symmetry,
    view: endedExploration.view ? (model.ghosts ?? []) : [],
    workers: endedExploration.workers,
    ending: endingOf(control),
    generated,
    distinct,
    depth: control.level.value,
    seconds,
    generatedPerSecond: generated / Math.max(seconds, 1e-9),
    unexpanded: endedExploration.unexpanded,
    actions,
    witnesses: witnessCoverage(endedExploration),
    counterexample: counterexampleOf(endedExploration),
    audited: control.auditedStates.value,
    // TLC's estimate: each successor that was taken for a known state could collide with each stored state.
    // Any two values of a variable could collide, too.
    collisionProbability: (distinct * Math.max(1, generated - distinct) + valuePairs) / 2 ** 64,
    memory: { visitedBytes: endedExploration.visitedBytes, frontierBytes: endedExploration.frontierBytes },
    ...omitUndefined({
      walks: endedExploration.walks,
      reduction: endedExploration.isJoined ? model.reduction : undefined,
      postponed: postponedIn(endedExploration),
    }),
  };
  return { ...withoutVerdicts, ...verdictsOf(endedExploration, withoutVerdicts) };
}

function postponedIn({
  program,
  recoveries,
  temporalResults,
}: EndedExploration): readonly string[] | undefined {
  const { recoverable = [], temporalProperties = [] } = program.model;
  const results = [...recoveries, ...temporalResults];
  const names = [...recoverable, ...temporalProperties]
    .filter((_, at) => "why" in results[at]! && results[at].why === "postponed")
    .map(({ name }) => name);
  return names.length === 0 ? undefined : names;
}

function endingOf({ stopReason }: ControlBlock): Ending {
  return stopReason === "none" ? "complete" : stopReason;
}

function actionCoverage(
  { program: { model }, memory }: EndedExploration,
  actionsOfInstances: readonly number[],
): ActionCoverage[] {
  const coverage = new Coverage(memory.coverage);
  const sums = model.actions.map(({ name, fault }) => ({
    name,
    fault: fault === true,
    generated: 0,
    distinct: 0,
  }));
  for (const [instance, actionIndex] of actionsOfInstances.entries()) {
    const { generated, distinct } = coverage.countsOf(instance);
    const sum = sums[actionIndex]!;
    sum.generated += generated;
    sum.distinct += distinct;
  }
  return sums;
}

function witnessCoverage(endedExploration: EndedExploration): WitnessCoverage[] {
  const { model, knowledge } = endedExploration.program;
  return (model.witnesses ?? []).map(({ name, meaning }, index) => {
    const seen = knowledge.flag(witnessFlag(model, index));
    return omitUndefined({ name, meaning, seen });
  });
}

/**
 * Picks the violation to report among those that the workers have found, and finds a path to it.
 * `unexpanded` counts the states that were found but not expanded.
 */
export function chosenViolation(
  program: Program,
  memory: SharedMemory,
  findings: readonly ViolatingStep[],
  unexpanded: number,
  deadline: number,
): ViolatingPath | undefined {
  const finding = firstToReport(program.model, findings);
  if (finding === undefined) return undefined;

  const originalPath = pathToViolation(program, parentLinksIn(memory.parents), finding);
  const stateCount = originalPath.instances.length + 1;
  const expandedStates = new ControlBlock(memory.control).distinctStates.value - unexpanded;

  // In a small search, an equally short path that is easier to read replaces the one that was found.
  const isSmall = expandedStates <= fewestSwitchesStatesMax;
  const simplerPath = isSmall
    ? ifInTime(deadline, () => fewestSwitches(program.model, finding, stateCount))
    : undefined;
  return { kind: finding.kind, property: finding.property, path: simplerPath ?? originalPath };
}

/**
 * A deadlock comes first: it is in a state that was being expanded, while the other violations are in
 * successors, one step further. Then the order of the model's properties decides.
 */
function firstToReport(
  { invariants = [], stepProperties = [] }: Model<unknown>,
  findings: readonly ViolatingStep[],
): ViolatingStep | undefined {
  const deadlock = findings.find(({ kind }) => kind === "deadlock");
  if (deadlock !== undefined) return deadlock;
  for (const { name } of [...invariants, ...stepProperties]) {
    const finding = findings.find(({ property }) => property === name);
    if (finding !== undefined) return finding;
  }
  return findings[0];
}

function pathToViolation(program: Program, parents: ParentLinks, { pathEnd }: ViolatingStep): StatePath {
  switch (pathEnd.kind) {
    case "initial state":
      return { initial: pathEnd.index, instances: [] };
    case "state":
      return pathTo(program, parents, pathEnd.state);
    case "step": {
      const { initial, instances } = pathTo(program, parents, pathEnd.parent);
      return { initial, instances: [...instances, program.transitions.instances[pathEnd.instance]!] };
    }
  }
}

/**
 * The counterexample of the violation, or else of the first `recoverable` or temporal property that fails.
 */
function ifInTime<T>(deadline: number, work: () => T): T | undefined {
  const result = performance.now() > deadline ? terminated : runModelUntil(deadline, work);
  return result === terminated ? undefined : result;
}

function counterexampleOf(endedExploration: EndedExploration): Counterexample | null {
  return (
    safetyCounterexample(endedExploration) ??
    trapCounterexample(endedExploration) ??
    loopCounterexample(endedExploration)
  );
}

function safetyCounterexample({
  program: { layout, model },
  violation,
}: EndedExploration): Counterexample | null {
  if (violation === undefined) return null;
  const { initial, steps } = replayPath(model, violation.path);
  confirmBroken(model, violation, initial, steps);
  return buildCounterexample(layout, violation.property, violation.kind, initial, steps);
}

/** `length` counts the states up to the trap. The steps after it only show how the model continues there. */
function trapCounterexample({
  program: { layout, model },
  recoveries,
  deadline,
}: EndedExploration): Counterexample | null {
  const isHidden = (component: number): boolean => layout.components[component]!.variable.isHidden;
  for (const recovery of recoveries) {
    const isUnchecked = "why" in recovery;
    if (isUnchecked || recovery.trap === undefined) continue;
    // A view merges states that differ in a hidden variable, so a trap that depends on one may not be real.
    if (recovery.reads.some(isHidden)) continue;
    const { initial, steps } = replayPath(model, recovery.trap.path);
    const inTrap = ifInTime(deadline, () => intoTrap(model, steps.at(-1)?.state ?? initial));
    return {
      ...buildCounterexample(layout, recovery.name, "recoverable", initial, [
        ...steps,
        ...(inTrap?.steps ?? []),
      ]),
      length: steps.length + 1,
      trap: inTrap?.end ?? "cut",
    };
  }
  return null;
}

/** A temporal property is broken by a path that ends in a loop. */
function loopCounterexample({
  program: { layout, model },
  temporalResults,
}: EndedExploration): Counterexample | null {
  for (const result of temporalResults) {
    const isUnchecked = "why" in result;
    if (isUnchecked || result.counterexample === undefined) continue;
    const { initial, steps } = replayPath(model, result.counterexample.path);
    return {
      ...buildCounterexample(layout, result.name, "temporal", initial, steps),
      loop: loopOf(model, initial, steps, result.counterexample),
    };
  }
  return null;
}

function replayPath(model: Model<unknown>, path: StatePath): { initial: unknown; steps: PathStep[] } {
  const initial = model.initial[path.initial];
  return { initial, steps: replayInstances(initial, path.instances) };
}

/**
 * Throws ModelError if the replayed path does not break the property. Such a counterexample would be false.
 */
function confirmBroken(
  model: Model<unknown>,
  { kind, property }: ViolatingPath,
  initial: unknown,
  path: readonly PathStep[],
): void {
  const before = (path.at(-2)?.state ?? initial) as Now<unknown>;
  const after = (path.at(-1)?.state ?? initial) as Now<unknown>;
  const isNamed = ({ name }: { readonly name: string }): boolean => name === property;
  const invariant = model.invariants?.find(isNamed);
  const step = model.stepProperties?.find(isNamed);
  // `attempt` turns an error of the model's function into a ModelError that names the property.
  const isBroken = attempt(property, (invariant ?? step)?.holds, () => {
    if (kind === "deadlock") return successors(model, after).length === 0;
    if (invariant !== undefined) return evaluateInvariant(invariant, after) === false;
    // Only a step property is left. A step has broken it, so the path has a last step.
    const { action, parameters } = path.at(-1)!;
    return evaluateStepProperty(step!, before, after, { action: action.name, parameters }) === false;
  });
  if (!isBroken)
    throw new ModelError(
      `${property} was broken, but holds when the same steps are repeated; the model probably ${comparesByIdentity}`,
    );
}
