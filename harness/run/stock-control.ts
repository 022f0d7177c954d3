import { type LoadedPatches, defectIdsIn, serverDefects } from "../../model/index.ts";
import type { RunSpec } from "./spec.ts";

/**
 * The same run on a stock release. It lacks the patches that did not fit the build. Otherwise a known defect would
 * show only on the build, and pass for a bug of it.
 */
export function onStockRelease(spec: RunSpec, release: string, ofBuild: LoadedPatches | undefined): RunSpec {
  const stock = { ...spec, release, image: undefined, distribution: undefined };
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
