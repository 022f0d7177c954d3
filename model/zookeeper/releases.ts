import { InputError } from "../errors.ts";
import { releaseLine } from "../releases.ts";
import { defects, isFixedIn, nameOfDefect, type DefectId } from "../zookeeper-defects.ts";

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
  return { fixed: (id) => fixes.has(id), is34: releaseLine(release) === "3.4" };
}
