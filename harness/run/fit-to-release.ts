/* Completes the options that depend on the release of the servers, which only the image of a build says. */
import { connectEngine, imageOfRelease, releasesOf } from "../../clusters/index.ts";
import {
  InputError,
  OperationError,
  compareReleases,
  defaultRelease,
  releaseBefore,
} from "../../model/index.ts";
import { dimensionsIn } from "../dimensions/choose.ts";
import { chooseFaults } from "../faults/choose-faults.ts";
import type { Schedule } from "../faults/schedule.ts";
import { withOnlyDimensions } from "./drawn-options.ts";
import type { LeaveOut } from "./server-faults.ts";
import { type RunSpec, clusterKindOf, kindsOfRun } from "./spec.ts";

/**
 * Chooses the release on which an upgrade starts, and removes the dimensions that the oldest release of the
 * run lacks. Throws InputError if the user has named such a dimension, and the errors of building an image.
 */
export async function fitToRelease(
  requested: RunSpec,
  schedule: Schedule | undefined,
  leaveOut: LeaveOut,
  note: (line: string) => void,
): Promise<RunSpec> {
  if (clusterKindOf(requested) !== "docker") return requested;
  const upgrades = startsOnOlderRelease(requested, schedule);
  const spec = upgrades ? requested : { ...requested, upgradeFrom: undefined };
  if (!upgrades && spec.dimensions === undefined) return spec;

  const { image, distribution, release } = spec;
  const known = await releasesOf(
    await connectEngine(),
    { image, distribution, release: release?.split("+") },
    note,
  );
  const tested = known.toSorted(compareReleases)[0];
  const upgradeFrom = upgrades ? await obtain(firstRelease(spec, tested), spec, leaveOut, note) : undefined;
  const oldest = upgradeFrom ?? tested ?? defaultRelease;
  return withDimensionsOf(oldest, { ...spec, upgradeFrom }, leaveOut);
}

/** A group such as "all" has an upgrade, too. But it takes a second image only if the user names one. */
function startsOnOlderRelease(spec: RunSpec, schedule: Schedule | undefined): boolean {
  if (spec.upgradeTo !== undefined || !kindsOfRun({ faults: spec.faults, schedule }).includes("upgrade"))
    return false;
  return spec.upgradeFrom !== undefined || schedule !== undefined || !chooseFaults(spec.faults).isOpen;
}

/** The release on which the servers start; undefined if a restart cannot upgrade any to the tested one. */
function firstRelease({ upgradeFrom, release }: RunSpec, tested: string | undefined): string | undefined {
  if (upgradeFrom !== undefined && upgradeFrom !== release) return upgradeFrom;
  // A build that does not say its release is probably the next one.
  const previous = tested === undefined ? defaultRelease : releaseBefore(tested);
  return previous?.startsWith("3.4.") === true ? undefined : previous;
}

/** Returns the release once its image exists. A run with `--vary` does without one that it cannot get. */
async function obtain(
  release: string | undefined,
  { vary }: RunSpec,
  leaveOut: LeaveOut,
  note: (line: string) => void,
): Promise<string | undefined> {
  if (release === undefined) return undefined;
  try {
    await imageOfRelease(await connectEngine(), release, note);
    return release;
  } catch (error) {
    if (!vary || !(error instanceof OperationError)) throw error;
    leaveOut(`the release ${release}`, { supported: false, reason: error.message, isMachineLimit: true });
    return undefined;
  }
}

function withDimensionsOf(release: string, spec: RunSpec, leaveOut: LeaveOut): RunSpec {
  const kept: string[] = [];
  for (const { name, since = release } of dimensionsIn(spec.dimensions)) {
    const reason = `it needs ZooKeeper ${since}, and the run has ${release}`;
    if (compareReleases(release, since) >= 0) kept.push(name);
    else if (spec.vary) leaveOut(name, { supported: false, reason });
    else throw new InputError(`the dimension ${name}: ${reason}`, "leave it out");
  }
  return withOnlyDimensions(spec, kept);
}
