import { type LoadedPatches, defectIdsIn, knownRelease, serverDefects } from "../../../model/index.ts";
import type { RunManifest } from "../../../results/index.ts";
import type { RunSpec } from "../spec.ts";

/**
 * The stock release that a build is compared with: that of `--baseline`, or else the one that is closest to the version
 * in the name of its jar. Undefined if there is none.
 */
export function chooseBaseline(given: string | undefined, version: string | undefined): string | undefined {
  return given ?? knownRelease(version ?? "");
}

/** The version of a run's servers, without a suffix. Undefined unless they are ZooKeeper's. */
export function releaseOfRun({ cluster }: RunManifest): string | undefined {
  return /^zookeeper (\d[\d.]+)/.exec(cluster.version)?.[1];
}

/**
 * The same run on a stock release. It lacks the patches that did not fit the build. Otherwise a known defect would
 * show only on the build, and pass for a bug of it. A release cannot be upgraded from itself, so it takes the one before.
 */
export function onBaseline(spec: RunSpec, release: string, ofBuild: LoadedPatches | undefined): RunSpec {
  const own = { image: undefined, distribution: undefined, mutant: undefined, fixed: undefined };
  const stock = { ...spec, ...own, release, baseline: undefined, upgradeFrom: undefined };
  const unfit = new Set(ofBuild?.unfit.map(({ name }) => name));
  if (unfit.size === 0) return stock;
  const { patches = "none", ownPatch } = spec;
  const wanted =
    patches === "all"
      ? serverDefects.filter(({ patch }) => patch !== undefined).map(({ id }) => id)
      : defectIdsIn(patches);
  return {
    ...stock,
    patches: wanted.filter((id) => !unfit.has(id)).join(",") || "none",
    ownPatch: ownPatch?.filter((file) => !unfit.has(file)),
  };
}
