import type { SequentialSpecification } from "../../../model/index.ts";
import { searchIndex } from "../../support/ascending.ts";
import { DepthFirstAgenda } from "./agenda.ts";
import { isAnswered, type TimedOperation } from "./operations.ts";
import { buildProblem, type ProblemOperation } from "./problem.ts";
import { type Budget, SearchStrategy } from "./strategy.ts";

/** How many operations may be invoked between a timeout and its effect. They are tried in this order. */
const graces: readonly number[] = [0, 8, 16, 32, 64, 128, 256];
/** The attempt earns this many expansions for each completion that it explains. */
const expansionsPerLevel = 6;
/** It also gets this share of the work of the general search. */
const shareOfSearch = 1 / 8;
const expansionsPerTurn = 256;

/**
 * Looks for a linearization in which each operation without a response took effect soon, or never. Most real
 * histories have one. The general search keeps such operations available forever, and tries their subsets at
 * each dead end. Here they expire, so only a few are available at a time.
 *
 * A linearization that this finds is one of the real history. A failure proves nothing.
 */
export class TimelyAttempt<State> {
  readonly #operations: readonly TimedOperation[];
  readonly #specification: SequentialSpecification<State>;
  readonly #gracesLeft: number[];
  #current: { readonly strategy: SearchStrategy<unknown>; readonly indexes: Int32Array } | undefined;
  #expansions = 0;
  #deepestLevel = 0;

  /** `operations` must be in call order. */
  constructor(
    operations: readonly TimedOperation[],
    specification: SequentialSpecification<State>,
    gracesToTry: readonly number[] = graces,
  ) {
    this.#operations = operations;
    this.#specification = specification;
    const hasTimeouts = operations.some((operation) => mayTakeEffectLater(operation, specification));
    this.#gracesLeft = hasTimeouts ? [...gracesToTry] : [];
  }

  /**
   * Continues while it makes progress, or has not used its share of `searchExpansions`. Returns a
   * linearization as indexes of the operations, or undefined if it has none yet.
   */
  run(searchExpansions: number, budget: Budget): readonly number[] | undefined {
    // Each grace gets a turn, because a short one often fails early.
    const share = graces.length * expansionsPerTurn + shareOfSearch * searchExpansions;
    while (this.#expansions <= share + expansionsPerLevel * this.#deepestLevel) {
      this.#current ??= this.#startNextGrace();
      if (this.#current === undefined) return undefined;
      const { strategy, indexes } = this.#current;
      const result = strategy.run(expansionsPerTurn, budget);
      if (result.outcome === "found-goal")
        return strategy.linearizationOf(result.goal).map((at) => indexes[at]!);

      this.#deepestLevel = Math.max(this.#deepestLevel, strategy.deepestLevel);
      if (result.outcome === "unknown" && result.reason === "time") return undefined;
      this.#expansions += expansionsPerTurn;
      if (result.outcome !== "turn-over") this.#current = undefined;
    }
    return undefined;
  }

  #startNextGrace(): { strategy: SearchStrategy<unknown>; indexes: Int32Array } | undefined {
    const grace = this.#gracesLeft.shift();
    if (grace === undefined) return undefined;
    const operations = withDeadlines(this.#operations, this.#specification, grace);
    const { problem, indexes } = buildProblem(operations, this.#specification);
    return { strategy: new SearchStrategy(problem, new DepthFirstAgenda(), new Set()), indexes };
  }
}

function mayTakeEffectLater<State>(
  operation: TimedOperation,
  specification: SequentialSpecification<State>,
): boolean {
  return !isAnswered(operation) && specification.readOnly?.(operation) !== true;
}

/**
 * Makes each operation without a response optional, and ends it `grace` invocations after its `info`. Without
 * an `info`, they count from its own invocation.
 */
export function withDeadlines<State>(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
  grace: number,
): readonly ProblemOperation[] {
  return operations.map((operation) => {
    if (!mayTakeEffectLater(operation, specification)) return operation;
    const { index } = operation.completion ?? operation.invocation;
    const firstLater = searchIndex(operations, ({ invocation }) => invocation.index > index);
    const firstTooLate = operations[firstLater + grace]?.call ?? Number.MAX_SAFE_INTEGER;
    return { ...operation, return: Math.max(operation.call + 1, firstTooLate) - 0.5, isOptional: true };
  });
}
