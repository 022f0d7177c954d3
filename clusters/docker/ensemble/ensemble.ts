import { randomBytes } from "node:crypto";
import { serversOf, silences } from "../../../model/fault.ts";
import {
  type AutomaticRepair,
  InputError,
  OperationError,
  type VotingGroups,
  describeSubstitution,
  isQuorumOf,
  serverName,
} from "../../../model/index.ts";
import type { ServerName } from "../../../model/server-names.ts";
import type { Clock, ConnectOptions, ConnectResult, ServerRole } from "../../cluster.ts";
import { realClock } from "../../real-clock.ts";
import { AddressBook } from "../network/address-book.ts";
import { addAddresses, publishNames } from "../server/addressing.ts";
import { askAnother } from "../configuration/administrator.ts";
import { inParallel } from "../all.ts";
import { type Settings, ensembleSettings } from "../configuration/configuration.ts";
import type { Jacoco } from "../coverage/index.ts";
import { makeCredentials } from "../access/credentials.ts";
import type { Deployment } from "../configuration/deployment.ts";
import type { DockerServer } from "../server/docker-server.ts";
import type { Engine } from "../engine/engine.ts";
import type { EnsembleBuild } from "../builds/ensemble-build.ts";
import { ensembleVersion } from "../configuration/ensemble-version.ts";
import { lopsidedGroups } from "../configuration/weights.ts";
import { Entrance } from "../access/entrance.ts";
import { FaultControl } from "../faults/fault-control.ts";
import type { DockerEnsemble, Preparation, ProbeEnvironment } from "../faults/index.ts";
import { type Images, releaseOfImage } from "../images/of-ensemble.ts";
import type { DockerClusterOptions } from "../options.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { type DockerPart, type DockerParts, type EnsembleCore, partsOf } from "../parts/index.ts";
import type { FittedPatches } from "../builds/fit-patches.ts";
import { planMembers } from "./plans.ts";
import { type QuorumView, awaitQuorum, awaitServing, statusesOf } from "../server/quorum.ts";
import { removeNetwork } from "../engine/removal.ts";
import { makeScratch, removeScratch } from "../../host-tools/scratch.ts";
import { startInOrder } from "../server/start-order.ts";
import { type Subnet, createNetwork } from "../engine/subnet.ts";
import { UndoJournal } from "../faults/undo-journal.ts";

const startTimeoutDefaultMs = 60_000;

/** "20261230t004742-9f3a1c": it sorts by time, and is valid in the name of a container. */
function newRunId(): string {
  const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, "");
  return `${time.toLowerCase()}-${randomBytes(3).toString("hex")}`;
}

/**
 * The core of a cluster in Docker: a network, a `DockerServer` for each member, the `Entrance` for clients,
 * and the faults in force. All else is a `DockerPart`. Nothing exists in the Engine before `start`, and `stop`
 * removes all of it.
 */
export class Ensemble implements EnsembleCore {
  readonly engine: Engine;
  readonly options: DockerClusterOptions;
  readonly images: Images;
  readonly patches: FittedPatches | undefined;
  readonly jacoco: Jacoco | undefined;
  readonly givenRules: string;
  readonly servers: readonly ServerName[];
  readonly voters: readonly ServerName[];
  readonly clock: Clock = realClock();
  readonly run: string = newRunId();
  readonly labels: Record<string, string> = temporaryLabels(this.run);
  readonly entrance: Entrance;
  readonly parts: DockerParts = partsOf(this);
  /** The ensemble, as faults see it. */
  readonly faultView: DockerEnsemble;
  readonly faults: FaultControl;
  readonly quorumView: QuorumView;
  readonly repairs: AutomaticRepair[] = [];
  /** The features that the prepared faults need. They are chosen before the start. */
  readonly preparations: Set<Preparation> = new Set();
  readonly #scratch = makeScratch("run");
  readonly #journal = new UndoJournal(this.#scratch);
  /** The release of each image, if known: from the image's name or label, or from a server. */
  readonly #releases = new Map<string, string>();
  #state: "made" | "started" | "stopped" = "made";

  // What `start` creates. Each field is set as early as possible, so that `stop` can undo half a start.
  #network: string | undefined;
  #addresses: AddressBook | undefined;
  #members: readonly DockerServer[] = [];

