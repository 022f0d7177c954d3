import type { Container } from "dockerode";
import { archiveOf, extractFiles, filesOf } from "../../host-tools/archive.ts";
import { type MemberPlan, folders, idle, mountOf } from "./containers.ts";
import { type Engine, engineFailure, isMissing, isPodman } from "./engine.ts";
import { removeContainer } from "./removal.ts";

/** The contents of files, by path without a leading slash. */
export type FilesByPath = Readonly<Record<string, string | Buffer>>;

/**
 * Reads and writes the files in a server's container and on its volumes. It uses the Engine's archive API, so
 * it also works while the server is paused or dead. Each method throws OperationError if the Engine fails.
 */
export class ContainerFiles {
  readonly #engine: Engine;
  readonly #plan: MemberPlan;
  /** An upgrade replaces the server's container, so each call looks it up again. */
  readonly #currentContainer: () => Container;

  constructor(engine: Engine, plan: MemberPlan, currentContainer: () => Container) {
    this.#engine = engine;
    this.#plan = plan;
    this.#currentContainer = currentContainer;
  }

  /** The files below an absolute path, by path without a leading slash. */
  async read(path: string, isWanted: (name: string) => boolean): Promise<Readonly<Record<string, Buffer>>> {
    try {
      return await this.#access(path, async (container) =>
        filesOf(await container.getArchive({ path }), isWanted, path),
      );
    } catch (error) {
      throw engineFailure(`read ${path} of ${this.#plan.name}`, error);
    }
  }

  /**
   * Like `read`, for the logs or snapshots in a data directory; none if it was wiped. The Engine sends all
   * files below a path, wanted or not. So this asks only for version-2: beside it, a full disk has gigabytes
   * of ballast.
   */
  async readData(
    dataDirectory: string,
    isWanted: (name: string) => boolean,
  ): Promise<Readonly<Record<string, Buffer>>> {
    const path = `${dataDirectory}/version-2`;
    return (await this.has(path)) ? await this.read(path, isWanted) : {};
  }

  /** True if there is a file at an absolute path. */
  async has(path: string): Promise<boolean> {
    try {
      await this.#access(path, (container) => container.infoArchive({ path }));
      return true;
    } catch (error) {
      if (isMissing(error)) return false;
      throw engineFailure(`look for ${path} of ${this.#plan.name}`, error);
    }
  }

  async write(files: FilesByPath): Promise<void> {
    // The files on volumes get an archive of their own, because they may go through another container.
    const onVolumes = Object.entries(files).filter(([path]) => isOnVolume(`/${path}`));
    const elsewhere = Object.entries(files).filter(([path]) => !isOnVolume(`/${path}`));
    try {
      await this.#putArchive(Object.fromEntries(onVolumes));
      await this.#putArchive(Object.fromEntries(elsewhere));
    } catch (error) {
      throw engineFailure(`write files of ${this.#plan.name}`, error);
    }
  }

  /** Copies the server's volumes into a folder of this machine. */
  async copyVolumesTo(folder: string): Promise<void> {
    for (const volume of folders) {
      const path = `/${volume}`;
      try {
        await this.#access(path, async (container) =>
          extractFiles(await container.getArchive({ path }), folder),
        );
      } catch (error) {
        throw engineFailure(`copy ${path} of ${this.#plan.name}`, error);
      }
    }
  }

  async #putArchive(files: FilesByPath): Promise<void> {
    const [anyPath] = Object.keys(files);
    if (anyPath === undefined) return;
    const archive = await archiveOf(files);
    await this.#access(`/${anyPath}`, (container) => container.putArchive(archive, { path: "/" }));
  }

  /**
   * Gives `copy` a container through which the path can be copied. Podman does not copy to and from the
   * volumes of a dead container as Docker does, so there a temporary container mounts them.
   */
  async #access<T>(path: string, copy: (container: Container) => Promise<T>): Promise<T> {
    if (!isOnVolume(path) || !(await isPodman(this.#engine))) return copy(this.#currentContainer());

    const temporary = await this.#engine.createContainer({
      ...idle,
      Image: this.#plan.toolsImage,
      Labels: this.#plan.labels,
      HostConfig: { NetworkMode: "none", Mounts: folders.map((folder) => mountOf(this.#plan, folder)) },
    });
    try {
      await temporary.start();
      return await copy(temporary);
    } finally {
      await removeContainer(this.#engine, temporary.id);
    }
  }
}

function isOnVolume(absolutePath: string): boolean {
  const [, topFolder] = absolutePath.split("/");
  return folders.some((folder) => folder === topFolder);
}
