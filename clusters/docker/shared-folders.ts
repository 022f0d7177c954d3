import { randomBytes } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { basename } from "node:path";
import type { MountSettings } from "dockerode";
import { type Engine, connectEngine, engineFailure } from "./engine/engine.ts";
import { temporaryLabels } from "./engine/owner.ts";
import { removeContainer, removeVolume } from "./engine/removal.ts";
import { tryOut } from "./engine/try-out.ts";
import { dockerfileStageImage } from "./images/tools-image.ts";

type FolderMount = MountSettings & { readonly Type: "bind" | "volume" };

/** Folders that have the same path in all containers of a run. */
export interface SharedFolders {
  readonly mounts: readonly FolderMount[];
  /** False if the Engine is on another machine. The containers then share volumes among themselves. */
  readonly areOfThisMachine: boolean;
  /** Call it after the containers are removed. */
  release(): Promise<void>;
}

/** The names of the network and of the temporary folder of a run's nodes begin with this. */
export const nodesPrefix = "zabcheck-nodes-";

/** On a run's network: the temporary folder that a sweep must remove with it. */
export const folderLabel = "zabcheck.folder";

/** `roots` contain the `folders`, and all else that the containers write. Throws OperationError. */
export async function shareFolders(
  folders: readonly string[],
  roots: readonly string[],
): Promise<SharedFolders> {
  const engine = await connectEngine();
  const mounts = folders.map(bindOf);
  if (await canMount(engine, mounts))
    return { mounts, areOfThisMachine: true, release: () => reclaim(engine, roots) };

  const volumes = folders.map((Target): FolderMount => ({
    Type: "volume",
    Source: `zabcheck-folder-${randomBytes(6).toString("hex")}`,
    Target,
  }));
  for (const { Source: Name } of volumes)
    await engine.createVolume({ Name, Labels: temporaryLabels("program") }).catch((error: unknown) => {
      throw engineFailure("create a volume", error);
    });
  await runTools(engine, `chmod 1777 ${folders.map((_, at) => `/${at}`).join(" ")}`, volumes);
  const release = async (): Promise<void> => {
    for (const { Source } of volumes) await removeVolume(engine, Source);
  };
  return { mounts: volumes, areOfThisMachine: false, release };
}

function bindOf(path: string): FolderMount {
  return { Type: "bind", Source: path, Target: path };
}

/** The folders have random names, and an Engine refuses to mount one that it lacks. */
async function canMount(engine: Engine, Mounts: MountSettings[]): Promise<boolean> {
  const Image = await dockerfileStageImage(engine, "tools", () => {});
  const options = { Image, Cmd: ["true"], Labels: temporaryLabels("program"), HostConfig: { Mounts } };
  const container = await engine.createContainer(options).catch(() => undefined);
  if (container !== undefined) await removeContainer(engine, container.id);
  return container !== undefined;
}

/** Gives what containers have written to the owner of its folder, who could not delete it otherwise. */
async function reclaim(engine: Engine, folders: readonly string[]): Promise<void> {
  if (process.getuid?.() === 0) return;
  await runTools(
    engine,
    folders.map((_, at) => `chown -hR --reference=/${at} /${at}`).join("; "),
    folders.map(bindOf),
  );
}

/** Runs a script as root, with the mounts at /0, /1 and so on. */
async function runTools(engine: Engine, script: string, mounts: readonly MountSettings[]): Promise<void> {
  const image = await dockerfileStageImage(engine, "tools", () => {});
  const Mounts = mounts.map((mount, at) => ({ ...mount, Target: `/${at}` }));
  await tryOut(engine, temporaryLabels("program"), { image, script, host: { Mounts } });
}

/** Removes the temporary folder of a killed run. One that belongs to another user stays. */
export async function removeLeftFolder(engine: Engine, folder: string | undefined): Promise<void> {
  if (folder === undefined || !basename(folder).startsWith(nodesPrefix) || !existsSync(folder)) return;
  await reclaim(engine, [folder]);
  try {
    rmSync(folder, { recursive: true, force: true });
  } catch {
    // It is in the way of nobody.
  }
}
