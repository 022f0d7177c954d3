import type { SequentialSpecification } from "../specification.ts";

/** One passage through a double barrier for `size`, from its first call `f` on. Infinity means never. */
export type Stay = {
  readonly f: string;
  readonly size: number;
  readonly arrives: number;
  /** When it has passed, which is an integer. A refused entry gives up between two of those. */
  readonly passes: number;
  /** From when on nobody awaits it, and from when on it awaits nobody. */
  readonly departs: number;
  readonly exits: number;
  /** Why a later call may take its place. A refused entry has the time at which the next attempt ends. */
  readonly name: "enter timed out" | "leave timed out" | "abandoned" | number | null;
  /** The name of the entry that it may continue. */
  readonly continues: Stay["name"] | false;
};
type Round = readonly Stay[];
/** Those who wait for a round, and then the rounds in which a place may change hands. */
type Barrier = readonly Round[];

/** The calls are `enter`, `pass` and `exit`. A `leave` without an entry can only take a place in a round. */
export const barrier: SequentialSpecification<Barrier> = {
  name: "barrier",
  initial: [[]],
  key: (state) => state.map((round) => round.map(keyOf).sort()).join("|"),
  step: (state, { f, argument }) => [...barrierSuccessors(state, f, argument as Stay)],
};

const keyOf = ({ name, continues, size, passes, departs, exits }: Stay): string =>
  passes < Infinity ? `${passes}` : `${name} ${continues} ${size} ${departs} ${exits}`;
const vacantFrom = ({ name, passes, departs }: Stay): number => (name === "abandoned" ? passes : departs);

/** The states of `barrier.step`, the likeliest first. There can be exponentially many. */
export function* barrierSuccessors(state: Barrier, f: string, stay: Stay): Generator<Barrier> {
  const own = f === "exit" ? state.find((round) => round.some(({ exits }) => exits === stay.exits)) : [];
  if (f === "exit") return yield* own?.some(({ departs }) => stay.exits < departs) ? [] : [state];
  const waiting = state[0]!.filter(({ passes }) => f !== "pass" || passes !== stay.passes);
  if (f === "pass" && waiting.length === state[0]!.length) return yield state;

  const matters = ({ name, exits }: Stay): boolean =>
    typeof name === "string" || (stay.arrives <= (name ?? exits) && (name ?? exits) < Infinity);
  const rounds = state.slice(1).filter((round) => round.some(matters));
  for (const name of f === "leave" ? ["leave timed out", "abandoned"] : [stay.continues])
    for (const [number, round] of f === "enter" && Number.isInteger(stay.passes) ? [] : rounds.entries())
      for (const [at, other] of round.entries())
        if (other.name === name && vacantFrom(other) < stay.arrives)
          yield [waiting, ...rounds.with(number, round.with(at, stay))];

  if (f === "enter") return yield [[...waiting, stay], ...rounds];
  // An entry that did not pass needs no round, and then its `leave` has nobody to wait for.
  if (f === "pass" ? typeof stay.name === "number" : stay.continues !== false || stay.exits === Infinity)
    yield [waiting, ...rounds];
  for (const round of f === "pass" ? roundsOf(stay, waiting) : []) {
    const rest = round.slice(1).reduce((all, member) => all.toSpliced(all.indexOf(member), 1), waiting);
    yield round.some(({ name }) => name !== null) ? [rest, ...rounds, round] : [rest, ...rounds];
  }
}

/** A round is full for each member, and none exits before all have departed. It counts a retry only once. */
function* roundsOf(first: Stay, waiting: Round): Generator<Round> {
  const excludes = ({ name, departs }: Stay, other: Stay): boolean =>
    typeof name === "number" ? name === other.continues : other.exits < departs && name !== "abandoned";
  const sorted = waiting.toSorted((a, b) => b.size - a.size || a.passes - b.passes);
  // The next candidate joins, or it and its equals do not. Recursion would overflow for rounds of thousands.
  for (const stack: [Round, Round][] = [[[], [first, ...sorted]]]; stack.length > 0;) {
    const [chosen, [next = first, ...rest]] = stack.pop()!;
    const others = next.passes < Infinity ? rest : rest.filter((other) => keyOf(other) !== keyOf(next));
    const [round, size] = [[...chosen, next], Math.max(first.size, (chosen[1] ?? next).size)];
    if (chosen[0] && others.length > Math.max(0, first.size - round.length)) stack.push([chosen, others]);
    const fitting = rest.filter((other) => !excludes(next, other) && !excludes(other, next));
    if (round.length === size) yield round;
    else if (round.length + fitting.length >= size) stack.push([round, fitting]);
  }
}
