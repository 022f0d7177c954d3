import type { Json } from "../../../../../model/index.ts";
import { type Holds, holdOf, isAcquire } from "./lock-models.ts";
import type { Execution, Situation } from "./simulation.ts";
import { queries } from "./truth.ts";

type Broken<State> = Execution<State> | undefined;
type List = readonly Json[];

export function lostWrite<State>({ model, state, call }: Situation<State>): Broken<State> {
  return queries.has(call.f) ? undefined : { state, result: model.apply(state, call)?.result };
}

export function staleRead<State>({ model, state, call, past, random }: Situation<State>): Broken<State> {
  const effect = queries.has(call.f) ? model.apply(random.pick(past), call) : undefined;
  return effect && { state, result: effect.result };
}

export function refusedWithEffect<State>({ model, state, call, random }: Situation<State>): Broken<State> {
  const effect = queries.has(call.f) || random.chance(0.5) ? undefined : model.apply(state, call);
  return effect && { state: effect.state, isRefused: true };
}

export function appliedTwice<State>({ model, state, call }: Situation<State>): Broken<State> {
  return queries.has(call.f) ? undefined : model.apply(model.apply(state, call)!.state, call);
}

export function wrongOrder({ model, state, call }: Situation<List>): Broken<List> {
  return queries.has(call.f) ? model.apply(state.toReversed(), call) : undefined;
}

export function duplicateId({ state, random }: Situation<List>): Broken<List> {
  return state.length > 0 && random.chance(0.3) ? { state, result: random.pick(state) } : undefined;
}

/** Grants a lock that others hold. */
export function extraHolder({ state, call }: Situation<Holds>): Broken<Holds> {
  const isNew = state.every(({ owner }) => owner !== call.owner);
  return isAcquire(call) && isNew ? { state: [...state, holdOf(call)] } : undefined;
}

/** Releases the oldest hold, even if the caller is not its owner. */
export function foreignRelease({ state, call }: Situation<Holds>): Broken<Holds> {
  const isForeign = state.length > 0 && state.every(({ owner }) => owner !== call.owner);
  return !isAcquire(call) && isForeign ? { state: state.slice(1) } : undefined;
}
