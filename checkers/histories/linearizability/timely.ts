import type { SequentialSpecification } from "../../../model/index.ts";
import { searchIndex } from "../../../model/ascending.ts";
import { DepthFirstAgenda } from "./agenda.ts";
import { isAnswered, type TimedOperation } from "./operations.ts";
import { buildProblem, type ProblemOperation, renumbered } from "./problem.ts";
import { type Budget, SearchStrategy } from "./strategy.ts";
import type { Witness } from "./verify.ts";

/** How many operations may be invoked between a timeout and its effect. They are tried in this order. */
const graces: readonly number[] = [0, 8, 16, 32, 64, 128, 256];
/**
 * How many configurations the attempt may visit: some for each operation, for each completion that the
 * current grace explains, and for each expansion of the general search. So it costs little where it fails.
 */
const allowance = { perOperation: 1 / 4, perLevel: 12, perExpansionOfSearch: 1 / 4 };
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
  /** The configurations of the graces that have failed. */
  #wasted = 0;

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
   * linearization, or undefined if it has none yet.
   */
  run(searchExpansions: number, budget: Budget): Witness | undefined {
    while (this.#isAllowed(searchExpansions)) {
      this.#current ??= this.#startNextGrace();
      if (this.#current === undefined) return undefined;
      const { strategy, indexes } = this.#current;
      const result = strategy.run(expansionsPerTurn, budget);
      if (result.outcome === "found-goal") return renumbered(strategy.linearizationOf(result.goal), indexes);

      if (result.outcome === "turn-over") continue;
      if (result.outcome === "unknown" && result.reason === "time") return undefined;
      this.#wasted += strategy.configurations;
      this.#current = undefined;
    }
    return undefined;
  }

  #isAllowed(searchExpansions: number): boolean {
    const { configurations = 0, deepestLevel = 0 } = this.#current?.strategy ?? {};
    const { perOperation, perLevel, perExpansionOfSearch } = allowance;
    const earned =
      perOperation * this.#operations.length +
      perLevel * deepestLevel +
      perExpansionOfSearch * searchExpansions;
    return this.#wasted + configurations <= earned;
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
    const end = operation.completedAt ?? operation.invokedAt;
    const firstLater = searchIndex(operations, ({ invokedAt }) => invokedAt > end);
    const firstTooLate = operations[firstLater + grace]?.call ?? Number.MAX_SAFE_INTEGER;
    return { ...operation, return: Math.max(operation.call + 1, firstTooLate) - 0.5, isOptional: true };
  });
}
