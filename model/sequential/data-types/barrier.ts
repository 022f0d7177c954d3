import type { SequentialSpecification } from "../specification.ts";

/*
 * A double barrier. Those who enter form *rounds* of its size. Nobody passes before its round is full, and
 * nobody exits before all of its round have begun to leave. With the size 2:
 *
 *     a   |---- enter ----|     |---- leave ----|
 *     b        |-- enter --|              |-- leave --|
 *              ^ a may pass               ^ a may exit
 *
 * The history does not say who is in which round, so the specification chooses. Each call carries the times of
 * its whole *stay*. That lets it reject a round at once if its members do not leave together.
 *
 * If a call times out, another process may send it again. So a place can have a *vacancy*, which a later stay
 * may take:
 *
 *     a   |---- enter ----|
 *     b      |-- enter --?
 *     c                       |-- enter --|        c passes in the place of b
 */

/** Who may take a vacancy. A number names the one stay that arrives at that time. */
export type Heir = "anybody" | "a new process" | number;

export type Vacancy = {
  readonly from: number;
  readonly heir: Heir;
  /** When its own process enters again. That stay must take the place, unless another has. */
  readonly reclaimedAt?: number;
  /** When the history shows that the place was lost. After that, a `leave` need not wait. */
  readonly lostAt?: number;
};

/** What the barrier knows of one participant. Times are absent for what does not happen. */
export type Place = {
  readonly size: number;
  /** When its `enter` returns. */
  readonly passes?: number | undefined;
  /** When it stops waiting for a round, although it has not passed. */
  readonly givesUp?: number | undefined;
  /** Until when its round must wait for it; Infinity if it stays inside. Nobody waits for one that has not passed. */
  readonly awaitedUntil?: number | undefined;
  /** When its `leave` returns, if that must wait for the round. */
  readonly exits?: number | undefined;
  readonly vacancy?: Vacancy | undefined;
};

/** One passage of one process, with the calls that it sends again. */
export type Stay = Place & {
  /** Its first call. A stay that begins with `leave` has no place of its own. */
  readonly begins: "enter" | "leave";
  readonly arrives: number;
  readonly isNewProcess: boolean;
  /** True if it begins with `leave`, and knows that the place is lost. It needs that place, but need not wait. */
  readonly isLost?: boolean;
};

/** The calls of the specification. The argument of each is its stay. */
export type BarrierStep = Stay["begins"] | "pass" | "give up" | "exit";

/** A round that is full. All of it is settled, except for its vacancies. */
interface Round {
  readonly vacant: readonly Place[];
  /** The round must wait until this time, no matter who fills its vacancies. */
  readonly awaitsUntil: number;
  readonly firstExit: number;
}

interface Barrier {
  readonly waiting: readonly Place[];
  /** The rounds that have a vacancy, the latest first. No later call can break another one. */
  readonly rounds: readonly Round[];
}

const emptyRound: Round = { vacant: [], awaitsUntil: -Infinity, firstExit: Infinity };

export const barrier: SequentialSpecification<Barrier> = {
  name: "barrier",
  initial: { waiting: [], rounds: [] },
  key: ({ waiting, rounds }) => [keyOfPlaces(waiting), ...rounds.map(keyOfRound).sort()].join("|"),
  step: (state, { f, argument }) => [...barrierSuccessors(state, f as BarrierStep, argument as Stay)],
};

/** The states of `barrier.step`, the likeliest first. There can be exponentially many. */
export function barrierSuccessors(state: Barrier, step: BarrierStep, stay: Stay): IteratorObject<Barrier> {
  return steps[step](state, stay);
}

/** The kinds of heir that a stay is. */
export function rolesOf({ arrives, isNewProcess }: Stay): readonly Heir[] {
  return isNewProcess ? ["anybody", "a new process", arrives] : ["anybody", arrives];
}

