import { initialTree } from "../../../model/index.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { snapshotOf } from "../../protocol/index.ts";
import type { AddressBook } from "../network/address-book.ts";
import { hostNameFiles, hostNameFlags } from "../server/addressing.ts";
import { inParallel } from "../all.ts";
import { archiveOf } from "../../host-tools/archive.ts";
import { keyStoresOf } from "../builds/build.ts";
import {
  configurationOf,
  dynamicConfigurationOf,
  type Peer,
  type Settings,
} from "../configuration/configuration.ts";
import type { MemberPlan } from "../engine/containers.ts";
import type { Credentials } from "../access/credentials.ts";
import { toolText } from "../data-files.ts";
import { DockerServer } from "../server/docker-server.ts";
import { firstCounterFiles, firstCounterIn } from "../configuration/first-counter.ts";
import type { Engine } from "../engine/engine.ts";
import {
  bytemanRulesFile,
  falseClockEnvironment,
  falseClockFiles,
  falseClockUser,
  type ProbeEnvironment,
  type Preparation,
} from "../faults/index.ts";
import { bytemanFiles } from "../images/byteman.ts";
import { faketimeFiles } from "../images/tools-image.ts";
import type { DockerClusterOptions } from "../options.ts";
import type { DockerPart, ServerAdditions } from "../parts/index.ts";
import { bufferSysctls } from "./socket-buffers.ts";

const memoryBytesDefault = 768 * 2 ** 20;
const noMemoryLimit = 0;

export interface MembersRequest {
  readonly engine: Engine;
  readonly options: DockerClusterOptions;
  /** For zoo.cfg. */
  readonly settings: Settings;
  readonly environment: ProbeEnvironment;
  readonly run: string;
  readonly network: string;
  /** The voters, then the observers, then the spares. A spare is a server that reconfig may add later. */
  readonly names: readonly ServerName[];
  readonly voters: number;
  readonly spares: number;
  readonly addresses: AddressBook;
  readonly credentials: Credentials;
  readonly preparations: ReadonlySet<Preparation>;
  readonly parts: readonly DockerPart[];
}

export interface PlannedMembers {
  readonly members: readonly DockerServer[];
  /** Creates the containers, with the configuration and with what prepared faults need. Starts no server. */
  create(): Promise<void>;
}

/**
 * Plans the servers and the spares. Creating their containers is a second step, so that the caller already
 * has the members, and can remove them, if that step fails halfway.
 */
export async function planMembers(request: MembersRequest): Promise<PlannedMembers> {
  const { engine, names, options, environment, preparations } = request;
  // A rootless Engine may have no memory controller. Podman then refuses a limit.
  const { MemoryLimit } = (await engine.info()) as { readonly MemoryLimit?: boolean };
  const memoryBytes = MemoryLimit === false ? noMemoryLimit : (options.memoryBytes ?? memoryBytesDefault);
  const sysctls = await bufferSysctls(environment, options.progress);

  const toolFiles = {
    ...(preparations.has("false-clock") && (await faketimeFiles(engine, environment.toolsImage))),
    ...(loadsByteman(options) && (await bytemanFiles(options.progress))),
  };

  const peers = names.map((name) => ({ name, address: request.addresses.engineAddressOf(name) }));
  const additions = await Promise.all(names.map((name) => additionsTo(name, request.parts)));
  const planned = additions.map((added, index) => {
    // A system other than ZooKeeper, such as etcd, brings its own command and files.
    const systemServer = options.system?.server(index, peers);
    const plan = {
      ...planMember(request, index, added),
      memoryBytes,
      sysctls,
      command: systemServer?.command,
    };
    return { member: new DockerServer(engine, plan), systemServer, added };
  });

  return {
    members: planned.map(({ member }) => member),
    create: async () => {
      await inParallel(planned, async ({ member, systemServer, added }) => {
        const sideTools = await packSideTools(request, added);
        if (systemServer !== undefined) return member.create(systemServer.files ?? {}, sideTools);
        return member.create({ ...serverFiles(request, member, added), ...toolFiles }, sideTools);
      });
    },
  };
}

async function additionsTo(
  server: ServerName,
  parts: readonly DockerPart[],
): Promise<Required<ServerAdditions>> {
  const all: readonly ServerAdditions[] = await Promise.all(
    parts.map(async (part) => (await part.additionsTo?.(server)) ?? {}),
  );
  return {
    jvmFlags: all.flatMap(({ jvmFlags = [] }) => jvmFlags),
    bytemanRules: all.flatMap(({ bytemanRules = [] }) => bytemanRules).join("\n"),
    files: Object.assign({}, ...all.map(({ files }) => files)),
    sideFiles: Object.assign({}, ...all.map(({ sideFiles }) => sideFiles)),
    messages: all.some(({ messages }) => messages),
    disk: all.find(({ disk }) => disk !== undefined)?.disk,
  };
}

