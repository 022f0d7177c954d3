import { type ServerDefect, hasDefect, releaseLine, releases } from "../../model/index.ts";
import { reproductions } from "./reproductions.ts";
import { type RunTally, talliesOf } from "./track-record.ts";

/** All that the track record has about a defect. */
function talliesOfDefect(defect: ServerDefect): readonly RunTally[] {
  return reproductions
    .filter((reproduction) => reproduction.defect === defect)
    .flatMap((reproduction) => talliesOf(reproduction));
}

/**
 * True if stored runs on this release confirm what the defect's record says. If the release is affected, a
 * run must have shown the defect. If it is not, a run must have taken all its steps, and none may have shown
 * it.
 */
export function isMeasuredOn(
  release: string,
  defect: ServerDefect,
  tallies: readonly RunTally[] = talliesOfDefect(defect),
): boolean {
  const ownTallies = tallies.filter(({ on, isControl }) => on === release && !isControl);
  const isShown = ownTallies.some(({ shown }) => shown > 0);
  return hasDefect(release, defect)
    ? isShown
    : !isShown && ownTallies.some(({ runs, unfinished }) => unfinished < runs);
}

/**
 * "3.9.3 (inferred) to 3.9.6 (measured)". An end of a range is measured if runs confirm both of its sides:
 * here, that 3.9.3 has the defect and 3.9.2 does not. A neighbour in another line, such as 3.8, is not
 * needed.
 */
export function describeRanges(
  defect: ServerDefect,
  tallies: readonly RunTally[] = talliesOfDefect(defect),
): string {
  const describeEnd = (release: string, beyond: string | undefined): string => {
    const hasNeighbour = beyond !== undefined && releaseLine(beyond) === releaseLine(release);
    const sides = hasNeighbour ? [release, beyond] : [release];
    const isMeasured = sides.every((each) => isMeasuredOn(each, defect, tallies));
    return `${release} (${isMeasured ? "measured" : "inferred"})`;
  };
  const isAffected = (release: string | undefined): boolean =>
    release !== undefined && hasDefect(release, defect);

  const ranges: string[] = [];
  /** The first end of the range that the loop is in; undefined between ranges. */
  let first: string | undefined;
  for (const [i, release] of releases.entries()) {
    if (!isAffected(release)) continue;
    first ??= describeEnd(release, releases[i - 1]);
    if (isAffected(releases[i + 1])) continue;
    const last = describeEnd(release, releases[i + 1]);
    ranges.push(first === last ? first : `${first} to ${last}`);
    first = undefined;
  }
  return ranges.join(", ");
}
