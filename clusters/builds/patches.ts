import { type LoadedPatches, type ServerDefect, hasDefect } from "../../model/index.ts";
import type { PatchGuard } from "./patch-guard.ts";
import type { ComplaintAbout } from "./rule-check.ts";

/** Byteman rules that remove a defect from the servers. Several patches may have the same rules. */
export interface PatchRules {
  readonly name: string;
  readonly rules: string;
  /** Only a release with this defect gets them. Absent for the user's own. */
  readonly defect?: ServerDefect;
}

export function isInAny(releases: readonly string[], defect: ServerDefect): boolean {
  return releases.some((release) => hasDefect(release, defect));
}

/** The user's own patches, and those of the defects that one of the releases has. */
export function neededPatches(
  patches: readonly PatchRules[],
  releases: readonly string[],
): readonly PatchRules[] {
  return patches.filter(({ defect }) => defect === undefined || isInAny(releases, defect));
}

/** Separates the patches to which neither a guard nor Byteman objects from the others. */
export function sortOutPatches(
  patches: readonly PatchRules[],
  guards: readonly PatchGuard[],
  complaintAbout: ComplaintAbout,
): { readonly fitting: readonly PatchRules[]; readonly unfit: LoadedPatches["unfit"] } {
  // The user's own rules are written for the user's own code.
  const reasons = patches.map(
    ({ rules, defect }) =>
      (defect && guards.map((guard) => guard(rules)).find(Boolean)) ?? complaintAbout(rules),
  );
  return {
    fitting: patches.filter((_, at) => reasons[at] === undefined),
    unfit: reasons.flatMap((reason, at) => (reason === undefined ? [] : { name: patches[at]!.name, reason })),
  };
}

export function distinctRules(patches: readonly PatchRules[]): readonly string[] {
  return [...new Set(patches.map(({ rules }) => rules))];
}
