import { InputError } from "../../../model/index.ts";

/** The names of the images that are built here. None has the label `zabcheck.run`, so no sweep removes them. */
export const baseImageTag = "zabcheck/base:bookworm";

/**
 * A label of the base image and of images built on it: they contain the tools that faults need (iptables, ip,
 * strace).
 */
export const toolsLabel = "zabcheck.tools";

/** The value of that label. Increase it when the base image gets another tool, so that it is built again. */
export const toolsVersion = "2";

/** A label of every image that is built here. */
export const madeByLabel = "zabcheck.image";

/** A label with the release in an image: "3.9.4". */
export const releaseLabel = "zabcheck.release";

export function ownImageTag(release: string): string {
  return `zabcheck/zookeeper:${release}`;
}

export function officialImageTag(release: string): string {
  return `zookeeper:${release}`;
}

/** The release in an image's name, as in the official ones ("zookeeper:3.9.4", also with a registry's name). */
export function releaseOfTag(image: string): string | undefined {
  return /(?:^|\/)zookeeper:(3\.\d+\.\d+)/.exec(image)?.[1];
}

/** Returns the release. Throws InputError if it does not look like one of ZooKeeper's ("3.9.4", "3.5.3-beta"). */
export function requireRelease(text: string): string {
  if (/^3\.\d{1,2}\.\d{1,2}(-[a-zA-Z0-9][a-zA-Z0-9.-]{0,40})?$/.test(text)) return text;
  throw new InputError(`'${text}' is not a release of ZooKeeper`, "expected three numbers, such as 3.9.4");
}
