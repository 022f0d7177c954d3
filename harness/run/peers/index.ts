import { type Played, play } from "../../../clusters/peers/index.ts";
import { InputError, messageOf, plural } from "../../../model/index.ts";
import { type Episode, setups, signatureOf } from "../../../model/peers/index.ts";
import type { RunManifest } from "../../../results/index.ts";
import type { RunEnvironment, RunResult } from "../run.ts";
import type { RunSpec } from "../spec.ts";
import { minimize } from "./minimize.ts";
import { type Findings, Campaign, search, titleOf } from "./search.ts";
import { Servers } from "./servers.ts";
import { createRun, finishRun } from "./store.ts";

/** One episode in place of a search. With `shrinkMs`, it is first made shorter for at most that time. */
export interface GivenEpisode {
  readonly episode: Episode;
  readonly shrinkMs?: number;
}

/**
 * Has one real server play episodes among modelled peers (clusters/peers/README.md), and stores one of them as a
 * run. Throws InputError, and OperationError if the server cannot be fetched.
 */
export async function runAmongPeers(
  spec: RunSpec,
  environment: RunEnvironment,
  given?: GivenEpisode,
): Promise<RunResult> {
  const { progress } = environment;
  const servers = await Servers.prepare(spec, progress.note);
  const directory = createRun(spec, servers, environment);
  try {
    if (given === undefined) progress.note(`seed ${spec.seed}`);
    const { misfit } = servers.build;
    let findings: Findings;
    if (misfit !== undefined) findings = unsupported(misfit);
    else if (given === undefined) findings = await search(servers, spec, environment);
    else findings = await playOne(servers, spec, await shrunk(servers, given, environment));
    return await finishRun(directory, findings, environment);
  } catch (error) {
    directory.update({ status: "failed", error: messageOf(error) });
    throw error;
  } finally {
    progress.done();
    await servers.close();
  }
}

async function playOne(servers: Servers, spec: RunSpec, episode: Episode): Promise<Findings> {
  const campaign = new Campaign(servers, spec);
  (await servers.tested()).logEverything();
  const { skipped, deviation } = await campaign.play(episode);
  const findings = campaign.findings();
  if (skipped.length === 0 || deviation !== undefined) return findings;
  return { ...findings, record: { ...findings.record, skipped } };
}

/** Without that rule, whatever the server did would say nothing. */
function unsupported(misfit: string): Findings {
  const counts = { episodes: 0, synchronizations: 0, playedMs: 0 };
  return {
    record: {
      episode: { setup: setups[0]!, moves: [] },
      ...counts,
      failures: [],
      differences: [],
      unsupported: misfit,
    },
  };
}

/** A shorter episode in which the server deviates in the same way. */
async function shrunk(
  servers: Servers,
  { episode, shrinkMs }: GivenEpisode,
  { progress, signal }: RunEnvironment,
): Promise<Episode> {
  if (shrinkMs === undefined) return episode;
  const endMs = performance.now() + shrinkMs;
  const host = await servers.tested();
  const wayOf = ({ deviation }: Played): string | undefined => deviation && signatureOf(deviation);
  const way = wayOf(await play(host, episode));
  if (way === undefined) return episode;
  progress.phase(`shrinking ${plural(episode.moves.length, "step")}`);
  const fails = async (candidate: Episode): Promise<Episode | undefined> => {
    const played = await play(host, candidate);
    // A race must not leave an episode that seldom fails.
    if (wayOf(played) !== way || wayOf(await play(host, played.episode)) !== way) return undefined;
    progress.update(null, plural(played.episode.moves.length, "step"));
    return played.episode;
  };
  return minimize(episode, fails, () => signal.aborted || performance.now() > endMs);
}

/** The episode of a stored run, or that of one of its incidents. Throws InputError if it has none. */
export function episodeOfRun({ episodes }: RunManifest, directory: string, incident?: string): Episode {
  if (episodes === undefined)
    throw new InputError(`${directory}: the run has stored no episode`, "start a new run");
  return episodes.failures.find((failure) => titleOf(failure) === incident)?.episode ?? episodes.episode;
}
