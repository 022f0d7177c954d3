import type { SequentialSpecification } from "../../../model/index.ts";
import type { TimedOperation } from "./operations.ts";
import { buildProblem, renumbered } from "./problem.ts";
import { Search, type SearchResult } from "./search.ts";
import { decideSpecialised } from "./specialised/index.ts";
import type { Witness } from "./verify.ts";

/** One hard question must leave time for the others. */
const questionShare = 0.2;
const questionMsMin = 400;
const bytesMax = 2 ** 28;

/**
 * The operations that began before `end`. Those that had not returned by then keep their response, but need
 * not have happened. Indexes do not change.
 */
export function upTo(operations: readonly TimedOperation[], end: number): TimedOperation[] {
  const before: TimedOperation[] = [];
  for (const operation of operations) {
    if (operation.call >= end) break;
    before.push(operation.return <= end ? operation : { ...operation, return: Infinity });
  }
  return before;
}

/** Answers questions about parts of one history while an explanation is computed, within a time limit. */
export class Oracle<State> {
  readonly specification: SequentialSpecification<State>;
  readonly #deadline: number;
  readonly #questionMs: number;

  constructor(specification: SequentialSpecification<State>, deadline: number) {
    this.specification = specification;
    this.#deadline = deadline;
    this.#questionMs = Math.max(questionMsMin, questionShare * (deadline - performance.now()));
  }

  get isOutOfTime(): boolean {
    return performance.now() >= this.#deadline;
  }

  /** True if the operations have no linearization; undefined if time runs out. */
  fails(operations: readonly TimedOperation[]): boolean | undefined {
    return this.failsFrom(operations, this.specification);
  }

  /** Like `fails`, starting from each of some states. */
  failsFromAll(operations: readonly TimedOperation[], states: readonly State[]): boolean | undefined {
    for (const state of states) {
      const response = this.failsFrom(operations, startingAt(this.specification, state));
      if (response !== true) return response;
    }
    return true;
  }

  failsFrom(
    operations: readonly TimedOperation[],
    specification: SequentialSpecification<State>,
  ): boolean | undefined {
    if (this.isOutOfTime) return undefined;
    const decision = decideSpecialised(specification, operations, this.#deadline)?.decision;
    if (decision !== undefined) return decision.verdict === "violated";
    const { outcome } = this.#search(operations, specification, { exact: false }).result;
    return outcome === "unknown" ? undefined : outcome === "violated";
  }

  /**
   * The object's possible states after each number of completions, for operations that fail at their last
   * completion. Undefined if time runs out.
   */
  statesByLevel(operations: readonly TimedOperation[]): ReadonlyMap<number, ReadonlySet<State>> | undefined {
    if (this.isOutOfTime) return undefined;
    // A restricted specification has states of its own, but the caller needs those of the original.
    const plain: SequentialSpecification<State> = Object.create(this.specification, {
      restrictedTo: { value: undefined },
    });
    const { result } = this.#search(operations, plain, { exact: true });
    if (result.outcome !== "violated") return undefined;
    return result.statesByLevel() as ReadonlyMap<number, ReadonlySet<State>>;
  }

  /**
   * Linearizations of the operations before a completion that can't be explained, as indexes; none when the
   * time ran out.
   */
  longest(operations: readonly TimedOperation[], earliest: number): readonly Witness[] {
    const { result, indexes } = this.#search(operations, this.specification, { exact: true });
    if (result.outcome === "violated") return result.longest().map((each) => renumbered(each, indexes));
    // The search gave no orders. A specialised checker may find one if that operation need not have happened.
    const explained = operations.map((operation, index) =>
      index === earliest ? { ...operation, return: Infinity } : operation,
    );
    const decision = decideSpecialised(this.specification, explained, this.#deadline)?.decision;
    return decision?.verdict === "holds" ? [{ order: decision.order }] : [];
  }

  #search(
    operations: readonly TimedOperation[],
    specification: SequentialSpecification<State>,
    { exact }: { readonly exact: boolean },
  ): OracleSearch {
    const { problem, indexes } = buildProblem(operations, specification);
    const deadline = Math.min(this.#deadline, performance.now() + this.#questionMs);
    const result = new Search(problem, { exact }).run({ deadline, bytesMax });
    return { result, indexes };
  }
}

interface OracleSearch {
  readonly result: SearchResult;
  /** For each operation of the search, its index among the given ones. */
  readonly indexes: Int32Array;
}

/** The same specification with another initial state. */
export function startingAt<State>(
  specification: SequentialSpecification<State>,
  state: State,
): SequentialSpecification<State> {
  if (state === specification.initial) return specification;
  // The specification's assumptions about its own initial state no longer apply.
  return Object.create(specification, {
    initial: { value: state },
    restrictedTo: { value: undefined },
    dataType: { value: undefined },
  }) as SequentialSpecification<State>;
}
