import { ModelError } from "./model-error.ts";

/**
 * The element at a position, counted from 1 as in TLA+. Throws ModelError if the position is out of range, as
 * TLC does.
 */
export function at<T>(sequence: readonly T[], position: number): T {
  if (!Number.isInteger(position) || position < 1 || position > sequence.length) {
    throw new ModelError(`position ${position} is outside of a sequence of length ${sequence.length}`);
  }
  return sequence[position - 1] as T;
}
