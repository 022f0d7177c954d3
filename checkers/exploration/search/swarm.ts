import type { Random } from "../../../model/random.ts";
import type { Action } from "../../../model/specification/index.ts";
import type { Row } from "../states/packing.ts";
import type { Transitions } from "../steps/transitions.ts";

/** A walk gives each action one of these weights. They are powers of two, so sums of them are exact. */
const weightChoices: readonly number[] = [1, 4, 16, 64];
/** Faults weigh less, because most defects need progress between two faults. */
const faultFactor = 1 / 4;
/** The probability that a walk leaves out a kind of fault. */
const omissionProbability = 1 / 4;

/**
 * Draws the weight of each action for one walk, and leaves out some kinds of fault (Groce et al., Swarm
 * Testing, ISSTA 2012). With equal weights, every walk uses up its faults early, and no thread stays behind
 * for long. Differs: the paper only leaves out features. Here the weights also let one kind of step starve,
 * as a slow disk does.
 */
export function drawWeights(actions: readonly Action<unknown>[], random: Random): number[] {
  return actions.map(({ fault }) => {
    if (fault !== true) return random.pick(weightChoices);
    return random.chance(omissionProbability) ? 0 : faultFactor * random.pick(weightChoices);
  });
}

/**
 * Draws an enabled step with a probability that is proportional to the weight of its action. Returns the
 * record of its effect; undefined if no enabled step has a weight. Most states of a walk are new, and running
 * all actions there would take most of the time. So it tries instances in random order.
 */
export function drawStep(
  transitions: Transitions,
  row: Row,
  weights: readonly number[],
  random: Random,
): number | undefined {
  const candidates = transitions.candidatesIn(row);
  const untried: (number[] | undefined)[] = [];
  const shares = Float64Array.from(weights);
  let total = 0;
  for (let action = 0; action < shares.length; action++) {
    shares[action]! *= candidates[action]!.length;
    total += shares[action]!;
  }

  while (total > 0) {
    let action = 0;
    for (let rest = random.fraction() * total; rest >= shares[action]!; action++) rest -= shares[action]!;
    const instances = (untried[action] ??= candidates[action]!.slice());
    const at = random.below(instances.length);
    const effect = transitions.effectOf(instances[at]!);
    if (effect !== undefined) return effect;

    // The instance is disabled, so it leaves the draw.
    instances[at] = instances[instances.length - 1]!;
    instances.pop();
    shares[action]! -= weights[action]!;
    total -= weights[action]!;
  }
  return undefined;
}
