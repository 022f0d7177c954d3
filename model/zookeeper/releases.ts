import { InputError } from "../errors.ts";
import { defects, isFixedIn, nameOfDefect, type DefectId } from "../zookeeper-defects.ts";

/** ZooKeeper's releases from 3.4.10 on, without alphas. The newest is last. */
export const releases: readonly string[] = [
  ...["3.4.10", "3.4.11", "3.4.12", "3.4.13", "3.4.14"],
  ...["3.5.3", "3.5.4", "3.5.5", "3.5.6", "3.5.7", "3.5.8", "3.5.9", "3.5.10"],
  ...["3.6.0", "3.6.1", "3.6.2", "3.6.3", "3.6.4"],
  ...["3.7.0", "3.7.1", "3.7.2"],
  ...["3.8.0", "3.8.1", "3.8.2", "3.8.3", "3.8.4", "3.8.5", "3.8.6"],
  ...["3.9.0", "3.9.1", "3.9.2", "3.9.3", "3.9.4", "3.9.5"],
];

/** The code that a server runs. */
export interface Code {
  /** Whether it has the fix of this defect. */
  readonly fixed: (id: DefectId) => boolean;
  /** True for the 3.4 line, parts of which were rewritten for 3.5. */
  readonly is34: boolean;
}

/**
 * A release's code, with some fixes added and others removed. Throws InputError if an added fix is already there, or a
 * removed fix is not.
 */
export function codeOf(
  release: string,
  added: readonly DefectId[] = [],
  removed: readonly DefectId[] = [],
): Code {
  const included = defects.filter((defect) => isFixedIn(release, defect)).map(({ id }) => id);
  const twice = added.find((id) => included.includes(id));
  if (twice !== undefined)
    throw new InputError(
      `${release} has the fix of ${nameOfDefect(twice)} already`,
      `leave out ${twice} of --with`,
    );
  const absent = removed.find((id) => !included.includes(id));
  if (absent !== undefined)
    throw new InputError(
      `${release} does not have a fix of ${nameOfDefect(absent)}`,
      `leave out ${absent} of --without`,
    );
  const fixes = new Set([...included, ...added].filter((id) => !removed.includes(id)));
  return { fixed: (id) => fixes.has(id), is34: release.startsWith("3.4.") };
}
