import type { Json } from "../json.ts";
import type { Call, SequentialSpecification } from "./specification.ts";

/*
 * A *projection* is one simple aspect of a data type, which every linearization must respect. A sweep can refute
 * it in nearly linear time, however many calls have no response. A projection can never pass a history.
 */

export type Projection<State> = Sum<State> | LastWrite<State> | Capacity | Fifo<State> | Alternation<State>;

/** A number that calls change and see: a counter, a version, the size of a queue. */
export interface Sum<State> {
  readonly kind: "sum";
  /** What the number is, for people. */
  readonly what: string;
  /** False for a call with which the number means nothing, so that this projection is left out. */
  allows?(call: Call): boolean;
  /** Which of several numbers a call is about; undefined for none. */
  keyOf?(call: Call): string | number | undefined;
  /** Undefined if it is unknown. */
  valueIn(state: State, key: string | number): number | undefined;
  changeBy(call: Call): number;
  /** True if calls may also change nothing. */
  readonly isOptional?: boolean;
  /** The range in which the number has been at some moment of an answered call. */
  seenBy(call: Call): readonly [least: number, most: number] | undefined;
}

/** A read shows which write was the last one before it. */
export interface LastWrite<State> {
  readonly kind: "last write";
  /** Which of several values a call is about; undefined for all. */
  keyOf?(call: Call): string | number | undefined;
  isWrite(call: Call): boolean;
  /** What an answered call says of one value: whether a write, or none in a state, can have come last. */
  readBy(
    call: Call,
  ): ((write: Call | undefined, initial: State, key: string | number) => boolean) | undefined;
  /** What such a call has seen, if no write fits two calls that have seen different things. */
  seenBy?(call: Call): string | number | undefined;
  /** The value that a write stores, if the object has only one. `seenBy` must then accept writes, too. */
  writtenBy?(write: Call): string | number;
  /** True if its reads may be stale, but keep the order of their process. */
  readonly hasStaleReads?: boolean;
}

/** Holds that exclude each other. They are counted in pools, such as readers and writers. */
export interface Capacity {
  readonly kind: "capacity";
  /** What a call adds to some pools, or takes from them. Without pools, it may take from any. */
  changeBy(call: Call): { readonly pools: readonly string[]; readonly by: number } | undefined;
  /** The pools that cannot all have so many holds; none if they can. Each pool here has at least one. */
  conflictIn(holds: ReadonlyMap<string, number>): readonly string[];
}

/** A lock without owners: its acquires and releases must alternate. */
export interface Alternation<State> {
  readonly kind: "alternation";
  isHeldIn(state: State): boolean;
  /** Undefined for a call that changes nothing. */
  actionOf(call: Call): "acquire" | "release" | undefined;
}

/** Values are taken in the order in which they were put. */
export interface Fifo<State> {
  readonly kind: "fifo";
  /** Oldest first. */
  valuesIn(state: State): readonly Json[];
  /** A put adds its argument. Any other call is a take, which returns the oldest value, or null if there is none. */
  isPut(call: Call): boolean;
}

type Step<State> = SequentialSpecification<State>["step"];

/** They belong to the function, so that a copy of a specification with another `step` lacks them. */
export function withProjections<State>(step: Step<State>, ...projections: Projection<State>[]): Step<State> {
  return Object.assign((state: State, call: Call) => step(state, call), step, { projections });
}

export function projectionsOf<State>({
  step,
}: Pick<SequentialSpecification<State>, "step">): readonly Projection<State>[] {
  return (step as { readonly projections?: readonly Projection<State>[] }).projections ?? [];
}
