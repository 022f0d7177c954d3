/** A label with the release in an image: "3.9.4". */
export const releaseLabel = "zabcheck.release";

/** With a JRE that somebody has asked for, it ends like the official tags. */
export function ownImageTag(release: string, java?: number): string {
  return `zabcheck/zookeeper:${release}${java === undefined ? "" : `-jre-${java}`}`;
}

export function officialImageTag(release: string): string {
  return `zookeeper:${release}`;
}

/**
 * The release in an image's name, as in the official ones ("zookeeper:3.9.4", also with a registry's name).
 */
export function releaseOfTag(image: string): string | undefined {
  return /(?:^|\/)zookeeper:(3\.\d+\.\d+)/.exec(image)?.[1];
}
