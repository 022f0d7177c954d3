import type { SequentialSpecification } from "../../../model/index.ts";
import type { TimedOperation } from "./operations.ts";
import { buildProblem, renumbered } from "./problem.ts";
import type { Contradiction } from "./projections/index.ts";
import { Search, type SearchResult } from "./search.ts";
import type { Budget } from "./strategy.ts";
import { decideSpecialised, type Algorithm } from "./specialised/index.ts";
import { TimelyAttempt } from "./timely.ts";
import { verify, type Witness } from "./verify.ts";

/** The result for one object: one key, or the whole history if it can't be split. */
export type ObjectFinding = LinearizedFinding | ViolatedFinding | UndecidedFinding;

interface FindingOrigin {
  readonly algorithm: Algorithm;
  /** Configurations that the search visited; 0 for the other algorithms. */
  readonly configurations: number;
}

interface LinearizedFinding extends FindingOrigin {
  readonly verdict: "holds";
  /** A linearization, as indexes of the object's operations; verified. */
  readonly order: readonly number[];
}

/** An object's operations have no linearization. They are given by their indexes. */
export interface ViolatedFinding extends FindingOrigin {
  readonly verdict: "violated";
  /** The operation whose completion can't be explained, if the algorithm knows it. */
  readonly unexplained?: number;
  /** Operations that contain the contradiction, if the algorithm knows them. */
  readonly involved?: readonly number[];
  readonly contradiction?: Contradiction;
}

interface UndecidedFinding extends FindingOrigin {
  readonly verdict: "unknown";
  readonly ranOut: "time" | "memory";
  /** The number of completions that the search has explained. */
  readonly passed: number;
}

const searchAlgorithm: Algorithm = {
  name: "search",
  source: "Wing & Gong, JPDC 1993; Lowe, Concurrency & Computation 29, 2017",
};

const timelyAlgorithm: Algorithm = { ...searchAlgorithm, name: "search with timely effects" };

/**
 * Where a check stands between two calls of `run`. If the initial state is unknown, each state that it may be
 * is a *beginning*, and has a check of its own.
 *
 *     new ──> searching ──> verifying ──> decided      a specialised algorithm skips the search
 *     trying-beginnings ──> decided
 */
type Phase =
  | { readonly kind: "new" }
  | Searching
  | Verifying
  | { readonly kind: "trying-beginnings"; readonly unrefuted: readonly ObjectCheck<unknown>[] }
  | { readonly kind: "decided"; readonly finding: ObjectFinding };

interface Searching {
  readonly kind: "searching";
  readonly search: Search;
  /** It comes before each round of the search. Absent if only the search may be used. */
  readonly attempt: Pick<TimelyAttempt<unknown>, "run"> | undefined;
  /** For each operation of the search: its index among the object's operations. */
  readonly indexes: Int32Array;
}

interface Verifying {
  readonly kind: "verifying";
  readonly verification: ReturnType<typeof verify>;
  /** The result, unless the verifier refutes it. */
  readonly finding: LinearizedFinding;
}

/** One turn of a check. */
export interface Turn extends Budget {
  /**
   * The end of the whole check, if that is later than `deadline`. The specialised algorithms cannot be resumed,
   * so only this interrupts them.
   */
  readonly finalDeadline?: number;
}

/** The decision on one object, which can be interrupted and resumed. */
export class ObjectCheck<State> {
  readonly operations: readonly TimedOperation[];
  readonly specification: SequentialSpecification<State>;
  readonly #useSpecialised: boolean;
  #phase: Phase;

  constructor(
    operations: readonly TimedOperation[],
    specification: SequentialSpecification<State>,
    useSpecialised: boolean,
  ) {
    this.operations = operations;
    this.specification = specification;
    this.#useSpecialised = useSpecialised;
    const unrefuted = specification
      .beginnings?.(operations)
      .map((variant) => new ObjectCheck(operations, variant, useSpecialised));
    this.#phase = unrefuted === undefined ? { kind: "new" } : { kind: "trying-beginnings", unrefuted };
  }

  /**
   * Decides within the budget, or returns `unknown`. The next call continues where this one stopped, or
   * repeats its decision.
   */
  run(turn: Turn): ObjectFinding {
    const finding = this.#continue(this.#phase, { finalDeadline: turn.deadline, ...turn });
    if (finding.verdict !== "unknown") this.#phase = { kind: "decided", finding };
    return finding;
  }

