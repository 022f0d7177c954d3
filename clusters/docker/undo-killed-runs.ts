import { type Engine, engineFailure } from "./engine/engine.ts";
import { openSteps, type UndoEntry } from "./faults/undo-journal.ts";
import { processorLimit } from "./server/docker-server.ts";
import { findPacketFilter, openFilter, tableOf } from "./network/packet-filter.ts";
import { Shell } from "./engine/shell.ts";
import { type Owner, livenessOf, thisOwner } from "../process-owner.ts";
import { ownerOf, runLabel } from "./engine/owner.ts";
import { removeContainer, removeNetwork, removeTags, removeVolume } from "./engine/removal.ts";
import { listScratch, removeScratch } from "../host-tools/scratch.ts";
import { folderLabel, nodesPrefix, removeLeftFolder } from "./shared-folders.ts";

/** What a sweep has removed. */
export interface Swept {
  readonly containers: number;
  readonly networks: number;
  readonly volumes: number;
  readonly folders: number;
  /**
   * Runs that were left alone, because their process is running or because they belong to another machine.
   */
  readonly kept: readonly string[];
}

export interface SweepOptions {
  /** Also remove what belongs to running processes and to other machines, except this process's own. */
  readonly all?: boolean;
}

/**
 * Removes the leftovers of runs whose process has died. It undoes their faults, then removes containers,
 * networks, volumes, the images of their compose files, and scratch folders. Throws OperationError if the Engine refuses.
 */
export async function sweep(engine: Engine, options: SweepOptions = {}): Promise<Swept> {
  const folders = listScratch().filter(({ liveness }) => liveness === "dead");
  for (const { folder } of folders) for (const step of openSteps(folder)) await takeStep(engine, step);

  const filters = { label: [runLabel] };
  const [allContainers, allNetworks, { Volumes: allVolumes }] = await Promise.all([
    engine.listContainers({ all: true, filters }),
    engine.listNetworks({ filters }),
    engine.listVolumes({ filters }),
  ]).catch((error: unknown) => {
    throw engineFailure("list what earlier runs left", error);
  });
  const here = thisOwner();
  const containers = sortOut(allContainers, here, options);
  const networks = sortOut(allNetworks, here, options);
  const volumes = sortOut(allVolumes ?? [], here, options);
  const keptRuns = new Set([...containers.keptRuns, ...networks.keptRuns, ...volumes.keptRuns]);

  await Promise.all(containers.abandoned.map(({ Id }) => removeContainer(engine, Id)));
  for (const { Name, Labels } of networks.abandoned.filter((each) => each.Name.startsWith(nodesPrefix))) {
    await removeLeftFolder(engine, Labels?.[folderLabel]);
    await removeTags(engine, Name);
  }
  await Promise.all(networks.abandoned.map(({ Id }) => removeNetwork(engine, Id)));
  await Promise.all(volumes.abandoned.map(({ Name }) => removeVolume(engine, Name)));
  for (const { folder } of folders) removeScratch(folder);
  return {
    containers: containers.abandoned.length,
    networks: networks.abandoned.length,
    volumes: volumes.abandoned.length,
    folders: folders.length,
    kept: [...keptRuns].toSorted(),
  };
}

/** A container, a network or a volume, as the Engine lists it. */
interface Labelled {
  readonly Labels?: Readonly<Record<string, string>> | undefined;
}

/** Divides the objects of runs into those to remove, and the others, of which it returns the runs' ids. */
function sortOut<T extends Labelled>(
  objects: readonly T[],
  here: Owner,
  options: SweepOptions,
): { readonly abandoned: readonly T[]; readonly keptRuns: readonly string[] } {
  const abandoned: T[] = [];
  const keptRuns: string[] = [];
  for (const object of objects) {
    const labels: Readonly<Record<string, string>> = object.Labels ?? {};
    const run = labels[runLabel];
    if (run === undefined) continue;
    if (isAbandoned(ownerOf(labels), here, options)) abandoned.push(object);
    else keptRuns.push(run);
  }
  return { abandoned, keptRuns };
}

function isAbandoned(owner: Owner | undefined, here: Owner, options: SweepOptions): boolean {
  const isThisProcess = owner?.pid === here.pid && owner.start === here.start && owner.host === here.host;
  if (isThisProcess) return false;
  return options.all === true || (owner !== undefined && livenessOf(owner, here) === "dead");
}

/**
 * Takes one undo step of a dead run. It counts as done if the object no longer exists or is already in the
 * wanted state.
 */
async function takeStep(engine: Engine, step: UndoEntry): Promise<void> {
  try {
    switch (step.step) {
      case "unpause":
        return await engine.getContainer(step.container).unpause();
      case "unlimit":
        return await engine.getContainer(step.container).update(processorLimit(undefined));
      case "remove":
        return await removeContainer(engine, step.container);
      case "open-network":
        return await openNetwork(engine, step.container);
      case "start":
        // Its container will be removed.
        return;
    }
  } catch {
    // If the Engine cannot undo it, it can still remove the container, which undoes it for good.
  }
}

/** Lets every packet pass to and from a container whose shell is not open. */
async function openNetwork(engine: Engine, container: string): Promise<void> {
  const shell = await Shell.open(engine, container);
  try {
    const program = await findPacketFilter(shell);
    if (program !== undefined) await shell.run(program, tableOf(openFilter));
  } finally {
    shell.close();
  }
}
