import type { Call, SequentialSpecification } from "./specification.ts";

/*
 * `step` returns a new state, so each call on a collection costs as much as copying it. A search needs those
 * copies, but replaying one order does not. So a collection is written as an object that changes in place,
 * and its `step` is derived from that.
 */

/** A deterministic object that calls change in place. */
export interface MutableObject<State> {
  /** False if the call's result is impossible. The object must then not be used again. */
  apply(call: Call): boolean;
  /** Its state, which later calls do not change. */
  snapshot(): State;
}

type Step<State> = SequentialSpecification<State>["step"];
type ObjectFactory<State> = (state: State) => MutableObject<State>;

/** The `step` of the objects that `objectIn` makes. */
export function stepInPlace<State>(objectIn: ObjectFactory<State>): Step<State> {
  const step: Step<State> = (state, call) => {
    const object = objectIn(state);
    return object.apply(call) ? [object.snapshot()] : [];
  };
  // The factory belongs to the function, so that a copy of a specification with another `step` lacks it.
  return Object.assign(step, { objectIn });
}

/** A new object in the initial state; undefined unless `step` was made by `stepInPlace`. */
export function mutableObjectOf<State>(
  specification: SequentialSpecification<State>,
): MutableObject<State> | undefined {
  const step: Step<State> & { readonly objectIn?: ObjectFactory<State> } = specification.step;
  return step.objectIn?.(specification.initial);
}
