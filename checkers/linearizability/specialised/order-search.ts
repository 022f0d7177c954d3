import { Random } from "../../../model/random.ts";
import type { SpecialisedDecision } from "./algorithm.ts";

/** Something that is put in order step by step. */
export interface Ordering<Step> {
  readonly isComplete: boolean;
  /** A key that is equal only for states with the same possible continuations. */
  readonly key: string;
  /** What may come next, the most promising first. */
  steps(): readonly Step[];
  /** Takes a step. Returns false and changes nothing if the step turns out to be impossible. */
  tryStep(step: Step): boolean;
  /** Undoes the last step. */
  undo(): void;
  /** The steps taken, as a linearization that includes the operations whose order does not matter. */
  linearization(): readonly number[];
}

interface Node<Step> {
  readonly key: string;
  readonly steps: readonly Step[];
  next: number;
}

/** The steps of the first round: a constant, and a factor for the number of operations. */
const firstRound = { steps: 500, stepsPerOperation: 5 };
/** Each round has this many times the steps of the previous one. */
const roundGrowth = 1.5;
/** A restart moves each step by fewer places than this. */
const shuffleDistance = 2.5;

/** Decides by searching for an order of the operations; undefined after `stepsMax` steps. */
export function decideByOrder<Step>(
  ordering: Ordering<Step>,
  operations: number,
  stepsMax: number,
): SpecialisedDecision | undefined {
  const isFound = completeOrder(ordering, operations, stepsMax);
  if (isFound === undefined) return undefined;
  return isFound ? { verdict: "holds", order: ordering.linearization() } : { verdict: "violated" };
}

/**
 * Completes an order of operations, or finds that none exists; undefined after `stepsMax` steps. Depth first,
 * with a cache of dead ends (Lowe, Concurrency & Computation 29, 2017).
 *
 * A wrong early step can be very costly, so the search restarts repeatedly, each time with a larger budget
 * and slightly different preferences (Gomes, Selman & Kautz, AAAI 1998). The random numbers are the same in
 * each run.
 */
function completeOrder<Step>(
  ordering: Ordering<Step>,
  operations: number,
  stepsMax: number,
): boolean | undefined {
  const deadEnds = new Set<string>();
  const random = new Random(1);
  let stepsLeft = stepsMax;
  let turn = firstRound.steps + firstRound.stepsPerOperation * operations;
  for (let round = 0; stepsLeft > 0; round++, turn *= roundGrowth) {
    const node = (): Node<Step> => {
      const steps = ordering.steps();
      return { key: ordering.key, steps: round === 0 ? steps : shuffleSlightly(steps, random), next: 0 };
    };
    const path = [node()];
    const end = Math.max(0, stepsLeft - turn);
    for (; stepsLeft > end; stepsLeft--) {
      if (ordering.isComplete) return true;
      const last = path.at(-1);
      if (last === undefined) return false;
      if (last.next === last.steps.length) {
        deadEnds.add(last.key);
        path.pop();
        if (path.length > 0) ordering.undo();
      } else if (ordering.tryStep(last.steps[last.next++] as Step)) {
        if (deadEnds.has(ordering.key)) ordering.undo();
        else path.push(node());
      }
    }
    // The next round starts from the beginning, and keeps only the dead ends.
    for (; path.length > 1; path.pop()) ordering.undo();
  }
  return undefined;
}

/** The same steps, with some moved by a place or two. */
function shuffleSlightly<Step>(steps: readonly Step[], random: Random): readonly Step[] {
  if (steps.length < 2) return steps;
  const places = new Map(steps.map((step, index) => [step, index + shuffleDistance * random.fraction()]));
  return steps.toSorted((a, b) => places.get(a)! - places.get(b)!);
}
