import type { Problem, UnansweredClass } from "./problem.ts";
import {
  type Budget,
  type SearchInterruption,
  type SearchRefutation,
  SearchStrategy,
  type TurnResult,
} from "./strategy.ts";
import { DepthFirstAgenda, BreadthFirstAgenda } from "./agenda.ts";
import type { Witness } from "./verify.ts";

/** The number of configurations that a strategy may expand in its first turn. Each later turn doubles it. */
const firstTurn = 2_000;

/** Its order has indexes into the problem's operations. */
interface SearchSuccess extends Witness {
  readonly outcome: "holds";
}

/** How a search has ended, and how many configurations it has visited. */
export type SearchResult = (SearchSuccess | SearchRefutation | SearchInterruption) & {
  readonly configurations: number;
};

/**
 * Searches for a linearization (Wing & Gong, JPDC 1993) among configurations that hold only the state and the
 * open operations. Uses Lowe's cache of visited configurations (Concurrency & Computation 29, 2017) and his
 * just-in-time rule: an operation is linearized only when the next completion needs it.
 *
 * Equal unanswered operations form a *class*. To *count* a class is to track how many of its operations a
 * path has used, which multiplies the configurations. So the search counts as few as it can, as in
 * counterexample-guided abstraction refinement (Clarke et al., CAV 2000):
 *
 * 1. The first turn counts all classes.
 * 2. If that decides nothing, the search restarts and lets paths use the inexhaustible classes (problem.ts)
 *    any number of times. If even that does not explain the history, nothing does.
 * 3. A linearization is valid if it uses no class more often than it was called. Otherwise the search counts
 *    the overused classes again, and restarts.
 *
 * Two strategies take turns, because each one explodes on some inputs. Depth first finds linearizations;
 * breadth first by completions refutes them. Both drop dominated configurations and linearize reads as soon
 * as they fit.
 */
export class Search {
  readonly #problem: Problem<unknown>;
  /** The classes that the strategies may use any number of times. It changes only before a restart. */
  readonly #uncountedClasses: Set<UnansweredClass> = new Set();
  #depthFirst: SearchStrategy<unknown>;
  /** Made only when the depth-first strategy has had a turn without a result. */
  #breadthFirst: SearchStrategy<unknown> | undefined;
  /** True if step 2 is still to come. It happens at most once, and never in an exact search. */
  #mayStopCounting: boolean;
  /** The number of configurations that a strategy may expand in its next turn. */
  #turnBudget: number;
  /** What each strategy has expanded in earlier rounds. A turn that was interrupted continues after that. */
  #spentByEach: number = 0;
  /** The number of configurations that were visited before the last restart. */
  #configurationsBefore: number = 0;
  #expansions: number = 0;

  /** An `exact` search counts all classes, so its refutation describes only paths that really exist. */
  constructor(problem: Problem<unknown>, { exact }: { readonly exact: boolean }) {
    this.#problem = problem;
    this.#mayStopCounting =
      !exact && problem.unansweredClasses.some(({ isInexhaustible }) => isInexhaustible);
    this.#turnBudget = Math.max(firstTurn, 2 * problem.levels.length);
    this.#depthFirst = new SearchStrategy(problem, new DepthFirstAgenda(), this.#uncountedClasses);
  }

  /** The number of configurations that the strategies were allowed to expand so far. */
  get expansions(): number {
    return this.#expansions;
  }

  /** Continues the search until it decides or the budget runs out. */
  run(budget: Budget): SearchResult {
    for (;;) {
      const result = this.runRound(budget);
      if (result !== undefined) return result;
    }
  }

  /** Like `run`, but returns undefined after one turn of each strategy. */
  runRound(budget: Budget): SearchResult | undefined {
    const { strategy, result } = this.#takeTurns(budget);
    if (result.outcome === "turn-over") {
      this.#expansions += 2 * this.#turnBudget;
      this.#spentByEach += this.#turnBudget;
      if (this.#mayStopCounting) this.#restartWithoutCounting();
      else this.#turnBudget *= 2;
      return undefined;
    }

    const configurations = this.#configurationsBefore + strategy.configurations;
    if (result.outcome !== "found-goal") return { ...result, configurations };

    const overusedClasses = strategy.overusedClasses(result.goal);
    if (overusedClasses.length === 0) {
      return { outcome: "holds", ...strategy.linearizationOf(result.goal), configurations };
    }
    for (const overused of overusedClasses) this.#uncountedClasses.delete(overused);
    this.#restart();
    return undefined;
  }

  /** Gives each strategy one turn, until one has a result. */
  #takeTurns(budget: Budget): { strategy: SearchStrategy<unknown>; result: TurnResult } {
    const continueTurn = (strategy: SearchStrategy<unknown>): TurnResult =>
      strategy.run(this.#spentByEach + this.#turnBudget - strategy.expansions, budget);
    const result = continueTurn(this.#depthFirst);
    if (result.outcome !== "turn-over") return { strategy: this.#depthFirst, result };

    this.#breadthFirst ??= new SearchStrategy(
      this.#problem,
      new BreadthFirstAgenda(),
      this.#uncountedClasses,
    );
    return { strategy: this.#breadthFirst, result: continueTurn(this.#breadthFirst) };
  }

  #restartWithoutCounting(): void {
    for (const unansweredClass of this.#problem.unansweredClasses) {
      if (unansweredClass.isInexhaustible) this.#uncountedClasses.add(unansweredClass);
    }
    this.#mayStopCounting = false;
    this.#restart();
  }

  #restart(): void {
    this.#configurationsBefore += this.#depthFirst.configurations + (this.#breadthFirst?.configurations ?? 0);
    this.#depthFirst = new SearchStrategy(this.#problem, new DepthFirstAgenda(), this.#uncountedClasses);
    this.#breadthFirst = undefined;
    this.#turnBudget = firstTurn;
    this.#spentByEach = 0;
  }
}
