import { type SequentialSpecification, projectionsOf } from "../../../../model/index.ts";
import { minBy } from "../../../support/collections.ts";
import type { TimedOperation } from "../operations.ts";
import { refuteAlternation } from "./alternation.ts";
import { refuteCapacity } from "./capacity.ts";
import type { Contradiction } from "./contradiction.ts";
import { refuteFifo } from "./fifo.ts";
import { refuteLastWrite } from "./last-write.ts";
import { refuteSum } from "./sum.ts";

export type { Contradiction } from "./contradiction.ts";

/** The earliest contradiction that the sweeps find in the projections of a specification. */
export function findContradiction<State>(
  specification: Pick<SequentialSpecification<State>, "step" | "initial">,
  operations: readonly TimedOperation[],
): Contradiction | undefined {
  const projections = projectionsOf(specification);
  const found = projections.flatMap((projection) => {
    if (projection.kind === "sum") return refuteSum(operations, projection, specification.initial);
    if (projection.kind === "capacity") return refuteCapacity(operations, projection);
    return projection.kind === "last write"
      ? refuteLastWrite(operations, projection, specification.initial)
      : [];
  });
  if (found.length > 0) return minBy(found, ({ involved }) => operations[involved.at(-1)!]!.return);
  // The proofs of these sweeps are harder to follow.
  for (const projection of projections) {
    if (projection.kind === "fifo") return refuteFifo(operations, projection, specification.initial);
    if (projection.kind === "alternation")
      return refuteAlternation(operations, projection, specification.initial);
  }
  return undefined;
}