const steps: { readonly [step in BarrierStep]: (state: Barrier, stay: Stay) => Generator<Barrier> } = {
  *enter(state, stay) {
    const isOwn = ({ vacancy }: Place): boolean => vacancy!.reclaimedAt === stay.arrives;
    const hasOwnPlace = ({ rounds }: Barrier): boolean => rounds.some(({ vacant }) => vacant.some(isOwn));
    yield* takeVacancyInRound(state, stay).filter((next) => !hasOwnPlace(next));
    if (!hasOwnPlace(state)) yield { ...state, waiting: [...state.waiting, stay] };
  },

  *leave(state, stay) {
    yield* takeVacancyInRound(state, stay);
    for (const [at, place] of distinctVacancies(state.waiting, stay))
      yield { ...state, waiting: state.waiting.with(at, inherit(place, stay)) };
    // A leave that does not return needs no place.
    if (stay.exits === undefined) yield state;
  },

  *pass(state, { passes }) {
    const place = state.waiting.find((each) => each.passes === passes);
    if (place === undefined) yield state;
    else yield* formRound(state, place, passes!);
  },

  *"give up"(state, { givesUp }) {
    const place = state.waiting.find((each) => each.givesUp === givesUp);
    yield { ...state, waiting: state.waiting.filter((each) => each !== place) };
    // It may have filled a round whose other members get their responses later.
    if (place !== undefined) yield* formRound(state, place, givesUp!);
  },

  *exit(state, { exits }) {
    // All else was compared when the places were taken.
    const round = state.rounds.find(({ firstExit }) => firstExit === exits);
    const isAwaited = ({ awaitedUntil = -Infinity }: Place): boolean => awaitedUntil > exits!;
    if (round === undefined || !round.vacant.some(isAwaited)) yield state;
  },
};

function* takeVacancyInRound(state: Barrier, stay: Stay): Generator<Barrier> {
  for (const [number, round] of state.rounds.entries()) {
    for (const [at, place] of distinctVacancies(round.vacant, stay)) {
      const next = withPlace({ ...round, vacant: round.vacant.toSpliced(at, 1) }, inherit(place, stay));
      if (!leavesTogether(next)) continue;
      const isSettled = next.vacant.length === 0;
      yield { ...state, rounds: state.rounds.toSpliced(number, 1, ...(isSettled ? [] : [next])) };
    }
  }
}

/** The places that a stay may take, with their indexes. Of equal ones, it gives the first. */
function* distinctVacancies(places: readonly Place[], stay: Stay): Generator<[number, Place]> {
  const seen = new Set<string>();
  for (const [at, place] of places.entries()) {
    if (!mayTake(stay, place) || !helps(stay, place)) continue;
    const key = keyOfPlace(place, stay.arrives);
    if (!seen.has(key)) yield [at, place];
    seen.add(key);
  }
}

function mayTake(stay: Stay, { vacancy, passes }: Place): boolean {
  if (vacancy === undefined || vacancy.from >= stay.arrives) return false;
  // One who has passed can only leave.
  return rolesOf(stay).includes(vacancy.heir) && (passes === undefined || stay.begins === "leave");
}

/** False if the place is just as good left vacant. That spares the search most choices. */
function helps(stay: Stay, { vacancy, awaitedUntil = -Infinity }: Place): boolean {
  const { heir, reclaimedAt } = vacancy!;
  const needsPlace = stay.passes !== undefined || stay.exits !== undefined;
  const allowsOtherHeir = stay.vacancy !== undefined && heir !== "anybody" && heir !== stay.vacancy.heir;
  return needsPlace || allowsOtherHeir || awaitedUntil > stay.arrives || reclaimedAt !== undefined;
}

/** The place after an heir has taken it. */
function inherit(place: Place, heir: Stay): Place {
  if (heir.begins === "enter") return heir;
  const { size, passes } = place;
  const { lostAt = Infinity } = place.vacancy!;
  const vacancy = heir.vacancy && { ...heir.vacancy, lostAt };
  // After an entry that has not passed, a leave only gives up, and waits for nobody.
  if (passes === undefined) return { size, givesUp: heir.givesUp, vacancy };
  const mustWait = heir.exits !== undefined && heir.exits < lostAt && heir.isLost !== true;
  const exits = mustWait ? heir.exits : undefined;
  const awaitedUntil =
    place.awaitedUntil === undefined ? undefined : Math.min(place.awaitedUntil, heir.arrives);
  return { size, passes, awaitedUntil, exits, vacancy };
}

