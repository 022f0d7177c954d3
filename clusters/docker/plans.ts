import type { ServerName } from "../../model/server-names.ts";
import { bundleRelay, relayPath } from "../interposer/bundle-relay.ts";
import { all } from "./all.ts";
import { archiveOf } from "./archive.ts";
import { keyStoresOf } from "./build.ts";
import { bytemanFiles } from "./byteman.ts";
import {
  clientPort,
  configurationOf,
  dynamicConfigurationOf,
  type Peer,
  type Settings,
} from "./configuration.ts";
import { toolText } from "./data-files.ts";
import type { Disks } from "./disks.ts";
import { DockerServer } from "./docker-server.ts";
import type { Engine } from "./engine.ts";
import {
  falseClockEnvironment,
  falseClockFiles,
  falseClockLibrary,
  falseClockUser,
  type TrialEnvironment,
  type Preparation,
} from "./faults/index.ts";
import type { DockerClusterOptions } from "./options.ts";

const memoryBytesDefault = 768 * 2 ** 20;

export interface MembersWanted {
  readonly engine: Engine;
  readonly options: DockerClusterOptions;
  /** For zoo.cfg. */
  readonly settings: Settings;
  readonly place: TrialEnvironment;
  readonly run: string;
  readonly network: string;
  /** Voters, observers and spares. */
  readonly names: readonly ServerName[];
  readonly voters: number;
  readonly spares: number;
  addressOf(position: number): string;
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
  const libraries = prepared.has("false-clock")
    ? await falseClockLibraries(place)
    : new Map<string, string>();
  const { system } = options;
  const peers = names.map((name, i) => ({ name, address: wanted.addressOf(i) }));
  const processes = names.map((_, i) => system?.server(i, peers));
  const members = names.map((name, i) => {
    // A spare has the release of the first server.
    const image = place.images[i] ?? place.images[0]!;
    const library = libraries.get(image);
    const { publishPort, memoryBytes = memoryBytesDefault, jvmFlags = [] } = options;
    return new DockerServer(engine, {
      name,
      number: i + 1,
      id: i + (options.firstId ?? 1),
      run: wanted.run,
      labels: place.labels,
      network: wanted.network,
      address: wanted.addressOf(i),
      image,
      sideImage: place.sideImage,
      jvmFlags,
      environment: library === undefined ? [] : falseClockEnvironment(library),
      ...(library === undefined ? {} : { user: falseClockUser }),
      command: processes[i]?.command,
      clientPort: system?.port ?? clientPort,
      memoryBytes,
      slowLinks: prepared.has("slow-links"),
      messages: wanted.messages,
      disk: wanted.disks?.deviceOf(name),
      ...(publishPort === undefined ? {} : { publishedPort: publishPort + i }),
    });
  });
  const tools = {
    ...(prepared.has("slow-links") ? { "zabcheck/slow-links.pl": toolText("slow-links.pl") } : {}),
    ...(wanted.messages ? { [relayPath.slice(1)]: await bundleRelay() } : {}),
  };
  const archive = await archiveOf(tools);
  const agent =
    options.bytemanRules === undefined ? {} : await bytemanFiles(options.bytemanRules, options.progress);
  return {
    members,
    create: async () => {
      await all([...members.entries()], ([i, member]) => {
        const process = processes[i];
        return member.create(
          process === undefined ? { ...filesOf(wanted, member), ...agent } : (process.files ?? {}),
          archive,
        );
      });
    },
  };
}

function filesOf(wanted: MembersWanted, member: DockerServer): Record<string, string | Buffer> {
  const { prepared, voters, spares, names } = wanted;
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
    ...keyStoresOf(settings),
    "data/myid": `${id}\n`,
  };
}

/** For each image: the library that changes clocks. */
async function falseClockLibraries(place: TrialEnvironment): Promise<ReadonlyMap<string, string>> {
  const images = [...new Set(place.images)];
  const found = await all(images, (image) => falseClockLibrary(place, image));
  return new Map(
    images.flatMap((image, i) => {
      const library = found[i]!;
      return "library" in library ? [[image, library.library] as const] : [];
    }),
  );
}
