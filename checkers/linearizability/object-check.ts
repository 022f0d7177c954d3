import type { SequentialSpecification } from "../../model/index.ts";
import type { Outcome } from "../verdict.ts";
import type { TimedOperation } from "./operations.ts";
import { buildProblem } from "./problem.ts";
import { Search } from "./search.ts";
import type { Budget, SearchResult } from "./strategy.ts";
import { decideSpecialised, type Algorithm } from "./specialised/index.ts";
import { refuteOrder } from "./verify.ts";

/** The result for one object: one key, or the whole history if it can't be split. */
export interface ObjectFinding {
  readonly verdict: Outcome;
  readonly algorithm: Algorithm;
  /** Configurations that the search visited; 0 for the other algorithms. */
  readonly configurations: number;
  /** For `holds`: a linearization, as indexes of the object's operations; verified. */
  readonly order?: readonly number[];
  /** For `violated`: the operation whose completion can't be explained, if the algorithm knows it. */
  readonly unexplained?: number;
  /** For `violated`: operations that contain the contradiction, if the algorithm knows them. */
  readonly involved?: readonly number[];
  /** For `unknown`: what ran out, and how many of the answered operations were passed. */
  readonly ranOut?: "time" | "memory";
  readonly passed?: number;
}

const searchAlgorithm: Algorithm = {
  name: "search",
  source: "Wing & Gong, JPDC 1993; Lowe, Concurrency & Computation 29, 2017",
};

interface PreparedCheck {
  readonly search: Search;
  /** For each operation of the search: its index among the object's operations. */
  readonly indexes: Int32Array;
}

/** The decision on one object, which can be interrupted and resumed. */
export class ObjectCheck<State> {
  readonly operations: readonly TimedOperation[];
  readonly specification: SequentialSpecification<State>;
  #prepared: PreparedCheck | undefined;
  #lastFinding: ObjectFinding | undefined;
  /** True until the specialised algorithms have had their one try. */
  #useSpecialised: boolean;
  /** If the initial state is unknown: one check for each possibility that is not yet refuted. */
  #beginnings: readonly ObjectCheck<unknown>[] | undefined;

  constructor(
    operations: readonly TimedOperation[],
    specification: SequentialSpecification<State>,
    useSpecialised: boolean,
  ) {
    this.operations = operations;
    this.specification = specification;
    this.#useSpecialised = useSpecialised;
    this.#beginnings = specification
      .beginnings?.(operations)
      .map((variant) => new ObjectCheck(operations, variant, useSpecialised));
  }

  /**
   * Decides within the budget, or returns `unknown`. The next call continues where this one stopped, or
   * repeats its decision.
   */
  run(budget: Budget): ObjectFinding {
    if (this.#lastFinding === undefined || this.#lastFinding.verdict === "unknown")
      this.#lastFinding = this.#continue(budget);
    return this.#lastFinding;
  }

  #continue(budget: Budget): ObjectFinding {
    if (this.#beginnings !== undefined) return this.#runEach(this.#beginnings, budget);
    if (this.#useSpecialised) {
      this.#useSpecialised = false;
      const finding = this.#runSpecialised();
      if (finding !== undefined) return finding;
    }
    this.#prepared ??= this.#prepare();
    return this.#toFinding(this.#prepared.search.run(budget));
  }

  /** Gives each check half of the remaining time, and the last one all of it. One linearization is enough. */
  #runEach(checks: readonly ObjectCheck<unknown>[], { deadline, bytesMax }: Budget): ObjectFinding {
    const undecidedChecks: ObjectCheck<unknown>[] = [];
    let findingSoFar: ObjectFinding | undefined;
    for (const [index, check] of checks.entries()) {
      const share = (deadline - performance.now()) / (index === checks.length - 1 ? 1 : 2);
      const finding = check.run({ deadline: performance.now() + share, bytesMax: bytesMax / checks.length });
      if (finding.verdict === "holds") return finding;
      if (finding.verdict === "unknown") undecidedChecks.push(check);
      // The history is violated only if every beginning is, so `unknown` takes precedence.
      if (finding.verdict === "unknown" || findingSoFar?.verdict !== "unknown") findingSoFar = finding;
    }
    // Refuted beginnings need no further turn. If none is left, the finding is final, and `run` repeats it.
    this.#beginnings = undecidedChecks;
    return findingSoFar as ObjectFinding;
  }

  /**
   * The result of a specialised algorithm; undefined if none applies or the verifier rejects its
   * linearization.
   */
  #runSpecialised(): ObjectFinding | undefined {
    const decided = decideSpecialised(this.specification, this.operations);
    if (decided === undefined) return undefined;
    const { decision } = decided;
    // Only the name and the source are copied, because a worker thread cannot send the function `decide`.
    const algorithm = { name: decided.algorithm.name, source: decided.algorithm.source };
    if (decision.verdict === "violated") return { ...decision, algorithm, configurations: 0 };
    if (refuteOrder(this.operations, decision.order, this.specification) !== undefined) return undefined;
    return { ...decision, algorithm, configurations: 0 };
  }

  #prepare(): PreparedCheck {
    const { problem, indexes } = buildProblem(this.operations, this.specification);
    return { search: new Search(problem), indexes };
  }

  #toFinding(result: SearchResult): ObjectFinding {
    const { indexes, search } = this.#prepared as PreparedCheck;
    const common = { algorithm: searchAlgorithm, configurations: result.configurations };
    if (result.outcome === "holds") {
      const order = result.order.map((at) => indexes[at]!);
      // An independent verifier checks every order. If it rejects this one, the search has a bug.
      const refuted = refuteOrder(this.operations, order, this.specification);
      if (refuted !== undefined)
        throw new Error(`the search for ${this.specification.name} found no linearization: ${refuted}`);
      return { verdict: "holds", order, ...common };
    }
    if (result.outcome === "unknown")
      return { verdict: "unknown", ranOut: result.reason, passed: result.level, ...common };
    const unexplained = indexes[search.returning(result.level)]!;
    return { verdict: "violated", unexplained, ...common };
  }
}
