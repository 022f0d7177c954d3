import type { Played } from "../../../clusters/peers/index.ts";
import { incidentsOf } from "../../../checkers/index.ts";
import { InputError, messageOf, plural } from "../../../model/index.ts";
import { type Episode, setups, signatureOf } from "../../../model/peers/index.ts";
import type {
  RunMethods,
  RunSize,
  ShrinkTask,
  Shrunk,
  StoredRun,
  RunEnvironment,
  RunResult,
} from "../run-kind.ts";
import type { RunSpec } from "../spec.ts";
import { titleOf } from "./kind.ts";
import { minimize } from "./minimize.ts";
import { writeRegressionTest } from "./regression-test.ts";
import { type Findings, Campaign, search } from "./search.ts";
import { Servers } from "./servers.ts";
import { createRun, finishRun, storeFindings } from "./store.ts";

export const methods: RunMethods = {
  async fetch(spec, _, note) {
    await Servers.prepare(spec, note).catch((error: unknown) => {
      // A build that cannot run among peers may still run in Docker.
      if (!(error instanceof InputError)) throw error;
      note(error.message);
    });
  },
  drawSchedule() {
    throw new InputError(
      "--print-schedule does not apply among peers, whose steps depend on the server",
      "leave it out",
    );
  },
  prepare: async (spec) => (environment) =>
    runAmongPeers(spec, environment, (servers, store) => search(servers, spec, environment, store)),
  async prepareReplay(run) {
    const episode = episodeOfRun(run);
    return (environment) =>
      runAmongPeers(run.spec, environment, (servers) => playOne(servers, run.spec, episode));
  },
  shrink: shrinkEpisode,
};

/**
 * Has one real server play episodes among modelled peers (clusters/peers/README.md), and stores one of them as a
 * run. Throws InputError, and OperationError if the server cannot be fetched.
 */
async function runAmongPeers(
  spec: RunSpec,
  environment: RunEnvironment,
  find: (servers: Servers, store: (findings: Findings) => void) => Promise<Findings>,
): Promise<RunResult> {
  const { progress } = environment;
  const servers = await Servers.prepare(spec, progress.note);
  const directory = createRun(spec, servers, environment);
  try {
    const { misfit } = servers.build;
    const store = (findings: Findings): void => storeFindings(directory, findings);
    const findings = misfit === undefined ? await find(servers, store) : unsupported(misfit);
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

/** Leaves out the moves that the incident does not need. */
async function shrinkEpisode(run: StoredRun, task: ShrinkTask): Promise<Shrunk> {
  const { incident, results, progress, over } = task;
  const episode = episodeOfRun(run, incident.title);
  let runs = 0;
  const shorten = async (servers: Servers): Promise<Episode> => {
    const play = (candidate: Episode): Promise<Played> => (runs++, servers.play(candidate));
    const wayOf = ({ deviation }: Played): string | undefined => deviation && signatureOf(deviation);
    const way = wayOf(await play(episode));
    if (way === undefined) return episode;
    progress.phase(`shrinking ${sizeOf(episode).words}`);
    const fails = async (candidate: Episode): Promise<Episode | undefined> => {
      const played = await play(candidate);
      // A race must not leave an episode that seldom fails.
      if (wayOf(played) !== way || wayOf(await play(played.episode)) !== way) return undefined;
      progress.update(null, sizeOf(played.episode).words);
      return played.episode;
    };
    return minimize(episode, fails, () => over.aborted);
  };

  // The last episode takes a moment, so it is played to its end even when the search is over.
  const origin = { kind: "shrink", of: run.directory } as const;
  const environment = { results, progress, signal: new AbortController().signal, origin };
  const result = await runAmongPeers(run.spec, environment, async (servers) =>
    playOne(servers, run.spec, await shorten(servers)),
  );
  const { verdicts, episodes } = result.manifest;
  const hasReturned = incidentsOf(verdicts).some(({ title }) => title === incident.title);
  const before = sizeOf(episode);
  if (!hasReturned) return { before, found: undefined, runs };
  const failure = episodes!.failures.find((each) => titleOf(each) === incident.title);
  const test =
    failure === undefined
      ? { reason: "a file tests only the check answers-peers" }
      : await writeRegressionTest(failure, run.spec, result.directory, task);
  return { before, found: { ...result, size: sizeOf(episodes!.episode) }, runs, test };
}

function sizeOf({ setup, moves }: Episode): RunSize {
  const figures = { faults: moves.length, heldMs: 0, durationMs: 0, clients: setup.servers };
  return { words: plural(moves.length, "step"), figures };
}

/** The episode of a stored run, or that of one of its incidents. Throws InputError if it has none. */
function episodeOfRun({ manifest: { episodes }, directory }: StoredRun, incident?: string): Episode {
  if (episodes === undefined)
    throw new InputError(`${directory}: the run has stored no episode`, "start a new run");
  return episodes.failures.find((failure) => titleOf(failure) === incident)?.episode ?? episodes.episode;
}
