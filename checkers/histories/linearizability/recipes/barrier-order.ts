import { type Barrier, type BarrierCall, type PlaceId, barrier } from "../../../../model/sequential/index.ts";
import { type Witness, anyState } from "../verify.ts";
import type { IntervalCall } from "./decide.ts";

export type CallAtBarrier = IntervalCall & { readonly argument: BarrierCall };
type Fit = (one: BarrierCall, other: BarrierCall) => boolean;

/** Two arrivals cannot be in one round if one exits before the other departs. `calls` are in call order. */
export function fitOf(calls: readonly Pick<IntervalCall, "f" | "argument">[]): Fit {
  const [departures, exits] = [new Map<PlaceId, number>(), new Map<PlaceId, number>()];
  for (const [at, { f, argument }] of calls.entries()) {
    const { id, replaces = [] } = argument as BarrierCall;
    if (f === "exit") exits.set(id, at);
    if (f !== "arrive" && f !== "pass") departures.getOrInsert(replaces[0] ?? id, at);
  }
  const outstays: Fit = ({ id, isAwaited = false }, other) =>
    isAwaited &&
    typeof id === "number" &&
    (departures.get(id) ?? Infinity) > (exits.get(other.id) ?? Infinity);
  return (one, other) => !outstays(one, other) && !outstays(other, one);
}

/** A path of the proposal. `early` are the arrivals that it has placed before their returns. */
interface Node {
  readonly state: Barrier;
  readonly early: readonly number[];
  readonly at: number;
  readonly previous: Node | undefined;
}

/** For how many later arrivals one without a response is tried, beyond those of one round. */
const grace = 32;

/** Proposes an order, depth first. An arrival that has no round by its return forms one at once. */
export function proposeRounds(calls: readonly CallAtBarrier[], deadline: number): Witness | undefined {
  const fit = fitOf(calls);
  const due = [...calls.keys()]
    .filter((at) => calls[at]!.return < Infinity)
    .sort((a, b) => calls[a]!.return - calls[b]!.return);
  const openAt = openArrivals(calls, due);

  const after = (node: Node, at: number): Node[] =>
    barrier
      .step(node.state, { result: undefined, ...calls[at]! })
      .map((state) => ({ state, early: node.early, at, previous: node }));
  function* filled(node: Node, others: readonly number[]): Generator<Node> {
    const { argument } = calls[node.at]!;
    if (node.state.waiting.length === 0) return yield node;
    const fitting = others.filter((other) => fit(argument, calls[other]!.argument));
    for (
      let position = 0;
      position + argument.size! - node.state.waiting.length <= fitting.length;
      position++
    ) {
      const at = fitting[position]!;
      const joined = after({ ...node, early: [...node.early, at] }, at).at(
        calls[at]!.argument.isOptional ? -2 : -1,
      )!;
      yield* filled(joined, fitting.slice(position + 1));
    }
  }
  const seen = new Set<string>();
  function* successors(node: Node, position: number): Generator<Node> {
    const [at, others] = [due[position]!, openAt[position]!];
    if (calls[at]!.f !== "arrive" || node.early.includes(at))
      return yield* node.early.includes(at) ? [node] : after(node, at);
    const early = node.early.filter((other) => others.includes(other));
    if (seen.size === seen.add(`${position} ${early.toSorted().join()} ${barrier.key(node.state)}`).size)
      return;
    for (const next of after({ ...node, early }, at).sort(
      (a, b) => a.state.waiting.length - b.state.waiting.length,
    ))
      yield* filled(
        next,
        others.filter((other) => !early.includes(other)),
      );
  }

  const stack: Iterator<Node>[] = [
    [{ state: barrier.initial, early: [], at: -1, previous: undefined }].values(),
  ];
  while (stack.length > 0 && performance.now() < deadline) {
    const { value: node } = stack.at(-1)!.next() as { value: Node | undefined };
    if (node === undefined) stack.pop();
    else if (stack.length <= due.length) stack.push(successors(node, stack.length - 1));
    else return witnessOf(node, calls);
  }
  return undefined;
}

/** For each arrival that is due: the others that are open then, those that return first before the rest. */
function openArrivals(calls: readonly CallAtBarrier[], due: readonly number[]): (readonly number[])[] {
  const arrivals = [...calls.keys()].filter((at) => calls[at]!.f === "arrive");
  const ends = calls.map((call) => call.return);
  for (const [number, at] of arrivals.entries())
    if (ends[at] === Infinity)
      ends[at] = calls[arrivals[number + calls[at]!.argument.size! + grace]!]?.call ?? Infinity;
  let [open, begun] = [[] as number[], 0];
  return due.map((at) => {
    if (calls[at]!.f !== "arrive") return [];
    while ((calls[arrivals[begun]!]?.call ?? Infinity) < ends[at]!) open = [...open, arrivals[begun++]!];
    open = open.filter((other) => ends[other]! > ends[at]!);
    return open.sort((a, b) => calls[a]!.return - calls[b]!.return || b - a);
  });
}

function witnessOf(last: Node, calls: readonly CallAtBarrier[]): Witness {
  const path: Node[] = [];
  for (let node = last; node.previous !== undefined; node = node.previous) path.push(node);
  // Comparing states is dear, and most calls have only one.
  const hasChoice = ({ argument: { id, isOptional, replaces = [] } }: CallAtBarrier): boolean =>
    isOptional === true || replaces.some((other) => other !== id);
  const states = path.reverse().map(({ at, state }) => (hasChoice(calls[at]!) ? state : anyState));
  return { order: path.map(({ at }) => at), states };
}
