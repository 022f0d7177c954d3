import { join } from "node:path";
import type { EpisodeFailure } from "../../../checkers/index.ts";
import { parseSettings } from "../../../clusters/index.ts";
import { overriddenAmongPeers } from "../../../clusters/peers/index.ts";
import { defectIdsIn, inWords } from "../../../model/index.ts";
import { writeAtomically } from "../../../results/index.ts";
import { patchRulesOf } from "../clusters.ts";
import { cleanRunsMin } from "../experiment/index.ts";
import type { Assignments } from "../option-kinds.ts";
import type { RegressionTest, ShrinkTask } from "../run-kind.ts";
import { ddmin } from "../shrink/minimize.ts";
import type { RunSpec } from "../spec.ts";
import { type EpisodeFile, formatEpisodeFile, isStorableSetting, nameOfEpisodeFile } from "./episode-file.ts";
import { FilePlayer } from "./file-player.ts";
import { titleOf } from "./kind.ts";

type Setting = readonly [name: string, value: string];

/**
 * Writes the episode of a failure into `directory`, with the fewest settings that it needs. A file that passes on the
 * faulty build would be a test of nothing, so it is written only after it has failed there by itself.
 */
export async function writeRegressionTest(
  failure: EpisodeFailure,
  spec: RunSpec,
  directory: string,
  { progress, over }: ShrinkTask,
): Promise<RegressionTest> {
  const unset = { config: undefined, set: undefined, jvm: undefined, ownPatch: undefined };
  const onlyBuild = { ...spec, ...unset, baseline: undefined, fixed: undefined, patches: "all" };
  await using player = await FilePlayer.prepare(onlyBuild, progress.note);
  const fileWith = (settings: readonly Setting[], unpatched: readonly string[]): EpisodeFile => ({
    incident: titleOf(failure),
    settings: Object.fromEntries(settings),
    unpatched,
    episode: failure.episode,
  });
  const fails = async (file: EpisodeFile): Promise<boolean> => {
    const { verdict, played } = await player.check(file, cleanRunsMin);
    // A race may give the deviation another kind, so only its step counts.
    return verdict.verdict === "violated" && played.episode.moves.length === file.episode.moves.length;
  };

  const { storable, others } = optionsOf(spec);
  // These stay even if this build has not got their patches, because a later one may.
  const named = defectIdsIn([...(failure.causes ?? []), spec.fixed].join());
  const lacked = patchesLackedBy(spec).filter((id) => !named.includes(id));
  if (player.build.misfit !== undefined || !(await fails(fileWith(storable, [...named, ...lacked]))))
    return {
      reason:
        others.length === 0
          ? "the episode did not fail again in a new JVM"
          : `the episode does not fail without ${inWords(others)}, which a file cannot hold`,
    };

  const needed = await fewest(lacked, (some) => fails(fileWith(storable, [...named, ...some])), over);
  const unpatched = [...named, ...needed];
  const settings = await fewest(storable, (some) => fails(fileWith(some, unpatched)), over);
  const file = fileWith(settings, unpatched);
  const path = join(directory, nameOfEpisodeFile(file));
  writeAtomically(path, formatEpisodeFile(file));
  return { path };
}

/** Most failures need none of the items, so that is tried even if the time is up. */
async function fewest<T>(
  items: readonly T[],
  fails: (some: readonly T[]) => Promise<boolean>,
  over: AbortSignal,
): Promise<readonly T[]> {
  if (items.length === 0 || (await fails([]))) return [];
  return ddmin(
    items,
    async (some) => some.length > 0 && fails(some),
    () => over.aborted,
  );
}

function patchesLackedBy({ patches = "none" }: RunSpec): readonly string[] {
  const loaded = new Set(patchRulesOf({ patches }).map(({ rules }) => rules));
  return patchRulesOf({ patches: "all" }).flatMap(({ name, rules }) => (loaded.has(rules) ? [] : name));
}

/** The settings of a run that a file can hold, and the names of its other options. Exported for tests. */
export function optionsOf({ config = [], set = {}, jvm = [], ownPatch }: Partial<RunSpec>): {
  readonly storable: readonly Setting[];
  readonly others: readonly string[];
} {
  // ZooKeeper turns a setting of zoo.cfg into a system property with this prefix.
  const property = /^-Dzookeeper\.([^=]+)=(.*)$/;
  const properties = jvm.flatMap((flag) => {
    const [, name, value] = property.exec(flag) ?? [];
    return name === undefined ? [] : [[name, value!] as const];
  });
  const all: Assignments<string> = {
    ...Object.fromEntries(properties),
    ...(parseSettings(config.join("\n"), "--config") as Assignments<string>),
    ...set,
  };
  const ignored = overriddenAmongPeers(all);
  const applied = Object.entries(all).filter(([name]) => !ignored.includes(name));
  const others = [
    ...applied.flatMap(([name, value]) => (isStorableSetting(name, value) ? [] : `the setting ${name}`)),
    ...(properties.length < jvm.length ? ["--jvm"] : []),
    ...(ownPatch === undefined ? [] : ["--own-patch"]),
  ];
  return { storable: applied.filter((setting) => isStorableSetting(...setting)), others };
}
