import { Random, messageOf } from "../../model/index.ts";
import { Deviation, type Ensemble, type Move, type Setup, begin, movesOf, perform } from "../../model/peers/index.ts";
import { ProtocolError } from "../protocol/errors.ts";
import type { Host } from "./host.ts";
import { Unsupported } from "./jvm.ts";
import type { FileMap } from "./machine.ts";
import { type Happening, RealServer } from "./real-server.ts";

/** The choices of an episode. They repeat it. */
export interface Episode {
  readonly setup: Setup;
  readonly moves: readonly string[];
}

/** After its given moves, an episode continues at random for this many terms of the tested server. */
export interface Continuation {
  readonly seed: string;
  readonly terms: number;
}

export interface PlayedMove {
  readonly name: string;
  readonly happenings: (Happening & { readonly timeMs: number })[];
  situations: readonly string[];
}

export interface Played {
  /** With the moves that were possible, and the random ones. */
  readonly episode: Episode;
  /** The server's start, and then one for each move. */
  readonly steps: readonly PlayedMove[];
  /** In the last step. */
  readonly deviation?: Deviation;
  /** Why the peers could not follow the server in the last step. */
  readonly unsupported?: string;
  readonly log: readonly string[];
  readonly files: FileMap;
  readonly server: RealServer;
}

/** An episode that gets nowhere ends too. */
const movesPerTermMax = 80;

/** Plays an episode with a server on an empty disk. A given move that is not possible at its turn is left out. */
export async function play(host: Host, { setup, moves }: Episode, continuation?: Continuation): Promise<Played> {
  const steps: PlayedMove[] = [{ name: `s${setup.tested} starts`, happenings: [], situations: [] }];
  const server = new RealServer(host, setup, (happening) => steps.at(-1)!.happenings.push({ ...happening, timeMs: performance.now() }));
  const take = async (ensemble: Ensemble, move: Move): Promise<void> => {
    const step: PlayedMove = { name: move.name, happenings: [], situations: [] };
    steps.push(step);
    await perform(ensemble, move);
    step.situations = ensemble.met;
  };
  await host.prepare();
  host.jvm.log = [];
  await host.jvm.tell(setup.commitLogCount === undefined ? "unset commitLogCount" : `set commitLogCount ${setup.commitLogCount}`).catch(() => {});
  let end: Pick<Played, "deviation" | "unsupported"> = {};
  try {
    const ensemble = await begin(setup, server);
    for (const name of moves) {
      const move = movesOf(ensemble).find((each) => each.name === name);
      if (move !== undefined) await take(ensemble, move);
    }
    const random = new Random(continuation?.seed ?? "");
    const terms = ensemble.terms + (continuation?.terms ?? -1);
    for (let left = (continuation?.terms ?? 0) * movesPerTermMax; left > 0 && ensemble.terms <= terms; left--)
      await take(ensemble, chooseMove(movesOf(ensemble), random));
  } catch (error) {
    end = endBy(error);
  }
  const files = await server.image().catch(() => new Map());
  const log = [...host.jvm.log];
  await host.stop();
  return { episode: { setup, moves: steps.slice(1).map(({ name }) => name) }, steps, log, files, server, ...end };
}

function endBy(error: unknown): Pick<Played, "deviation" | "unsupported"> {
  if (error instanceof Deviation) return { deviation: error };
  if (error instanceof Unsupported) return { unsupported: error.message };
  if (error instanceof ProtocolError) return { deviation: new Deviation("wrong-field", `bytes that cannot be read (${messageOf(error)})`, "valid ones") };
  throw error;
}

export function chooseMove(moves: readonly Move[], random: Random): Move {
  let left = random.fraction() * moves.reduce((sum, { weight }) => sum + weight, 0);
  return moves.find(({ weight }) => (left -= weight) < 0) ?? moves.at(-1)!;
}