function withPlace({ vacant, awaitsUntil, firstExit }: Round, place: Place): Round {
  const { vacancy, awaitedUntil = -Infinity, exits = Infinity } = place;
  // An heir may leave for it sooner than it does itself, but not before the place is vacant.
  const surelyAwaitedUntil = Math.min(awaitedUntil, vacancy?.from ?? Infinity);
  return {
    vacant: vacancy === undefined ? vacant : [...vacant, place],
    awaitsUntil: Math.max(awaitsUntil, surelyAwaitedUntil),
    firstExit: Math.min(firstExit, exits),
  };
}

function leavesTogether({ awaitsUntil, firstExit }: Round): boolean {
  return awaitsUntil <= firstExit;
}

/** The ways to fill a round for a place that cannot wait any longer. */
function* formRound({ waiting, rounds }: Barrier, first: Place, now: number): Generator<Barrier> {
  const others = waiting.filter((place) => place !== first);
  for (const members of fullRounds(first, others.toSorted(byUrgency), now)) {
    const round = members.reduce(withPlace, emptyRound);
    const placed = new Set(members);
    yield {
      waiting: others.filter((place) => !placed.has(place)),
      rounds: round.vacant.length > 0 ? [round, ...rounds] : rounds,
    };
  }
}

/** The largest size comes first, because it decides when the round is full. Then come those who pass soonest. */
function byUrgency(a: Place, b: Place): number {
  const end = ({ passes }: Place): number => passes ?? Number.MAX_SAFE_INTEGER;
  return b.size - a.size || end(a) - end(b) || (b.vacancy?.from ?? 0) - (a.vacancy?.from ?? 0);
}

/** A round that is being filled, and those who may still join it. */
interface Draft {
  readonly members: readonly Place[];
  readonly size: number;
  readonly candidates: readonly Place[];
}

/** The sets of places with `first` that are full for each member, and that can leave together. */
function* fullRounds(first: Place, candidates: readonly Place[], now: number): Generator<readonly Place[]> {
  const adding = (
    { members, size }: Omit<Draft, "candidates">,
    next: Place,
    rest: readonly Place[],
  ): Draft => {
    const alone = withPlace(emptyRound, next);
    return {
      members: [...members, next],
      size: Math.max(size, next.size),
      candidates: rest.filter((other) => leavesTogether(withPlace(alone, other))),
    };
  };

  // Recursion would overflow for rounds of thousands.
  const drafts = [adding({ members: [], size: first.size }, first, candidates)];
  for (let draft = drafts.pop(); draft !== undefined; draft = drafts.pop()) {
    const [next, ...rest] = draft.candidates;
    const missing = draft.size - draft.members.length;
    if (missing === 0) yield draft.members;
    if (next === undefined || draft.candidates.length < missing) continue;
    // The next candidate joins, or it and its equals do not. Only a larger size makes room in a full round.
    if (missing === 0 && next.size <= draft.size) continue;
    if (rest.length >= missing) drafts.push({ ...draft, candidates: withoutEquals(rest, next, now) });
    drafts.push(adding(draft, next, rest));
  }
}

function withoutEquals(places: readonly Place[], place: Place, now: number): readonly Place[] {
  // No two pass at the same time.
  if (place.passes !== undefined) return places;
  const key = keyOfPlace(place, now);
  return places.filter((other) => other.passes !== undefined || keyOfPlace(other, now) !== key);
}

/** Equal for places that later calls cannot tell apart. It does not matter since when a vacancy has been open. */
function keyOfPlace({ size, passes, givesUp, awaitedUntil, exits, vacancy }: Place, now = -Infinity): string {
  const from = vacancy && Math.max(vacancy.from, now);
  return [
    size,
    passes,
    givesUp,
    awaitedUntil,
    exits,
    from,
    vacancy?.heir,
    vacancy?.reclaimedAt,
    vacancy?.lostAt,
  ].join();
}

function keyOfPlaces(places: readonly Place[]): string {
  return places
    .map((place) => keyOfPlace(place))
    .sort()
    .join(";");
}

function keyOfRound({ vacant, awaitsUntil, firstExit }: Round): string {
  return `${awaitsUntil} ${firstExit} ${keyOfPlaces(vacant)}`;
}
