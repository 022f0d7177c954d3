import { type Call, mutableObjectOf, type SequentialSpecification } from "../../../model/index.ts";

/**
 * The independent verifier: small enough to be read in one go, and free of the search's code. It works on the
 * plain definition (Herlihy & Wing, TOPLAS 12(3), 1990): operations are calls with closed intervals. All
 * answered ones happened, and the unanswered ones (`return` Infinity) may have.
 */
export interface VerifiedOperation extends Call {
  /** Ranks in the history. The call's rank is below the return's. */
  readonly call: number;
  readonly return: number;
}

/** In `Witness.states`: any state that can follow will do. */
export const anyState: unique symbol = Symbol("any state");

/** What an algorithm claims to be a linearization. */
export interface Witness {
  /** Indexes of the operations. */
  readonly order: readonly number[];
  /**
   * For each of them, the state that the algorithm chose after it. Without these, the verifier must follow all
   * possible states, and a nondeterministic specification can have exponentially many.
   */
  readonly states?: readonly unknown[] | undefined;
}

/**
 * Returns why the witness is not a linearization of the operations; undefined when it is one. It yields after
 * each operation, so that its caller can look at the clock.
 */
export function* verify<State>(
  operations: readonly VerifiedOperation[],
  { order, states }: Witness,
  specification: SequentialSpecification<State>,
): Generator<void, string | undefined> {
  const placed = new Uint8Array(operations.length);
  const object = replayOf(specification, states);
  let latestCall = -Infinity;
  for (let place = 0; place < order.length; place++) {
    const at = order[place]!;
    const operation = operations[at];
    if (operation === undefined || placed[at] === 1)
      return `operation ${at} does not exist or is listed twice`;
    placed[at] = 1;
    // Real time: an operation must not have returned before any earlier one of the order was called.
    if (operation.return < latestCall)
      return `operation ${at} comes after one that began when it had returned`;
    latestCall = Math.max(latestCall, operation.call);
    if (!object.apply(operation)) return `operation ${at} is impossible in its place`;
    yield;
  }
  const missing = operations.findIndex(
    (operation, index) => operation.return !== Infinity && placed[index] === 0,
  );
  return missing === -1 ? undefined : `operation ${missing} was answered and has no place`;
}

/** The states in which a sequence of calls may end. It must be possible. */
export function statesAfter<State>(
  calls: readonly Call[],
  chosenStates: Witness["states"],
  specification: SequentialSpecification<State>,
): readonly State[] {
  const object = replayOf(specification, chosenStates);
  for (const call of calls) object.apply(call);
  return object.states();
}

/** Follows one sequence of calls from the initial state. */
interface Replay<State> {
  /** False if the call is impossible. */
  apply(call: Call): boolean;
  states(): readonly State[];
}

/** A collection is changed in place. Copying it for each call would take quadratic time. */
function replayOf<State>(
  specification: SequentialSpecification<State>,
  chosenStates: Witness["states"],
): Replay<State> {
  const object = mutableObjectOf(specification);
  if (object !== undefined) return { apply: (call) => object.apply(call), states: () => [object.snapshot()] };

  let states: readonly State[] = [specification.initial];
  let place = 0;
  return {
    apply(call) {
      states =
        chosenStates === undefined
          ? successorStates(states, call, specification)
          : chosenSuccessor(states[0] as State, call, chosenStates[place++], specification);
      return states.length > 0;
    },
    states: () => states,
  };
}

/** The successor that equals `chosen`, or none. The replay continues with the specification's own state. */
function chosenSuccessor<State>(
  state: State,
  { f, argument, result }: Call,
  chosen: unknown,
  specification: SequentialSpecification<State>,
): readonly State[] {
  const successors = specification.step(state, { f, argument, result });
  if (chosen === anyState) return successors.slice(0, 1);
  const key = specification.key(chosen as State);
  const at = successors.findIndex((successor) => specification.key(successor) === key);
  return at === -1 ? [] : [successors[at] as State];
}

type SearchResult = "impossible" | "possible" | "undecided";

/**
 * Whether no order exists at all, found by trying every one: "impossible", "possible", or "undecided" after
 * `stepsMax` attempts. For the few operations that a violation has been reduced to.
 *
 * The search places one operation after another, and backtracks. An operation can be next unless another
 * remaining one returned before its call. The rest of the search depends only on the *situation*: the
 * remaining operations and the possible states. So a situation that has failed is not tried again.
 */
export function confirmImpossible<State>(
  operations: readonly VerifiedOperation[],
  specification: SequentialSpecification<State>,
  stepsMax: number,
): SearchResult {
  const refuted = new Set<string>();
  let steps = 0;
  const remaining = new Set(operations.keys());
  const placeRemaining = (states: readonly State[]): SearchResult => {
    const firstReturn = Math.min(...[...remaining].map((at) => operations[at]!.return));
    // Only unanswered operations remain, and they need not happen.
    if (firstReturn === Infinity) return "possible";
    const situation = `${[...remaining].join(" ")}|${states.map((state) => specification.key(state)).join("|")}`;
    if (refuted.has(situation)) return "impossible";

    // The loop needs a copy. It removes and adds each operation, and a Set would then visit that one again.
    for (const at of [...remaining]) {
      const operation = operations[at]!;
      if (operation.call > firstReturn) continue;
      if (++steps > stepsMax) return "undecided";
      const next = successorStates(states, operation, specification);
      if (next.length === 0) continue;
      remaining.delete(at);
      const result = placeRemaining(next);
      remaining.add(at);
      if (result !== "impossible") return result;
    }
    refuted.add(situation);
    return "impossible";
  };
  return placeRemaining([specification.initial]);
}

/** Every state that one of the states may become, each once. */
function successorStates<State>(
  states: readonly State[],
  operation: Call,
  specification: SequentialSpecification<State>,
): readonly State[] {
  // The specification gets only the call, so its result cannot depend on the times.
  const call: Call = { f: operation.f, argument: operation.argument, result: operation.result };
  // A single successor cannot be a duplicate, so it needs no key.
  if (states.length === 1) {
    const next = specification.step(states[0] as State, call);
    if (next.length < 2) return next;
  }
  const byKey = new Map<string, State>();
  for (const state of states)
    for (const next of specification.step(state, call)) byKey.set(specification.key(next), next);
  return [...byKey.values()];
}
