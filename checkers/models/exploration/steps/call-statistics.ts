import { fixedLists, parameterFunctions, type Model } from "../../../../model/specification/index.ts";
import { Firsts, type Suspects } from "./firsts.ts";
import { ActionNovelty } from "./novelty.ts";

/** The components of the state that a call has read, the ids of their values, and those that it wrote. */
interface Accesses {
  readonly reads: readonly number[];
  readonly ids: readonly number[];
  readonly writes: readonly number[];
}

/** The results of a call that `Firsts` tells apart. */
const callResult = { disabled: 0, taken: 1, noLists: 2, someLists: 3 } as const;

/**
 * The first step of each of this many instances deserves an audit. Parameters that come from the state can
 * make millions.
 */
const auditedInstances = 256;

/**
 * Watches the calls of a model's actions, to answer two questions. Neither answer changes which steps exist.
 *
 * - Which actions should be *direct*, and run in every state, because their reads rarely repeat?
 * - Which calls deserve an audit, because they do something for the first time? Those become *suspects*.
 *
 * A *source* is a function that computes parameter lists.
 */
export class CallStatistics {
  // Each of these two has one entry for each action.
  readonly #novelty: readonly ActionNovelty[];
  readonly #firsts: readonly Firsts[];
  /** Those of the first `auditedInstances` that have taken a step. */
  readonly #takenInstances: Set<number> = new Set();
  readonly #suspects: Suspects;

  constructor({ actions }: Model<unknown>, componentCount: number, suspects: Suspects) {
    this.#novelty = actions.map(
      (action) => new ActionNovelty(fixedLists(action).length, parameterFunctions(action)?.length ?? 0),
    );
    this.#firsts = actions.map(({ effect }) => new Firsts(componentCount, effect));
    this.#suspects = suspects;
  }

  /** Notes a call of an instance, and whether it took a step. */
  noteActionCall(actionIndex: number, instance: number, call: Accesses, taken: boolean): void {
    this.#novelty[actionIndex]!.noteCall(instance, call.ids, taken);
    let urgency = this.#firsts[actionIndex]!.note(call, taken ? callResult.taken : callResult.disabled);

    const isFirstStep = taken && instance < auditedInstances && !this.#takenInstances.has(instance);
    if (isFirstStep) {
      this.#takenInstances.add(instance);
      // The step deserves an audit even if other instances of the action have done the same before.
      if (urgency !== "first") urgency = "near";
    }
    this.#suspects.add(actionIndex, urgency, call.reads);
  }

  /** Notes a call of a source, and how many parameter lists it has computed. */
  noteSourceCall(actionIndex: number, sourceIndex: number, call: Accesses, listCount: number): void {
    // Sources get negative numbers, so that they cannot be mistaken for instances.
    const caller = -1 - sourceIndex;
    const isStep = false;
    this.#novelty[actionIndex]!.noteCall(caller, call.ids, isStep);
    this.#novelty[actionIndex]!.noteLists(listCount);
    const result = listCount === 0 ? callResult.noLists : callResult.someLists;
    const urgency = this.#firsts[actionIndex]!.note(call, result);
    this.#suspects.add(actionIndex, urgency, call.reads);
  }

  /** Counts an action's steps, including those that were replayed without a call. */
  noteSteps(actionIndex: number, count: number): void {
    this.#novelty[actionIndex]!.noteSteps(count);
  }

  /** Ends a period in which this many states were expanded. Says for each action if it should be direct. */
  endPeriod(states: number): boolean[] {
    return this.#novelty.map((novelty) => novelty.endPeriod(states) === "direct");
  }
}
