import type { Call, SequentialSpecification } from "../specification.ts";

/** One passage through a double barrier for `size`, from its first call `f` on. Infinity means never. */
export type Stay = {
  readonly f: string;
  readonly size: number;
  readonly arrives: number;
  /** When it has passed, or gives up after a refusal. */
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
  key: (state) => state.map((round) => round.map(keyOf)).join("|"),
  step: (state, call) => [...barrierSuccessors(state, call)],
};

const keyOf = ({ name, continues, size, passes, departs, exits }: Stay): string =>
  passes < Infinity ? `${passes}` : `${name} ${continues} ${size} ${departs} ${exits}`;
const vacantFrom = ({ name, passes, departs }: Stay): number => (name === "abandoned" ? passes : departs);

/** The states of `barrier.step`, the likeliest first. There can be exponentially many. */
export function* barrierSuccessors(state: Barrier, { f, argument }: Call): Generator<Barrier> {
  const stay = argument as Stay;
  const isOwn = (other: Stay): boolean =>
    f === "exit" ? other.exits === stay.exits : f === "pass" && other.passes === stay.passes;
  const own = state.find((round) => round.some(isOwn));
  if (f === "exit") return yield* own?.some(({ departs }) => stay.exits < departs) ? [] : [state];
  if (f === "pass" && own !== state[0]) return yield state;

  const waiting = state[0]!.filter((other) => !isOwn(other));
  const isForOthers = f === "leave" && typeof stay.continues !== "number";
  for (const name of isForOthers ? ["leave timed out", "abandoned"] : [stay.continues])
    for (const [number, round] of state.entries().drop(f === "enter" ? 0 : 1))
      for (const [at, other] of round.entries())
        if (other.name === name && vacantFrom(other) < stay.arrives)
          yield state.with(0, waiting).with(number, round.with(at, stay));

  const matters = ({ name, exits }: Stay): boolean =>
    typeof name === "string" || (stay.arrives <= (name ?? exits) && (name ?? exits) < Infinity);
  const rounds = state.slice(1).filter((round) => round.some(matters));
  if (f === "enter") return yield [[...waiting, stay], ...rounds];
  // An entry that did not pass needs no round, and then its `leave` has nobody to wait for.
  if (f === "pass" ? typeof stay.name === "number" : stay.continues !== false || stay.exits === Infinity)
    yield [waiting, ...rounds];
  const candidates = waiting.toSorted((a, b) => b.size - a.size || a.passes - b.passes);
  for (const round of f === "pass" ? roundsOf([stay], candidates) : []) {
    const rest = round.slice(1).reduce((all, member) => all.toSpliced(all.indexOf(member), 1), waiting);
    yield round.some(({ name }) => name !== null) ? [rest, ...rounds, round] : [rest, ...rounds];
  }
}

/** A round is full for each member, and none exits before all have departed. It counts a retry only once. */
function* roundsOf(round: Round, candidates: Round): Generator<Round> {
  const [last, missing] = [round.at(-1)!, Math.max(round[0]!.size, round[1]?.size ?? 0) - round.length];
  if (missing === 0) return yield round;
  const excludes = ({ name, departs }: Stay, other: Stay): boolean =>
    typeof name === "number" ? name === other.continues : other.exits < departs && name !== "abandoned";
  const fitting = candidates.filter((other) => !excludes(last, other) && !excludes(other, last));
  for (let at = 0; at + missing <= fitting.length; at++)
    if (at === 0 || keyOf(fitting[at]!) !== keyOf(fitting[at - 1]!))
      yield* roundsOf([...round, fitting[at]!], fitting.slice(at + 1));
}
