import { Random, messageOf } from "../../model/index.ts";
import {
  Deviation,
  type Enabled,
  type Episode,
  type Move,
  type Situation,
  type SkippedMove,
  type TestedServer,
  begin,
  isSameMove,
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
  /** Undefined for the server's start. */
  readonly move: Move | undefined;
  readonly happenings: (Happening & { readonly timeMs: number })[];
  situations: readonly Situation[];
}

export interface Played {
  /** With the moves that were possible, and the random ones. */
  readonly episode: Episode;
  /** The server's start, and then one for each move. */
  readonly steps: readonly PlayedMove[];
  /** The given moves that were not possible at their turn. Those after a deviation have had no turn. */
  readonly skipped: readonly SkippedMove[];
  /** In the last step. */
  readonly deviation?: Deviation;
  /** Why the peers could not follow the server in the last step. */
  readonly unsupported?: string;
  /** How often the tolerance "snapshots ahead of their logs" was needed. */
  readonly snapshotsAhead: number;
  readonly log: readonly string[];
  /** The end of `log`. */
  readonly logOfLastStep: readonly string[];
  readonly files: FileMap;
  readonly server: RealServer;
}

/** An episode that gets nowhere ends too. */
const movesPerTermMax = 80;

/** What has happened so far. It outlives a deviation. */
interface Course {
  readonly steps: PlayedMove[];
  readonly skipped: SkippedMove[];
}

/** Takes an episode's moves, and skips one that is not possible at its turn. `steps` gets each before it begins. */
async function drive(
  server: TestedServer,
  { setup, moves }: Episode,
  { steps, skipped }: Course,
  continuation?: Continuation,
  onStep?: () => void,
): Promise<void> {
  const begins = (move?: Move): void => {
    steps.push({ move, happenings: [], situations: [] });
    onStep?.();
  };
  begins();
  const ensemble = await begin(setup, server);
  const take = async (enabled: Enabled): Promise<void> => {
    begins(enabled.move);
    await perform(ensemble, enabled);
    steps.at(-1)!.situations = ensemble.met;
  };
  for (const [at, move] of moves.entries()) {
    const enabled = movesOf(ensemble).find((each) => isSameMove(each.move, move));
    if (enabled === undefined) skipped.push({ number: at + 1, move });
    else await take(enabled);
  }
  if (continuation === undefined) return;
  const random = new Random(continuation.seed);
  const lastTerm = ensemble.terms + continuation.terms;
  for (let left = continuation.terms * movesPerTermMax; left > 0 && ensemble.terms <= lastTerm; left--)
    await take(chooseMove(movesOf(ensemble), random));
}

function episodeOf({ setup }: Episode, steps: readonly PlayedMove[]): Episode {
  return { setup, moves: steps.flatMap(({ move }) => move ?? []) };
}

/** What an episode meets if the server does just what the model expects. */
export async function predict(
  episode: Episode,
  continuation?: Continuation,
): Promise<Pick<Played, "episode" | "steps" | "skipped">> {
  const course: Course = { steps: [], skipped: [] };
  await drive(predictedServer, episode, course, continuation);
  return { episode: episodeOf(episode, course.steps), ...course };
}

/** Plays an episode with a real server, which begins on an empty disk. */
export async function play(host: Host, episode: Episode, continuation?: Continuation): Promise<Played> {
  const { setup } = episode;
  const course: Course = { steps: [], skipped: [] };
  const server = new RealServer(host, setup, (happening) =>
    course.steps.at(-1)!.happenings.push({ ...happening, timeMs: performance.now() }),
  );
  await host.prepare();
  host.jvm.log = [];
  for (const name of ["commitLogCount", "snapshotSizeFactor"] as const)
    host.setVariable(name, name in host.settings ? undefined : setup[name]);
  let earlierLines = 0;
  const onStep = (): void => void (earlierLines = host.jvm.log.length);
  const end = await drive(server, episode, course, continuation, onStep).then(() => ({}), endBy);
  const files = await server.image().catch(() => new Map());
  const logs = { log: [...host.jvm.log], logOfLastStep: host.jvm.log.slice(earlierLines) };
  await host.stop();
  const snapshotsAhead = server.disk.snapshotsAhead.size;
  return {
    episode: episodeOf(episode, course.steps),
    ...course,
    snapshotsAhead,
    ...logs,
    files,
    server,
    ...end,
  };
}

function endBy(error: unknown): Pick<Played, "deviation" | "unsupported"> {
  if (error instanceof Deviation) return { deviation: error };
  if (error instanceof Unsupported) return { unsupported: error.message };
  if (!(error instanceof ProtocolError)) throw error;
  const seen = { kind: "unreadable", value: messageOf(error) } as const;
  return { deviation: new Deviation("wrong-field", seen, { kind: "valid" }) };
}

function chooseMove(moves: readonly Enabled[], random: Random): Enabled {
  let left = random.fraction() * moves.reduce((sum, { weight }) => sum + weight, 0);
  return moves.find(({ weight }) => (left -= weight) < 0) ?? moves.at(-1)!;
}
