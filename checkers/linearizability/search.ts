import type { Problem } from "./problem.ts";
import { type Budget, type SearchResult, SearchStrategy } from "./strategy.ts";
import { DepthFirstAgenda, BreadthFirstAgenda } from "./agenda.ts";

/** The number of configurations that a strategy may expand in its first turn. Each later turn doubles it. */
const firstTurn = 2_000;

/**
 * Searches for a linearization (Wing & Gong, JPDC 1993) among configurations that hold only the state and the
 * open operations. Uses Lowe's cache of visited configurations (Concurrency & Computation 29, 2017) and his
 * just-in-time rule: an operation is linearized only when the next completion needs it.
 *
 * If the first turn decides nothing, the search treats classes of equal unanswered operations as
 * inexhaustible, unless they can keep producing new states. If that does not explain the history, nothing
 * does. A linearization is valid if it uses no class more often than it was called. Otherwise the search
 * restarts and counts the overused classes, as in counterexample-guided abstraction refinement (Clarke et
 * al., CAV 2000).
 *
 * Two strategies take turns, because each one explodes on some inputs. Depth first finds linearizations;
 * breadth first by completions refutes them. Both drop dominated configurations and linearize reads as soon
 * as they fit.
 */
export class Search {
  readonly #problem: Problem<unknown>;
  /** By unanswered class: 1 when its uses are counted. */
  readonly #counted: Uint8Array;
  #depthFirst: SearchStrategy<unknown>;
  #breadthFirst: SearchStrategy<unknown> | undefined;
  /** True until the search has stopped counting the inexhaustible classes. It does that at most once. */
  #mayAbstract: boolean;
  /** The number of configurations that a strategy may expand in its next turn. */
  #turn: number;
  /** The number of configurations that were visited before the last restart. */
  #configurationsBefore: number = 0;

  /** `exact` counts every use of an unanswered operation, so that `longest` and `level` are exact. */
  constructor(problem: Problem<unknown>, exact: boolean = false) {
    this.#problem = problem;
    this.#counted = new Uint8Array(problem.unanswered.length).fill(1);
    this.#mayAbstract = !exact && problem.unanswered.some(({ isInexhaustible }) => isInexhaustible);
    this.#turn = Math.max(firstTurn, 2 * problem.levels);
    this.#depthFirst = new SearchStrategy(problem, new DepthFirstAgenda(), this.#counted);
  }

  /** Continues the search until it decides or the budget runs out. */
  run(budget: Budget): SearchResult {
    for (;;) {
      const decision = this.#decide(budget);
      if (decision === undefined) {
        this.#stopCounting();
        this.#restart();
        continue;
      }
      const { strategy, result } = decision;
      const configurations = this.#configurationsBefore + result.configurations;
      if (result.outcome !== "holds") return { ...result, configurations };
      const overused = strategy.overused();
      if (overused.length === 0) return { ...result, order: strategy.linearization(), configurations };
      for (const used of overused) this.#counted[used] = 1;
      this.#restart();
    }
  }

  /** After a violation: for each level, the states that the refuting strategy has visited. */
  statesByLevel(): ReadonlyMap<number, ReadonlySet<unknown>> {
    const exhausted = this.#depthFirst.isExhausted ? this.#depthFirst : this.#breadthFirst!;
    return exhausted.statesByLevel();
  }

  #stopCounting(): void {
    for (const [i, { isInexhaustible }] of this.#problem.unanswered.entries())
      this.#counted[i] = isInexhaustible ? 0 : 1;
    this.#mayAbstract = false;
  }

  #restart(): void {
    this.#configurationsBefore += this.#depthFirst.configurations + (this.#breadthFirst?.configurations ?? 0);
    this.#depthFirst = new SearchStrategy(this.#problem, new DepthFirstAgenda(), this.#counted);
    this.#breadthFirst = undefined;
    this.#turn = firstTurn;
  }

  /** Undefined when a turn decided nothing and the search should start again without counting. */
  #decide(
    budget: Budget,
  ): { readonly strategy: SearchStrategy<unknown>; readonly result: SearchResult } | undefined {
    for (; ; this.#turn *= 2) {
      const result = this.#depthFirst.run(this.#turn, budget);
      if (result !== undefined) return { strategy: this.#depthFirst, result };
      this.#breadthFirst ??= new SearchStrategy(this.#problem, new BreadthFirstAgenda(), this.#counted);
      const other = this.#breadthFirst.run(this.#turn, budget);
      if (other !== undefined) return { strategy: this.#breadthFirst, result: other };
      if (this.#mayAbstract) return undefined;
    }
  }

  /** The operation whose completion ends a level. */
  returning(level: number): number {
    return this.#problem.returning[level]!;
  }
}
