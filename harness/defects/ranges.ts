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
 * True if runs on this release agree with the record: one has shown the defect, or else one got to its end
 * and none showed anything.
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
 * "3.9.3 (inferred) to 3.9.6 (measured)". An end is measured if that release is, and also the one beyond it
 * in its line.
 */
export function describeRanges(
  defect: ServerDefect,
  tallies: readonly RunTally[] = talliesOfDefect(defect),
): string {
  const describeEnd = (release: string, beyond: string | undefined): string => {
    const sides = [release, beyond ?? release].filter((each) => releaseLine(each) === releaseLine(release));
    return `${release} (${sides.every((each) => isMeasuredOn(each, defect, tallies)) ? "measured" : "inferred"})`;
  };
  const isAffected = (release: string | undefined): boolean =>
    release !== undefined && hasDefect(release, defect);

  const ranges: string[] = [];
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
