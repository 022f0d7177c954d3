import {
  type DefectExploration,
  type ServerDefect,
  isFixedIn,
  serverDefects,
  shortId,
} from "../defects/index.ts";
import { InputError } from "../errors.ts";
import { compareReleases, includesChange, releaseLine } from "../releases.ts";
import type { Parameters } from "../specification/index.ts";

/** The defects that the model has. Each is a switch between the code before and after the fix. */
export const modelledDefects: readonly ServerDefect[] = serverDefects.filter(
  ({ explorations }) => explorations !== undefined,
);

/** False if the release's code differs from its model in a way that has no switch (testing/changes.ts). */
export function isVouchedFor(release: string, withRounds: boolean): boolean {
  return includesChange(release, withRounds ? ["3.6.3"] : ["3.5.8", "3.6.3"]);
}

/** The code that a server runs. */
export interface Code {
  /** Whether it has the fix of the defect with this id. */
  readonly fixed: (id: string) => boolean;
  /** True for the 3.4 line, parts of which were rewritten for 3.5. */
  readonly is34: boolean;
  /**
   * True for 3.9.0 to 3.9.3, where a snapshot and a shutdown take the same lock. ZOOKEEPER-4858 removed that.
   */
  readonly locksSnapshots: boolean;
  /** True for 3.5.10. Its backport of ZOOKEEPER-3642 ends the sync mode at UPTODATE, and not at NEWLEADER. */
  readonly keepsSyncMode: boolean;
}

/**
 * A release's code, with some fixes added and others removed. Throws InputError if an added fix is already
 * there, or a removed fix is not.
 */
export function codeOf(
  release: string,
  added: readonly string[] = [],
  removed: readonly string[] = [],
): Code {
  const fixes = new Map(modelledDefects.map((defect) => [defect.id, isFixedIn(release, defect)]));
  const twice = added.find((id) => fixes.get(id) === true);
  if (twice !== undefined)
    throw new InputError(
      `${release} has the fix of ${twice} already`,
      `leave out ${shortId(twice)} of --with`,
    );
  const absent = removed.find((id) => fixes.get(id) !== true);
  if (absent !== undefined)
    throw new InputError(
      `${release} does not have a fix of ${absent}`,
      `leave out ${shortId(absent)} of --without`,
    );
  for (const id of added) fixes.set(id, true);
  for (const id of removed) fixes.set(id, false);
  const fixed = (id: string): boolean => {
    const isFixed = fixes.get(id);
    if (isFixed === undefined) throw new RangeError(`no record with an exploration describes ${id}`);
    return isFixed;
  };
  const line = releaseLine(release);
  return {
    fixed,
    is34: line === "3.4",
    locksSnapshots: line === "3.9" && compareReleases(release, "3.9.4") < 0,
    keepsSyncMode: line === "3.5" && fixed("ZOOKEEPER-3642"),
  };
}

/**
 * The value of the model's parameter `with`, such as "4712,4925", that adds every fix that a release lacks.
 * The defects with the ids in `leftUnfixed` stay.
 */
export function patches(release: string, leftUnfixed: readonly string[] = []): string {
  const missing = modelledDefects.filter(
    (defect) => !isFixedIn(release, defect) && !leftUnfixed.includes(defect.id),
  );
  return missing.map(({ id }) => shortId(id)).join(",");
}

/** The parameters with which the model finds this defect. All others are fixed, except those in `beside`. */
export function parametersOfExploration(
  id: string,
  { release, bounds, beside = [] }: DefectExploration,
): Parameters {
  return { ...bounds, release, with: patches(release, [id, ...beside]) };
}
