/** ZooKeeper's releases from 3.4.10 on, without alphas, the oldest first. To add a release, add it here. */
export const releases: readonly string[] = [
  "3.4.10",
  "3.4.11",
  "3.4.12",
  "3.4.13",
  "3.4.14",
  "3.5.3",
  "3.5.4",
  "3.5.5",
  "3.5.6",
  "3.5.7",
  "3.5.8",
  "3.5.9",
  "3.5.10",
  "3.6.0",
  "3.6.1",
  "3.6.2",
  "3.6.3",
  "3.6.4",
  "3.7.0",
  "3.7.1",
  "3.7.2",
  "3.8.0",
  "3.8.1",
  "3.8.2",
  "3.8.3",
  "3.8.4",
  "3.8.5",
  "3.8.6",
  "3.8.7",
  "3.9.0",
  "3.9.1",
  "3.9.2",
  "3.9.3",
  "3.9.4",
  "3.9.5",
  "3.9.6",
  "3.9.7",
  "3.10.0",
];

/** The newest release of each line, the newest line first. */
export const newestOfEachLine: readonly string[] = [
  ...new Map(releases.map((release) => [releaseLine(release), release])).values(),
].toReversed();

/** The release that runs and models use by default: the newest one. */
export const defaultRelease: string = newestOfEachLine[0]!;

/** The release from which an upgrade begins by default: the newest one of the previous line. */
export const previousRelease: string = newestOfEachLine[1]!;

/**
 * The known release that stands for this one. For a later release or a snapshot, that is the newest one of
 * its line, or the newest of all if the line is new. Undefined for any other text.
 */
export function knownRelease(release: string): string | undefined {
  if (releases.includes(release)) return release;
  if (!namesRelease(release)) return undefined;
  const newest =
    newestOfEachLine.find((each) => releaseLine(each) === releaseLine(release)) ?? defaultRelease;
  if (compareReleases(release, newest) >= 0) return newest;
  // An older release with a suffix, such as "3.5.3-beta".
  return releases.find((each) => compareReleases(each, release) === 0);
}

/** True for "3.9.4" and "3.5.3-beta", whether or not there is such a release. */
export function namesRelease(text: string): boolean {
  return /^\d+\.\d+\.\d+(-[\w.-]+)?$/.test(text);
}

/** The sentence that tells a user of such a substitution; undefined if there is none. */
export function describeSubstitution(release: string): string | undefined {
  const known = knownRelease(release) ?? release;
  return known === release
    ? undefined
    : `zabcheck does not know ZooKeeper ${release}, and treats it like ${known}`;
}

/** The numbers of "3.9.5", "3.9" or "3.10.0-SNAPSHOT"; undefined for any other text. */
export function parseRelease(
  text: string,
): readonly [major: number, minor: number, patch: number] | undefined {
  const match = /^(\d{1,4})\.(\d{1,4})(?:\.(\d{1,4}))?/.exec(text);
  return match === null ? undefined : [Number(match[1]), Number(match[2]), Number(match[3] ?? 0)];
}

/** "3.9" for "3.9.5". */
export function releaseLine(release: string): string {
  const numbers = parseRelease(release);
  return numbers === undefined ? release : `${numbers[0]}.${numbers[1]}`;
}

/**
 * Negative if the first release is older, positive if it is newer. A text that is not a release counts as the
 * newest.
 */
export function compareReleases(one: string, other: string): number {
  // Each part has at most four digits.
  const base = 10_000;
  const rank = (release: string): number => {
    const [major, minor, patch] = parseRelease(release) ?? [base, 0, 0];
    return (major * base + minor) * base + patch;
  };
  return rank(one) - rank(other);
}

/**
 * True if a release includes a change, given the first release with that change in each line. Later lines
 * inherit it. With ["3.8.5", "3.9.2"], that is true for 3.8.6 and 3.10.0, and false for 3.7.2 and 3.9.1.
 */
export function includesChange(release: string, firsts: readonly string[]): boolean {
  const inLine = firsts.filter((first) => releaseLine(first) === releaseLine(release));
  const deciding = inLine.length > 0 ? inLine : firsts;
  return deciding.length > 0 && deciding.every((first) => compareReleases(release, first) >= 0);
}

/** The newest known release before this one; undefined if there is none. */
export function releaseBefore(release: string): string | undefined {
  return releases.findLast((each) => compareReleases(each, release) < 0);
}

/** False for a release that is older than the protocols of the modelled peers. */
export function canRunAmongPeers(release: string): boolean {
  return compareReleases(release, "3.5.0") >= 0;
}
