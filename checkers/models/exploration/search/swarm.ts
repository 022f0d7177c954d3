import type { Random } from "../../../../model/random.ts";
import type { Action } from "../../../../model/specification/index.ts";
import type { Row } from "../states/layout.ts";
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
  // Each action has a list of instances, one for each of its parameter lists. Its share of the draw is its
  // weight times the number of its untried instances.
  const instancesByAction = transitions.candidatesIn(row);
  const shares = weights.map((weight, action) => weight * instancesByAction[action]!.length);
  let totalShare = shares.reduce((sum, share) => sum + share, 0);
  // A list is copied only when its action is drawn.
  const untriedByAction: (number[] | undefined)[] = [];

  while (totalShare > 0) {
    const action = shareContaining(shares, random.fraction() * totalShare);
    untriedByAction[action] ??= instancesByAction[action]!.slice();
    const record = transitions.effectOf(removeRandom(untriedByAction[action], random));
    if (record !== undefined) return record;

    // The instance is disabled, so its weight leaves the draw.
    const weight = weights[action]!;
    shares[action]! -= weight;
    totalShare -= weight;
  }
  return undefined;
}

/** Lays the shares end to end, and finds the one that contains a point: in [2, 3], 2.5 lies in share 1. */
function shareContaining(shares: readonly number[], point: number): number {
  let end = 0;
  return shares.findIndex((share) => {
    end += share;
    return point < end;
  });
}

/** The last item fills the gap. */
function removeRandom(items: number[], random: Random): number {
  const index = random.below(items.length);
  const item = items[index]!;
  items[index] = items[items.length - 1]!;
  items.pop();
  return item;
}
