import { chmodSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import {
  ComposeCopy,
  NodeNetwork,
  type SharedFolders,
  createProgramContainer,
  folderLabel,
  nodesPrefix,
  shareFolders,
} from "../../../clusters/index.ts";
import { OperationError } from "../../../model/index.ts";
import type { ClientNetwork } from "./client-network.ts";
import { type NodeHost, containerHost, localHost } from "./launch.ts";
import type { Environment, LaunchOptions } from "./process-handle.ts";
import { type NodeDefinition, membersOf } from "./node-definition.ts";
import { createScratchFolder } from "./scratch-folder.ts";

export interface HostsOptions {
  readonly nodes: readonly NodeDefinition[];
  /** True if a fault may delay the packets between nodes. */
  readonly hasSlowLinks: boolean;
  /** Tells the user something at once. */
  readonly note: (line: string) => void;
}

/** Where the nodes of an application run, and what they share: two folders, and a network for their containers. */
export class Hosts {
  readonly #options: HostsOptions;
  readonly #runFolder: string;
  readonly #scratch = createScratchFolder(nodesPrefix);
  #data = this.#scratch.path;
  readonly #hosts: NodeHost[] = [];
  #shared: SharedFolders | undefined;
  #compose: ComposeCopy | undefined;
  /** Exists if some node is a container. */
  network: NodeNetwork | undefined;

  constructor(options: HostsOptions, runFolder: string) {
    this.#options = options;
    this.#runFolder = runFolder;
  }

  /**
   * Creates the host of each node, which has the relays at its position. Every host also reaches `direct`.
   * Throws OperationError and InputError.
   */
  async create(relays: readonly ClientNetwork[], direct: ClientNetwork): Promise<readonly NodeHost[]> {
    const { nodes } = this.#options;
    if (nodes.some(isInContainer)) await this.#prepareContainers();
    const placed = [];
    for (const [at, { name, command: line, image, service }] of nodes.entries()) {
      const { addresses, ports: own } = relays[at]!;
      const environment = { ...this.variablesOf(name), ZABCHECK_SERVERS: addresses };
      const ports = [...own, ...direct.ports];
      // Otherwise SIGTERM would end the shell at once, and the exit code of its command would be lost.
      const command = line && `trap exit TERM\n${line}`;
      if (service !== undefined) {
        const addressing = this.#compose!.addressingOf(service, own);
        const side = await this.network!.join(name, {
          ...addressing,
          ports: [...ports, ...addressing.ports],
        });
        placed.push({ service, side, environment });
      } else if (image === undefined) this.#hosts.push(localHost(command!, environment));
      else {
        const side = await this.network!.join(name, { ports });
        const program = { image, command, environment, mounts: this.#shared!.mounts };
        this.#hosts.push(containerHost(await createProgramContainer(program, side)));
      }
    }
    // Services come before the node of `--app`.
    this.#hosts.unshift(...((await this.#compose?.create(placed)) ?? []).map(containerHost));
    return this.#hosts;
  }

  async #prepareContainers(): Promise<void> {
    const { nodes, hasSlowLinks, note } = this.#options;
    const scratch = this.#scratch.path;
    // A container may run as any user. The folder above keeps the other users of this machine out.
    this.#data = join(scratch, "data");
    mkdirSync(this.#data);
    chmodSync(this.#data, 0o777);
    this.network = await NodeNetwork.create(hasSlowLinks, { [folderLabel]: scratch });
    this.#shared = await shareFolders([this.#data, this.#runFolder], [scratch, this.#runFolder]);
    if (!this.#shared.areOfThisMachine) {
      const problem = "the Docker Engine cannot mount the folders of this machine";
      const outsider = nodes.find((node) => !isInContainer(node));
      if (outsider !== undefined)
        throw new OperationError(
          "docker",
          `${problem}, so ${outsider.name} would have another $ZABCHECK_DATA than the containers`,
          "run it in a container too, with --node-image or --program-image",
        );
      note(`${problem}, so what the nodes write to $ZABCHECK_FOLDER is not kept`);
    }
    const project = nodes[0]!.project;
    if (project === undefined) return;
    note("Docker Compose creates the services, and pulls or builds their images");
    this.#compose = new ComposeCopy(project, {
      name: this.network.name,
      folder: scratch,
      mounts: this.#shared.mounts,
      note,
    });
  }

  /** What a node, or a command that concerns it, knows about the run. */
  variablesOf(name: string): Environment {
    const { nodes } = this.#options;
    return {
      ZABCHECK_NODE: name,
      ZABCHECK_NUMBER: String(nodes.findIndex((node) => node.name === name) + 1),
      ZABCHECK_NODES: membersOf(nodes)
        .map((node) => node.name)
        .join(","),
      ZABCHECK_DATA: this.#data,
      ZABCHECK_FOLDER: this.#runFolder,
    };
  }

  /** How to launch a client of a node. No fault hits its links. */
  placeOfClient(name: string): Pick<LaunchOptions, "environment" | "network" | "mounts"> {
    const addressOf = (node: string): string => this.network?.addressesOf(node)[0] ?? "127.0.0.1";
    const ZABCHECK_HOSTS = membersOf(this.#options.nodes)
      .map((node) => addressOf(node.name))
      .join(",");
    return {
      environment: { ...this.variablesOf(name), ZABCHECK_HOST: addressOf(name), ZABCHECK_HOSTS },
      network: this.network && { id: this.network.id, aliases: [] },
      mounts: this.#shared?.mounts,
    };
  }

  /** Call it after the nodes have stopped. */
  async remove(): Promise<void> {
    try {
      await Promise.all(this.#hosts.map((host) => host.remove()));
      await this.#compose?.remove();
      await this.network?.remove();
    } finally {
      await this.#shared?.release();
      this.#scratch.remove();
    }
  }
}

function isInContainer({ image, service }: NodeDefinition): boolean {
  return (image ?? service) !== undefined;
}
