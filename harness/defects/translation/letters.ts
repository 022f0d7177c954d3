import type { Server } from "../../../model/index.ts";
import { elections, serversIn, type Moment } from "./moments.ts";

/** Maps the model's servers to the letters of a schedule. */
export type Letters = ReadonlyMap<Server, string>;

/**
 * Names the servers so that each election has the winner that the model chose. Between two equal servers, the higher number
 * wins: B's is higher than A's, and L's is almost always the highest. Undefined if no names fit.
 */
export function lettersFor(moments: readonly Moment[]): Letters | undefined {
  const initial = moments[0]!.before;
  const all = serversIn(initial);
  const leader = all.find((server) => initial.peer[server].state === "LEADING")!;
  const [one, other] = all.filter((server) => server !== leader) as [Server, Server];
  const candidates = [
    [one, other],
    [other, one],
  ] as const;
  const ties = moments.filter(({ action }) => elections.has(action)).filter(isTie);
  const rising = candidates.find((followers) => {
    const order = [...followers, leader];
    return ties.every(({ servers: [winner, loser] }) => order.indexOf(winner!) > order.indexOf(loser!));
  });
  if (rising === undefined) return undefined;
  return new Map([
    [leader, "L"],
    [rising[0], "A"],
    [rising[1], "B"],
  ]);
}

/** Whether both servers have the same epoch and history, so that only their numbers decide. */
function isTie({ before: { disk, database }, servers: [one, other] }: Moment): boolean {
  return (
    disk[one!].currentEpoch === disk[other!].currentEpoch &&
    database[one!].lastProcessedZxid === database[other!].lastProcessedZxid
  );
}
