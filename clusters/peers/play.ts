import { Random, messageOf } from "../../model/index.ts";
import {
  Deviation,
  type Episode,
  type Move,
  type TestedServer,
  begin,
  movesOf,
  perform,
  predictedServer,
} from "../../model/peers/index.ts";
import { ProtocolError } from "../protocol/errors.ts";
import type { Host } from "./host.ts";
import { Unsupported } from "./jvm.ts";
import type { FileMap } from "./machine.ts";
import { type Happening, RealServer } from "./real-server.ts";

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

/** Takes an episode's moves. One that is not possible at its turn is left out. `steps` gets each before it begins. */
async function drive(
  server: TestedServer,
  { setup, moves }: Episode,
  steps: PlayedMove[],
  continuation?: Continuation,
): Promise<void> {
  const begins = (name: string): void => void steps.push({ name, happenings: [], situations: [] });
  begins(`s${setup.tested} starts`);
  const ensemble = await begin(setup, server);
  const take = async (move: Move): Promise<void> => {
    begins(move.name);
    await perform(ensemble, move);
    steps.at(-1)!.situations = ensemble.met;
  };
  for (const name of moves) {
    const move = movesOf(ensemble).find((each) => each.name === name);
    if (move !== undefined) await take(move);
  }
  if (continuation === undefined) return;
  const random = new Random(continuation.seed);
  const lastTerm = ensemble.terms + continuation.terms;
  for (let left = continuation.terms * movesPerTermMax; left > 0 && ensemble.terms <= lastTerm; left--)
    await take(chooseMove(movesOf(ensemble), random));
}

function episodeOf({ setup }: Episode, steps: readonly PlayedMove[]): Episode {
  return { setup, moves: steps.slice(1).map(({ name }) => name) };
}

/** What an episode meets if the server does just what the model expects. */
export async function predict(
  episode: Episode,
  continuation?: Continuation,
): Promise<Pick<Played, "episode" | "steps">> {
  const steps: PlayedMove[] = [];
  await drive(predictedServer, episode, steps, continuation);
  return { episode: episodeOf(episode, steps), steps };
}

/** Plays an episode with a real server, which begins on an empty disk. */
export async function play(host: Host, episode: Episode, continuation?: Continuation): Promise<Played> {
  const { setup } = episode;
  const steps: PlayedMove[] = [];
  const server = new RealServer(host, setup, (happening) =>
    steps.at(-1)!.happenings.push({ ...happening, timeMs: performance.now() }),
  );
  await host.prepare();
  host.jvm.log = [];
  for (const name of ["commitLogCount", "snapshotSizeFactor"] as const)
    host.setVariable(name, name in host.settings ? undefined : setup[name]);
  const end = await drive(server, episode, steps, continuation).then(() => ({}), endBy);
  const files = await server.image().catch(() => new Map());
  const log = [...host.jvm.log];
  await host.stop();
  return { episode: episodeOf(episode, steps), steps, log, files, server, ...end };
}

function endBy(error: unknown): Pick<Played, "deviation" | "unsupported"> {
  if (error instanceof Deviation) return { deviation: error };
  if (error instanceof Unsupported) return { unsupported: error.message };
  if (error instanceof ProtocolError)
    return {
      deviation: new Deviation(
        "wrong-field",
        `bytes that cannot be read (${messageOf(error)})`,
        "valid ones",
      ),
    };
  throw error;
}

function chooseMove(moves: readonly Move[], random: Random): Move {
  let left = random.fraction() * moves.reduce((sum, { weight }) => sum + weight, 0);
  return moves.find(({ weight }) => (left -= weight) < 0) ?? moves.at(-1)!;
}
