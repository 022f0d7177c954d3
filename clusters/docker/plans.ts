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
        const process = processes[i];
        return member.create(
          process === undefined ? { ...serverFiles(wanted, member), ...inServer } : (process.files ?? {}),
          archive,
        );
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

function serverFiles(wanted: MembersWanted, member: DockerServer): Record<string, string | Buffer> {
  const { prepared, voters, spares, names } = wanted;
  const { bytemanRules } = wanted.options;
  const { id, disk } = member.plan;
  const settings: Settings = {
    ...wanted.settings,
    ...(disk === undefined ? {} : { dataLogDir: "/data" }),
  };
  // A spare's configuration contains itself, so that it knows its ports. The others do not know it yet.
  const known = names.length - spares;
  const peers = names
    .map((_, i): Peer => ({
      id: i + (wanted.options.firstId ?? 1),
      address: wanted.addressOf(i),
      type: i >= voters && i < known ? "observer" : "participant",
    }))
    .filter((peer, i) => i < known || peer.id === id);
  const own = peers.find((peer) => peer.id === id)!.type;
  return {
    ...(prepared.has("spare")
      ? dynamicConfigurationOf(peers, settings, own)
      : { "conf/zoo.cfg": configurationOf(peers, settings, own) }),
    ...(prepared.has("false-clock") ? falseClockFiles : {}),
    ...(bytemanRules === undefined
      ? {}
      : { [bytemanRulesFile]: `${bytemanRules}\n${wanted.ownRules(member.name)}` }),
    ...keyStoresOf(settings),
    "data/myid": `${id}\n`,
  };
}
