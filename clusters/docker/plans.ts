import type { ServerName } from "../../model/server-names.ts";
import { bundleProgram } from "../bundle-program.ts";
import { relayPath } from "../interposer/interposer.ts";
import { all } from "./all.ts";
import { archiveOf } from "./archive.ts";
import { keyStoresOf } from "./build.ts";
import { configurationOf, dynamicConfigurationOf, type Peer, type Settings } from "./configuration.ts";
import { toolText } from "./data-files.ts";
import type { Disks } from "./disks.ts";
import { DockerServer } from "./docker-server.ts";
import type { Engine } from "./engine.ts";
import {
  bytemanRulesFile,
  falseClockEnvironment,
  falseClockFiles,
  falseClockUser,
  type ProbeEnvironment,
  type Preparation,
} from "./faults/index.ts";
import { serverTools } from "./images/tools-image.ts";
import type { DockerClusterOptions } from "./options.ts";

const memoryBytesDefault = 768 * 2 ** 20;

export interface MembersWanted {
  readonly engine: Engine;
  readonly options: DockerClusterOptions;
  /** For zoo.cfg. */
  readonly settings: Settings;
  readonly place: ProbeEnvironment;
  readonly run: string;
  readonly network: string;
  /** Voters, observers and spares. */
  readonly names: readonly ServerName[];
  readonly voters: number;
  readonly spares: number;
  addressOf(position: number): string;
  /** The Byteman rules that only this server has. */
  ownRules(server: ServerName): string;
  readonly disks: Disks | undefined;
  readonly prepared: ReadonlySet<Preparation>;
  /** True if the messages between servers are watched. */
  readonly messages: boolean;
}

export interface PlannedMembers {
  readonly members: readonly DockerServer[];
  /** Creates the containers, with the configuration and with what prepared faults need. Starts no server. */
  create(): Promise<void>;
}

export async function planMembers(wanted: MembersWanted): Promise<PlannedMembers> {
  const { engine, names, options, place, prepared } = wanted;
  const hasFalseClock = prepared.has("false-clock");
  // A rootless Engine may have no memory controller. Podman then refuses a limit.
  const { MemoryLimit } = (await engine.info()) as { readonly MemoryLimit?: boolean };
  const { system } = options;
  const peers = names.map((name, i) => ({ name, address: wanted.addressOf(i) }));
  const processes = names.map((_, i) => system?.server(i, peers));
  const members = names.map((name, i) => {
    // A spare has the release of the first server.
    const image = place.images[i] ?? place.images[0]!;
    const { memoryBytes = memoryBytesDefault, jvmFlags = [] } = options;
    return new DockerServer(engine, {
      name,
      number: i + 1,
      id: i + (options.firstId ?? 1),
      run: wanted.run,
      labels: place.labels,
      network: wanted.network,
      address: wanted.addressOf(i),
      image,
      toolsImage: place.toolsImage,
      jvmFlags,
      environment: hasFalseClock ? falseClockEnvironment : [],
      user: hasFalseClock ? falseClockUser : undefined,
      command: processes[i]?.command,
      memoryBytes: MemoryLimit === false ? 0 : memoryBytes,
      slowLinks: prepared.has("slow-links"),
      messages: wanted.messages,
      disk: wanted.disks?.deviceOf(name),
    });
  });

  const archive = await packSideTools(wanted);
  const needsTools = hasFalseClock || options.bytemanRules !== undefined;
  const inServer = needsTools ? await serverTools(engine, place.toolsImage) : {};
  return {
    members,
    create: async () => {
      await all([...members.entries()], ([i, member]) => {
        // Another system brings its own files.
        const process = processes[i];
        if (process !== undefined) return member.create(process.files ?? {}, archive);
        return member.create({ ...serverFiles(wanted, member), ...inServer }, archive);
      });
    },
  };
}

/** The archive of programs that run in a side container. */
async function packSideTools({ prepared, messages }: MembersWanted): Promise<Buffer> {
  const tools: Record<string, string> = {};
  if (prepared.has("slow-links")) tools["zabcheck/slow-links.pl"] = toolText("slow-links.pl");
  if (messages) tools[relayPath.slice(1)] = await bundleProgram("interposer/relay-main");
  return archiveOf(tools);
}

/** The files of a ZooKeeper server's container, by path without a leading slash. */
function serverFiles(wanted: MembersWanted, member: DockerServer): Record<string, string | Buffer> {
  const { prepared, options } = wanted;
  const { id, disk } = member.plan;
  // Only /data is on the disk that faults hit, so the logs must go there too.
  const settings = disk === undefined ? wanted.settings : { ...wanted.settings, dataLogDir: "/data" };
  const peers = peersKnownTo(id, wanted);
  const { type } = peers.find((peer) => peer.id === id)!;

  const files = prepared.has("spare")
    ? dynamicConfigurationOf(peers, settings, type)
    : { "conf/zoo.cfg": configurationOf(peers, settings, type) };
  if (prepared.has("false-clock")) Object.assign(files, falseClockFiles);
  if (options.bytemanRules !== undefined)
    files[bytemanRulesFile] = `${options.bytemanRules}\n${wanted.ownRules(member.name)}`;
  return { ...files, ...keyStoresOf(settings), "data/myid": `${id}\n` };
}

/** A spare's configuration contains itself, so that it knows its ports. The others do not know it yet. */
function peersKnownTo(id: number, wanted: MembersWanted): readonly Peer[] {
  const { names, voters, spares, options } = wanted;
  const firstSpare = names.length - spares;
  const peers = names.map((_, i): Peer => ({
    id: i + (options.firstId ?? 1),
    address: wanted.addressOf(i),
    type: i >= voters && i < firstSpare ? "observer" : "participant",
  }));
  return peers.filter((peer, i) => i < firstSpare || peer.id === id);
}
