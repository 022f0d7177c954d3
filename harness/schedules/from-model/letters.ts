import type { Counterexample } from "../../../checkers/models/index.ts";
import type { Server, Parameters } from "../../../model/index.ts";
import { performablePath } from "./performable-path.ts";
import { elections, serversIn, type PathTransition, Obstacle } from "./transitions.ts";

/*
 * Decides which real server plays which server of the model. A schedule calls the real servers by letters:
 * L is the leader when the run begins, A and B are its followers, and C is an observer. The choice matters
 * because the model lets either of two equal servers win an election, whereas real servers compare their ids.
 */

/** Maps the model's servers to the letters of a schedule. The model's first leader comes first. */
export type Letters = ReadonlyMap<Server, string>;

/**
 * The possible assignments. "BAL" means that B plays the model's first leader, and A and L its followers.
 * Earlier entries are preferred, because it takes extra steps to make B the leader, and more for A.
 */
const orders = ["LAB", "LBA", "BAL", "BLA", "ABL", "ALB"];
const observerLetter = "C";

/**
 * Names the servers so that each election has the winner that the model chose. Between two equal servers, the
 * higher number wins: B's is higher than A's, and L's is almost always the highest. An observer is C.
 * Undefined if no names fit.
 */
function lettersFor(transitions: readonly PathTransition[]): Letters | undefined {
  const initial = transitions[0]!.before;
  const rank = (server: Server): number => {
    if (initial.isObserver[server]) return 2;
    return initial.peer[server].state === "LEADING" ? 0 : 1;
  };
  const servers = serversIn(initial).toSorted((one, other) => rank(one) - rank(other));
  const ties = electionsIn(transitions).filter(isTie);
  // The alphabet has the letters in the order of the servers' numbers.
  const winsAllTies = (letters: Letters): boolean =>
    ties.every(({ winner, loser }) => letters.get(winner)! > letters.get(loser)!);
  return orders.map((order) => assignLetters(servers, order)).find(winsAllTies);
}

/** `servers` has the leader, its followers, and then the observer. The result sorts all but the leader. */
function assignLetters(servers: readonly Server[], order: string): Letters {
  const named = servers.map((server, index) => ({ server, letter: order[index] ?? observerLetter }) as const);
  const leader = named[0]!;
  const others = named.slice(1).toSorted((one, other) => one.letter.localeCompare(other.letter));
  return new Map([leader, ...others].map(({ server, letter }) => [server, letter]));
}

/**
 * The steps of a counterexample as stock servers take them, and the servers' names. Throws Obstacle if there
 * are none.
 */
export function castOf(
  parameters: Parameters,
  counterexample: Counterexample,
): { readonly transitions: readonly PathTransition[]; readonly letters: Letters } {
  const transitions = performablePath(parameters, counterexample, (some) => lettersFor(some) !== undefined);
  if (transitions.length === 0) throw new Obstacle("nothing happens");
  const letters = lettersFor(transitions);
  if (letters === undefined)
    throw new Obstacle("of two equal servers, the one with the lower number would have to be elected");
  return { transitions, letters };
}

interface Election {
  readonly winner: Server;
  readonly loser: Server;
  readonly before: PathTransition["before"];
}

function electionsIn(transitions: readonly PathTransition[]): readonly Election[] {
  return transitions
    .filter(({ action }) => elections.has(action))
    .map(({ servers: [winner, loser], before }) => ({ winner: winner!, loser: loser!, before }));
}

/** Whether both servers have the same epoch and history, so that only their numbers decide. */
function isTie({ before: { disk, database }, winner, loser }: Election): boolean {
  return (
    disk[winner].currentEpoch === disk[loser].currentEpoch &&
    database[winner].lastProcessedZxid === database[loser].lastProcessedZxid
  );
}