function planMember(
  request: MembersRequest,
  index: number,
  added: Required<ServerAdditions>,
): Omit<MemberPlan, "memoryBytes" | "command"> {
  const { options, environment, preparations } = request;
  const name = request.names[index]!;
  const hasFalseClock = preparations.has("false-clock");
  return {
    name,
    number: index + 1,
    id: myidOf(index, options),
    run: request.run,
    labels: environment.labels,
    network: request.network,
    address: request.addresses.engineAddressOf(name),
    // A spare has no image of its own. It gets that of the first server.
    image: environment.images[index] ?? environment.images[0]!,
    toolsImage: environment.toolsImage,
    jvmFlags: [...added.jvmFlags, ...addressFlags(request), ...(options.jvmFlags ?? [])],
    firstCounter: firstCounterIn(request.settings, options.jvmFlags),
    environment: hasFalseClock ? falseClockEnvironment : [],
    user: hasFalseClock ? falseClockUser : undefined,
    slowLinks: preparations.has("slow-links"),
    messages: added.messages,
    disk: added.disk,
  };
}

function addressFlags({ addresses }: MembersRequest): readonly string[] {
  const flags = addresses.hasHostNames ? [...hostNameFlags] : [];
  // A server that finds this only in zoo.cfg refuses a second address.
  if (addresses.hasTwoAddresses) flags.push("-Dzookeeper.multiAddress.enabled=true");
  return flags;
}

/** `withAllSettings` sets `bytemanRules` if the servers load the agent. With only failpoints, it is "". */
function loadsByteman({ bytemanRules }: DockerClusterOptions): boolean {
  return bytemanRules !== undefined;
}

function myidOf(index: number, { firstId = 1 }: DockerClusterOptions): number {
  return firstId + index;
}

/** The archive of programs that run in a side container. */
async function packSideTools({ preparations }: MembersRequest, added: ServerAdditions): Promise<Buffer> {
  const tools = { ...added.sideFiles };
  if (preparations.has("slow-links")) tools["zabcheck/slow-links.pl"] = toolText("slow-links.pl");
  return archiveOf(tools);
}

/** The files of a ZooKeeper server's container, by path without a leading slash. */
function serverFiles(
  request: MembersRequest,
  member: DockerServer,
  added: Required<ServerAdditions>,
): Record<string, string | Buffer> {
  const { preparations, options } = request;
  const { id, disk } = member.plan;
  // Only /data is on the disk that faults hit, so the logs must go there too.
  const settings = disk === undefined ? request.settings : { ...request.settings, dataLogDir: "/data" };
  const peers = peersKnownTo(id, request);
  const { type } = peers.find((peer) => peer.id === id)!;
  const grouping = options.randomSetup?.deployment.grouping;

  // A spare exists only for reconfig, which needs the members in a file of their own.
  const files = preparations.has("spare")
    ? dynamicConfigurationOf(peers, settings, type, grouping)
    : { "conf/zoo.cfg": configurationOf(peers, settings, type, grouping) };
  if (request.addresses.hasHostNames) Object.assign(files, hostNameFiles);
  if (preparations.has("false-clock")) Object.assign(files, falseClockFiles);
  if (loadsByteman(options)) files[bytemanRulesFile] = `${options.bytemanRules}\n${added.bytemanRules}`;
  Object.assign(files, firstCounterFiles(member.plan.firstCounter), initialData(options), added.files);
  return { ...files, ...keyStoresOf(settings), ...request.credentials.files, "data/myid": `${id}\n` };
}

function initialData({ randomSetup }: DockerClusterOptions): Record<string, string | Buffer> {
  const znodes = randomSetup?.deployment.initialZnodes;
  if (znodes === undefined) return {};
  // The folder is listed so that it belongs to the server's user.
  return { "data/version-2/": "", "data/version-2/snapshot.0": snapshotOf(initialTree(znodes)) };
}

/** A spare's configuration contains itself, so that it knows its ports. The others do not know it yet. */
function peersKnownTo(id: number, request: MembersRequest): readonly Peer[] {
  const { names, voters, spares, options, addresses } = request;
  const firstSpare = names.length - spares;
  const ownHosts = options.randomSetup?.deployment.hasWildcard === true ? ["0.0.0.0"] : undefined;
  const peers = names.map((name, i): Peer => ({
    id: myidOf(i, options),
    hosts: (myidOf(i, options) === id ? ownHosts : undefined) ?? addresses.hostsOf(name),
    type: i >= voters && i < firstSpare ? "observer" : "participant",
  }));
  return peers.filter((peer, i) => i < firstSpare || peer.id === id);
}
