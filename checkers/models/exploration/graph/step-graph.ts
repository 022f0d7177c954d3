import { assert } from "../../../../model/errors.ts";
import { BitSet } from "../states/bit-set.ts";
import { int32Max } from "../states/growable-memory.ts";

/** The target of a step to a state that violates the model's constraint. */
export const outside = -1;

const firstStepCapacity = 2 ** 15;

/**
 * A directed graph whose states and steps are numbered from 0. Each step is labelled with the number of an
 * instance.
 *
 * The steps lie in flat arrays, sorted by their source (compressed sparse rows). The graph 0 → 1, 0 → 2,
 * 2 → 0 has the targets [1, 2, 0] and the first steps [0, 2, 2, 3]. To build it, take the states in order,
 * and call `addStep` for each of a state's steps, and then `endState`.
 */
export class StepGraph {
  /** The number of states that were ended. */
  states = 0;
  /** Searches call this now and then. It throws an error if they must end. */
  readonly throwIfStopped: () => void;
  readonly #firstSteps: Int32Array;
  #targets: Int32Array = new Int32Array(firstStepCapacity);
  #instances: Int32Array = new Int32Array(firstStepCapacity);
  #stepCount = 0;

  constructor(statesMax: number, throwIfStopped: () => void = () => {}) {
    this.#firstSteps = new Int32Array(statesMax + 1);
    this.throwIfStopped = throwIfStopped;
  }

  get bytes(): number {
    return this.#firstSteps.byteLength + this.#targets.byteLength + this.#instances.byteLength;
  }

  /** True if the next `addStep` allocates `growthBytes`. */
  get isFull(): boolean {
    return this.#stepCount === this.#targets.length;
  }

  get growthBytes(): number {
    return 2 * (this.#targets.byteLength + this.#instances.byteLength);
  }

  addStep(target: number, instance: number = 0): void {
    assert(this.#stepCount < int32Max, "steps that an Int32 can count");
    if (this.isFull) {
      this.#targets = doubled(this.#targets);
      this.#instances = doubled(this.#instances);
    }

    const step = this.#stepCount++;
    this.#targets[step] = target;
    this.#instances[step] = instance;
  }

  endState(): void {
    this.states++;
    this.#firstSteps[this.states] = this.#stepCount;
  }

  /** The steps from a state have the numbers from `firstStep` up to, but without, `endStep`. */
  firstStep(state: number): number {
    return this.#firstSteps[state]!;
  }

  endStep(state: number): number {
    return this.#firstSteps[state + 1]!;
  }

  targetOf(step: number): number {
    return this.#targets[step]!;
  }

  instanceOf(step: number): number {
    return this.#instances[step]!;
  }

  hasStepOutside(state: number): boolean {
    for (let step = this.firstStep(state); step < this.endStep(state); step++) {
      if (this.targetOf(step) === outside) return true;
    }
    return false;
  }

  /** The given states, and all that can be reached from them. */
  descendantsOf(starts: ArrayLike<number>): BitSet {
    const reachedSet = new BitSet(this.states);
    const stack = Array.from(starts);
    for (const state of stack) reachedSet.add(state);

    while (stack.length > 0) {
      const state = stack.pop()!;
      for (let step = this.firstStep(state); step < this.endStep(state); step++) {
        const target = this.targetOf(step);
        if (target === outside || reachedSet.has(target)) continue;
        reachedSet.add(target);
        stack.push(target);
      }
    }
    return reachedSet;
  }

  /** The given states, and all that can reach one of them. */
  ancestorsOf(goals: ArrayLike<number>): BitSet {
    return goals.length === 0 ? new BitSet(this.states) : this.#reversed().descendantsOf(goals);
  }

  /** The graph with all steps turned around, and without instances. This is a counting sort by target. */
  #reversed(): StepGraph {
    const reversed = new StepGraph(this.states);
    reversed.states = this.states;
    reversed.#targets = new Int32Array(this.#stepCount);

    // Count the steps into each state. The sums of these counts say where its reversed steps begin.
    const firstSteps = reversed.#firstSteps;
    this.#forEachInnerStep((_source, target) => firstSteps[target + 1]!++);
    for (let state = 0; state < this.states; state++) firstSteps[state + 1]! += firstSteps[state]!;

    const nextFreeStep = firstSteps.slice();
    this.#forEachInnerStep((source, target) => {
      const step = nextFreeStep[target]!++;
      reversed.#targets[step] = source;
    });
    return reversed;
  }

  #forEachInnerStep(visit: (source: number, target: number) => void): void {
    for (let state = 0; state < this.states; state++) {
      for (let step = this.firstStep(state); step < this.endStep(state); step++) {
        if (this.targetOf(step) !== outside) visit(state, this.targetOf(step));
      }
    }
  }
}

function doubled(array: Int32Array): Int32Array {
  const result = new Int32Array(2 * array.length);
  result.set(array);
  return result;
}
