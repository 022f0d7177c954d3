import type { EpisodeFailure } from "../../../checkers/index.ts";
import { checkoutOf, hasTool, versionOfCheckout } from "../../../clusters/index.ts";
import { canRunAmongPeers, defaultRelease, knownRelease } from "../../../model/index.ts";
import type { JobNeeds, RunKind } from "../run-kind.ts";
import type { RunSpec } from "../spec.ts";
import { graceMs } from "../workload-kind.ts";

/** The time to launch the JVMs, and to check the stored episode. */
const overheadMs = 5000;
/** The mean time of an episode on two processors: idle ones, and ones that dozens of processes share. */
const episodeMs = { idle: 200, busy: 3000 };
/** How many episodes may aim at one kind of synchronization, before the verdict names it as lacking. */
export const aimsAtKindMax = 8;
/** Three kinds, in four roles. */
const coverEpisodesMax = 3 * 4 * aimsAtKindMax;
/** A search keeps only a few episodes, so its memory does not grow with its time. */
const processBytes = 768 * 2 ** 20;
/** The tested server, and the stock ones that repeat its episodes. */
const serversBytes = 768 * 2 ** 20;

/** In the folder of results: the episodes to play first next time. */
export const keptEpisodesFile = "episodes.json";

/** The title of its incident. */
export function titleOf({ causes, kind }: Pick<EpisodeFailure, "causes" | "kind">): string {
  return causes?.[0] ?? kind.replaceAll("-", " ");
}

/** One real server among modelled peers. Few options apply, because the model is the workload and the schedule. */
export const episodes: RunKind = {
  name: "episodes",
  options: [
    "faults",
    "episodes",
    "time",
    "continue",
    "seed",
    "cluster",
    "release",
    "image",
    "distribution",
    "baseline",
    "fixed",
    "patches",
    "ownPatch",
    "config",
    "set",
    "jvm",
    "mutant",
    "yes",
  ],
  defaults: { patches: "all" },
  onlyWorkload: "episodes",
  repeatsBySeed: false,
  comparedCheck: "answers-peers",
  comparisonIn({ episodes: record }) {
    if (record === undefined || record.failures.length === 0) return undefined;
    const others = record.failures.filter(({ baseline }) => baseline?.fails !== false);
    return { hasOwnFailure: others.length < record.failures.length, titles: others.map(titleOf) };
  },
  isQuick: true,
  keptFile: keptEpisodesFile,
  // `replay` knows only a run's first episode, so the others need a run of their own.
  shrinkMs: 30_000,
  // A night asks about the whole build, and not about its last change.
  wordsInNight({ baseline, distribution }) {
    const checkout =
      baseline === undefined && distribution !== undefined ? checkoutOf(distribution) : undefined;
    const release = checkout && (knownRelease(versionOfCheckout(checkout)) ?? defaultRelease);
    return ["--known-defects", "fail", ...(release === undefined ? [] : ["--baseline", release])];
  },
  supports: canRunAmongPeers,
  heapBytes: () => 0,
  needs: needsOf,
};

function needsOf({ time, episodes: count = Infinity }: RunSpec): JobNeeds {
  return {
    expectedMs: Math.min(time, count * episodeMs.idle) + overheadMs,
    slowestMs: Math.min(time, count * episodeMs.busy) + coverEpisodesMax * episodeMs.busy,
    graceMs: graceMs.withServers,
    memoryBytes: processBytes + serversBytes,
    processBytes,
    processors: 2,
    usesDocker: !hasTool("java"),
  };
}
