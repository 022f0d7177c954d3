import type { Json, SequentialSpecification } from "../../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { Contradiction } from "../projections/index.ts";

/** How an object was checked, as a verdict reports it. */
export interface Algorithm {
  readonly name: string;
  /** Where the algorithm comes from. */
  readonly source: string;
}

export type SpecialisedDecision =
  | {
      readonly verdict: "holds";
      /** A linearization, as indexes of the operations. */ readonly order: readonly number[];
    }
  | {
      readonly verdict: "violated";
      /** Operations that contradict each other by themselves. */
      readonly involved?: readonly number[];
      /** What a sweep has found. Its operations may need the others to contradict each other. */
      readonly contradiction?: Contradiction;
      /** The operation whose completion can't be explained. An earlier one may be unexplainable, too. */
      readonly unexplained?: number;
    };

/**
 * An algorithm for one data type. It returns undefined if its conditions do not hold (two equal values, or an
 * unanswered operation that it can't account for). The search then has to decide.
 */
export interface SpecialisedAlgorithm extends Algorithm {
  /**
   * `initial` is the object's first value or elements. The decision names operations by their indexes. An
   * algorithm that searches gives up when `performance.now()` passes the deadline.
   */
  decide(
    operations: readonly TimedOperation[],
    initial: Json,
    deadline?: number,
  ): SpecialisedDecision | undefined;
}

export type AnySpecification = Pick<
  SequentialSpecification<unknown>,
  "dataType" | "begins" | "initial" | "step"
>;
