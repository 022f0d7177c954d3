import type { CopiedState } from "../../../clusters/index.ts";
import { type DiskState, type ServerDisk, compareReleases } from "../../../model/index.ts";
import { damagedStates } from "./damaged.ts";
import { beginningOf } from "./files.ts";
import { mixedStates } from "./mixed.ts";

/** Earlier releases break the rules by design, or by ZOOKEEPER-2325, ZOOKEEPER-3231 and ZOOKEEPER-3644. */
const firstRelease = "3.6.0";

/**
 * Makes the disks that a run would hardly ever leave: one server's files with each kind of damage, and mixes
 * of neighbouring crash states. `version` is the cluster's.
 */
export function makeDiskStates(
  version: string,
  disks: readonly ServerDisk[],
  crashStates: readonly CopiedState[],
): readonly CopiedState<DiskState>[] {
  if (version.match(/\d+\.\d+\.\d+/g)?.some((release) => compareReleases(release, firstRelease) < 0))
    return [];
  return [...damagedStatesOfOne(disks), ...mixedStates(crashStates)].map(withOwnFiles);
}

function damagedStatesOfOne(disks: readonly ServerDisk[]): readonly CopiedState<DiskState>[] {
  for (const disk of disks) {
    const files = beginningOf(disk);
    if (files !== undefined) return damagedStates(disk.name, files);
  }
  return [];
}

/** Copies that share a Buffer share its file, and a start on a damaged disk may overwrite a snapshot. */
function withOwnFiles(copy: CopiedState<DiskState>): CopiedState<DiskState> {
  const files = Object.entries(copy.files).map(([name, bytes]) => [name, Buffer.from(bytes)]);
  return { ...copy, files: Object.fromEntries(files) };
}
