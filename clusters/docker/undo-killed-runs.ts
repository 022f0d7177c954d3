import { type Engine, engineFailure } from "./engine.ts";
import { openSteps, type UndoStep } from "./undo-journal.ts";
import { openNetwork, processorLimit } from "./docker-server.ts";
import { type Owner, livenessOf, ownerOf, runLabel, thisOwner } from "./owner.ts";
import { removeContainer, removeNetwork, removeVolume } from "./removal.ts";
import { listScratch, removeScratch } from "./scratch.ts";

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
 * networks, volumes and scratch folders. Throws OperationError if the Engine refuses.
 */
export async function sweep(engine: Engine, options: SweepOptions = {}): Promise<Swept> {
  const here = thisOwner();
  const kept = new Set<string>();
  const isAbandoned = (owner: Owner | undefined): boolean => {
    const isThisProcess = owner?.pid === here.pid && owner.start === here.start && owner.host === here.host;
    if (isThisProcess) return false;
    return options.all === true || (owner !== undefined && livenessOf(owner, here) === "dead");
  };
  /** Also notes the runs that are kept. */
  const isOver = (labels: Readonly<Record<string, string>> | undefined): boolean => {
    if (labels?.[runLabel] === undefined) return false;
    if (isAbandoned(ownerOf(labels))) return true;
    kept.add(labels[runLabel]);
    return false;
  };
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
  const containers = allContainers.filter(({ Labels }) => isOver(Labels));
  const networks = allNetworks.filter(({ Labels }) => isOver(Labels));
  const volumes = (allVolumes ?? []).filter(({ Labels }) => isOver(Labels));

  await Promise.all(containers.map(({ Id }) => removeContainer(engine, Id)));
  await Promise.all(networks.map(({ Id }) => removeNetwork(engine, Id)));
  await Promise.all(volumes.map(({ Name }) => removeVolume(engine, Name)));
  for (const { folder } of folders) removeScratch(folder);
  return {
    containers: containers.length,
    networks: networks.length,
    volumes: volumes.length,
    folders: folders.length,
    kept: [...kept].toSorted(),
  };
}

/**
 * Takes one undo step of a dead run. It counts as done if the object no longer exists or is already in the
 * wanted state.
 */
async function takeStep(engine: Engine, step: UndoStep): Promise<void> {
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