  #continue(phase: Phase, budget: Required<Turn>): ObjectFinding {
    switch (phase.kind) {
      case "new":
        return this.#start(budget);
      case "searching":
        return this.#runSearch(phase, budget);
      case "verifying":
        return this.#runVerifier(phase, budget);
      case "trying-beginnings":
        return this.#tryBeginnings(phase.unrefuted, budget);
      case "decided":
        return phase.finding;
    }
  }

  /** Gives the specialised algorithms their one try. If they do not decide, it starts the search. */
  #start(budget: Required<Turn>): ObjectFinding {
    const { specification, operations } = this;
    const decided = this.#useSpecialised
      ? decideSpecialised(specification, operations, budget.finalDeadline)
      : undefined;
    if (decided === undefined) return this.#startSearch(budget);
    const { decision } = decided;
    // Only the name and the source are copied, because a worker thread cannot send the function `decide`.
    const origin = {
      algorithm: { name: decided.algorithm.name, source: decided.algorithm.source },
      configurations: 0,
    };
    return decision.verdict === "violated"
      ? { ...decision, ...origin }
      : this.#startVerifier(decision, origin, budget);
  }

  #startSearch(budget: Required<Turn>): ObjectFinding {
    const { problem, indexes } = buildProblem(this.operations, this.specification);
    const searching: Searching = {
      kind: "searching",
      search: new Search(problem, { exact: false }),
      attempt: this.#useSpecialised ? new TimelyAttempt(this.operations, this.specification) : undefined,
      indexes,
    };
    this.#phase = searching;
    return this.#runSearch(searching, budget);
  }

  /** Gives each check half of the remaining time, and the last one all of it. One linearization is enough. */
  #tryBeginnings(checks: readonly ObjectCheck<unknown>[], turn: Required<Turn>): ObjectFinding {
    const { deadline, bytesMax } = turn;
    const unrefuted: ObjectCheck<unknown>[] = [];
    const findings: ObjectFinding[] = [];
    for (const [index, check] of checks.entries()) {
      const share = (deadline - performance.now()) / (index === checks.length - 1 ? 1 : 2);
      const finding = check.run({
        ...turn,
        deadline: performance.now() + share,
        bytesMax: bytesMax / checks.length,
      });
      if (finding.verdict === "holds") return finding;
      if (finding.verdict === "unknown") unrefuted.push(check);
      findings.push(finding);
    }
    this.#phase = { kind: "trying-beginnings", unrefuted };
    // The history is violated only if every beginning is, so `unknown` takes precedence.
    const undecided = findings.findLast(({ verdict }) => verdict === "unknown");
    if (undecided !== undefined) return undecided;
    // The operations that refute one beginning may well fit another, so none is named.
    const { algorithm, configurations } = findings.at(-1)!;
    return { verdict: "violated", algorithm, configurations };
  }

  #runSearch({ search, attempt, indexes }: Searching, budget: Required<Turn>): ObjectFinding {
    for (;;) {
      const witness = attempt?.run(search.expansions, budget);
      if (witness !== undefined)
        return this.#startVerifier(witness, { algorithm: timelyAlgorithm, configurations: 0 }, budget);
      const result = search.runRound(budget);
      if (result !== undefined) return this.#findingOf(result, indexes, budget);
    }
  }

  #findingOf(result: SearchResult, indexes: Int32Array, budget: Required<Turn>): ObjectFinding {
    const common = { algorithm: searchAlgorithm, configurations: result.configurations };
    if (result.outcome === "holds") return this.#startVerifier(renumbered(result, indexes), common, budget);
    if (result.outcome === "unknown")
      return { verdict: "unknown", ranOut: result.reason, passed: result.level, ...common };
    const unexplained = indexes[result.unexplained]!;
    return { verdict: "violated", unexplained, ...common };
  }

  /** An independent verifier checks every order. */
  #startVerifier(witness: Witness, origin: FindingOrigin, budget: Required<Turn>): ObjectFinding {
    const verifying: Verifying = {
      kind: "verifying",
      verification: verify(this.operations, witness, this.specification),
      finding: { verdict: "holds", order: witness.order, ...origin },
    };
    this.#phase = verifying;
    return this.#runVerifier(verifying, budget);
  }

  #runVerifier({ verification, finding }: Verifying, budget: Required<Turn>): ObjectFinding {
    const { algorithm, configurations } = finding;
    let step = verification.next();
    for (; step.done !== true; step = verification.next()) {
      if (performance.now() > budget.deadline)
        return { verdict: "unknown", ranOut: "time", passed: 0, algorithm, configurations };
    }
    if (step.value === undefined) return finding;
    // The search takes over from a specialised algorithm. If its own order is wrong, it has a bug.
    if (algorithm !== searchAlgorithm && algorithm !== timelyAlgorithm) return this.#startSearch(budget);
    throw new Error(`the search for ${this.specification.name} found no linearization: ${step.value}`);
  }
}
