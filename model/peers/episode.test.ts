import { expect, test } from "vitest";
import { Random } from "../random.ts";
import { sized, testSeed } from "../testing/index.ts";
import { guarantees } from "../zab/properties.ts";
import { type Ensemble, type Setup, at } from "./ensemble.ts";
import { begin, movesOf, perform } from "./episode.ts";
import { setups } from "./explore.ts";
import { keyOf } from "./data.ts";
import { Deviation } from "./deviation.ts";
import { type Move, isSameMove } from "./move.ts";
import { type TestedServer, predictedServer } from "./tested-server.ts";

/** Takes random moves for twelve terms. */
async function walk(setup: Setup, server: TestedServer, seed: string, see?: (ensemble: Ensemble) => void) {
  const random = new Random(seed);
  const ensemble = await begin(setup, server);
  for (let left = 600; left > 0 && ensemble.terms < 12; left--) {
    const moves = movesOf(ensemble);
    let rest = random.fraction() * moves.reduce((sum, { weight }) => sum + weight, 0);
    await perform(
      ensemble,
      moves.find(({ weight }) => (rest -= weight) < 0)!,
    );
    see?.(ensemble);
  }
}

test("the peers keep the guarantees of ZAB, and no two possible moves are equal", async () => {
  const withoutObservers = setups.filter(({ observers }) => observers.length === 0);
  let longest = 0;
  for (let number = 0; number < sized(9, 900); number++) {
    await walk(withoutObservers[number % 3]!, predictedServer, `${testSeed}/${number}`, (ensemble) => {
      const { ids, zab } = ensemble;
      const broken = guarantees.filter(({ holds }) => ids.some((id) => holds(zab, at(id), 1) === false));
      const keys = movesOf(ensemble).map(({ move }) => keyOf(move));
      expect({ broken, moves: new Set(keys).size }).toEqual({ broken: [], moves: keys.length });
      longest = Math.max(longest, zab.log[at(2)].length);
    });
  }
  expect(longest).toBeGreaterThan(5);
});

test("the server misses no reconfig if it could end its election without hearing of it", async () => {
  const setup = { servers: 5, tested: 2, observers: [5], reconfigEnabled: true };
  const ensemble = await begin(setup, predictedServer);
  const moves: readonly Move[] = [
    { kind: "wins-election", server: 4 },
    { kind: "follows", server: 1, other: 4 },
    { kind: "follows", server: 3, other: 4 },
    { kind: "follows", server: 5, other: 4 },
    { kind: "peers-exchange" },
    { kind: "requests", server: 1, request: "createSession" },
    { kind: "peers-exchange" },
  ];
  for (const move of moves)
    await perform(
      ensemble,
      movesOf(ensemble).find((each) => isSameMove(each.move, move))!,
    );
  const mayReconfigure = (): boolean => movesOf(ensemble).some(({ move }) => move.kind.startsWith("makes-"));
  expect(mayReconfigure()).toBe(true);

  // Peers that have ended their election agree. The server counts them only after its next timeout.
  const { election } = ensemble.tested;
  const agreeing = { ...election.received[2]!, state: "FOLLOWING" } as const;
  const received = { ...election.received, 1: agreeing, 3: agreeing };
  ensemble.tested.election = { ...election, received };
  expect(mayReconfigure()).toBe(false);
});

/** A server that changes the packets of one type. */
const changing = (type: string, change: object): Partial<TestedServer> => ({
  receive: async (_, packet) => (packet.type === type ? { ...packet, ...change } : packet),
});

test.each<readonly [string, string, Partial<TestedServer>]>([
  ["proposes an old epoch", "wrong-packet", changing("LEADERINFO", { zxid: 0 })],
  ["sends NEWLEADER in place of the commits", "wrong-sync", changing("COMMIT", { type: "NEWLEADER" })],
  ["hangs up in place of UPTODATE", "hangs-up", changing("UPTODATE", { type: "CLOSED" })],
  [
    "acknowledges an epoch that it has not written",
    "sent-before-written",
    { files: async ({ written, synced }) => ({ written: { ...written, acceptedEpoch: 0 }, synced }) },
  ],
  [
    "does not sync its current epoch",
    "files-not-synced",
    { files: async ({ written, synced }) => ({ written, synced: { ...synced, currentEpoch: 0 } }) },
  ],
])("a server that %s deviates", async (_, kind, bug) => {
  const kinds = new Set<string>();
  for (let seed = 0; seed < 30; seed++)
    await walk(setups[0]!, { ...predictedServer, ...bug }, String(seed)).catch((error: unknown) => {
      if (!(error instanceof Deviation)) throw error;
      kinds.add(error.kind);
    });
  expect(kinds).toContain(kind);
});
