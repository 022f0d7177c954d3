import type { Call, SequentialSpecification } from "../specification.ts";

/*
 * A double barrier. Participants arrive one at a time, and form a round once each has its `size`.
 *
 *     arrive    takes a place among those who wait, or the place of an earlier attempt
 *     pass      needs a place in a round
 *     depart    begins to leave, or is lost. From then on, nobody awaits that place
 *     exit      needs a round in which nobody is awaited, and gives up its place
 *     quit      gives up its place without waiting
 *     abandon   leaves its place to whoever departs for it
 */

/** A number names one attempt. Others can take over a place that is "timed out" or "abandoned". */
export type PlaceId = number | "timed out" | "abandoned" | "lost";

/** The argument of each call. */
export type BarrierCall = {
  readonly id: PlaceId;
  /** The places of which it may take one. */
  readonly replaces?: readonly PlaceId[];
  /** True if the call may also have had no effect. */
  readonly isOptional?: boolean;
  /** Of an arrival: how many it waits for, and whether they must wait for it to depart. */
  readonly size?: number;
  readonly isAwaited?: boolean;
};

type Place = { readonly id: PlaceId; readonly isAwaited: boolean; readonly size?: number };
export type Barrier = { readonly waiting: readonly Place[]; readonly rounds: readonly (readonly Place[])[] };

export const barrier: SequentialSpecification<Barrier> = {
  name: "barrier",
  initial: { waiting: [], rounds: [] },
  key: ({ waiting, rounds }) => [sizeOf(waiting), keyOf(waiting), ...rounds.map(keyOf).sort()].join("|"),
  step,
};

function step(state: Barrier, { f, argument }: Call): readonly Barrier[] {
  const { id, replaces = [], isOptional = false, size = 1, isAwaited = false } = argument as BarrierCall;
  const place = { id, isAwaited, size };
  if (f === "pass") return roundOf(state, id) === undefined ? [] : [state];
  if (f === "exit" && roundOf(state, id)?.some((other) => other.isAwaited)) return [];
  if (f === "exit" || f === "quit") return [without(state, id)];
  if (f === "abandon") return takenOver(state, [id], { id: "abandoned", isAwaited: true });
  if (f === "depart") return [...takenOver(state, replaces, place), ...(isOptional ? [state] : [])];

  const others = typeof replaces[0] === "number" ? without(state, replaces[0]) : state;
  const waiting = [...others.waiting, place];
  const full = (): Barrier => without({ waiting: [], rounds: [...others.rounds, waiting] }, "lost");
  const joined = waiting.length < sizeOf(waiting) ? { ...others, waiting } : full();
  return [...takenOver(state, replaces, place), joined, ...(isOptional ? [others] : [])];
}

/** A round is full only if it is so for each of its participants. */
function sizeOf(waiting: readonly Place[]): number {
  return waiting.reduce((most, { size = 1 }) => Math.max(most, size), 0);
}

function roundOf({ rounds }: Barrier, id: PlaceId): readonly Place[] | undefined {
  return rounds.find((round) => round.some((place) => place.id === id));
}

/** The states in which `place` stands for one of these in a round. */
function takenOver({ waiting, rounds }: Barrier, ids: readonly PlaceId[], place: Place): Barrier[] {
  return ids.flatMap((id) =>
    rounds.flatMap((round, number) => {
      const at = round.findIndex((each) => each.id === id);
      return at === -1 ? [] : { waiting, rounds: rounds.with(number, round.with(at, place)) };
    }),
  );
}

function without({ waiting, rounds }: Barrier, id: PlaceId): Barrier {
  const others = (places: readonly Place[]): readonly Place[] =>
    places.some((place) => place.id === id) ? places.filter((place) => place.id !== id) : places;
  return { waiting: others(waiting), rounds: rounds.map(others).filter(({ length }) => length > 0) };
}

function keyOf(places: readonly Place[]): string {
  return String(places.map(({ id, isAwaited }) => (isAwaited ? `${id}!` : `${id}`)).sort());
}
