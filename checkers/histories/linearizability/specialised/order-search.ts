import { Random } from "../../../../model/random.ts";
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

/** A state on the search's path, with the steps that are possible there. */
interface Node<Step> {
  readonly steps: readonly Step[];
  readonly key: string;
  triedCount: number;
}

/** The steps of the first round: a constant, and a factor for the number of operations. */
const firstRound = { steps: 500, stepsPerOperation: 5 };
/** Each round has this many times the steps of the previous one. */
const roundGrowth = 1.5;
/** A restart moves each step by fewer places than this. */
const shuffleDistance = 2.5;

/**
 * Decides by searching for an order of the operations; undefined after `stepsMax` steps, or after the
 * deadline. Depth first, with a cache of dead ends (Lowe, Concurrency & Computation 29, 2017).
 *
 * A wrong early step can be very costly, so the search restarts repeatedly, each time with a larger budget
 * and slightly different preferences (Gomes, Selman & Kautz, AAAI 1998). The random numbers are the same in
 * each run.
 */
export function decideByOrder<Step>(
  ordering: Ordering<Step>,
  operations: number,
  stepsMax: number,
  deadline: number = Infinity,
): SpecialisedDecision | undefined {
  const deadEnds = new Set<string>();
  const random = new Random(1);
  const preferredSteps = (): readonly Step[] => ordering.steps();
  const shuffledSteps = (): readonly Step[] => shuffleSlightly(ordering.steps(), random);

  let stepsLeft = stepsMax;
  let roundSteps = firstRound.steps + firstRound.stepsPerOperation * operations;
  for (let round = 0; stepsLeft > 0; round++) {
    const budget = Math.min(stepsLeft, Math.ceil(roundSteps));
    const steps = round === 0 ? preferredSteps : shuffledSteps;
    const result = searchOneRound(ordering, steps, deadEnds, budget, deadline);
    if (result === "out-of-time") return undefined;
    if (result === "complete") return { verdict: "holds", order: ordering.linearization() };
    if (result === "impossible") return { verdict: "violated" };
    stepsLeft -= budget;
    roundSteps *= roundGrowth;
  }
  return undefined;
}

/**
 * Searches depth first, and adds the keys of the states that cannot be completed to `deadEnds`. Trying a step
 * and backtracking each cost one unit of `budget`. If that runs out, all steps are undone for the next round.
 */
function searchOneRound<Step>(
  ordering: Ordering<Step>,
  currentSteps: () => readonly Step[],
  deadEnds: Set<string>,
  budget: number,
  deadline: number,
): "complete" | "impossible" | "out-of-budget" | "out-of-time" {
  // The first node is the state before any step. Each further node stands for one step of `ordering`.
  const path: Node<Step>[] = [{ steps: currentSteps(), key: ordering.key, triedCount: 0 }];
  for (let spent = 0; spent < budget; spent++) {
    if (ordering.isComplete) return "complete";
    const node = path.at(-1);
    if (node === undefined) return "impossible";
    if (performance.now() > deadline) return "out-of-time";

    if (node.triedCount === node.steps.length) {
      deadEnds.add(node.key);
      path.pop();
      if (path.length > 0) ordering.undo();
    } else if (ordering.tryStep(node.steps[node.triedCount++] as Step)) {
      const { key } = ordering;
      if (deadEnds.has(key)) ordering.undo();
      else path.push({ steps: currentSteps(), key, triedCount: 0 });
    }
  }

  for (let taken = path.length - 1; taken > 0; taken--) ordering.undo();
  return "out-of-budget";
}

/** The same steps, with some moved by a place or two. */
function shuffleSlightly<Step>(steps: readonly Step[], random: Random): readonly Step[] {
  if (steps.length < 2) return steps;
  const places = new Map(steps.map((step, index) => [step, index + shuffleDistance * random.fraction()]));
  return steps.toSorted((a, b) => places.get(a)! - places.get(b)!);
}
