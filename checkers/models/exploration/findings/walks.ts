import {
  canonical,
  successors,
  type Model,
  type Now,
  type Successor,
  type Value,
} from "../../../../model/specification/index.ts";
import { Random } from "../../../../model/random.ts";
import { layoutOf } from "../states/layout.ts";
import { buildCounterexample, type Counterexample, type PathStep } from "./counterexample.ts";

/** For each walk that is kept, this many are drawn. */
const drawnEach = 20;

/** Stands for the action before a walk's first one. So a new first action counts as a new pair. */
const noAction = "";

interface WalkOptions {
  readonly count: number;
  readonly seed: number;
  readonly depthMax: number;
  /** After it, only the first walk is drawn. */
  readonly deadline?: number;
}

/**
 * Different random walks through a model. It draws many,
 * and greedily keeps those that cover the most new pairs of consecutive actions.
 */
export function walksOf(
  model: Model<unknown>,
  { count, seed, depthMax, deadline = Infinity }: WalkOptions,
): readonly Counterexample[] {
  const random = new Random(seed);
  const distinctWalks = new Map<string, Walk>();
  for (let i = 0; i < drawnEach * count; i++) {
    const walk = drawWalk(model, random, depthMax);
    const key = walk.steps.map(({ action, parameters }) => canonical([action.name, ...parameters])).join();
    distinctWalks.set(key, walk);
    if (performance.now() > deadline) break;
  }

  const candidates = new Set(distinctWalks.values());
  const covered = new Set<string>();
  const layout = layoutOf(model);
  const keptWalks: Counterexample[] = [];
  while (keptWalks.length < count && candidates.size > 0) {
    const countNewPairs = ({ pairs }: Walk): number => pairs.filter((pair) => !covered.has(pair)).length;
    const best = [...candidates].reduce((a, b) => (countNewPairs(b) > countNewPairs(a) ? b : a));
    candidates.delete(best);
    for (const pair of best.pairs) covered.add(pair);
    keptWalks.push(buildCounterexample(layout, "a random walk", "walk", best.initial, best.steps));
  }
  return keptWalks;
}

interface Walk {
  readonly initial: unknown;
  readonly steps: readonly PathStep[];
  /** Each two actions that follow each other, without duplicates: "Crash Restart". */
  readonly pairs: readonly string[];
}

/** Takes random steps within the model's constraint, until there is none or the walk has `depthMax`. */
function drawWalk(model: Model<unknown>, random: Random, depthMax: number): Walk {
  const initial = model.initial[random.below(model.initial.length)];
  const steps: PathStep[] = [];
  const pairs = new Set<string>();
  let state = initial;
  while (steps.length < depthMax) {
    const next = successors(model, state).filter(
      (step) => model.constraint?.(step.state as Now<unknown>) !== false,
    );
    if (next.length === 0) break;
    const { action: name, parameters, state: after } = next[random.below(next.length)]!;
    const previousAction = steps.at(-1)?.action.name ?? noAction;
    pairs.add(`${previousAction} ${name}`);
    steps.push({
      action: model.actions.find((action) => action.name === name)!,
      parameters: parameters as Value[],
      state: after,
    });
    state = after;
  }
  return { initial, steps, pairs: [...pairs] };
}

/** Encodes steps that were taken from the model's first initial state, as a walk with this name. */
export function namedWalk(
  model: Model<unknown>,
  name: string,
  steps: readonly Successor<unknown>[],
): Counterexample {
  const path = steps.map((step) => ({
    ...step,
    action: model.actions.find((each) => each.name === step.action)!,
  }));
  return buildCounterexample(layoutOf(model), name, "walk", model.initial[0], path);
}