  constructor({ engine, options, images, patches, jacoco, rules }: EnsembleBuild) {
    this.engine = engine;
    this.options = options;
    this.images = images;
    this.patches = patches;
    this.jacoco = jacoco;
    this.givenRules = rules;
    this.entrance = new Entrance(options);
    const { servers, observers = 0 } = options;
    this.servers = Array.from({ length: servers + observers }, (_, i) => serverName(i + 1));
    this.voters = this.servers.slice(0, servers);
    this.faultView = this.#createFaultView();
    this.faults = new FaultControl(this.#journal, this.faultView);
    this.quorumView = this.#createQuorumView();
  }

  get state(): "made" | "started" | "stopped" {
    return this.#state;
  }

  get votingGroups(): VotingGroups | undefined {
    return lopsidedGroups(this.voters, this.#deployment.grouping);
  }

  get spares(): readonly ServerName[] {
    return this.preparations.has("spare") ? [serverName(this.servers.length + 1)] : [];
  }

  /** The servers, then the spares. Empty before the start. */
  get members(): readonly DockerServer[] {
    return this.#members;
  }

  /** Known once the network exists. */
  get addresses(): AddressBook {
    return this.#addresses!;
  }

  get version(): string {
    const { system } = this.options;
    if (system !== undefined) return `${system.name} ${system.version}`;
    // An upgraded server has run several images. Before the start, there is only the planned one.
    const images = this.servers.map((_, i) => this.#members[i]?.images ?? [this.images.servers[i]!]);
    return ensembleVersion(images.map((each) => each.map((image) => this.#releases.get(image) ?? image)));
  }

  get settings(): Settings {
    const { configuration, settings } = this.options;
    const holdsMessages = this.preparations.has("messages");
    return ensembleSettings(configuration, settings, { holdsMessages }).inForce;
  }

  /** The random setup, and what the prepared faults need. */
  get #deployment(): Deployment {
    const randomSetup = this.options.randomSetup?.deployment ?? {};
    return {
      ...randomSetup,
      hasHostNames: randomSetup.hasHostNames === true || this.preparations.has("host-names"),
      hasTwoAddresses: randomSetup.hasTwoAddresses === true || this.preparations.has("two-addresses"),
    };
  }

  get #allParts(): readonly DockerPart[] {
    return Object.values(this.parts);
  }

  member(server: ServerName): DockerServer {
    const member = this.#members.find(({ name }) => name === server);
    if (member !== undefined) return member;
    const there = [...this.servers, ...this.spares];
    throw new InputError(`there is no server '${server}'`, `there are: ${there.join(", ")}`);
  }

  async probeEnvironment(): Promise<ProbeEnvironment> {
    const { servers: images, upgrade, tools } = this.images;
    return {
      engine: this.engine,
      labels: this.labels,
      toolsImage: tools,
      images,
      upgradeImage: upgrade,
      voters: this.voters.length,
      deployment: this.#deployment,
      releases: await Promise.all(images.map((image) => releaseOfImage(this.engine, image))),
    };
  }

  /** See `Cluster.start`. */
  async start(failureFolder?: string): Promise<void> {
    if (this.#state !== "made") throw new OperationError("state", "a cluster starts once", "make another");
    this.#state = "started";
    const { progress = () => {}, system, startTimeoutMs } = this.options;
    const timeoutMs = startTimeoutMs ?? system?.startTimeoutMs ?? startTimeoutDefaultMs;
    const from = performance.now();
    const seconds = (): string => ((performance.now() - from) / 1000).toFixed(1);
    try {
      await this.#createContainers();
      progress(`${this.#members.length} servers' containers made after ${seconds()} s`);
      await this.#startServers(timeoutMs);
      progress(`servers started after ${seconds()} s`);
      await this.awaitQuorum(timeoutMs, { isStarting: true });
      for (const part of this.#allParts) await part.settle?.();
      progress(`a quorum serves after ${seconds()} s`);
      for (const release of new Set(system === undefined ? this.#releases.values() : [])) {
        const note = describeSubstitution(release);
        if (note !== undefined) progress(note);
      }
    } catch (error) {
      if (failureFolder !== undefined) await this.collect(failureFolder).catch(() => undefined);
      await this.stop().catch(() => undefined);
      throw error;
    }
  }

  /** Creates the network and what the parts need, and then the containers that use them. */
  async #createContainers(): Promise<void> {
    const { engine, options, labels, run, spares } = this;
    const environment = await this.probeEnvironment();
    for (const [i, image] of environment.images.entries()) this.#learnRelease(image, environment.releases[i]);

    const network = (this.#network = `zabcheck-${run}`);
    const names = [...this.servers, ...spares];
    let subnet: Subnet | undefined;
    const makeNetwork = async (): Promise<void> => {
      const wanted = options.subnet === undefined ? {} : { subnet: options.subnet };
      // An admin server shows the passwords in its settings. It runs unless it is switched off.
      const excludesHost = String(this.settings["admin.enableServer"]) !== "false";
      ({ subnet } = await createNetwork(engine, { name: network, labels, excludesHost, ...wanted }));
    };
    const parts = this.#allParts;
    await inParallel([makeNetwork, ...parts.map((part) => async () => part.create?.())], (step) => step());

    const addresses = (this.#addresses = new AddressBook(subnet!, names, this.#deployment));
    const credentials = await makeCredentials(this.#deployment, environment, subnet!);
    this.entrance.credentials = credentials;
    const planned = await planMembers({
      credentials,
      engine,
      options,
      settings: this.settings,
      environment,
      run,
      network,
      names,
      voters: this.voters.length,
      spares: spares.length,
      addresses,
      preparations: this.preparations,
      parts,
    });
    this.#members = planned.members;
    const offeredPorts = parts.flatMap((part) => part.offeredPorts?.() ?? []);
    const entrance = {
      run,
      toolsImage: this.images.tools,
      network,
      address: addresses.entrance,
      offeredPorts,
    };
    await inParallel([planned.create, () => this.entrance.open(engine, entrance, planned.members)], (step) =>
      step(),
    );
  }

  async #startServers(timeoutMs: number): Promise<void> {
    await inParallel(this.#members, async (member) => {
      await member.openSide();
      await addAddresses(member, this.addresses);
    });
    await publishNames(this.#members, this.addresses);
    await inParallel(this.#allParts, async (part) => part.start?.());
    await startInOrder(this.#members.slice(0, this.servers.length), this.quorumView, {
      holdsMessages: this.preparations.has("messages"),
      hasWildcard: this.#deployment.hasWildcard === true,
      timeoutMs,
    });
  }

  async connect(options: ConnectOptions): Promise<ConnectResult> {
    const member = this.member(options.server);
    if (this.#state !== "started")
      return { connected: false, failure: "refused", reason: "the cluster does not run" };
    return this.entrance.connect(member.plan.address, this.#releases.get(member.image), options);
  }

  async roles(): Promise<ReadonlyMap<ServerName, ServerRole>> {
    const statuses = await statusesOf(this.quorumView);
    return new Map([...statuses].map(([server, status]) => [server, status?.role ?? "none"]));
  }

  async awaitQuorum(timeoutMs: number, { isStarting }: { readonly isStarting: boolean }): Promise<void> {
    for (const [server, status] of await awaitQuorum(this.quorumView, timeoutMs, isStarting))
      this.#learnRelease(this.member(server).image, status?.release);
  }

  #learnRelease(image: string, release: string | undefined): void {
    if (release !== undefined) this.#releases.set(image, release);
  }

  async collect(directory: string): Promise<void> {
    const started = this.#members.filter((member) => this.servers.includes(member.name) || member.wasStarted);
    await inParallel(started, (member) => member.collect(`${directory}/${member.name}`));
  }

  async stop(): Promise<void> {
    if (this.#state === "stopped") return;
    this.entrance.disconnectClients();
    this.faults.stop();
    for (const part of this.#allParts) part.close?.();
    // This waits for a fault that is being applied. Containers go first: they use the parts and the network.
    await this.faults.inTurn(async () => {
      // An overlapping call may have had its turn first. The journal must not be closed twice.
      if (this.#state === "stopped") return;
      await inParallel([this.entrance, ...this.#members], (each) => each.remove());
      for (const part of this.#allParts) await part.remove?.();
      if (this.#network !== undefined) await removeNetwork(this.engine, this.#network);
      this.#journal.close();
      removeScratch(this.#scratch);
      this.#state = "stopped";
    });
  }

  #createQuorumView(): QuorumView {
    return {
      // A spare counts only while it runs.
      members: () => this.#members.filter((member, i) => i < this.servers.length || !member.isKilled),
      voters: () => this.voters,
      isQuorum: (servers) => isQuorumOf(this, servers),
      needsLeader: this.options.system === undefined && this.voters.length > 1,
      status: (member) => this.entrance.statusOf(member.name),
      silent: () => {
        const silencing = this.faults.inForce().filter(({ kind }) => silences(kind));
        return new Set(silencing.flatMap(serversOf));
      },
      faulty: () => this.faults.affectedServers(),
    };
  }

  async #awaitServing(member: DockerServer, timeoutMs: number): Promise<"serves" | "ended" | "silent"> {
    const status = await awaitServing(this.quorumView, member, timeoutMs, () => this.#state !== "started");
    if (typeof status === "string") return status;
    this.#learnRelease(member.image, status.release);
    return "serves";
  }

  #createFaultView(): DockerEnsemble {
    const { disks, messages } = this.parts;
    // The disks and the addresses are made after this view, so it looks them up on each use.
    const addresses = (): AddressBook => this.addresses;
    return {
      get disks() {
        return disks.devices;
      },
      get addresses() {
        return addresses();
      },
      grouping: this.#deployment.grouping,
      voters: this.voters,
      upgradeImage: this.images.upgrade,
      member: (server) => this.member(server),
      inForce: () => this.faults.inForce(),
      unfinished: () => this.faults.unfinished(),
      setMessageRules: (rules) => messages.setRules(rules),
      inTurn: (work) => this.faults.inTurn(work),
      roles: () => this.roles(),
      awaitServing: (server, timeoutMs) => this.#awaitServing(this.member(server), timeoutMs),
      requestAsAdmin: (request, except, timeoutMs) => askAnother(this, request, except, timeoutMs),
      recordRepair: (repair) => this.repairs.push({ ...repair, timeNs: this.clock.now() }),
    };
  }
}
